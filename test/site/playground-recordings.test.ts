/** minikv's playground on a published site, which plays recordings of our program. */
import { expect, test } from 'vitest'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { PlaygroundReader } from './playground-reader.ts'

const book = inBrowser(builtSite)

test('a recording loads when it is reached, repairs a log, and says what a clone adds', async () => {
  const { page, requests } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/05-raft/minikv-repair.html`)
  await page.waitForLoadState('networkidle')
  expect(requests.filter((url) => url.includes('/minikv-runs/'))).toEqual([])

  const playground = await new PlaygroundReader(page, 'A log that needs repair').reach()
  expect(await playground.text('.playground-whose')).toBe('A recording of our program')
  expect(await playground.text('.playground-instruction')).toContain('npm start runs your own program here')
  expect(await playground.frame.getByRole('textbox').count()).toBe(0)
  expect(await playground.journal()).not.toContainEqual(expect.stringContaining('removes its entries'))

  await playground.frame.getByRole('slider', { name: 'Time' }).press('End')
  expect(await playground.journal()).toContainEqual(expect.stringContaining('removes its entries'))
  expect(new Set(await playground.logs()).size).toBe(1)
  expect(await violations(page, { within: '.playground' })).toEqual([])
})
