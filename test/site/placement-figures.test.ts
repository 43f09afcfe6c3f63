/** Browser tests for chapter 9's figures, by mouse and by keyboard. */
import { expect, test } from 'vitest'
import { layoutShift } from './browser.ts'
import { builtFigures } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { pressFirst } from './press-first.ts'

const book = inBrowser(builtFigures)

async function openFigure(name: 'workers' | 'shards') {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/streams-and-shards.html`)
  const figure = page.locator(`.figure.${name}`)
  await figure.scrollIntoViewIfNeeded()
  const caption = () => figure.locator('.figure-sentence').textContent()
  const names = () => figure.locator('.traffic-node b').allTextContents()
  return { page, figure, caption, names }
}

test('workers can be added and removed, and spread moves fewer evenings than modulo', async () => {
  const { page, figure, caption, names } = await openFigure('workers')
  expect(await names()).toEqual(['ada', 'ben', 'cleo'])
  await expect
    .poll(async () => {
      await figure.getByRole('button', { name: 'Start over' }).click() // has no effect before hydration
      await figure.getByRole('button', { name: 'Add a worker' }).click()
      return caption()
    })
    .toContain('dan has joined. 9 of 12 evenings have moved')
  await figure.getByRole('combobox').selectOption('spread')
  await figure.getByRole('button', { name: 'ben is slow' }).click()
  await figure.getByRole('button', { name: 'remove ada' }).click()
  await expect.poll(caption).toContain('ada has left. 3 of 12 evenings have moved')

  await figure.focus()
  for (const key of ['r', '3', 'f', '+']) await page.keyboard.press(key)
  await expect.poll(caption).toContain('dan has joined. 3 of 12 evenings have moved')
  expect(await figure.getByRole('checkbox').isChecked(), 'the old worker finishes first').toBe(true)
  await page.keyboard.press('-')
  await expect.poll(names).toEqual(['ben', 'cleo', 'dan'])
})

test('an order is drawn overtaking an earlier one, which stays in the slow worker’s queue', {
  tags: 'exhaustive',
}, async () => {
  const { figure, caption } = await openFigure('workers')
  await pressFirst(figure, 'Add a worker')
  await figure.locator('.traffic-tokens .is-warning').first().waitFor()
  await figure.locator('.traffic-tokens .is-failed').first().waitFor()
  expect(await caption()).toMatch(/Order \w+ overtook \w+, which was still waiting at ada/)
})

test('tokens move without shifting the layout, and stop while the figure is paused', {
  tags: 'exhaustive',
}, async () => {
  const { page, figure } = await openFigure('workers')
  const tokens = () => figure.locator('.traffic-tokens').innerHTML()
  const whileLoading = await layoutShift(page) // the browser may have painted a half-parsed page
  for (let frames = 0; frames < 5; frames++) await expect.poll(tokens).not.toBe(await tokens())
  expect(await layoutShift(page)).toBe(whileLoading)

  await figure.focus()
  await page.keyboard.press('Space')
  await figure.getByRole('button', { name: 'Play' }).waitFor()
  const paused = await tokens()
  const other = page.locator('.figure.shards .traffic-tokens') // its frames show that time passes
  await other.evaluate((element) => element.scrollIntoView({ block: 'end' }))
  for (let frames = 0; frames < 5; frames++)
    await expect.poll(() => other.innerHTML()).not.toBe(await other.innerHTML())
  expect(await tokens()).toBe(paused)
})

test('with reduced motion, the traffic starts paused, and tokens don’t glide', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/streams-and-shards.html`)
  const figure = page.locator('.figure.workers')
  await figure.getByRole('button', { name: 'Play' }).click()
  await figure.locator('.traffic-tokens span').getByText('2c', { exact: true }).waitFor()
  expect(await page.evaluate(() => document.querySelector('.workers')?.getAnimations({ subtree: true }).length)).toBe(0)
})

test('a new node receives shards, and a failed node can be removed', { tags: 'exhaustive' }, async () => {
  const { page, figure, caption, names } = await openFigure('shards')
  expect(await names()).toEqual(['a', 'b', 'c', 'd'])
  await expect
    .poll(async () => {
      await figure.getByRole('button', { name: 'Start over' }).click() // has no effect before hydration
      await figure.getByRole('button', { name: 'Add a node' }).click()
      return names()
    })
    .toEqual(['a', 'b', 'c', 'd', 'e'])
  await expect.poll(caption, { timeout: 20_000 }).toContain('redirects its clients to e')
  await figure.locator('.traffic-tokens .is-warning').getByText('→e').first().waitFor()
  await expect
    .poll(() => figure.locator('.traffic-node').nth(4).locator('.traffic-part').count(), { timeout: 60_000 })
    .toBe(3)

  await figure.focus()
  await page.keyboard.press('o')
  await expect.poll(() => figure.getByRole('checkbox').isChecked()).toBe(true)
  await page.keyboard.press('f')
  await expect.poll(() => figure.locator('.traffic-node').first().textContent()).toContain('failed')
  await page.keyboard.press('-')
  await expect.poll(names, { timeout: 90_000 }).toEqual(['b', 'c', 'd', 'e'])
})
