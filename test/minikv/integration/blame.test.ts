/** What the terminal adds to a failure, so that the reader looks for its cause in the right place. */
import { cpSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Workers } from '#minikv-checks/check.node'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { check } from '../../../chapters/commands/minikv/checking/check.ts'
import { requirePosition } from '../../../chapters/commands/minikv/core/begin.ts'
import { runNext } from '../../../chapters/commands/minikv/core/command.ts'
import { adviceOnChangedFiles } from '../../../chapters/commands/minikv/core/given.ts'
import { next } from '../../../chapters/commands/minikv/core/next.ts'
import { solve } from '../../../chapters/commands/minikv/core/solve.ts'
import { checkpointsOf, FINISHING_STEP, findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { edit, readerAt, startedAt } from '../core-reader.ts'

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

function passes(root: string, id: string): Promise<boolean> {
  return check(root, { step: findStep(id), isOurs: false, seed: 1, signal, workers })
}

test('a failure names a changed given file, and the command that it offers restores the pass', async () => {
  const root = await readerAt('1a.2')
  edit(root, 'main.ts', () => '')
  edit(root, 'store.ts', (text) => `\xef\xbb\xbf${text.replaceAll('\n', '\r\n')}`)
  expect(await passes(root, '1a.2')).toBe(false)
  expect(output).toContain('Given file main.ts has changed. To restore it: npm run minikv next 1a.2\n')
  await next(root, { target: findStep('1a.2') })
  expect(await passes(root, '1a.2')).toBe(true)
})

test("at the route's end, where next keeps an edit, the advice is to move the file first", async () => {
  const root = await readerAt(checkpointsOf(FINISHING_STEP).at(-1)?.id ?? '')
  const advice = () => adviceOnChangedFiles(root, requirePosition(root))
  edit(root, 'main.ts', () => '')
  expect(advice()).toMatch(/main\.ts .* move it out of the folder/)
  rmSync(join(root, MINE, 'main.ts'))
  await next(root, { target: requirePosition(root).checkpoint })
  expect(advice()).toBeUndefined()
})

test('a check beyond the position says so first', async () => {
  expect(await passes(await readerAt('1a.1'), '1a.2')).toBe(false)
  expect(output).toMatch(/^You are at checkpoint 1a\.1, and have not reached checkpoint 1a\.2\./)
})

test('a check of the starter says first how to begin', async () => {
  expect(await passes(startedAt('1a'), '3a.1')).toBe(false)
  expect(output).toMatch(/^You have not begun minikv.*\n.*minikv next 1b\.1\n/)
})

test('a check of a task that was written between start and next says how to get the given code', {
  tags: 'exhaustive',
}, async () => {
  const root = startedAt('3a.1')
  const write = () => edit(root, 'connection.ts', () => programAfter(root, '3a.1').get('connection.ts') ?? '')
  write()
  expect(await passes(root, '3a.1')).toBe(false)
  expect(output).toMatch(/^Nothing calls your new file.*\n.*move that file away, run npm run minikv next/)
  rmSync(join(root, MINE, 'connection.ts'))
  await next(root)
  write()
  expect(await passes(root, '3a.1')).toBe(true)
})

test('next prints the explained type errors and the output of a task that fails', async () => {
  const root = await readerAt('1b.1')
  for (const file of ['package.json', 'tsconfig.json']) cpSync(join(book, file), join(root, file))
  symlinkSync(join(book, 'node_modules'), join(root, 'node_modules'), 'junction')
  solve(root)
  edit(root, 'channel.ts', (text) =>
    text
      .replace('constructor(', '$&private readonly ')
      .replace(/async send\(.*\{/, '$&\nif (message) return console.log("dropped")'),
  )
  expect(await runNext(root, undefined, signal)).toBe(1)
  expect(output).toMatch(/Type error at \S+channel\.ts.*declare a field.*│ dropped.*✗.*You stay/s)
})
