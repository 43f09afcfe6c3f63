/** Tests a published site, which a static server serves under a base path to a reader who has only a browser. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page, Route } from 'playwright-core'
import { expect, test } from 'vitest'
import { unpack } from '../../.vitepress/theme/editor/archive.ts'
import { settle } from './browser.ts'
import { builtSite } from './built-sites.ts'
import { slowDoubleClick } from './double-click.ts'
import { inBrowser } from './in-browser.ts'
import { longTrace } from './long-trace.ts'
import { chooseFromMenu, openEditor, panelSays, tabToEditor, writeParts } from './typist.ts'

const path = '/01-message-passing/1.1-channel.html'
const file = 'chapters/01-message-passing/channel.ts'
const finished = (name: string) => readFileSync(join(import.meta.dirname, '../../solutions', name), 'utf8')
const solution = finished('01-message-passing/channel.ts')

const book = inBrowser(builtSite)

test('the editor loads when Tab reaches its place, and can undo without a further download', {
  tags: 'exhaustive',
}, async () => {
  const { page, requests } = await book.open()
  await settle(page, `${book.site.address}/01-message-passing/1.2-select.html`)
  expect(requests.filter((url) => url.includes('ExerciseWorkspace'))).toEqual([])
  await page.locator('.editor-place[tabindex="0"]').focus()
  await page.locator('.editor-field:not(.is-closed) .cm-line').first().waitFor()
  expect(requests.join()).toContain('ExerciseWorkspace')
  await page.route('**/*.js', () => {}) // from now on, no script arrives
  await tabToEditor(page)
  await page.keyboard.insertText('regretted')
  await page.locator('.cm-line', { hasText: 'regretted' }).waitFor()
  await page.keyboard.press('ControlOrMeta+z')
  expect(await page.locator('.cm-content').textContent()).not.toContain('regretted')
})

test('a task of minikv has its hints, its solution and its commands, and no editor', async () => {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/05-raft/minikv-election.html`)
  const folds = await page.locator('.minikv-task[data-step="5a.4"] summary').allTextContents()
  expect(folds).toEqual(['Hint 1: where to look', 'Hint 2: what to do', 'Solution'])
  expect(await page.locator('.prose').innerText()).toMatch(
    /minikv solve.*minikv next 5a\.4\s+npm run minikv check 5a\.4/s,
  )
  expect(await page.locator('.minikv-checkpoint').count()).toBe(0)
})

test('an exercise that needs Node has no editor, and says how to run its checks', { tags: 'exhaustive' }, async () => {
  const { page } = await book.open()
  await settle(page, `${book.site.address}/03-networking/3.7-undici.html`)
  expect(await page.locator('.your-turn').textContent()).toMatch(/These checks need Node.*npm run check 3\.7/s)
  expect(await page.locator('.editor-place').count()).toBe(0)
})

test('a solution to 1.1 passes, survives a reload, and can be exported and imported', async () => {
  const { page } = await book.openWithoutTypes() // a completion list that opens late would take the next key
  await page.goto(book.site.address + path)
  await openEditor(page)
  await tabToEditor(page)
  await writeParts(page, solution)
  const done = page.locator('.checks header strong', { hasText: /^All \d+ checks pass$/ })
  await done.waitFor({ timeout: 120_000 }) // this file starts together with the slowest ones
  const figure = page.getByRole('figure', { name: 'Figure: A channel between producers and consumers' })
  await figure.scrollIntoViewIfNeeded()
  await figure.getByText('runs your code from 1.1').waitFor()
  await page.reload()
  await done.waitFor()
  await figure.scrollIntoViewIfNeeded()
  await figure.getByText('runs your code from 1.1').waitFor()
  await page.getByText('your modules: 1.1', { exact: true }).waitFor()
  await openEditor(page)

  const downloading = page.waitForEvent('download')
  await chooseFromMenu(page, 'Your files')
  await page.getByRole('button', { name: 'Download all' }).click()
  const archive = await (await downloading).path()
  const files = unpack(new Uint8Array(readFileSync(archive)))
  expect(files.map((each) => each.path)).toEqual([file])
  expect(files[0]?.text).toContain(solution.slice(solution.indexOf('export class Channel<T>')))

  const other = await book.openWithoutTypes()
  await other.page.goto(book.site.address + path)
  await openEditor(other.page)
  await other.page
    .locator('input[type=file]')
    .setInputFiles({ name: 'mine.zip', mimeType: 'application/zip', buffer: readFileSync(archive) })
  await other.page.locator('.checks header strong', { hasText: /^All \d+ checks pass$/ }).waitFor()
}, 240_000)

test('a text that passed survives a small edit and a reload, and a double click restores once', async () => {
  const { page } = await book.openWithoutTypes()
  const paste = async (text: string, summary: RegExp) => {
    await page.locator('.editor-field .cm-content').press('Control+a')
    await page.keyboard.insertText(text)
    await panelSays(page, summary)
  }
  const [ALL_PASS, SOME_PASS] = [/^All \d+ checks pass$/, /^\d+ of \d+ checks pass$/]
  await page.goto(book.site.address + path)
  await openEditor(page)
  await paste(`${solution}// an attempt that is worth a version of its own\n`, ALL_PASS)
  await paste(solution.replace('return false', 'return true'), SOME_PASS)
  await paste(`${solution}// mine, at first\n`, ALL_PASS)
  await paste(solution.replace('return false', 'return true'), SOME_PASS)
  await paste(`${solution}// mine\n`, ALL_PASS) // replaces the text that passed last
  await page.reload()
  await openEditor(page)
  await paste(`${solution.replace('return false', 'return true')}// mine\n`, SOME_PASS)

  await chooseFromMenu(page, 'Your files')
  const passed = page.getByRole('button', { name: /^Restore .* 1 character longer, which passed/ })
  await passed.waitFor()
  expect(await page.locator('.editor-earlier li', { hasText: 'Passed its checks' }).count()).toBe(2)
  await slowDoubleClick(passed, () => page.getByText('Restored.').waitFor())
  await panelSays(page, ALL_PASS)
  await page.keyboard.press('Escape')
  await page.reload()
  await openEditor(page)
  await panelSays(page, ALL_PASS)
}, 240_000)

test('a chapter’s overview shows stored progress without a hydration mismatch', { tags: 'exhaustive' }, async () => {
  const { page, complaints } = await book.open()
  const key = `quorum progress ${new URL(book.site.address).pathname}/`
  const progress = JSON.stringify({ '1.1': { state: 'passed', passed: 30, failed: 0 } })
  await page.addInitScript(([name, value]) => localStorage.setItem(name, value), [key, progress] as const)
  await page.goto(`${book.site.address}/08-observability/`)
  await page.locator('.layer-standing', { hasText: /^1 of \d+ done$/ }).waitFor()
  expect(complaints).toEqual([])
})

test('an editor shortcut does not open the site’s search', { tags: 'exhaustive', timeout: 120_000 }, async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(book.site.address + path)
  await openEditor(page)
  const search = page.locator('dialog.search')
  await page.keyboard.press('Control+K')
  await search.waitFor() // the dialog is loaded now, so it would open immediately
  await page.keyboard.press('Escape')
  await search.waitFor({ state: 'detached' })
  const line = page.locator('.cm-line', { hasText: '#closed = false' })
  await line.click()
  await page.keyboard.press('Control+Shift+K') // deletes the line
  await line.waitFor({ state: 'detached' })
  expect(await search.count()).toBe(0)
})

test('a replaced text is listed as an earlier version, and can be restored, but not deleted', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(book.site.address + path)
  await openEditor(page)
  const line = page.locator('.cm-line', { hasText: '#closed = false' })
  await line.click()
  await page.keyboard.press('End')
  await page.keyboard.type(' // mine')
  await chooseFromMenu(page, 'Start again')
  await expect.poll(() => line.textContent()).not.toContain('// mine')
  await chooseFromMenu(page, 'Your files')
  await page.getByText('Earlier versions of channel.ts').waitFor()
  await page.getByRole('button', { name: /^Restore .* 8 characters longer/ }).click()
  await expect.poll(() => line.textContent()).toContain('// mine')
  const stub = page.locator('.editor-earlier li', { hasText: '8 characters shorter' })
  await stub.waitFor()
  expect(await stub.getByRole('button').allTextContents()).toEqual(['Compare', 'Restore'])
})

test('work stored without a version history opens, survives undo, and can be restored after it was deleted', async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(`${book.site.address}/`)
  const entries = [
    { path: file, text: '// the work of a whole evening\n', version: 7 },
    { path: `${file}.mine-backup`, text: '// a first attempt\n', version: 1 },
  ]
  await page.evaluate(async (stored) => {
    const opening = indexedDB.open(`quorum ${location.pathname}`, 1)
    opening.onupgradeneeded = () => {
      const store = opening.result.createObjectStore('files', { keyPath: 'path' })
      for (const entry of stored) store.put(entry)
    }
    await new Promise((resolve) => opening.addEventListener('success', resolve))
  }, entries)
  await page.goto(book.site.address + path)
  await openEditor(page)
  const content = page.locator('.cm-content')
  await content.press('Control+z')
  expect(await content.textContent()).toBe('// the work of a whole evening')

  await content.press('Control+a')
  await content.press('Delete')
  await page.getByText('Saved in this browser', { exact: true }).waitFor()
  await page.reload()
  await openEditor(page)
  expect(await content.textContent()).toBe('')
  await chooseFromMenu(page, 'Your files')
  await page.getByText('Unknown date').waitFor()
  await page.getByRole('button', { name: /^Restore .* 31 characters longer/ }).click()
  await expect.poll(() => content.textContent()).toBe('// the work of a whole evening')

  await page.getByText('Restored.').waitFor()
  await page.keyboard.press('Escape')
  expect(await page.getByRole('dialog').count(), 'Escape closes the dialog, although Restore is gone').toBe(0)
  expect(await page.locator(':focus').innerText()).toBe('More')
}, 120_000)

test('an import backs up the text that it replaces', async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(book.site.address + path)
  await openEditor(page)
  const texts = ['// Exercise 1.1.\nlet earlier = 1111', '// Exercise 1.1.\nlet later = 2222']
  for (const text of texts) {
    const chosen = { name: 'channel.ts', mimeType: 'text/plain', buffer: Buffer.from(text) }
    await page.locator('input[type=file]').setInputFiles(chosen)
    await page.locator('.cm-content', { hasText: text.slice(text.lastIndexOf(' ') + 1) }).waitFor()
  }
  const downloading = page.waitForEvent('download')
  await chooseFromMenu(page, 'Your files')
  await page.getByRole('button', { name: 'Download all' }).click()
  const files = unpack(readFileSync(await (await downloading).path()))
  expect(Object.fromEntries(files.map((each) => [each.path, each.text]))).toEqual({
    [file]: texts[1],
    [`${file}.mine-backup`]: texts[0],
  })
})

test('both files of exercise 5.1 can be solved with only the keyboard', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { page } = await book.open()
  await page.goto(`${book.site.address}/05-raft/5.1-election.html`)
  await openEditor(page)
  await tabToEditor(page)
  await writeParts(page, finished('05-raft/core/terms.ts'))
  await page.getByRole('tab', { name: 'terms.ts' }).press('ArrowRight')
  await tabToEditor(page)
  await page.keyboard.press('Control+a')
  await page.keyboard.insertText(finished('05-raft/core/election.ts')) // each pause in typing would start the checks
  const done = page.locator('.checks header strong', { hasText: /^All \d+ checks pass$/ })
  await done.waitFor({ timeout: 120_000 }) // these checks simulate whole clusters
})

test('a replay file that is chosen before the page’s script has loaded still opens', async () => {
  const { page } = await book.open()
  const held = new Promise<Route>((resolve) => void page.route('**/app.*.js', resolve))
  await page.goto(`${book.site.address}/replay.html`, { waitUntil: 'commit' })
  const early = { name: 'early.jsonl', mimeType: 'text/plain', buffer: Buffer.from(longTrace(20)) }
  await page.getByLabel('Open a file').setInputFiles(early)
  await (await held).continue()
  await expect.poll(() => page.locator('.figure-title').textContent()).toBe('early')
})

test('the checks start again after a reload, but code that crashed its tab waits for an edit', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(book.site.address + path)
  await openEditor(page)
  await page.locator('.cm-content').press('Control+a')
  await page.keyboard.insertText(`${solution}for (;;);`)
  await page.getByText('Saved in this browser', { exact: true }).waitFor()
  await page.locator('.checks.running').waitFor()
  await page.reload()
  await openEditor(page)
  await page.locator('.checks.running').waitFor()

  // Whether a real loop exhausts the memory before its time limit depends on the machine's speed.
  const devTools = await page.context().newCDPSession(page)
  const crashed = page.waitForEvent('crash')
  devTools.send('Page.crash').catch(() => {}) // the page can't reply
  await crashed
  const next = await page.context().newPage()
  await next.goto(book.site.address + path)
  await openEditor(next)
  await next.getByText('The last run of 1.1 did not finish').waitFor()
  expect(await next.locator('.checks.running').count()).toBe(0)
  await next.locator('.cm-content').press('Control+a')
  await next.keyboard.insertText(solution)
  await next.locator('.checks.passed').waitFor()
  expect(await next.locator('.checks-warning').count()).toBe(0)
})

test('text typed in one tab appears in another tab', async () => {
  const { page } = await book.openWithoutTypes()
  await page.goto(book.site.address + path)
  await openEditor(page)
  const second = await page.context().newPage()
  await second.goto(book.site.address + path)
  await openEditor(second)
  const line = (tab: Page) => tab.locator('.cm-line', { hasText: '#closed = false' })
  await line(page).click()
  await page.keyboard.press('End')
  await page.keyboard.type(' // first')
  await expect.poll(() => line(second).textContent()).toContain('// first')
})

test('when storage is full, the editor says so, and the text survives a reload', async () => {
  const { page } = await book.openWithoutTypes()
  const devtools = await page.context().newCDPSession(page)
  const limit = (bytes?: number) =>
    devtools.send('Storage.overrideQuotaForOrigin', {
      origin: new URL(book.site.address).origin,
      ...(bytes !== undefined && { quotaSize: bytes }),
    })
  await limit(1)
  await page.goto(book.site.address + path)
  await openEditor(page)
  const line = page.locator('.cm-line', { hasText: '#closed = false' })
  await line.click()
  await page.keyboard.press('End')
  await page.keyboard.type(' // mine')
  const full = page.getByText('Browser storage is full')
  expect(await full.textContent()).toContain('Download your files, free some disk space')
  await page.reload()
  await openEditor(page)
  await full.waitFor()
  expect(await line.textContent()).toContain('// mine')
  await limit()
}, 120_000)

test('the editor and the checks work when browser storage is disabled', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const { page, complaints } = await book.open()
  await page.addInitScript(() => {
    const refuse = () => {
      throw new DOMException('Access is denied for this document.', 'SecurityError')
    }
    for (const name of ['localStorage', 'sessionStorage']) Object.defineProperty(window, name, { get: refuse })
    IDBFactory.prototype.open = refuse
  })
  await page.goto(book.site.address + path)
  await openEditor(page)
  await page.getByText('Browser storage is unavailable (SecurityError)').waitFor()
  await page.locator('.cm-line', { hasText: '#closed = false' }).click()
  await page.keyboard.press('End')
  await page.keyboard.type(' // mine')
  await page.locator('.checks header strong', { hasText: /checks pass$/ }).waitFor()
  expect(complaints.splice(0), 'VitePress reads the colour scheme from storage twice').toHaveLength(2)
})

test('a page that stays open across a release can still load its own assets', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const { page } = await book.open({ serviceWorkers: 'allow' })
  const former = `${book.site.address}/assets/editor.before.js`
  const cacheNames = ['first', 'second'].map((release) => `quorum ${book.site.address}/ ${release}`)
  await page.addInitScript(
    async ([cacheNames, address]) => {
      if (navigator.serviceWorker.controller !== null) return
      for (const cacheName of cacheNames) await (await caches.open(cacheName)).put(address, new Response(cacheName))
    },
    [cacheNames, former] as const,
  )
  await page.goto(book.site.address + path)
  await page.evaluate(async () => (await navigator.serviceWorker.ready).active?.state)
  await page.reload() // the service worker controls the page after this reload
  expect(await page.evaluate(async (url) => (await fetch(url)).text(), former)).toBe(cacheNames[1])
  const kept = () => page.evaluate(() => caches.keys())
  await expect.poll(kept, { message: 'only two releases are cached' }).not.toContain(cacheNames[0])
})
