/** minikv's results belong to the texts that ran, whenever the reader saves. */
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { Workers } from '#minikv-checks/check.node'
import { Playground } from '#minikv-checks/playground.node'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { check, MissedSaveError, recheck } from '../../../chapters/commands/minikv/checking/check.ts'
import { runRequest } from '../../../chapters/commands/minikv/checking/playground.ts'
import { watch } from '../../../chapters/commands/minikv/checking/watch.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { type Files, MINE, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { lastPassingStep } from '../../../chapters/commands/minikv/progress/advance.ts'
import { fingerprintOfMine } from '../../../chapters/commands/minikv/progress/passes.ts'
import { readResult } from '../../../chapters/commands/minikv/progress/results.ts'
import { readerAt } from '../core-reader.ts'
import { otherCoreAt } from '../other-core/files.ts'

vi.setConfig({ testTimeout: 120_000 })

const STEP = '1b.1'
const { signal } = new AbortController()
const workers = new Workers()
afterAll(() => workers.end())
afterEach(() => void vi.restoreAllMocks())

/** Returns a reader who has solved the task, and whose channel also imports a module and a JSON file. */
async function solvedReader() {
  const root = await readerAt(STEP)
  const imports = "import { isReady } from './ready'\nif (!isReady) throw new Error('not ready')\n"
  const right: Files = new Map([
    ['channel.ts', `${imports}${otherCoreAt(STEP).get('channel.ts')}`],
    ['ready.ts', "import ready from './state.json' with { type: 'json' }\nexport const { isReady } = ready\n"],
    ['state.json', '{ "isReady": true }'],
  ])
  writeFiles(join(root, MINE), right)
  vi.spyOn(console, 'log').mockImplementation(() => {})
  return root
}

/** Replaces or removes a file, and returns the function that undoes this. */
function change(root: string, name: string, text: string | undefined): () => void {
  const path = join(root, MINE, name)
  const before = readFileSync(path)
  if (text === undefined) rmSync(path)
  else writeFileSync(path, text)
  return () => writeFileSync(path, before)
}

/** Calls `save` once, as soon as a line matches. */
function onLine(pattern: RegExp, save: () => void): void {
  vi.mocked(console.log).mockImplementation((line: string) => {
    if (!pattern.test(line)) return
    vi.mocked(console.log).mockImplementation(() => {})
    save()
  })
}

/** Checks the step. `begin` runs after the program was read, and `end` just before the verdict is recorded. */
function checkBetween(root: string, begin: () => void, end: () => void): Promise<boolean> {
  onLine(/Checkpoint 1b\.1/, begin)
  return check(root, { step: findStep(STEP), isOurs: false, skipsHarm: true, signal, workers, onVerdict: end })
}

/** Whether the present code has a finished result, and it is a pass. */
function hasPass(root: string): boolean {
  const result = readResult(root, STEP)
  if (result?.files !== fingerprintOfMine(root) || result.isUnfinished) return false
  return result.checks.every(({ state }) => state === 'passed')
}

const DAMAGES = [
  ['an empty channel.ts', 'channel.ts', ''],
  ['a missing channel.ts', 'channel.ts', undefined],
  ['a missing main.ts', 'main.ts', undefined],
  ['a missing helper', 'ready.ts', undefined],
  ['an empty JSON file', 'state.json', ''],
] as const

test.for(DAMAGES)('right code passes, although a slow save leaves %s during the run', async ([, name, text]) => {
  const root = await solvedReader()
  let undo = () => {}
  const begin = () => {
    undo = change(root, name, text)
  }
  expect([await checkBetween(root, begin, () => undo()), hasPass(root)]).toEqual([true, true])
})

test.for(DAMAGES)('%s fails, although the right text is back during the run', async ([, name, text]) => {
  const root = await solvedReader()
  const undo = change(root, name, text)
  expect([await checkBetween(root, undo, () => change(root, name, text)), hasPass(root)]).toEqual([false, false])
})

test('a stub is reported as unwritten, although its file is empty during the run', async () => {
  const root = await readerAt(STEP)
  vi.spyOn(console, 'log')
  let undo = () => {}
  const begin = () => {
    undo = change(root, 'channel.ts', '')
  }
  await checkBetween(root, begin, () => undo())
  expect(readResult(root, STEP)?.checks.some(({ failure }) => failure?.isUnwritten)).toBe(true)
})

test('the stored type errors are those of the texts that ran', async () => {
  const root = await solvedReader()
  symlinkSync(join(book, 'node_modules'), join(root, 'node_modules'), 'junction')
  cpSync(join(book, 'tsconfig.json'), join(root, 'tsconfig.json'))
  const mistake = "export const whole: number = await import('./store.ts')"
  change(root, 'ready.ts', `export const isReady = true\n${mistake}\n`)
  let undo = () => {}
  const begin = () => {
    undo = change(root, 'ready.ts', '')
  }
  await checkBetween(root, begin, () => undo())
  const message = expect.stringContaining(`import("${MINE}/store`)
  expect(readResult(root, STEP)?.typeErrors).toMatchObject([{ file: `${MINE}/ready.ts`, source: mistake, message }])
})

test("a type that is imported by one of the book's names is no type error", async () => {
  const root = await solvedReader()
  symlinkSync(join(book, 'node_modules'), join(root, 'node_modules'), 'junction')
  cpSync(join(book, 'tsconfig.json'), join(root, 'tsconfig.json'))
  writeFiles(
    root,
    new Map([
      ['package.json', JSON.stringify({ type: 'module', imports: { '#flag': './flag.ts' } })],
      ['flag.ts', 'export type Flag = boolean'],
      [`${MINE}/ready.ts`, "import type { Flag } from '#flag'\nexport const isReady: Flag = true"],
    ]),
  )
  await check(root, { step: findStep(STEP), isOurs: false, signal, workers })
  expect(readResult(root, STEP)?.typeErrors).toEqual([])
})

test("an import of a folder leads to its index, although a file has the folder's name", async () => {
  const root = await solvedReader()
  writeFiles(
    join(root, MINE),
    new Map([
      ['ready.ts', "export { isReady } from './ready/'"],
      ['ready/index.ts', "export { isReady } from './flag.ts'\nexport const YES = true"],
      ['ready/flag.ts', "import { YES } from '.'\nexport const isReady = () => YES"],
    ]),
  )
  expect(await check(root, { step: findStep(STEP), isOurs: false, skipsHarm: true, signal, workers })).toBe(true)
})

test('a recheck runs the texts that it has read', async () => {
  const root = await solvedReader()
  const passed = recheck(root, signal)
  change(root, 'channel.ts', '')
  expect(await passed).toBe(true)
})

test('next does not leave a task on the strength of a text that it has not read', async () => {
  const root = await solvedReader()
  const undo = change(root, 'state.json', '{}')
  const onChecked = () => void change(root, 'state.json', '{}')
  expect(await next(root, { workers, onChecking: undo, onChecked })).toMatchObject({ hasMoved: false })
})

test('the playground keeps for a version only what it has compiled from that version', async () => {
  const root = await solvedReader()
  const playground = new Playground()
  onTestFinished(() => playground.close())
  const played = runRequest(root, playground, { request: { step: STEP, program: 'mine' } })
  await Promise.resolve() // the playground has read the program
  change(root, 'channel.ts', 'const =')
  expect((await played).failure).toBeUndefined()
})

test('an export finds its step, although a save of the same text has discarded a pass', async () => {
  const root = await solvedReader()
  let undo = () => {}
  onLine(/1a\.1 passes/, () => {
    undo = change(root, 'ready.ts', '')
  })
  const cancel = workers.cancel.bind(workers)
  vi.spyOn(workers, 'cancel').mockImplementation(() => cancel().finally(() => undo()))
  expect((await lastPassingStep(root, signal, workers))?.id).toBe('1a')
})

test('a check for a version that the folder does not have records nothing', async () => {
  const root = await solvedReader()
  const files = fingerprintOfMine(root)
  change(root, 'channel.ts', '')
  const checked = check(root, { step: findStep(STEP), isOurs: false, files, signal, workers })
  await expect(checked).rejects.toThrow(MissedSaveError)
  expect(readResult(root, STEP)).toBeUndefined()
})

test('the watcher repeats a run whose result a save of the same text has discarded between two polls', async () => {
  const root = await solvedReader()
  onLine(/1b\.1 passes:/, () => void setImmediate(change(root, 'channel.ts', '')))
  const quit = new AbortController()
  const watching = watch(root, quit.signal)
  onTestFinished(async () => {
    quit.abort()
    await watching
  })
  await expect.poll(() => hasPass(root), { timeout: 60_000 }).toBe(true)
})
