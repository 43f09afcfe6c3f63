/** Browser tests for chapter 6's figures, by mouse and by keyboard. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { builtFigures } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'

const book = inBrowser(builtFigures)

const sentence = (page: Page) => page.locator('.figure.layers-orders .figure-sentence').textContent()

test('the layers figure reruns both orders when a setting changes', async () => {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/resilience.html`)
  await page.locator('.figure.layers-orders').scrollIntoViewIfNeeded()
  expect(await sentence(page)).toContain('stays closed')
  await expect
    .poll(async () => {
      await page.getByRole('slider', { name: 'calls that fail' }).fill('100') // has no effect before hydration
      return sentence(page)
    })
    .toContain('Both breakers open')
  await page.locator('.figure.layers-orders').focus()
  for (let step = 0; step < 2; step++) await page.keyboard.press('-')
  await expect.poll(() => sentence(page)).toContain('With one attempt there is no retry')
  for (let step = 0; step < 10; step++) await page.keyboard.press('ArrowLeft')
  await expect.poll(() => sentence(page)).toBe('No call fails, and the order makes no difference.')
})

test('the overload figure recovers with a policy, or with less load', async () => {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/resilience.html`)
  const figure = page.locator('.figure.overload')
  const caption = () => figure.locator('.figure-sentence').textContent()
  await figure.scrollIntoViewIfNeeded()
  expect(await caption()).toContain('no user is served')
  const breaker = page.getByRole('checkbox', { name: 'circuit breaker' })
  await expect
    .poll(async () => {
      await breaker.setChecked(true) // has no effect before hydration
      return caption()
    })
    .toContain('All users are served again')
  await figure.focus()
  await page.keyboard.press('c')
  await expect.poll(caption).toContain('no user is served')
  for (let step = 0; step < 7; step++) await page.keyboard.press('ArrowDown')
  await expect.poll(caption).toContain('All users are served again')
  await page.getByRole('slider', { name: 'how long the dependency is slow' }).fill('0')
  await expect.poll(caption).toBe('The dependency is never slow, and all users are served.')
})
