/**
 * What differs under `npm start`: the first load, the search, redirects, faulty modules, the reader's files on disk,
 * and replays. The tests share one server, because each new one compiles the site again. The test of forged messages
 * continues from the panel's test.
 */
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Page, Route } from 'playwright-core'
import { beforeAll, expect, test } from 'vitest'
import { readProgress } from '../../chapters/commands/progress/progress.ts'
import { starterOf } from '../../chapters/commands/reader-files/starters.ts'
import { resetChallenge } from '../../chapters/commands/reset.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { expectLevelsToFollowImport, expectPassToFollowFile } from './challenge-changes.ts'
import { design, openChallenge, paste, problemIs, solutionWith, summaryIs } from './challenge-page.ts'
import { openExample, replaceCode, resultOf, run, visit } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'
import { expectPlaceKept, LONG_PAGES } from './keeps-place.ts'
import { longTrace } from './long-trace.ts'
import { press } from './minikv-writer.ts'
import { followExamples } from './redirect-examples.ts'
import { serveSite } from './served-site.ts'
import { expectAdviceWithoutServer, expectAdviceWithoutWorkers } from './stopped-server.ts'
import { chooseFromMenu, openEditor, panelSays } from './typist.ts'

const starter = starterOf('echo')
const file = 'chapters/01-message-passing/channel.ts'
const path = '/01-message-passing/1.1-channel.html'

const local = inBrowser(serveSite)
let stub: string
let solution: string

beforeAll(() => {
  stub = local.site.read(file)
  solution = local.site.read('solutions/01-message-passing/channel.ts')
})

test('style sheets have the prefixes that Safari 18.4 needs, and no syntax that it lacks', async () => {
  const served = async (sheet: string) => {
    const url = `${local.site.address}/@fs${local.site.root}/.vitepress/theme/${sheet}?direct`
    return (await fetch(url, { headers: { accept: 'text/css' } })).text()
  }
  expect(await served('styles/code.css')).toMatch(/\.remove \{[^}]*-webkit-user-select: none/)
  expect(local.site.read('.vitepress/theme/figures/formats/bytes.css')).toContain('decoration: underline wavy 1px')
  expect(await served('figures/formats/bytes.css')).toContain('text-decoration-thickness: 1px')
})

test('a page says that it is being compiled, until its text replaces the notice', async () => {
  const { page } = await local.open()
  const held = new Promise<Route>((resolve) => void page.route('**/editor.md*', resolve))
  await page.goto(`${local.site.address}/editor.html`, { waitUntil: 'commit' })
  const notice = page.getByText('Quorum is compiling this page.')
  await notice.waitFor()
  await (await held).continue()
  await page.locator('h1').waitFor()
  expect(await notice.count()).toBe(0)
})

gateRuns().each(LONG_PAGES)(
  'a reload and Back keep the paragraph and the open folds of %s',
  async (path) => {
    const { page } = await local.open()
    await expectPlaceKept(page, local.site.address + path)
  },
  240_000,
)

test('the search reports a failed download, retries when it reopens, and then keeps the index', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  const { page, complaints, requests } = await local.open()
  page.setDefaultTimeout(120_000) // the server compiles the site, and renders every page for the first search
  await page.route('**/@search-index.json', (route) => route.fulfill({ status: 503 }), { times: 1 })
  await page.goto(`${local.site.address}/editor.html`)
  await page.getByRole('button', { name: 'Search' }).click()
  await page.getByText('could not be loaded (the server responded with 503)').waitFor()
  for (const number of ['5.1', '7.1']) {
    await page.keyboard.press('Escape')
    await page.locator('dialog.search').waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill(number)
    expect(await page.locator('.search-results a').first().getAttribute('href')).toContain(`/${number}-`)
  }
  expect(requests.filter((url) => url.endsWith('/@search-index.json'))).toHaveLength(2)
  expect(complaints.splice(0)).toEqual([expect.stringContaining('503')])
})

test('when the server does not answer, the search, an example and Next name npm start', async () => {
  const { page, complaints } = await local.open()
  await expectAdviceWithoutServer(page, local.site.address)
  complaints.length = 0 // the refused requests
}, 180_000)

test('a challenge and a figure name npm start if their worker cannot be downloaded', async () => {
  const { page, complaints } = await local.openWithoutTypes()
  await expectAdviceWithoutWorkers(page, local.site.address)
  await page.close()
  resetChallenge(local.site.root, starter)
  complaints.length = 0 // the refused requests
}, 180_000)

test('Enter opens the first result when the search index arrives later', { tags: 'exhaustive' }, async () => {
  const { page } = await local.open()
  const held = new Promise<Route>((resolve) => void page.route('**/@search-index.json', resolve))
  await page.goto(`${local.site.address}/editor.html`)
  await page.getByRole('button', { name: 'Search' }).click()
  await page.getByRole('searchbox').fill('1.1')
  await page.keyboard.press('Enter')
  await (await held).continue()
  await expect.poll(() => page.url()).toContain('/1.1-')
})

test.each(['.html', ''])(
  'moved pages and sections redirect, with the extension "%s"',
  { tags: 'exhaustive', timeout: 240_000 },
  async (extension) => {
    const { page } = await local.open()
    await followExamples(page, local.site.address, extension)
  },
)

test.each([
  ['an invariant violation', '', /channel invariant is violated: the buffer holds 5 messages, and its capacity is 4/],
  ['an error', "throw new Error('1.1a is yours to write')", /stopped at .* s\. 1\.1a is yours to write/],
  ['an infinite loop', 'while (this.#buffer.size >= this.capacity) {}', /it ran for 3 s without yielding/],
  ['a syntax error', 'if (', /could not be run/],
])('the figure shows a message if its channel has %s', { tags: 'exhaustive' }, async (_, fault, sentence) => {
  const { page, complaints } = await local.open()
  await page.context().route('**/01-message-passing/channel.ts*', async (route) => {
    const response = await route.fetch()
    const body = (await response.text()).replace('if (this.#buffer.size >= this.capacity) return false', fault)
    await route.fulfill({ response, body })
  })
  await page.goto(`${local.site.address}/01-message-passing/1.1-channel.html`)
  await page.locator('.figure, .figure-place').evaluate((place) => place.scrollIntoView())
  await page.getByRole('alert').filter({ hasText: sentence }).waitFor()
  await page.getByRole('slider', { name: 'Capacity' }).fill('7') // the page is still responsive
  await page.context().unrouteAll({ behavior: 'ignoreErrors' })
  await page.close()
  complaints.length = 0 // the browser also logs a syntax error
})

test('a planted mistake can be enabled on the local site', { tags: 'exhaustive', timeout: 120_000 }, async () => {
  const { page } = await local.open()
  await page.goto(`${local.site.address}/05-raft/`)
  await page.getByText('see which guarantee breaks').scrollIntoViewIfNeeded() // the figure is below it
  await page.getByLabel('planted mistake').selectOption('two-votes')
  await page.locator('svg.cluster').scrollIntoViewIfNeeded() // it plays only while visible
  await expect.poll(() => page.locator('.cluster-broken').count(), { timeout: 30_000 }).toBe(1)
})

test('the levels follow saves from the page and from another editor, until the challenge is reset', {
  tags: 'exhaustive',
  timeout: 300_000,
}, async () => {
  const { site } = local
  const { page } = await local.openWithoutTypes()
  await openChallenge(page, site.address, 'echo')
  await page.getByText('Write your design in the editor on the right.').waitFor()
  const wrong = solutionWith("node.on('echo', () => ({ echo: 'wrong' }))")
  await paste(page, wrong)
  await problemIs(page, 'wrong')
  expect(site.read(starter.mine)).toBe(wrong)
  await expect.poll(() => readProgress(site.root).echo).toMatchObject({ state: 'failed', passed: 0 })

  site.write('chapters/challenges/handlers.ts', design('echo/direct'))
  site.write(starter.mine, "export { start } from './handlers.ts'\n")
  await summaryIs(page, /^All \d+ levels pass$/)
  await page.locator('.page-standing .dot.passed').waitFor()
  expect(readProgress(site.root).echo?.state).toBe('passed')
  await expectLevelsToFollowImport(page, site.root, 'chapters/challenges/handlers.ts')
  await chooseFromMenu(page, 'Earlier versions')
  await page.locator('.editor-own li').first().waitFor()

  resetChallenge(site.root, starter)
  await summaryIs(page, 'Not started')
  expect(readProgress(site.root)).toEqual({})
})

test('the list and the header count the pass of a challenge only while its file is unchanged', async () => {
  await expectPassToFollowFile((await local.open()).page, local.site)
}, 120_000)

test('the panel waits for the first save, goes from failing to passing, and keeps the result across a reload', async () => {
  const { page } = await local.open()
  await page.goto(local.site.address + path)
  await panelSays(page, 'Not started')

  local.site.write(file, `${stub}// begun\n`)
  await panelSays(page, /^\d+ of \d+ checks pass$/)
  expect(await page.locator('.checks-unwritten li').first().textContent()).toMatch(/^1\.1a.*checks need it$/)
  expect(await page.locator('.checks-failed').count()).toBe(0)
  expect(await page.locator('.checks-tested').textContent()).toContain(`Tested: ${file}`)

  local.site.write(file, solution)
  await panelSays(page, /^All \d+ checks pass$/)
  expect(await page.locator('.checks-purpose').textContent()).toContain('Run it: npm run ')
  await page.locator('.rail .dot.passed').waitFor()
  await page.getByText('your modules: 1.1', { exact: true }).waitFor()
  expect(await page.locator('.checks-next a').allTextContents()).toEqual([
    'Run what you wrote',
    'Next: 1.3 Task groups',
  ])

  await page.reload()
  await panelSays(page, /^All \d+ checks pass$/)
  expect(await page.locator('.checks-tested').textContent()).toContain(file)
  await page.goto(`${local.site.address}/02-serialization/`)
  expect(await page.locator('.layers .layer-standing').last().textContent()).toMatch(/^1 of \d+ done$/)
}, 180_000)

test('a forged message from a page cannot start a run, write a file or change the state', async () => {
  const { page } = await local.open()
  await page.goto(local.site.address + path)
  await panelSays(page, /^All \d+ checks pass$/)
  const before = await askThroughSocket(page, [])
  const forged = ['quorum:ask', 'quorum:state', 'quorum:run', 'quorum:check', 'quorum:reset'].flatMap((event) => [
    { event, data: { exercise: '1.2', file: 'chapters/01-message-passing/select.ts' } },
    { event, data: { command: 'touch forged', running: ['1.2'], progress: { '1.2': { state: 'passed' } } } },
    { event, data: '../forged' },
  ])
  const after = await askThroughSocket(page, forged)
  expect(after).toEqual(before)
  expect(existsSync(join(local.site.root, 'forged'))).toBe(false)
  expect(Object.keys(JSON.parse(local.site.read('.progress.json')).exercises)).toEqual(['1.1'])
}, 180_000)

test('another editor’s save appears in the page, and the reader resolves a conflict', async () => {
  local.site.write(file, stub)
  const { page } = await local.openWithoutTypes()
  await openExercise(page)
  local.site.write(file, stub.replace('#closed = false', '#closed = false // theirs'))
  const line = page.locator('.cm-line', { hasText: '#closed = false' })
  await expect.poll(() => line.textContent()).toContain('// theirs')

  let release = () => {}
  const held = new Promise<void>((resolve) => {
    release = resolve
  })
  await page.route('**/@files/**', async (route) => {
    if (route.request().method() === 'PUT') await held
    await route.continue()
  })
  await line.click()
  await page.keyboard.press('End')
  await page.keyboard.type(' and mine')
  local.site.write(file, stub.replace('#closed = false', '#closed = false // theirs again'))
  release()
  await page.getByText('This file was changed elsewhere while you were editing it.').waitFor()
  expect(local.site.read(file)).toContain('// theirs again')

  await page.getByRole('button', { name: 'Compare' }).press('Enter')
  await page.locator('.cm-deletedChunk', { hasText: 'theirs again' }).waitFor()
  const buttons = await page.locator('.cm-chunkButtons').evaluate((row) => row.getBoundingClientRect().bottom)
  const changedLine = await page.locator('.cm-deletedLine').boundingBox()
  expect(changedLine?.y, 'the buttons must cover no code').toBeGreaterThanOrEqual(buttons)
  expect(await violations(page, { within: '.editor' })).toEqual([])
  await page.getByRole('button', { name: 'Keep mine' }).press('Enter')
  await page.getByText('The other version was backed up as channel.ts.mine-backup.').waitFor()
  expect(local.site.read(file)).toContain('// theirs and mine')
  expect(local.site.read(`${file}.mine-backup`)).toContain('// theirs again')
}, 240_000)

test('text that could not be saved survives a reload', {
  tags: 'exhaustive',
  timeout: 240_000,
}, async () => {
  local.site.write(file, stub)
  const { page, complaints } = await local.openWithoutTypes()
  await openExercise(page)
  const line = page.locator('.cm-line', { hasText: '#closed = false' })
  await line.click()
  await page.route('**/@files/**', (route) => route.abort())
  await page.keyboard.press('End')
  await page.keyboard.type(' // kept')
  await page.getByText('The dev server is not running, so your code is not saved').waitFor()
  expect(local.site.read(file)).toBe(stub)
  await page.unroute('**/@files/**')
  await page.reload()
  await page.locator('.your-turn').scrollIntoViewIfNeeded()
  await expect.poll(() => local.site.read(file)).toContain('#closed = false // kept')
  expect(complaints.splice(0).join()).toContain('ERR_FAILED')
})

test('undo reverts the reader’s own actions, but never a text that was loaded from disk', async () => {
  local.site.write(file, `${stub}// mine`)
  const { page } = await local.openWithoutTypes()
  await openExercise(page)
  const content = page.locator('.cm-content')
  const expectOnDisk = (text: string) => expect.poll(() => local.site.read(file), { timeout: 30_000 }).toBe(text)
  await content.press('Control+z')
  await content.press('Control+End')
  await content.press('1')
  await expectOnDisk(`${stub}// mine1`)
  await page.getByText('Saved to disk').waitFor() // a write during the save would be a conflict

  local.site.write(file, `${stub}// theirs`)
  await page.locator('.cm-line', { hasText: '// theirs' }).waitFor()
  await content.press('Control+z')
  await content.press('Control+End')
  await content.press('2')
  await expectOnDisk(`${stub}// theirs2`)

  await chooseFromMenu(page, 'Start again')
  await expectOnDisk(stub)
  await content.press('Control+z')
  await expectOnDisk(`${stub}// theirs2`)
}, 240_000)

test('a deleted text can be restored after a reload', async () => {
  const work = `${stub}// the work of a whole evening\n`
  local.site.write(file, work)
  const { page } = await local.openWithoutTypes()
  await openExercise(page)
  await page.locator('.cm-content').press('Control+a')
  await page.keyboard.press('Delete')
  await expect.poll(() => local.site.read(file), { timeout: 30_000 }).toBe('')
  await page.reload()
  await page.locator('.your-turn').scrollIntoViewIfNeeded()
  await page.getByText('Saved to disk').waitFor()
  await chooseFromMenu(page, 'Earlier versions')
  const restore = page.getByRole('button', { name: /^Restore/ }).first()
  await restore.waitFor()
  expect(await violations(page, { within: '.editor' })).toEqual([])
  await restore.click()
  await expect.poll(() => local.site.read(file), { timeout: 30_000 }).toBe(work)
}, 240_000)

test('an example runs on the reader’s file on disk, and its edits change no file', async () => {
  const { site } = local
  const program = 'test/02-serialization/programs/kept-digits.ts'
  const original = site.read(program)
  const { page } = await local.openWithoutTypes()
  site.write(
    'chapters/02-serialization/varint.ts',
    site.read('solutions/02-serialization/bytes/varint.ts').replaceAll('\n', '\r\n'),
  )
  await visit(page, `${site.address}/02-serialization/2.1-varint.html`)
  const example = await openExample(page, 'kept-digits-1')
  expect((await resultOf(example)).status).toBe('Ran with your varint.ts. Same output as the original.')
  await replaceCode(example, `${original}\n{ using last = { [Symbol.dispose]: () => console.log('edited') } }`)
  expect((await run(example)).output).toMatch(/^edited\n/)
  expect(site.read(program)).toBe(original)
}, 240_000)

test('the replay page opens the run named in the URL at its violation, and steps in both directions', async () => {
  mkdirSync(join(local.site.root, '.data/replays'), { recursive: true })
  local.site.write('.data/replays/5.2-no-two-leaders.jsonl', longTrace(400))
  const { page } = await local.open()
  const shown = () => page.getByLabel('Event shown').textContent()
  await page.goto(`${local.site.address}/replay.html?run=5.2-no-two-leaders`)
  await page.locator('.replay-list').first().waitFor()
  await expect.poll(() => shown()).toBe('400 of 400')
  await press(page, 'Back')
  expect(await shown()).toBe('399 of 400')
  expect(await page.locator('.figure-sentence').textContent()).not.toContain('broken')
  await press(page, 'Forward')
  expect(await shown()).toBe('400 of 400')
  await page.keyboard.press('Home')
  expect(await shown()).toBe('1 of 400')
  await press(page, 'To the violation')
  expect(await shown()).toBe('400 of 400')
})

async function openExercise(page: Page): Promise<void> {
  await page.goto(local.site.address + path)
  await openEditor(page)
}

/**
 * Sends forged messages over the dev server's WebSocket, with the page's own token, and returns the resulting state.
 */
function askThroughSocket(page: Page, messages: readonly object[]): Promise<unknown> {
  return page.evaluate(async (forged) => {
    const script = await (await fetch('/@vite/client')).text()
    const token = /wsToken = "([^"]+)"/.exec(script)?.[1] ?? ''
    const socket = new WebSocket(`ws://${location.host}/?token=${token}`, 'vite-hmr')
    await new Promise((resolve, reject) => {
      socket.onopen = resolve
      socket.onerror = () => reject(new Error('the WebSocket connection failed, so no message was tested'))
    })
    const send = (message: object) => socket.send(JSON.stringify({ type: 'custom', ...message }))
    for (const message of forged) send(message)
    const expectedCount =
      forged.length === 0
        ? 1
        : forged.filter((message) => 'event' in message && message.event === 'quorum:ask').length + 1
    send({ event: 'quorum:ask' })
    return new Promise((resolve) => {
      let received = 0
      socket.onmessage = ({ data }) => {
        const message = JSON.parse(String(data))
        if (message.event === 'quorum:state' && ++received === expectedCount) resolve(message.data)
      }
    })
  }, messages)
}
