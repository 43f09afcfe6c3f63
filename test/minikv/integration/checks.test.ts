/** The checks of stages 1 to 4 on a program in another design than the book's, as it is and with mistakes. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { gateRuns } from '../../harness/exhaustive.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkInWarmWorker = checkStepInWarmWorker()
const original = join(import.meta.dirname, '../other-design')

function copyWith(text: string, replacement: string, from = original) {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  cpSync(from, folder, { recursive: true })
  const source = readFileSync(join(folder, 'main.ts'), 'utf8')
  expect(source.split(text), `main.ts contains ${text} once`).toHaveLength(2)
  writeFileSync(join(folder, 'main.ts'), source.replace(text, replacement))
  return { folder, line: source.slice(0, source.indexOf(text)).split('\n').length }
}

async function failureOf(options: Parameters<typeof checkStep>[0]) {
  const { checks } = await checkInWarmWorker(options)
  const failure = checks.find(({ state }) => state === 'failed')?.failure
  if (failure === undefined) return expect.fail('every check passed')
  const lines = failure.text.split('\n')
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.filter((line) => line.length > 76 || line.includes(tmpdir()))).toEqual([])
  return failure
}

test('a store with synchronous calls, snapshots and group commit passes steps 1a to 4b', {
  tags: 'exhaustive',
}, async () => {
  const { passed, checks } = await checkStep({ folder: original, step: '4b' })
  expect(checks.filter(({ state }) => state !== 'passed')).toEqual([])
  expect([...new Set(checks.map(({ step }) => step))]).toEqual(['4b', '1a', '1b', '2a', '2b', '3a', '3b', '4a'])
  expect(passed).toBe(true)
  expect(checks.flatMap(({ warning }) => warning ?? [])).toEqual([expect.stringMatching(/ioredis gives up.*HELLO/s)])
})

test('a store with a synchronous log, which records each start and exits at once on damage, passes steps 1a to 4b', {
  tags: 'exhaustive',
}, async () => {
  let folder = original
  for (const [text, replacement] of [
    ['const LIMIT =', "import { append, replay } from './log.ts'\nconst LIMIT ="],
    ['  load()', "fs.appendFileSync(join(dir, 'debug.log'), 'started'); store.data = replay(file); sync(dir)"],
    ['save(next)', 'append(store.data, next)'],
    ['process.exitCode = 1', 'process.exit(1)'],
  ] as const)
    folder = copyWith(text, replacement, folder).folder
  const { passed, checks } = await checkInWarmWorker({ folder, step: '4b' })
  expect(checks.filter(({ state }) => state !== 'passed')).toEqual([])
  expect(passed).toBe(true)
})

gateRuns('has no checksum', 'decodes a chunk', 'changes its data').for([
  ['2a', 'empties a damaged file', 'process.exitCode = 1', 'fs.truncateSync(file); process.exit(1)', 'has changed'],
  ['3b', 'syncs for each chunk', 'setImmediate(flush)', 'flush()', 'from 50 clients'],
  ['3b', 'collects writes only until a microtask', 'setImmediate(flush)', 'queueMicrotask(flush)', 'from 50 clients'],
  ['2a', 'has no checksum', 'content.slice(0, 32) !== digest(content.slice(32))', 'false', 'after damage'],
  [
    '3a',
    'decodes a chunk as UTF-8',
    "input += chunk.toString('latin1')",
    'input += chunk',
    'keys and values are bytes',
  ],
  ['3a', 'listens on every address', 'Number(port), host)', 'Number(port))', 'listens on 127.0.0.1'],
  ['3b', 'buffers without a limit', 'input.length > LIMIT', 'false', 'more than 1 MiB'],
  [
    '4a',
    'changes its data before the disk',
    'const next = new Map(store.data)',
    'const next = store.data',
    'replies stay true',
  ],
  ['4b', 'ignores backpressure', 'socket.pause()', 'socket.resume()', 'stops reading'],
  ['4b', 'pauses only after a short reply', 'socket.pause()', 'bytes.length < 99 && socket.pause()', 'stops reading'],
] as const)('step %s fails a store that %s', async ([step, , text, replacement, promise]) => {
  const failure = await failureOf({ folder: copyWith(text, replacement).folder, step, only: true })
  expect(failure.text).toContain(promise)
})

gateRuns('a syntax error', 'an exception').for([
  ['a synchronous loop', 'for (;;) Math.sqrt(2)', 'endless loop'],
  ['a loop of microtasks', 'void (async () => { for (;;) await null })()', 'endless loop'],
  ['an exception', 'setTimeout(() => JSON.parse("{"))', 'crashed: SyntaxError'],
  ['a syntax error', 'const = 1', 'cannot be loaded'],
  ['the import of a package', "await import('ioredis')", 'imports "ioredis"'],
] as const)('%s is reported with its line', async ([, code, message]) => {
  const { folder, line } = copyWith('const LIMIT =', `${code}\nconst LIMIT =`)
  const failure = await failureOf({ folder, step: '1a' })
  expect(failure.text).toContain(message)
  expect(failure.place).toEqual({ file: 'main.ts', line })
})

test('step 2b fails a store that does not sync after a kill, with a replay file and a seed that repeats it', async () => {
  const { folder } = copyWith('sync(dir)\n  store.data = new Map', 'store.data = new Map')
  const options = { folder, step: '2b', names: /after a kill/, replayFolder: join(folder, 'replays') }
  const failure = await failureOf(options)
  expect(failure.text).toContain('survives a power')
  expect(existsSync(failure.replayFile ?? '')).toBe(true)
  expect(await failureOf({ ...options, seed: failure.seed })).toEqual(failure)
})

test('a signal ends the checks', { tags: 'exhaustive' }, async () => {
  const controller = new AbortController()
  const onResult = () => controller.abort(new Error('saved again'))
  const running = checkStep({ folder: original, step: '4b', signal: controller.signal, onResult })
  await expect(running).rejects.toThrow('saved again')
})
