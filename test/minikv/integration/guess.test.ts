/** If no direct check explains a failure, the report guesses among the files that differ from ours, and says so. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Workers } from '#minikv-checks/check.node'
import { check } from '../../../chapters/commands/minikv/checking/check.ts'
import { runNext } from '../../../chapters/commands/minikv/core/command.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { findStep, recordOf } from '../../../chapters/commands/minikv/find-step.ts'
import { tasksToHelpWith } from '../../../chapters/commands/minikv/progress/open-tasks.ts'
import { readState } from '../../../chapters/commands/minikv/progress/passes.ts'
import { readResult } from '../../../chapters/commands/minikv/progress/results.ts'
import { describeStatus } from '../../../chapters/commands/minikv/status.ts'
import { SOURCE } from '../../../chapters/commands/minikv/versions/source.ts'
import { edit, readerAt, readFolder } from '../core-reader.ts'

vi.setConfig({ testTimeout: 120_000 })

const { signal } = new AbortController()
const workers = new Workers(1)
let output = ''

beforeEach(() => {
  output = ''
  vi.spyOn(console, 'log').mockImplementation((line: string) => {
    output += `${stripVTControlCharacters(line)}\n`
  })
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => workers.end())

const passes = (root: string) => check(root, { step: undefined, isOurs: false, signal, workers })
const failureAt = (root: string, id: string) => readResult(root, id)?.checks.find(({ failure }) => failure)?.failure
const filesToHelpWith = (root: string) => tasksToHelpWith(root, readState(root), findStep('2b')).map(({ file }) => file)
const addHarmlessCode = (root: string, file: string) => edit(root, file, (text) => `${text}export const mine = 1\n`)

/** Breaks a given file, so that every scenario that reads a value fails. */
const breakStore = (root: string) => edit(root, 'store.ts', (text) => text.replace('key, command.value', "key, '0'"))

/** Step 2b has tasks in durable.ts and record.ts. */
async function solvedReader(): Promise<string> {
  const root = await readerAt('2b')
  solve(root)
  return root
}

test('the report, the hint, the place and next lead to the file that differs from ours', async () => {
  const root = await solvedReader()
  const mistake = `if (bytes.includes('"SET"')) return { records: [], length: 0 }`
  edit(root, 'record.ts', (text) => text.replace(/export function recoverRecords.*/, `$&\n${mistake}`))
  edit(root, 'durable.ts', (text) => `\xef\xbb\xbf// Still our code.\n${text}`.replaceAll('\n', '\r\n'))
  expect(await runNext(root, undefined, signal)).toBe(1)
  expect(failureAt(root, '2b')?.text).toMatch(/Our\s+guess is that the mistake is in record\.ts\.\n.*minikv compare$/)
  expect(output).toMatch(/place: +chapters\/minikv\/record\.ts:1\n.*npm run minikv solve record\.ts\n$/s)
  expect(output).not.toContain('durable.ts')
  expect(filesToHelpWith(root)).toEqual(['record.ts'])
  expect(describeStatus(root, undefined)).toContain('record.ts:1 (our guess at the cause)')
})

describe('if no file differs from ours', () => {
  test("a scenario's failure blames no task", async () => {
    const root = await solvedReader()
    breakStore(root)
    expect(await passes(root)).toBe(false)
    expect(failureAt(root, '2b')).not.toHaveProperty('task')
    expect(output).not.toMatch(/guess|place:/)
  })

  test('nor does the failure of a direct check', async () => {
    const root = await solvedReader()
    edit(root, 'format.ts', (text) => text.replace('= 1', '= -1')) // record.ts imports it
    for (const filter of [undefined, 'record.ts keeps']) {
      expect(await check(root, { step: findStep('2b'), isOurs: false, filter, signal, workers })).toBe(false)
      expect(failureAt(root, '2b')).not.toHaveProperty('task')
    }
    expect(failureAt(root, '2b'), 'the direct check by itself').not.toHaveProperty('place')
  })

  test("next doesn't advise solve", async () => {
    const root = await solvedReader()
    // `next` restores an edited given file, so the fault has to be in the book's own source.
    const source = join(root, SOURCE, 'store.ts.txt')
    writeFileSync(source, readFileSync(source, 'utf8').replaceAll('key, command.value', "key, '0'"))
    expect(await runNext(root, undefined, signal)).toBe(1)
    expect(output).toMatch(/You stay at step 2b\.\n$/)
  })
})

test('a wrong guess neither hides a regression nor keeps a failure after its repair', async () => {
  const root = await solvedReader()
  const store = readFolder(root)['store.ts'] ?? ''
  breakStore(root)
  addHarmlessCode(root, 'durable.ts')
  expect(await passes(root)).toBe(false)
  const stateOfEarlier = () => recordOf(readState(root).records, findStep('1a.2'))?.state
  expect(failureAt(root, '1a.2')).toMatchObject({ task: { file: 'durable.ts' }, isGuess: true })
  expect(stateOfEarlier()).toBe('failed')
  edit(root, 'store.ts', () => store)
  expect(stateOfEarlier()).toBe('passed')
})

test('without a result, the help leaves out a task whose file has our code', async () => {
  const root = await solvedReader()
  addHarmlessCode(root, 'record.ts')
  expect(filesToHelpWith(root)).toEqual(['record.ts'])
})

test('a solve that changes nothing names the files that differ from ours, and can then take them together', async () => {
  const root = await solvedReader()
  const ours = readFolder(root)
  for (const file of ['channel.ts', 'write-ahead.ts']) addHarmlessCode(root, file)
  expect(solve(root).join('\n')).toContain('Your channel.ts and write-ahead.ts differ from ours.')
  expect(() => solve(root, 'channel.ts', 'store.ts')).toThrow('nothing was changed')
  expect(solve(root, 'channel.ts', 'write-ahead.ts').join('\n')).not.toContain('differ')
  expect(readFolder(root)).toMatchObject(ours)
  expect(solve(root).join('\n')).not.toContain('differ')
})

test('a solve that changes nothing also names a given file that the reader has changed', async () => {
  const root = await solvedReader()
  breakStore(root)
  expect(solve(root).at(-1)).toBe('Given file store.ts has changed. To restore it: npm run minikv next 2b')
})
