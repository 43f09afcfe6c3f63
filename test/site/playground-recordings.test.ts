/** minikv's playground on a published site, which plays recordings of our program. */
import { expect, test } from 'vitest'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { accessProblems, watchIntervals } from './figure-access.ts'
import { inBrowser } from './in-browser.ts'
import { PlaygroundReader } from './playground-reader.ts'

const book = inBrowser(builtSite)

test('a recording loads when it is reached, repairs a log, and says what a clone adds', {
  tags: 'exhaustive',
}, async () => {
  const { page, requests } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/05-raft/minikv-repair.html`)
  await page.waitForLoadState('networkidle')
  expect(requests.filter((url) => url.includes('/minikv-runs/'))).toEqual([])

  const playground = await new PlaygroundReader(page, 'A log that needs repair').reach()
  expect(await playground.text('.playground-whose')).toBe('A recording of our program')
  expect(await playground.frame.getByRole('textbox').count()).toBe(0)
  expect(await playground.text('.figure-sentence')).toMatch(/^Node c answers SET x 2 with OK, although/)
  expect(await playground.board()).toContainEqual(
    expect.stringMatching(/^Node b: leader, term 3; x is 5; .*SET x 5, committed/),
  )
  expect(await violations(page, { within: '.playground' })).toEqual([])

  await playground.unfold()
  expect(await playground.text('.figure-hint')).toContain('npm start runs your own program here')
  expect(await playground.journal()).not.toContainEqual(expect.stringContaining('removes its entries'))
  await playground.frame.getByRole('slider', { name: 'Time' }).press('End')
  expect(await playground.journal()).toContainEqual(expect.stringContaining('removes its entries'))
  expect(new Set(await playground.logs()).size).toBe(1)
  expect(await violations(page, { within: '.playground' })).toEqual([])
})

test('each line of the console and of the key events is a paragraph for a screen reader', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await page.goto(`${book.site.address}/03-networking/minikv.html`)
  const playground = await new PlaygroundReader(page, 0).reach()
  await playground.frame.getByRole('slider', { name: 'Time' }).press('End')
  await playground.frame.locator('.playground-key-events p').first().waitFor()

  // Playwright derives roles from the markup, so only Chromium's own tree shows what it leaves out.
  const session = await page.context().newCDPSession(page)
  const { nodes } = await session.send('Accessibility.getFullAXTree')
  const rolesIn = (name: string) => {
    const log = nodes.find((node) => node.role?.value === 'log' && node.name?.value === name)
    return nodes.filter((node) => node.parentId === log?.nodeId).map((node) => node.role?.value)
  }
  expect(rolesIn('Replies and output')).toEqual((await playground.console()).map(() => 'paragraph'))
  expect(rolesIn('Key events')).toEqual((await playground.keyEvents()).map(() => 'paragraph'))
})

test('a prediction opens before its outcome, and the switch then shows the run after the fix', async () => {
  const { page } = await book.open({ reducedMotion: 'reduce' })
  await watchIntervals(page)
  await page.goto(`${book.site.address}/05-raft/minikv-replication.html`)
  const playground = await new PlaygroundReader(page, 'A leader is cut off').reach()
  const explanation = page.locator('.prediction', { has: playground.frame }).locator('.prediction-right')
  expect(await playground.text('.figure-sentence')).toBe('The client sends SET x 2 to c. What happens next?')
  expect(await playground.board()).toContain('The client sent SET x 2 to node c. Reply: waiting…')
  expect([await explanation.isVisible(), await playground.frame.locator('.is-wrong').count()]).toEqual([false, 0])

  for (let sentence = 0; sentence < 3; sentence++) await playground.press('Next sentence')
  await explanation.waitFor()
  expect(await playground.frame.locator('.board-call.is-wrong code').allTextContents()).toEqual(['SET x 2', 'GET x'])
  await playground.press('After the fix')
  await playground.frame.locator('.figure-sentence', { hasText: 'That breaks no promise' }).waitFor()
  expect(await playground.frame.locator('.is-wrong').count()).toBe(0)
  expect(await accessProblems(page)).toEqual([])
})
