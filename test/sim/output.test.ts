/** What a simulation prints and saves, and how it adapts to the program that runs it. */
import { readFileSync } from 'node:fs'
import http from 'node:http'
import { connect, createServer } from 'node:net'
import { basename, dirname, join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { runInNewContext } from 'node:vm'
import { gzipSync } from 'node:zlib'
import { type Sim, simulate } from 'quorum/sim'
import { expect, onTestFinished, test, vi } from 'vitest'
import { converse } from './redis-cases.ts'
import { passingRun } from './single-run.ts'
import { application, CALM, failureOf } from './support.ts'

const failing = (sim: Sim) => sim.atEnd('rule', () => false)

test.each([
  [{}, ['quorum/sim: seed 4 of 6', 'quorum/sim: seed 6 of 6', 'quorum/sim: 6 runs passed']],
  [{ quiet: true }, []],
])('with %j, a simulation prints its progress every ten seconds, and no timeline: %j', async (options, expected) => {
  onTestFinished(() => void vi.restoreAllMocks())
  const [write, log] = [vi.spyOn(process.stderr, 'write').mockReturnValue(true), vi.spyOn(console, 'log')]
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  await simulate({ seeds: 6, ...options }, (sim) =>
    sim.client('ada', () => now.mockReturnValue([0, 9_999, 9_999, 10_000, 19_999][sim.seed] ?? 20_000)),
  )
  expect([write.mock.calls.map(([text]) => String(text).split('\n')[0]), log.mock.calls]).toEqual([expected, []])
})

test('SIM_SEED=0 runs only the calm run', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('SIM_SEED', '0')
  const { runs, faults } = await simulate({ harsh: true, quiet: true }, (sim) => {
    expect(sim.seed).toBe(0)
    sim.server('shop', () => {})
  })
  expect([runs, faults]).toEqual([1, {}])
})

test('a timeline decompresses a body, and marks what was late, unanswered, lost or in flight', async () => {
  const timeline = await passingRun((sim) => {
    const serve: http.RequestListener = ({ url }, response) =>
      url === '/seats' && response.setHeader('Content-Encoding', 'gzip').end(gzipSync('sold out'))
    sim.server('shop', () => http.createServer(serve).listen(80))
    sim.server('bank', () => createServer().listen(80))
    sim.client('ada', async () => {
      const open = (host: string, port = 80) => connect(port, host).on('error', () => {})
      const [shop, bank] = [open('shop'), open('bank'), open('bank', 81), open('mail')]
      const get = (path: string) => setTimeout(100, shop.write(`GET ${path} HTTP/1.1\r\nhost: shop\r\n\r\n`))
      await get('/seats')
      sim.pause('shop')
      await get('/late')
      await setTimeout(1, sim.resume('shop'))
      sim.pause('shop')
      await get('/lost')
      sim.crash('shop')
      bank.write('refund')
    })
  })
  expect(timeline).toMatchInlineSnapshot(`
    [
      "ada cannot connect to mail:80: the simulation has no such host",
      "ada cannot connect to bank:81: ECONNREFUSED (bank listens on port 80)",
      "ada → shop GET /seats",
      "shop → ada 200 sold out (to GET /seats)",
      "*** shop is paused",
      "ada → shop GET /late [arrives at 201.0 ms] [NO REPLY]",
      "*** shop resumes",
      "*** shop is paused",
      "ada → shop GET /lost [LOST]",
      "*** shop crashes",
      "ada → bank refund [in flight]",
      "*** shop restarts",
    ]
  `)
})

test("a report names both files in replayFolder, and the replay has a node's first 50 keys", async () => {
  const replayFolder = join(application({}), 'new/replays')
  const keys = Array.from({ length: 52 }, (_, index) => `k${10 + index}`)
  const { message, replayFile = '' } = await failureOf({ ...CALM, replayFolder }, (sim) => {
    sim.kv('db', { nodes: 1 })
    sim.client('ada', () => converse('db', 6379, 2, `mset ${keys.join(' 1 ')} 1`))
    failing(sim)
  })
  expect(dirname(replayFile)).toBe(replayFolder)
  for (const ending of ['.txt', '.jsonl']) expect(message).toContain(basename(replayFile, '.jsonl') + ending)
  const state = readFileSync(replayFile, 'utf8')
    .split('\n')
    .findLast((line) => line.includes('"keys"'))
  expect(state?.match(/k\d\d/g)).toEqual(keys.slice(0, 50))
})

test.each([
  ['shop.mjs', [], undefined, 'node shop.mjs'],
  ['my shop.mjs', [], 'child', "node --test 'my shop.mjs'"],
  ['shop.ts', ['--import', 'tsx'], undefined, 'npx tsx shop.ts'],
  ['node_modules/jest/bin.js', [], undefined, 'npm test'],
])('outside Vitest, a report on %s has the command that replays it', async (file, flags, context, command) => {
  const worker = Reflect.get(globalThis, '__vitest_worker__')
  const [{ argv, execArgv }, { filepath }] = [process, worker]
  onTestFinished(() => {
    Object.assign(process, { argv, execArgv })
    worker.filepath = filepath
    vi.unstubAllEnvs()
  })
  Object.assign(process, { argv: ['node', resolve(file)], execArgv: flags })
  worker.filepath = undefined
  vi.stubEnv('NODE_TEST_CONTEXT', context)
  const { message } = await failureOf({ ...CALM, seed: 7 }, (sim) => [sim.client('ada', () => {}), failing(sim)])
  expect(/SIM_SEED=7;? (.*)/.exec(message)?.[1]).toBe(command)
})

test("a test in a context like Jest's gets simulated time and randomness, and needs Node's real timers", async () => {
  const code = "(sim) => sim.client('ada', () => sim.note(new Date().getUTCFullYear() + ' ' + Math.random()))"
  const globals = { process: Object.create(process), setImmediate, setTimeout: globalThis.setTimeout }
  const run = (changes = {}) => passingRun(runInNewContext(code, { ...globals, ...changes }))
  const first = await run()
  expect([first, await run()]).toEqual([[expect.stringMatching(/^ada 2030 0\./)], first])
  await expect(run({ setImmediate: undefined })).rejects.toThrow('@jest-environment node')
  await expect(run({ setImmediate: () => {} })).rejects.toThrow('jest.useRealTimers()')
  await expect(run({ setTimeout: { clock: {} } })).rejects.toThrow('jest.useRealTimers()')
})
