/** How long a run waits before its clients and its checks, what each random fault does, and which mistakes it reports. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Sim, simulate } from 'quorum/sim'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Disk } from '#sim/disk/disk'
import { type Effect, type Fault, messageKey, type Trigger } from '#sim/faults/fault'
import { Engine } from '#sim/postgres/engine.node'
import { PostgresHost } from '#sim/postgres/host.node'
import { provisioner } from '#sim/postgres/provisioner.node'
import type { Experiment } from '#sim/run.node'
import { runWith } from './single-run.ts'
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
  [29_000, 29_000, 29_000],
  [99_000, 30_000, 0],
])(
  'if a program listens after %i ms, the first clients start after %i ms, and later ones after %i',
  async (listenMs, startMs, laterMs) => {
    const entry = entryOf(`setTimeout(() => require('net').createServer().listen(80), ${listenMs})`)
    const startsMs: number[] = []
    await simulate({ ...CALM, allow: ['warm-up'] }, (sim) => {
      sim.process('shop', entry)
      sim.client('ada', () => void startsMs.push(sim.nowMs))
    })
    expect([startsMs[0], startsMs.at(-1)]).toEqual([startMs + 1, laterMs + 1])
  },
)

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

test('a paused process that a deploy has killed can be paused again', () =>
  simulate({ ...CALM, graceMs: 100 }, (sim) => {
    let ticks = 0
    sim.server('shop', () => void setInterval(() => ticks++, 100))
    sim.client('ada', async () => {
      sim.pause('shop')
      await setTimeout(350, sim.deploy('shop'))
      await setTimeout(500, sim.pause('shop'))
      expect(ticks).toBe(1)
    })
  }))

describe('a simulation fails', () => {
  test.each([
    ['process.exitCode = 3', 3],
    ["process.kill(process.pid, 'SIGINT'); setTimeout(() => {}, 100)", 130],
    ['process.abort()', 134],
  ])('if a program ends with "%s" before any fault, with code %i', async (source, code) => {
    const entry = entryOf(source)
    const { message } = await failureOf(CALM, (sim) => sim.process('shop', entry))
    expect(message).toContain(`exited with code ${code} before`)
  })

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

  test('as nondeterministic if a violation does not repeat', async () => {
    let runs = 0
    const failure = await failureOf(CALM, (sim) => [
      sim.client('ada', () => {}),
      sim.atEnd('rule', () => sim.seed === 0 || ++runs > 1),
    ])
    expect(failure).toMatchObject({ kind: 'nondeterminism', seed: 1 })
  })

  test.each([
    ['while it settles', 50],
    ['during a final check', 150],
  ])('if an invariant is violated for a moment %s', async (_, atMs) => {
    const failure = await failureOf({ ...CALM, settleMs: 100 }, (sim) => {
      let holds = true
      sim.server('shop', () => {
        for (const laterMs of [0, 1]) void setTimeout(atMs + laterMs).then(() => (holds = !holds))
      })
      sim.client('ada', () => {})
      sim.always('rule', () => holds)
      sim.atEnd('slow', () => setTimeout(100, true))
    })
    expect(failure.invariant).toBe('rule')
  })

  test('if a scripted fault is due only while it settles', async () => {
    const failure = await failureOf({ ...CALM, settleMs: 100 }, (sim) => [
      sim.client('ada', () => {}),
      sim.at(50, () => sim.pause('ada')),
    ])
    expect(failure).toMatchObject({ kind: 'vacuous', invariant: 'every scripted fault happens' })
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

test('the summary lists a handled exception, one that restarts its process, and an exit code', async () => {
  const entry = entryOf(`const { HOSTNAME } = process.env
    if (HOSTNAME === 'a') process.on('uncaughtException', () => {})
    if (HOSTNAME === 'c') setTimeout(() => { process.exitCode = 3 }, 50)
    else setTimeout(() => { throw new Error('in ' + HOSTNAME) }, 50)`)
  const { exceptions = [] } = await simulate({ ...CALM, allow: ['warm-up'] }, (sim) => {
    for (const name of 'abc') sim.process(name, entry, { restartOnError: name === 'b' })
    sim.at(10, () => sim.skew('a', 1))
    sim.client('ada', () => setTimeout(100))
  })
  const texts = exceptions.map(({ host, text, runs }) => `${host} ${text.split(',')[0]} ${runs}`)
  expect(texts.sort()).toEqual(['a Error: in a 1', 'b Error: in b 1', 'c exit code 3 1'])
})

test('the summary lists the different failing exits of successive processes on one host', async () => {
  const entry = entryOf(`require('net').createServer((socket) => socket.on('data', (reason) => {
    console.log(String(reason))
    process.exit(3)
  })).listen(80)`)
  const { exceptions = [] } = await simulate(CALM, (sim) => {
    sim.process('shop', entry)
    sim.client('ada', async () => {
      sim.skew('shop', 1) // an exit before any fault would fail the run
      for (const reason of ['no stock', 'no price']) {
        const socket = connect(80, 'shop').on('error', () => {})
        await setTimeout(2_000, socket.write(reason))
      }
    })
  })
  expect(exceptions.map(({ text }) => text)).toEqual([
    'exit code 3, after the output "no stock"',
    'exit code 3, after the output "no price"',
  ])
})

describe('a random fault', () => {
  const atStart = { event: 'clients start', host: 'shop' } as const
  const faultOf = (effect: Effect, trigger: Trigger, afterMs = 0): Fault => ({
    ...effect,
    trigger,
    afterMs,
    lengthMs: 1_000,
  })

  /** Sends two orders, 100 ms apart, and hits the second reply. Returns what both ends see after the first. */
  async function seenAfter(effect: Effect, onWorld?: Experiment['onWorld'], text = 'done'): Promise<string> {
    const seen: string[] = []
    const setup = (sim: Sim) => {
      seen.length = 0
      const watch = (name: string, socket: ReturnType<typeof connect>) => {
        const see = (what: unknown) => sim.nowMs > 90 && seen.push(`${name} ${what} ${Math.floor(sim.nowMs / 1_000)}s`)
        return socket
          .on('end', () => see('end'))
          .on('error', (error) => see(Object(error).code))
          .on('data', see)
      }
      sim.server('shop', () =>
        createServer((socket) => watch('shop', socket).on('data', () => socket.write(text))).listen(7),
      )
      sim.client('ada', async () => {
        const socket = watch('ada', connect(7, 'shop'))
        for (const waitMs of [100, 3_000]) await setTimeout(waitMs, socket.write('order'))
      })
    }
    const { recording, topology } = await runWith([], { faults: 'all' }, setup)
    const reply = recording.find((entry) => entry.kind === 'write' && entry.flow.from === 'shop')
    const message = messageKey(Object(reply).type, Object(reply).flow, topology, { isHarsh: false, isStartUp: false })
    const fault = faultOf(effect, { event: 'sent', message: String(message), nth: 2, party: 'from' })
    await runWith([fault], { faults: 'all' }, setup, onWorld)
    expect(seen[0]).toBe('shop order 0s')
    return seen.slice(1).sort().join(', ')
  }

  test.each<[Effect, string]>([
    [{ kind: 'delay', byMsMax: 1 }, 'ada done 1s'],
    [{ kind: 'lost-reply' }, 'ada ECONNRESET 1s, shop ECONNRESET 1s'],
    [{ kind: 'half-open' }, 'ada done 0s, shop ETIMEDOUT 0s'],
    [{ kind: 'lost-reply', cut: { share: 0, ending: 'silence' } }, ''],
    [{ kind: 'lost-reply', cut: { share: 0.125, ending: 'silence' } }, 'ada do 0s'],
    [{ kind: 'lost-reply', cut: { share: 0.125, ending: 'end' } }, 'ada do 0s, ada end 0s, shop ECONNRESET 0s'],
    [{ kind: 'reset', cut: { share: 0.249, ending: 'reset' } }, 'ada ECONNRESET 0s, ada don 0s, shop ECONNRESET 0s'],
  ])('%j at a reply is seen as "%s"', async (effect, expected) => {
    expect(await seenAfter(effect)).toBe(expected)
  })

  test('can cut an HTTP reply in the middle of its body', async () => {
    const head = 'HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\n'
    const cut = { share: 0.375, ending: 'silence' } as const
    expect(await seenAfter({ kind: 'lost-reply', cut }, undefined, `${head}done`)).toBe(`ada ${head}do 0s`)
  })

  test('that cuts the power before a reply sends neither the reply nor a reset, and reaches the disk', async () => {
    const losePower = vi.fn()
    const seen = await seenAfter({ kind: 'crash', isSilent: true, losesReply: true }, (world) =>
      world.disks.set('shop', Object.assign(new Disk(world, 'shop', '/data', 0), { losePower })),
    )
    expect([seen, losePower.mock.calls]).toEqual(['', [[false]]])
  })

  test('in background work lasts its whole length, and the checks wait for another settleMs', async () => {
    const fault = faultOf({ kind: 'pause' }, { event: 'clients finish', host: 'shop' }, 100)
    const later = faultOf({ kind: 'pause' }, { event: 'clients finish', host: 'shop' }, 1_200)
    const { hits, endMs, clientsEndMs } = await runWith([fault, later], { faults: 'all', settleMs: 300 }, (sim) => [
      sim.server('shop', () => {}),
      sim.client('ada', () => {}),
    ])
    const endsMs = [...hits.map(({ untilMs = 0 }) => untilMs), endMs].map((atMs) => Math.round(atMs - clientsEndMs))
    expect(endsMs).toEqual([1_100, 2_200, 2_500])
  })

  test('outside the full set is dropped if it is late, and a scripted crash still refuses connections', async () => {
    const late = { ...faultOf({ kind: 'pause' }, atStart, 50), withinMs: 20 }
    const { hits, violation } = await runWith([late], {}, (sim) => {
      sim.server('shop', () => createServer().listen(7))
      sim.client('ada', async () => {
        await setTimeout(100)
        sim.crash('shop')
        await once(connect(7, 'shop'), 'connect')
      })
    })
    expect([hits.map(({ kind }) => kind), violation?.seen]).toEqual([
      ['crash'],
      expect.stringContaining('ECONNREFUSED'),
    ])
  })
})

describe('sim.postgres, on a mock server,', () => {
  /** Returns the statements that the host itself sends. */
  function mockServer(): string[] {
    onTestFinished(() => void vi.restoreAllMocks())
    const queries: string[] = []
    const inDatabase = (_: string, use: (backend: object) => unknown) =>
      use({ query: (sql: string) => queries.push(sql) })
    vi.spyOn(provisioner, 'provide').mockResolvedValue(Object({ inDatabase }))
    return queries
  }

  test.each([
    ['restart', true, 'all'],
    ['deploy', false, 'without-ddl'],
  ] as const)('after a %s empties unlogged tables: %s', async (fault, harsh, pausing) => {
    const [queries, start] = [mockServer(), vi.spyOn(PostgresHost.prototype, 'start')]
    await simulate({ ...CALM, harsh }, (sim) => {
      expect(sim.postgres('db').url).toBe('postgres://postgres:postgres@db:5432/db')
      sim.client('ada', () => setTimeout(500, sim[fault]('db')))
    })
    expect([queries.join().includes('truncate'), start.mock.lastCall?.[1]]).toEqual([fault === 'restart', pausing])
  })

  test('probes a client that is cut off after 10 idle seconds, and then ends its session', () => {
    mockServer()
    const disconnect = vi.spyOn(Engine.prototype, 'disconnect')
    return inClient(
      async (sim) => {
        await once(connect(5432, 'db'), 'connect')
        await setTimeout(20)
        disconnect.mockClear()
        sim.partition('ada')
        const countAfter = (waitMs: number) => setTimeout(waitMs).then(() => disconnect.mock.calls.length)
        expect([await countAfter(22_400), await countAfter(300)], 'a probe fails after 12.5 s').toEqual([0, 1])
      },
      (sim) => sim.postgres('db'),
    )
  })
})
