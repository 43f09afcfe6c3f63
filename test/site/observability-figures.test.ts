/** Browser tests for chapter 8's figures, by mouse and by keyboard. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { figureIsLive } from './browser.ts'
import { builtFigures } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtFigures)

const sentence = (page: Page) => page.locator('.figure.pause .figure-sentence').textContent()

async function openFigure(): Promise<Page> {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/observability.html`)
  await page.locator('.figure.pause').scrollIntoViewIfNeeded()
  await figureIsLive(page, '.figure.pause')
  return page
}

test('dragging the end of the pause updates the latencies of both groups', async () => {
  const page = await openFigure()
  expect(await sentence(page)).toContain('paused for 2 s')
  const handle = page.locator('.pause-handle')
  const chart = await page.locator('.pause-charts').boundingBox()
  if (chart === null) throw new Error('the figure has no charts')
  await handle.hover()
  await page.mouse.down()
  await page.mouse.move(chart.x + 0.7 * chart.width, chart.y + 50, { steps: 5 })
  await page.mouse.up()
  await expect.poll(() => sentence(page)).toMatch(/paused for 3 s.* latency of 5 ms.* customers see 2.9 s/)
  await page.mouse.move(chart.x + 0.9 * chart.width, chart.y + 50)
  expect(await sentence(page), 'the drag has ended').toContain('paused for 3 s')
})

test('keys and sliders change the pause and the number of parts per page', { tags: 'exhaustive' }, async () => {
  const page = await openFigure()
  await page.getByRole('slider', { name: 'length of the pause' }).fill('100')
  await expect.poll(() => sentence(page)).toContain('paused for 100 ms')
  await page.locator('.figure.pause').focus()
  await page.keyboard.press('ArrowLeft')
  await expect.poll(() => sentence(page)).toContain('never pauses')
  for (let step = 0; step < 3; step++) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('+')
  await expect.poll(() => sentence(page)).toContain('paused for 300 ms')
  await expect.poll(() => page.locator('.pause-table').textContent()).toContain('pages with 2 parts')
  await page.getByRole('slider', { name: 'parts per page' }).fill('6')
  await expect.poll(() => page.locator('.pause-table').textContent()).toContain('pages with 100 parts')
})

test('a slow put can be diagnosed by mouse or keyboard, and the next one can be requested', async () => {
  const page = await openFigure()
  const figure = page.locator('.figure.slow-put')
  await figure.scrollIntoViewIfNeeded()
  const caption = () => figure.locator('.figure-sentence').textContent()
  expect(await caption()).toBe('This put took 182 ms. What was wrong?')
  await expect
    .poll(async () => {
      await figure.getByRole('button', { name: 'an election' }).click() // has no effect before hydration
      return caption()
    })
    .toMatch(/^No\. During an election/)
  await figure.getByRole('button', { name: 'a cut link' }).click()
  await expect.poll(caption).toMatch(/^Yes\. Node a had the entry on disk after 25 ms/)
  await figure.getByRole('button', { name: 'another put' }).click()
  await expect.poll(caption).toBe('This put took 233 ms. What was wrong?')

  await figure.focus()
  await page.keyboard.press('1')
  await expect.poll(caption).toMatch(/^No\. With a slow disk/)
  await page.keyboard.press('4')
  await expect.poll(caption).toMatch(/^Yes\. The leader a had crashed/)
  await page.keyboard.press('n')
  await expect.poll(caption).toBe('This put took 376 ms. What was wrong?')
  expect(await figure.locator('tbody tr').allTextContents()).toEqual([
    'way to a followerc355 ms',
    'diskc13 ms',
    'commita8 ms',
  ])
})
