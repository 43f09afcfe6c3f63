/** Tests the challenges on a published site. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CHALLENGES } from '#challenges/catalog'
import { loadSolutionFile } from '#challenges/harness/files.node'
import { runLevel } from '#challenges/harness/level'
import { broadcast } from '#challenges/levels/broadcast'
import { readDesigns } from '../../.vitepress/challenges.ts'
import { formatValue } from '../../.vitepress/theme/challenges/plot.ts'
import { unpack } from '../../.vitepress/theme/editor/archive.ts'
import { violations } from './axe.ts'
import { settle } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { design, openChallenge, paste, problemIs, solutionWith, summaryIs } from './challenge-page.ts'
import { inBrowser } from './in-browser.ts'
import { chooseFromMenu, openEditor } from './typist.ts'

const root = join(import.meta.dirname, '../..')
const ALL_PASS = /^All \d+ levels pass$/

const book = inBrowser(builtSite)

test('a solution passes, is counted in the index and the header, and can be exported and imported', async () => {
  const { page } = await book.open()
  await openChallenge(page, book.site.address, 'echo')
  await summaryIs(page, 'Not started')
  await paste(page, design('echo/direct'))
  await summaryIs(page, ALL_PASS)
  await page.getByText('No type errors').waitFor({ timeout: 120_000 })

  const downloading = page.waitForEvent('download')
  await chooseFromMenu(page, 'Your files')
  await page.getByRole('button', { name: 'Download all' }).click()
  const buffer = readFileSync(await (await downloading).path())
  expect(unpack(buffer)).toEqual([{ path: 'chapters/challenges/echo.ts', text: design('echo/direct') }])

  await settle(page, `${book.site.address}/challenges/`)
  await page.locator('.challenge-list .dot.passed').waitFor()
  expect(await page.locator('.challenge-list tbody tr').count()).toBe(CHALLENGES.length)
  expect(await page.locator('.bar-progress').textContent()).toMatch(/^1 of \d+ challengesContinue with unique-ids$/)

  const { page: other } = await book.open()
  await openChallenge(other, book.site.address, 'echo')
  await other.locator('input[type=file]').setInputFiles({ name: 'mine.zip', mimeType: 'application/zip', buffer })
  await summaryIs(other, ALL_PASS)
  await chooseFromMenu(other, 'Start again')
  await summaryIs(other, 'Not started')
}, 240_000)

test('a failure opens its replay over the editor, and both keep their state', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'echo')
  await paste(page, solutionWith("node.on('echo', () => ({ echo: '<b>wrong</b>' }))"))
  await problemIs(page, '<b>wrong</b>')
  const [rule = ''] = (await page.locator('.checks-problem').innerText()).split('\n')
  await page.getByRole('link', { name: 'Step through this run' }).click()
  const replay = page.getByRole('dialog', { name: 'Replay' })
  await replay.getByText(rule).first().waitFor()
  await page.keyboard.press('n')
  await replay.getByRole('option', { name: '<b>wrong</b>', selected: true }).waitFor()
  await page.keyboard.press('Escape')
  await replay.waitFor({ state: 'hidden' })
  await page.keyboard.press('Enter') // the focus is back on the link
  await replay.getByRole('option', { name: '<b>wrong</b>', selected: true }).waitFor()
  await replay.getByRole('button', { name: 'Back to the code' }).click()
  expect(await page.locator('.checks-problem').innerText()).toContain('<b>wrong</b>')
  await page.getByRole('button', { name: 'Run from here' }).click()
  await page.locator('.levels summary', { hasText: 'Level 2' }).waitFor()
})

test('a failure links to the lesson that teaches the missing idea', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'unique-ids')
  await paste(page, solutionWith("let n = 0\nnode.on('generate', () => ({ id: node.id + ':' + n++ }))"))
  const link = page.locator('.levels').getByRole('link', { name: /^Read \d+\.\d+ / })
  const title = (await link.textContent({ timeout: 120_000 }))?.replace(/^Read [\d.]+ /, '') ?? ''
  await link.click()
  await page.locator('h1', { hasText: title }).waitFor()
})

test('an endless loop, a flood and other mistakes each end with an error, and the code stays', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'echo')
  await paste(page, solutionWith("node.on('echo', () => { while (true) {} })"))
  await problemIs(page, 'Look for an endless loop')
  await page.reload()
  await openEditor(page)
  expect(await page.locator('.cm-content').innerText()).toContain('while (true)')
  await paste(page, solutionWith("while (true) node.send(node.id, { type: 'again' })"))
  await problemIs(page, 'nodes do not flood the network')
  await paste(page, solutionWith('const = 1'))
  await problemIs(page, 'a syntax error in chapters/challenges/echo.ts, line 3')
  await paste(page, solutionWith("node.on('echo', () => { throw new TypeError('oops') })"))
  await page.getByRole('button', { name: 'chapters/challenges/echo.ts:3' }).waitFor()
  await paste(page, `import './other.ts'\n${design('echo/direct')}`)
  await problemIs(page, 'a solution is a single file')
  await paste(page, design('echo/direct'))
  await summaryIs(page, ALL_PASS)
})

test('a solution may import any module of the book', { tags: 'exhaustive', timeout: 240_000 }, async () => {
  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'echo')
  const imports = "import * as crdt from '#eventual-consistency/crdt'\n"
  await paste(
    page,
    imports + solutionWith("if (Object.keys(crdt).length > 1) node.on('echo', ({ echo }) => ({ echo }))"),
  )
  await summaryIs(page, ALL_PASS)
})

test('a design that exceeds one budget is still tried on the next', {
  tags: 'exhaustive',
  timeout: 300_000,
}, async () => {
  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'broadcast')
  await paste(page, design('broadcast/star').replace('BATCH_MS = 100', 'BATCH_MS = 400'))
  await summaryIs(page, `${broadcast.levels.length - 1} of ${broadcast.levels.length} levels pass`)
})

test('a budget is plotted beside the reference designs, with the figures that Node computes', {
  tags: 'exhaustive',
  timeout: 300_000,
}, async () => {
  const level = broadcast.levels.findIndex(({ budget }) => budget !== undefined) + 1
  const { paths } = readDesigns(root, 'broadcast')
  const star = await loadSolutionFile(root, 'solutions/challenges/designs/broadcast/star.ts')
  const { figures } = await runLevel(broadcast, level, star)
  const expected = Object.keys(broadcast.levels[level - 1]?.budget ?? {}).map((name) => formatValue(figures[name] ?? 0))

  const { page } = await book.openWithoutTypes()
  await openChallenge(page, book.site.address, 'broadcast')
  await paste(page, design('broadcast/star'))
  await page.locator('.levels progress').waitFor()
  await summaryIs(page, /levels pass$/)
  const plot = page.locator('.budget').first()
  await expect.poll(() => plot.locator('.budget-design').count(), { timeout: 120_000 }).toBe(paths.length)
  for (const hasText of ['yours', ': star']) {
    const cells = await plot.locator('tr', { hasText }).locator('td').allTextContents()
    expect(cells.map((cell) => cell.trim())).toEqual(expected)
  }
  expect(await violations(page, { within: '.levels' })).toEqual([])
})

test('a challenge’s page downloads the harness only when the levels run, and the search finds the page', {
  tags: 'exhaustive',
}, async () => {
  const { page, requests } = await book.open()
  await openChallenge(page, book.site.address, 'broadcast')
  await page.waitForLoadState('networkidle')
  expect(requests.filter((url) => /assets\/checks\/|levels\.worker/.test(url))).toEqual([])
  await page.getByRole('button', { name: 'Search' }).click()
  await page.locator('dialog.search input').fill('echo_ok')
  await page.locator('dialog.search a[href*="/challenges/echo"]').first().waitFor()
})
