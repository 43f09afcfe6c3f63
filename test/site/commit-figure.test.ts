/** Browser tests for the two-phase commit figure, by mouse and by keyboard. */
import { expect, test } from 'vitest'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { pressFirst } from './press-first.ts'

const book = inBrowser(builtSite)

test('a reader rolls a transfer back before the commit point, and forward after it', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/11-transactions/11.4-recovery.html`)
  const figure = page.locator('.figure.commit')
  const sentence = () => figure.locator('.figure-sentence').textContent()
  await pressFirst(figure, 'Crash')
  await expect.poll(sentence).toContain('has crashed')
  for (const [writes, result] of [
    [4, 'sees 100 and 100'],
    [5, 'sees 70 and 130'],
  ] as const) {
    await figure.press('r')
    await expect.poll(sentence).toContain('Ada pays Ben')
    await expect.poll(() => figure.getByRole('button', { name: 'Crash' }).isEnabled()).toBe(true)
    for (let step = 0; step < writes; step++) await figure.press('ArrowRight')
    await figure.press('c')
    await expect.poll(sentence).toContain('has crashed')
    for (let step = 0; step < 3; step++) await figure.press('ArrowRight')
    await expect.poll(sentence).toContain(result)
  }
  expect(await violations(page, { within: '.figure' })).toEqual([])
})
