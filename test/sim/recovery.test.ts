/** How long a run waits before its clients and its checks, and which mistakes in a test it reports. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Sim, simulate } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { application, CALM, failureOf, inClient } from './support.ts'

const entryOf = (source: string) => join(application({ 'main.js': source }), 'main.js')

describe('the checks wait', () => {
  test('until the timestamps of a clock that was ahead have passed', async () => {
    const options = { ...CALM, seeds: 6, faults: ['skew'], harsh: true, faultMsMax: 2_000 } as const
    await simulate(options, (sim) => {
      const stamps: number[] = []
      sim.server('shop', () => void setInterval(() => stamps.push(Date.now()), 100))
      sim.client('ada', () => setTimeout(300))
      sim.sometimes('the clock is ahead', () => Number(stamps.at(-1)) > Date.now() + 200)
      sim.atEnd('no timestamp is in the future', () => Math.max(...stamps) <= Date.now())
    })
  })

  test('45 seconds after a long outage', () =>
    simulate({ ...CALM, seeds: 24, faults: ['crash'], harsh: true, faultsMax: 1 }, (sim) => {
      const startsMs: number[] = []
      sim.server('shop', () => {
        startsMs.push(sim.nowMs)
        return createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7)
      })
      sim.client('ada', async () => {
        const socket = connect(7, 'shop').on('error', () => {})
        await Promise.race([once(socket.end('x'), 'data').catch(() => {}), setTimeout(100)])
      })
      const hadOutage = () => Number(startsMs[1]) >= 15_000
      sim.sometimes('the shop has had a long outage', hadOutage)
      sim.atEnd('it has had time', () => !hadOutage() || sim.nowMs - Number(startsMs[1]) > 44_999)
    }))

  test('for a deploy that is still draining', () =>
    simulate({ ...CALM, graceMs: 5_000 }, (sim) => {
      const startsMs: number[] = []
      sim.server('shop', () => {
        startsMs.push(Math.round(sim.nowMs / 1_000) * 1_000)
        process.on('SIGTERM', () => {})
        return createServer().listen(80)
      })
      sim.client('ada', () => sim.deploy('shop'))
      sim.atEnd('the starts', () => void expect(startsMs).toEqual([0, 5_000]))
    }))
})

test.each([
  [29_000, 29_000],
  [99_000, 30_000],
])('if a program listens after %i ms, the first clients start after %i ms', async (listenMs, startMs) => {
  const entry = entryOf(`setTimeout(() => require('net').createServer().listen(80), ${listenMs})`)
  const startsMs: number[] = []
  await simulate({ ...CALM, allow: ['warm-up'] }, (sim) => {
    sim.process('shop', entry)
    sim.client('ada', () => void startsMs.push(sim.nowMs))
  })
  expect(startsMs[0]).toBeCloseTo(startMs, -3.4)
})

test('a restart replaces a process that is running or paused', () =>
  simulate(CALM, (sim) => {
    const ticks: number[] = []
    let starts = 0
    sim.server('shop', () => {
      const start = ++starts
      setInterval(() => ticks.push(start), 100)
    })
    sim.client('ada', async () => {
      for (const step of ['restart', 'pause', 'restart', 'pause', 'resume'] as const) {
        sim[step]('shop')
        await setTimeout(step === 'resume' ? 10 : 150)
      }
    })
    sim.atEnd('the ticks', () => void expect(ticks).toEqual([2, 3, 3]))
  }))

describe('a simulation fails', () => {
  test.each(['always', 'sometimes'] as const)('if a check of sim.%s is async', async (method) => {
    const check = Object(async () => true)
    const failure = await failureOf(CALM, (sim) => [sim.client('ada', () => setTimeout(1)), sim[method]('rule', check)])
    expect(failure.message).toContain(`sim.${method} needs a synchronous check`)
  })

  test('at an exception before any fault, even with restartOnError', async () => {
    const entry = entryOf("throw new Error('no DATABASE_URL')")
    const failure = await failureOf(CALM, (sim) => sim.process('shop', entry, { restartOnError: true }))
    expect(failure).toMatchObject({ kind: 'exception', cause: { message: 'no DATABASE_URL' } })
  })

  test('if only its calm run violates an invariant, unless another seed is replayed', async () => {
    const setup = (sim: Sim) => [sim.client('ada', () => {}), sim.atEnd('rule', () => sim.seed !== 0)]
    expect(await failureOf(CALM, setup)).toMatchObject({ seed: 0, invariant: 'rule' })
    expect((await simulate({ ...CALM, seed: 1 }, setup)).runs).toBe(1)
  })

  test.each([{ seeds: 3 }, { seed: 2 }])('with %j if seed 2 passes, but does not repeat', async (options) => {
    let runs = 0
    const failure = await failureOf({ ...CALM, ...options }, (sim) =>
      sim.client('ada', () => setTimeout(sim.seed === 2 ? 10 * ++runs : 1)),
    )
    expect(failure).toMatchObject({ kind: 'nondeterminism', seed: 2 })
  })
})

test('verbose prints the timeline of each seed once, and quiet prints no summary', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  const write = vi.spyOn(process.stderr, 'write').mockImplementation(() => true)
  const summary = await simulate({ ...CALM, seeds: 3, verbose: true }, (sim) => {
    sim.client('ada', () => setTimeout(10).then(() => sim.note('paid')))
    sim.sometimes('the seed is not 1', () => sim.seed !== 1)
  })
  expect(log.mock.calls).toEqual([1, 2, 3].map((seed) => [expect.stringMatching(`^seed ${seed}\n.*paid`)]))
  expect([write.mock.calls, summary.sometimes]).toEqual([[], { 'the seed is not 1': 2 }])
  expect(summary).not.toHaveProperty('exceptions')
})

test('a program inherits the language of its test, but not its settings, and env takes precedence', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const name of ['LANG', 'USER', 'DATABASE_URL', 'PATH_TO_KEY']) vi.stubEnv(name, 'outer')
  const entry = entryOf("require('net').createServer((socket) => socket.end(JSON.stringify(process.env))).listen(80)")
  const env = await inClient(
    async () => JSON.parse(String(await once(connect(80, 'shop'), 'data'))),
    (sim) => sim.process('shop', entry, { env: { USER: 'own', RETRIES: 0, EMPTY: '' } }),
  )
  expect(env).toMatchObject({ LANG: 'outer', USER: 'own', RETRIES: '0', EMPTY: '' })
  expect(Object.keys(env).filter((name) => /DATABASE_URL|PATH_TO_KEY|NODE_ENV/.test(name))).toEqual([])
})
