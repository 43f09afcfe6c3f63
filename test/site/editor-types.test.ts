/** Tests the editor's TypeScript support on a published site. */
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { violations } from './axe.ts'
import type { WatchedPage } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { inBrowser } from './in-browser.ts'
import { isInEditor, loadTypes, openEditor } from './typist.ts'

const CHANNEL = '/01-message-passing/1.1-channel.html'
const ELECTION = '/05-raft/5.1-election.html'
const TIMEOUT_MS = 180_000
/** For this long after it has opened, CodeMirror's list of completions ignores Enter. */
const INTERACTION_DELAY_MS = 75

const book = inBrowser(builtSite)

test('TypeScript loads at the first focus, and reports an error that was typed in the meantime', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const { page, requests } = await openExercise(CHANNEL)
  await page.waitForLoadState('networkidle')
  expect(requests.filter((url) => /assets\/editor\/|typescript/.test(url))).toEqual([])
  let release = () => {}
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  await page.context().route('**/assets/editor/book.*', (route) => released.then(() => route.continue()))
  await page.locator('.cm-content').focus()
  await page.keyboard.type('const oops: number = "text"\n')
  await page.locator('.cm-line', { hasText: 'const oops: number = "text"' }).waitFor()
  await page.getByText('Loading types…').waitFor()
  release()
  await page.getByRole('button', { name: '1 type error' }).waitFor({ timeout: 120_000 })
  await hoverOverError(page, 'oops')
  await page.getByText("Type 'string' is not assignable to type 'number'.").waitFor()
})

test(
  'completion, signature help and hover show the doc comments of given modules',
  async () => {
    const { page } = await openExercise(CHANNEL)
    await loadTypes(page)
    await page.keyboard.press('Enter')
    await page.keyboard.press('ArrowUp')
    await page.keyboard.type('this.#')
    await page.getByRole('option', { name: '#buffer' }).click()
    await page.keyboard.type('.ad')
    await page.locator('.cm-completionInfo', { hasText: 'Appends an item' }).waitFor()
    await page.getByRole('option', { name: 'add' }).click()
    await page.keyboard.type('(')
    await page.locator('.cm-lsp-active-parameter', { hasText: 'item: T' }).waitFor()
    expect((await page.locator('.cm-activeLine').textContent())?.trim()).toBe('this.#buffer.add()')
    await page.keyboard.press('Escape')
    await page.locator('.cm-lsp-signature-tooltip').waitFor({ state: 'hidden' })
    await press(page, 'ArrowLeft', 'ArrowLeft', 'F1')
    await page.locator('.cm-lsp-hover-tooltip', { hasText: 'Appends an item' }).waitFor()
    expect(await violations(page, { within: '.editor' })).toEqual([])
  },
  TIMEOUT_MS,
)

test('Enter after a name that is typed in full starts a new line', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const { page } = await openExercise(CHANNEL)
  await loadTypes(page)
  await press(page, 'Enter', 'ArrowUp')
  await page.keyboard.type('this.capacity')
  await page.locator('.cm-completionInfo', { hasText: 'capacity: number' }).waitFor()
  await page.keyboard.press('Enter')
  expect((await page.locator('.cm-activeLine').textContent())?.trim()).toBe('')
})

test(
  'Enter after a keyword starts a new line, even if the list of completions opens at its last letter',
  async () => {
    const { page } = await openExercise(CHANNEL)
    await loadTypes(page)
    await page.keyboard.press('Control+End')
    const list = page.locator('.cm-tooltip-autocomplete')
    for (const line of ['let isDone = false', 'let count: number']) {
      await page.keyboard.type(line.slice(0, -1))
      await list.getByText(line.split(' ').at(-1) ?? '', { exact: true }).waitFor()
      await page.keyboard.press('Escape')
      await list.waitFor({ state: 'hidden' })
      await page.keyboard.type(line.slice(-1))
      await list.waitFor()
      await page.waitForFunction((readyMs) => Date.now() > readyMs, Date.now() + INTERACTION_DELAY_MS)
      await page.keyboard.press('Enter')
      expect((await page.locator('.cm-line').allTextContents()).slice(-2)).toEqual([line, ''])
    }
  },
  TIMEOUT_MS,
)

test('go to definition opens another exercise’s module read-only, without its solution', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const { page } = await openExercise(ELECTION)
  await loadTypes(page)
  await page.keyboard.press('Control+End')
  await page.keyboard.insertText("import { lastTermOf } from '#raft/log'\nvoid lastTermOf")
  await press(page, 'Escape', 'ArrowLeft', 'F12')
  const source = page.locator('.editor-source')
  await source.locator('.cm-activeLine', { hasText: 'export function lastTermOf' }).waitFor()
  await page.keyboard.type('typed')
  expect(await source.textContent()).not.toContain('typed')
  await page.keyboard.press('Control+End')
  await source.getByText('/* hidden: the solution of 5.2').first().waitFor()
  expect(await violations(page, { within: '.editor' })).toEqual([])
  await page.keyboard.press('Escape')
  await expect.poll(() => source.count()).toBe(0)
  await expect.poll(() => isInEditor(page)).toBe(true)
})

test('one of the reader’s files sees the edits to the other, and go to definition switches tabs', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const { page } = await openExercise(ELECTION)
  await loadTypes(page)
  await page.keyboard.press('Control+End')
  await page.keyboard.insertText('export const mine = 1')
  await page.getByRole('tab', { name: 'election.ts' }).click()
  await page.locator('.cm-content').press('Control+End')
  await page.keyboard.insertText("import { mine } from '#raft/terms'\nconst text: string = mine")
  await page.getByRole('button', { name: '1 type error' }).waitFor()
  await press(page, 'Escape', 'ArrowLeft', 'F12')
  await page.getByRole('tab', { name: 'terms.ts', selected: true }).waitFor()
  await page.locator('.cm-activeLine', { hasText: 'export const mine' }).waitFor()
})

test(
  'HTML in a doc comment or an error message stays text',
  async () => {
    const { page } = await openExercise(CHANNEL)
    await loadTypes(page)
    const html = '<img src=x onerror=alert(1)>'
    await page.keyboard.press('Control+End')
    await page.keyboard.insertText(`/** ${html} ![image](x) [link](javascript:alert(1)) */\nconst risky: '${html}' = 1`)
    await hoverOverError(page, 'risky')
    await page.locator('.cm-lsp-hover-tooltip p', { hasText: `${html} link` }).waitFor()
    await page.locator('.cm-diagnostic', { hasText: html }).waitFor()
    expect(await page.locator('.cm-tooltip :is(img, a)').count()).toBe(0)
  },
  TIMEOUT_MS,
)

test('if TypeScript cannot be downloaded, the editor and the checks work, and a retry loads it', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async () => {
  const { page, complaints } = await openExercise(CHANNEL)
  await page.context().route('**/assets/editor/**', (route) => route.abort())
  await page.locator('.cm-content').focus()
  const retry = page.getByRole('button', { name: 'Types did not load. Retry' })
  await retry.waitFor()
  await page.keyboard.type('// mine\n')
  await page.locator('.checks header strong', { hasText: /checks pass$/ }).waitFor({ timeout: 120_000 })
  await page.context().unroute('**/assets/editor/**')
  await retry.click()
  await page.getByText('No type errors').waitFor({ timeout: 120_000 })
  expect(complaints.splice(0).filter((complaint) => !complaint.includes('/assets/editor/'))).toEqual([])
})

async function openExercise(path: string): Promise<WatchedPage> {
  const watched = await book.open()
  await watched.page.goto(book.site.address + path)
  await openEditor(watched.page)
  return watched
}

async function press(page: Page, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key)
}

/** Waits for the first report, which can shorten the editor and scroll the line away from the pointer. */
async function hoverOverError(page: Page, text: string): Promise<void> {
  await page.locator('.checks:not(.fresh, .running)').waitFor()
  await page.locator('.cm-lintRange-error', { hasText: text }).hover()
}
