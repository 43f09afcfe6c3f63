/** Editing and running an example on a published site. `example-outputs.test.ts` runs all of them. */
import { join } from 'node:path'
import type { BrowserContextOptions, Locator } from 'playwright-core'
import { expect, test, vi } from 'vitest'
import { EXPERIMENTS } from '../../.vitepress/markdown/experiments.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { violations } from './axe.ts'
import { builtSite } from './built-sites.ts'
import { codeOf, makeEdits, openExample, press, replaceCode, resultOf, run, visit } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'
import { openEditor } from './typist.ts'

vi.setConfig({ testTimeout: 180_000 })
const book = inBrowser(builtSite)

const ORIGINAL = 'Ada: booked\nGrace: booked\nseats left: -1\n'
const SEAT_FIRST = EXPERIMENTS['seat-first']?.edits ?? []

async function openOversold(options?: BrowserContextOptions): Promise<Locator> {
  const { page } = await book.open(options)
  await visit(page, `${book.site.address}/01-message-passing/`)
  return openExample(page, 'oversold-1')
}

/** Returns a program whose third line is `body`. */
function programWith(body: string): string {
  return `import { sleep } from '#message-passing/clock'\nexport async function oversold({ clock, print }) {\n${body}\n}\n`
}

test('a run replaces the transcript and marks its changes, and Reset restores both until it is undone', async () => {
  const example = await openOversold()
  const page = example.page()
  expect(await page.locator('.printed:visible', { hasText: 'seats left: -1' }).count()).toBe(1)
  expect(await example.locator('.example-task').innerText()).toMatch(/^Try it\. Can you move one line/)
  await makeEdits(example, SEAT_FIRST)
  await page.keyboard.press('Control+Enter')
  const edited = await resultOf(example)
  expect(edited.status).toBe('The output differs in 2 lines.')
  expect(await example.locator('ins').allTextContents()).toEqual(['Grace: sorry, sold out\n', 'seats left: 0\n'])

  await press(example, 'Reset')
  expect((await resultOf(example)).output).toBe(ORIGINAL)
  expect(await run(example)).toEqual({ status: 'Same output as the original.', output: ORIGINAL })
  await press(example, 'Undo reset')
  expect(await run(example)).toEqual(edited)
  await press(example, 'Reset')
  await page.keyboard.press('Control+z')
  expect(await run(example)).toEqual(edited)
})

test('edits survive a reload and navigation in their tab, and do not run by themselves', async () => {
  const example = await openOversold()
  const page = example.page()
  const stored = await page.evaluate(() => JSON.stringify(localStorage))
  await replaceCode(example, programWith("print('kept')"))
  await page.reload()
  expect(await resultOf(example)).toEqual({ status: 'Press Run to see what your edit does.', output: ORIGINAL })
  await page.getByRole('link', { name: 'tour', exact: true }).click()
  await example.waitFor({ state: 'detached' })
  await page.goBack()
  expect((await run(example)).output).toBe('kept\n')
  expect(await example.locator('del').count(), 'the vanished lines').toBe(3)
  await press(example, 'Close')
  await press(example, 'Open your edits')
  expect(await page.evaluate(() => JSON.stringify(localStorage))).toBe(stored)
  expect(await page.evaluate(() => indexedDB.databases())).toEqual([])
})

gateRuns('a throw').each([
  ['a syntax error', 'const = 1', 'oversold.ts, line 3 Syntax error'],
  ['a syntax error that only the engine finds', 'let a; let a', 'oversold.ts, line 3 Syntax error'],
  ['a throw', "throw new Error('<b>no</b>')", 'oversold.ts, line 3 Error: <b>no</b>'],
  ['a throw in a library', 'await sleep(clock, -1)', 'oversold.ts, line 3 RangeError'],
  ['a throw in a timer', 'setTimeout(() => null.x, 20)', 'oversold.ts, line 3 TypeError'],
  ['an unhandled rejection', "Promise.reject(new Error('lost'))", 'oversold.ts, line 3 Error: lost'],
  ['an unknown package', "} import _ from 'lodash'; {", "line 3 Error: cannot import 'lodash'"],
  ['an unknown module', "} import { a } from '#raft/none'; {", 'the book has no module with this name'],
  ['an unknown export', "} import { nap } from '#message-passing/clock'; { nap()", "has no export 'nap'"],
  ['endless recursion', 'const f = () => f(); f()', 'line 3 RangeError'],
  ['an endless loop', 'while (true) {}', 'ran for 5 seconds without a pause'],
  ['an endless loop that awaits', 'while (true) await null', 'ran for 5 seconds without a pause'],
  ['an endless loop that sleeps', 'while (true) await sleep(clock, 1)', 'Look for an endless loop'],
  ['an endless interval', 'setInterval(() => {}, 100)', 'still running after 30 seconds'],
  ['a promise that never settles', 'await new Promise(() => {})', 'awaits a promise that never settles'],
  ['a flood of lines', "while (true) print('more')", 'printed more than 2,000 lines'],
  ['one huge line', "print('x'.repeat(1e8))", 'printed more than 200,000 characters'],
])('%s ends with a message, and the original still runs', async (_, body, message) => {
  const example = await openOversold()
  await replaceCode(example, programWith(body))
  expect((await run(example)).status).toContain(message)
  await press(example, 'Reset')
  expect((await run(example)).status).toBe('Same output as the original.')
})

gateRuns().each([
  [
    'console.log, whose output stays text',
    "console.log('<img src=x> {{ 1 }}', { a: [1] })",
    '<img src=x> {{ 1 }} { a: [ 1 ] }',
  ],
  ['a long setTimeout', "await new Promise((done) => setTimeout(done, 6_000)); print('late')", 'late'],
  [
    'AbortSignal.timeout',
    "await new Promise((done) => { AbortSignal.timeout(2_000).onabort = done }); print('late')",
    'late',
  ],
  [
    'timers that keep nothing alive',
    "AbortSignal.timeout(60_000); setInterval(() => {}, 9).unref(); print('end')",
    'end',
  ],
  [
    'the rest of the console',
    "await new Promise((done) => process.stdout.write('> ', done)); console.assert(false, 'left:', 0)",
    '> Assertion failed: left: 0',
  ],
  ['a setTimeout that it does not await', "setTimeout(print, 100, 'late')", 'late'],
  ['`using`', "using a = { [Symbol.dispose]: () => print('closed') }; print('open')", 'open\nclosed'],
  [
    'another module of the book',
    "print(typeof Channel) } import { Channel } from '#message-passing/channel'; {",
    'function',
  ],
])('a program can use %s', async (_, body, output) => {
  const example = await openOversold()
  await replaceCode(example, programWith(body))
  expect(await run(example)).toEqual({ status: expect.stringContaining('The output differs'), output: `${output}\n` })
})

test('Stop keeps the output so far, and Reset during a run discards it', { tags: 'exhaustive' }, async () => {
  const example = await openOversold()
  await replaceCode(example, programWith("print('begun'); setInterval(() => {}, 100)"))
  await press(example, 'Run')
  await example.locator('ins').waitFor()
  await press(example, 'Stop')
  expect(await resultOf(example)).toEqual({ status: 'You stopped the program.', output: 'begun\n' })
  await press(example, 'Run')
  await press(example, 'Reset')
  expect((await resultOf(example)).output).toBe(ORIGINAL)
  await press(example, 'Close')
  await expect.poll(() => example.page().workers(), { timeout: 30_000 }).toEqual([])
})

test('a closing program runs on the reader’s code, and offers ours while that is unwritten', {
  tags: 'exhaustive',
}, async () => {
  const { page } = await book.openWithoutTypes()
  await visit(page, `${book.site.address}/02-serialization/2.1-varint.html`)
  const example = await openExample(page, 'kept-digits-1')
  expect((await resultOf(example)).status).toMatch(/needs part 2\.1\w, which you haven't written yet/)
  await press(example, 'Run with our solution')
  expect((await resultOf(example)).status).toBe('Ran with our solution. Same output as the original.')

  await openEditor(page)
  const solution = readText(join(root, 'solutions/02-serialization/bytes/varint.ts'))
  await replaceCode(page.locator('.your-turn'), `${solution}\nconsole.log('mine')`)
  await example.getByRole('combobox').selectOption('with your code')
  const { status, output } = await resultOf(example)
  expect(status).toBe('Ran with your varint.ts. The output differs in 1 line.')
  expect(output).toMatch(/^mine\n/)

  await replaceCode(page.locator('.your-turn'), solution)
  await example.getByText('Press Run to see what your edit does.').waitFor()
  expect((await run(example)).status).toBe('Ran with your varint.ts. Same output as the original.')
})

test('a module’s name opens its source, without solutions and without TypeScript', async () => {
  const example = await openOversold()
  const page = example.page()
  await replaceCode(example, "import { Channel } from '#message-passing/channel'")
  await example.locator('.example-import').click()
  await example.getByText('Read-only. Exercise solutions are hidden.').waitFor()
  await page.keyboard.press('PageDown') // the editor draws only the lines near its viewport
  await page.keyboard.press('PageDown')
  await codeOf(example).getByText('#message-passing/queue').click()
  await example.getByText('solutions/01-message-passing/queue.ts').waitFor()
  await press(example, 'Back')
  await example.getByText('solutions/01-message-passing/channel.ts').waitFor()
  await page.keyboard.press('Escape')
  await replaceCode(example, "import '#raft/none'")
  await page.keyboard.press('F12')
  await example.getByText('#raft/none is not available').waitFor()
  expect(page.workers().filter((worker) => worker.url().includes('typescript'))).toEqual([])
})

test.each(['light', 'dark'] as const)(
  'on a phone in the %s theme, two taps move a line, and the scene of its run fits on the screen',
  { tags: 'exhaustive' },
  async (colorScheme) => {
    const viewport = { width: 390, height: 844 }
    const example = await openOversold({
      viewport,
      hasTouch: true,
      isMobile: true,
      colorScheme,
      reducedMotion: 'reduce',
    })
    await example.locator('.cm-line', { hasText: 'seatsLeft -= 1' }).tap()
    await example.getByRole('button', { name: 'Line up' }).tap()
    await run(example)
    const { y = 0, height = 0 } = (await example.locator('.figure').boundingBox()) ?? {}
    expect(y).toBeGreaterThan(0)
    expect(y + height).toBeLessThan(viewport.height)
    expect(await example.page().evaluate(() => document.documentElement.scrollWidth)).toBe(viewport.width)
    await example.getByLabel('Show the original lines').check()
    expect(await example.locator('del').allTextContents()).toEqual(['Grace: booked\n', 'seats left: -1\n'])
    expect(await violations(example.page(), { within: '.example' })).toEqual([])
  },
)

test('on a phone, the code and the output of an example without a scene fit on the screen', {
  tags: 'exhaustive',
}, async () => {
  const viewport = { width: 390, height: 844 }
  const { page } = await book.open({ viewport, hasTouch: true, isMobile: true, reducedMotion: 'reduce' })
  await visit(page, `${book.site.address}/12-eventual-consistency/12.3-crdts.html`)
  const example = await openExample(page, 'oversold-counter-1')
  await replaceCode(example, "export async function oversoldCounter({ print }) {\n  print('one\\ntwo')\n}\n")
  await run(example)
  expect((await codeOf(example).boundingBox())?.y).toBeGreaterThan(0)
  expect((await example.locator('ins').last().boundingBox())?.y).toBeLessThan(viewport.height)
})
