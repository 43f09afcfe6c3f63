/** What a reader who writes the core sees in a terminal, with the real checks. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { check } from '../../../chapters/commands/minikv/checking/check.ts'
import { watch } from '../../../chapters/commands/minikv/checking/watch.ts'
import { runNext } from '../../../chapters/commands/minikv/core/command.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE, OURS, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { lastPassingStep } from '../../../chapters/commands/minikv/progress/advance.ts'
import { currentStep } from '../../../chapters/commands/minikv/progress/passes.ts'
import { SOURCE } from '../../../chapters/commands/minikv/versions/source.ts'
import { readProgress } from '../../../chapters/commands/progress/progress.ts'
import { importFromFolder } from '../../../chapters/update/from-folder.ts'
import { edit, readerAt, readFolder, startedAt, withPages } from '../core-reader.ts'
import { otherCoreAt } from '../other-core/files.ts'

vi.setConfig({ testTimeout: 300_000 })

const { signal } = new AbortController()
let output = ''

beforeEach(() => {
  output = ''
  vi.spyOn(console, 'log').mockImplementation((line: string) => {
    output += `${stripVTControlCharacters(line)}\n`
  })
})
afterEach(() => void vi.restoreAllMocks())

test("an update refreshes a given file while the task fails, and another style's files then pass", {
  tags: 'exhaustive',
}, async () => {
  const [older, newer] = [await readerAt('4a.1'), startedAt('1a')]
  writeFiles(join(older, MINE), otherCoreAt('3b.4'))
  const source = join(newer, SOURCE, 'standalone.ts.txt')
  writeFileSync(source, readFileSync(source, 'utf8').replaceAll('#mailbox', '#inbox'))
  for (const root of [older, newer]) {
    const files = { 'package.json': '{ "imports": {} }', 'chapters/tsconfig.json': '', [`${OURS}/main.ts`]: root }
    writeFiles(root, new Map(Object.entries(files)))
  }
  expect(importFromFolder(older, newer)).toMatch(/out of date.*npm run minikv next 4a\.1/)

  expect(await runNext(newer, undefined, signal)).toBe(1)
  expect(output).toMatch(
    /Refreshed: standalone\.ts\n.*place: +chapters\/minikv\/supervisor\.ts.*You stay at checkpoint 4a\.1/s,
  )
  const refreshed = { 'standalone.ts': expect.stringContaining('#inbox'), '.checkpoint.json': expect.any(String) }
  expect(readFolder(newer)).toEqual({ ...readFolder(older), ...refreshed })

  writeFiles(join(newer, MINE), otherCoreAt('4a.1'))
  expect(await check(newer, { step: undefined, isOurs: false, seed: 1, signal }), output).toBe(true)
  expect([await runNext(newer, undefined, signal), currentStep(newer).id]).toEqual([0, '4a.2'])
})

test("a direct check's diagnosis is printed before the scenario's failure is known, and only once", async () => {
  const root = await readerAt('5b.8')
  const files = otherCoreAt('5b.8')
  const commit = files.get('commit.ts')?.replace('log.termAt(n)', 'log.termAt(Math.max(...indexes))') ?? ''
  writeFiles(join(root, MINE), new Map([...files, ['commit.ts', commit]]))
  const isShrunk = () => existsSync(join(root, '.data/replays')) && readdirSync(join(root, '.data/replays')).length > 0
  rmSync(join(root, '.data/replays'), { recursive: true, force: true })
  const early: string[] = []
  vi.mocked(console.log).mockImplementation((line: string) => {
    output += `${stripVTControlCharacters(line)}\n`
    if (!isShrunk()) early.push(stripVTControlCharacters(line))
  })
  expect(await check(root, { step: findStep('5b.8'), isOurs: false, skipsHarm: true, signal })).toBe(false)
  expect(early.at(-1)).toMatch(/^\n✗ an earlier term's entry.*\nExpected: .*#rule-own-term$/s)
  expect(output).toMatch(/#rule-own-term\nRule: .*\nThe whole program also failed.*\nrerun: /s)
  expect(output.match(/^(?:✗|Expected:)/gm)).toEqual(['✗', 'Expected:'])
})

test('neither a check nor an export goes beyond the position, although the code passes the next checkpoint', async () => {
  const root = await readerAt('1b.1')
  writeFiles(join(root, MINE), otherCoreAt('1b.1'))
  expect((await lastPassingStep(root, signal))?.id).toBe('1a')
  expect(await check(root, { step: undefined, isOurs: false, signal })).toBe(true)
  expect(output).toMatch(/Next is checkpoint 1b\.2.*To begin it, run npm run minikv next\n$/s)
  expect(readProgress(root)['minikv-1b.2']).toBeUndefined()
})

/** Runs the watcher in a fake terminal. `press` waits for a pattern in the output that follows the key. */
function watchInTerminal(root: string) {
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: vi.fn().mockReturnThis() })
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Object(stdin))
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(Object({ isTTY: true, write: () => true }))
  const quit = new AbortController()
  const watching = watch(root, quit.signal)
  onTestFinished(() => {
    quit.abort()
    return watching
  })
  const press = (key: string, pattern: RegExp) => {
    output = ''
    stdin.write(key)
    return waitForOutput(pattern)
  }
  return { stdin, watching, press }
}

function waitForOutput(pattern: RegExp): Promise<void> {
  return vi.waitFor(() => expect(output).toMatch(pattern), { timeout: 120_000 })
}

test("the watcher's keys begin, stay at an unwritten task, solve it after a question, continue, and quit", async () => {
  const root = withPages(startedAt('1b.1'))
  const { stdin, watching, press } = watchInTerminal(root)
  await press('n', /place: +chapters\/minikv\/channel\.ts:\d+\n.*n next/)
  expect(output).not.toMatch(/✗|earlier (?:step|checkpoint)/)
  await press('n', /You stay at checkpoint 1b\.1.*q quit\n$/s)
  await press('s', /Press s again/)
  expect(readFolder(root)['channel.ts']).toContain('TODO')
  await press('s', /now has our code.*The checks of checkpoint 1b\.1 pass/s)
  await press('n', /Checkpoint 1b\.2: .*\nrerun: .*\nRead \S+#step-1b-2/s)
  stdin.write('q')
  await watching
  expect(stdin.setRawMode.mock.calls).toEqual([[true], [false]])
})

test('s names the file that the failure blames, and replaces only that one', async () => {
  const root = withPages(await readerAt('2a.1'))
  writeFiles(join(root, MINE), otherCoreAt('2a.1'))
  edit(root, 'channel.ts', () => 'export class Channel { async send() {}; async receive() { return [] } }\n')
  const passing = readFolder(root)['write-ahead.ts']
  const { press } = watchInTerminal(root)
  await waitForOutput(/place: +chapters\/minikv\/channel\.ts.*q quit\n$/s)
  await press('s', /^Press s again to back up your channel\.ts, and replace it with ours\.\n$/)
  await press('s', /channel\.ts now has our code/)
  expect(readFolder(root)['write-ahead.ts']).toBe(passing)
})

test('h and s follow a diagnosis while its run continues, and an earlier question is asked again', async () => {
  const root = withPages(await readerAt('5b.3'))
  solve(root)
  edit(root, 'follower.ts', (text) => `${text}export const mine = 1\n`)
  edit(root, 'commit.ts', (text) => text.replace(/\.toSorted\(.*?=> [^)]*\)/, '.toSorted().reverse()'))
  const { stdin, press } = watchInTerminal(root)
  const print = vi.mocked(console.log).getMockImplementation()
  vi.mocked(console.log).mockImplementation((line: string) => {
    print?.(line)
    // Each key arrives before the run can continue.
    if (/^Code: .*commit\.ts/m.test(line)) for (const key of 'sh') queueMicrotask(() => stdin.emit('data', key))
  })
  await press('s', /Hint 1 .*rerun: /s)
  expect(output.match(/^Press s again.*?\.ts\b.|^Hint 1 [^:]*|^rerun/gm)?.slice(0, 4)).toEqual([
    'Press s again to back up your follower.ts ',
    'Press s again to back up your commit.ts,',
    'Hint 1 for task 5b.3, commit.ts',
    'rerun',
  ])
})

test('after a syntax error in an earlier file, next offers our code for only that file', async () => {
  const root = await readerAt('2a.1')
  writeFiles(join(root, MINE), otherCoreAt('2a.1'))
  edit(root, 'channel.ts', (text) => `${text}let = = 1\n`)
  expect(await runNext(root, undefined, signal)).toBe(1)
  expect(output.match(/minikv solve.*/g)).toEqual(['minikv solve channel.ts'])
})

test('a save ends the question of s, and one that is asked during a run is repeated below the report', async () => {
  const root = withPages(await readerAt('1b.1'))
  const { press } = watchInTerminal(root)
  await press('s', /Press s again.*place: .*q quit\nPress s again[^\n]*\n$/s)
  output = ''
  const attempt = edit(root, 'channel.ts', (text) => `${text}let = = 1\n`)
  await waitForOutput(/no check could run.*q quit\n$/s)
  await press('s', /^Press s again/)
  expect(readFolder(root)['channel.ts']).toBe(attempt)
})

test('x begins the task again after y, and pasted text is no key', async () => {
  const root = withPages(await readerAt('1b.1'))
  const stub = readFolder(root)['channel.ts']
  const attempt = edit(root, 'channel.ts', (text) => `${text}let = = 1\n`)
  const { press } = watchInTerminal(root)
  await waitForOutput(/q quit\n$/)
  await press('xy', /^$/)
  await press('x', /^Reset channel\.ts to the beginning of checkpoint 1b\.1\? .*\(y\/n\)\n$/)
  await press('n', /^\nNothing was reset\.\n/)
  expect(readFolder(root)['channel.ts']).toBe(attempt)
  await press('x', /\(y\/n\)/)
  await press('y', /saved as \S+channel\.ts\.mine-backup/)
  expect(readFolder(root)).toMatchObject({ 'channel.ts': stub, 'channel.ts.mine-backup': attempt })
})

test('h and l leave a run alone, and the hint stays below the failing reports of its task', async () => {
  const root = withPages(await readerAt('1b.1'))
  const { press } = watchInTerminal(root)
  await press('h', /Hint 1 for task 1b\.1.*press h\n.*place: +\S+\n\nHint 1 for task 1b\.1.*q quit\n$/s)
  expect(output).not.toContain('Hint 2')
  expect(output, 'the run has not begun again').not.toMatch(/^Checkpoint 1b\.1:/m)
  await press('h', /^\nHint 2 for task 1b\.1.*minikv solve\n.*q quit\n$/s)
  await press('h', /^\nHint 1 for task 1b\.1/)
  await press('l', /> ✗ 1b\.1 .*You are at checkpoint 1b\.1.*q quit\n$/s)
  expect(output, 'the watcher is running already').not.toContain('To continue')
  output = ''
  edit(root, 'channel.ts', (text) => `${text}let = = 1\n`)
  await waitForOutput(/no check could run.*\n\nHint 1 for task 1b\.1.*q quit\n$/s)
  output = ''
  writeFiles(join(root, MINE), otherCoreAt('1b.1'))
  await waitForOutput(/Checkpoint 1b\.1 passes.*q quit\n$/s)
  expect(output).not.toContain('Hint')
})

test('a failure and the hint below it fit in 80 × 24', async () => {
  const root = withPages(await readerAt('1b.1'))
  const { press } = watchInTerminal(root)
  await press('h', /place: .*Hint 1 for task 1b\.1.*q quit\n$/s)
  await press('h', /Hint 2/)
  output = ''
  edit(root, 'channel.ts', () => 'export class Channel { async send() {}; async receive() { return [] } }\n')
  await waitForOutput(/rerun: .*q quit\n$/s)
  const screen = output.split('\n').slice(-24).join('\n')
  expect(screen).toMatch(/^✗ .*\nInput: .*\nActual: .*\nExpected: .*\nrerun: .*\nHint 2 for task 1b\.1/ms)
})

test('a hint that would leave no room for a failure is not repeated below it', async () => {
  const root = withPages(startedAt('7e'))
  const { press } = watchInTerminal(root)
  Object.assign(process.stdout, { columns: 40, rows: 20 })
  await press('h', /Hint 1 for step 7e.*q quit\n$/s)
  output = ''
  edit(root, 'main.ts', (text) => `${text}let = = 1\n`)
  await waitForOutput(/✗.*q quit\n$/s)
  expect(output).toMatch(/^✗ .*Unexpected "="/ms)
  expect(output).not.toContain('Hint')
})

test('a reader who writes everything has the keys h, l, r and q, and sees no hint unasked', async () => {
  const root = withPages(startedAt('1a'))
  edit(root, 'main.ts', (text) => `${text}export const mine = 1\n`)
  const { stdin, watching, press } = watchInTerminal(root)
  await waitForOutput(/\nSave to check\. {3}h hint {3}l list {3}r run {3}q quit\n$/)
  expect(output).not.toContain('Hint')
  await press('s', /^$/)
  await press('h', /^\nHint for checkpoint 1a\.1: why not readline\?.*minikv compare\nSave/s)
  await press('r', /^Checkpoint 1a\.1:.*\nrerun: .*\n\nHint for checkpoint 1a\.1.*q quit\n$/s)
  stdin.write('q')
  await watching
})
