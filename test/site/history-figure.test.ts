/** Browser tests for the history figure: mouse, touch, keyboard and links. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtSite)
const path = '/07-key-value-service/7.3-linearizable.html'

async function openFigure(page: Page, query = '') {
  await page.goto(`${book.site.address}${path}${query}`)
  const figure = page.locator('.figure.history')
  await figure.scrollIntoViewIfNeeded()
  return { figure, sentence: () => figure.locator('.figure-sentence').textContent() }
}

test('moving an operation by mouse or keyboard updates whether the history is linearizable', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  const { figure, sentence } = await openFigure(page)
  expect(await sentence()).toContain('No valid order: Eve reads open')
  const bar = figure.getByRole('button', { name: 'Eve: get → open' })
  const body = bar.locator('.history-hold')
  await expect
    .poll(async () => {
      const box = await body.boundingBox()
      if (box === null) return
      await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2)
      await page.mouse.down()
      await page.mouse.move(box.x - 2 * box.width, box.y + box.height / 2, { steps: 4 })
      await page.mouse.up()
      return sentence() // dragging has no effect before hydration
    })
    .toContain('An order exists')
  await bar.focus()
  for (let step = 0; step < 25; step++) await page.keyboard.press('ArrowRight')
  await expect.poll(sentence).toContain('No valid order: Eve reads open')
  await figure.getByRole('button', { name: 'shut', exact: true }).click()
  await expect.poll(sentence).toContain('An order exists')
  expect(await violations(page, { within: '.figure' })).toEqual([])
})

test('an operation can be dragged by touch', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  const { figure, sentence } = await openFigure(page)
  const finger = await page.context().newCDPSession(page)
  const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', at?: { readonly x: number; readonly y: number }) =>
    finger.send('Input.dispatchTouchEvent', { type, touchPoints: at === undefined ? [] : [at] })
  await expect
    .poll(async () => {
      const box = await figure.getByRole('button', { name: 'Eve: get → open' }).locator('.history-hold').boundingBox()
      if (box === null) return
      const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
      await touch('touchStart', { x, y })
      for (let by = 0; by <= 150; by += 10) await touch('touchMove', { x: x - by, y })
      await touch('touchEnd')
      return sentence()
    })
    .toContain('An order exists')
})

test('a history can be shared as a link', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  const { figure, sentence } = await openFigure(page, '?history=open.ada-set-shut-80-never.eve-get-open-490-700')
  await expect.poll(sentence).toContain('Ada’s write hasn’t taken effect yet')
  expect(await violations(page, { within: '.figure' })).toEqual([])
  await figure.getByRole('button', { name: 'Add' }).click()
  await figure.getByRole('button', { name: 'Copy link' }).click()
  await expect.poll(() => page.url()).toContain('.ben-get-open-')
  await page.reload()
  await expect.poll(() => figure.getByRole('button', { name: 'Ben: get → open' }).count()).toBe(1)
})
