/** Runs in which the hosts, connections or faults differ, so that a test fails if the simulator confuses them. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import type { Sim } from 'quorum/sim'
import { expect, test } from 'vitest'
import type { Effect, Fault, Trigger } from '#sim/faults/fault'
import { passingRun, runWith } from './single-run.ts'
import { application, CALM, failureOf } from './support.ts'

const CRASH = { kind: 'crash', isSilent: false } as const
const PAUSE = { kind: 'pause' } as const

const entryOf = (source: string) => join(application({ 'main.js': source }), 'main.js')
const open = (host: string, port = 7) => connect(port, host).on('error', () => {})

/** Declares the servers a and b, which echo what they receive, and the client ada. */
const withEchoes = (client: (sim: Sim) => unknown) => (sim: Sim) => {
  for (const name of 'ab')
    sim.server(name, () => createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7))
  sim.client('ada', () => client(sim))
}

function on(host: string, effect: Effect, afterMs: number, lengthMs: number, rest = {}): Fault {
  return { ...effect, trigger: { event: 'clients start', host }, afterMs, lengthMs, ...rest }
}

test.each([
  [[0, 5_000, 2_000], 5_000],
  [[0, 40_000], 30_000],
])('if processes listen after %j ms, the clients start after %i ms', async (delays, startMs) => {
  const entry = entryOf("setTimeout(() => require('net').createServer().listen(7), Number(process.env.MS))")
  await passingRun((sim) => {
    for (const [index, MS] of delays.entries()) sim.process(`shop-${index}`, entry, { env: { MS } })
    sim.client('ada', () => expect(sim.nowMs).toBeCloseTo(startMs, -1))
  })
})

test('the servers wait for every cluster, and the clients for a server that only finishes starting', () =>
  passingRun((sim) => {
    const clusters = [sim.kv('one', { nodes: 1 }), sim.kv('db')]
    sim.redis('cache')
    sim.server('a', () => expect(clusters.map(({ leader }) => leader())).not.toContain(undefined))
    sim.server('b', () => setTimeout(300))
    sim.client('ada', () => expect(sim.nowMs).toBeCloseTo(300, -1))
    sim.at(100, () => sim.note(`${sim.nowMs}`))
  }).then((timeline) => expect(Number(timeline.at(-1)?.split(' ')[1])).toBeCloseTo(100)))

test('a stuck run names only the clients that have not finished', async () => {
  const { violation } = await runWith([], { timeLimitMs: 100 }, (sim) => {
    for (const [name, ms] of Object.entries({ ada: 200, ben: 1, eve: 200 })) sim.client(name, () => setTimeout(ms))
  })
  expect(violation?.seen).toMatch(/^ada, eve had not finished/)
})

test('a later check is evaluated although an earlier one has passed or held', async () => {
  const { violation, sometimes } = await runWith([], {}, (sim) => {
    sim.client('ada', () => setTimeout(50).then(() => setTimeout(50)))
    for (const ms of [0, 500, 50]) sim.sometimes(`after ${ms}`, () => sim.nowMs >= ms)
    for (const ms of [500, 90]) sim.always(`before ${ms}`, () => sim.nowMs < ms)
  })
  expect([violation?.rule, ...sometimes.values()]).toEqual(['before 90', true, false, true])
})

test.each<[string, (sim: Sim) => unknown, string[]]>([
  ['a crash of a', (sim) => sim.crash('a'), ['b']],
  ['a crash that has ended', (sim) => sim.restart('a'), ['a', 'b']],
  ['two crashes', (sim) => [sim.crash('a'), sim.crash('b')], []],
  ['a partition between the client and b', (sim) => sim.partition('ada', 'b'), ['a']],
])('%s excuses only the failed attempts that it may have caused', async (_, fault, counted) => {
  const { attempts } = await runWith(
    [],
    {},
    withEchoes((sim) => setTimeout(15_000, [fault(sim), open('a', 8), open('b', 8)])),
  )
  expect(attempts.map(({ peer }) => peer).sort()).toEqual(counted)
})

test('a connection to a paused host counts as reaching it', async () => {
  const { attempts } = await runWith(
    [],
    {},
    withEchoes((sim) => setTimeout(50, [sim.pause('a'), open('a')])),
  )
  expect(attempts).toMatchObject([{ peer: 'a', problem: undefined }])
})

test.each<[string, Fault, (sim: Sim) => unknown, string[]]>([
  ['a random crash of a', on('a', CRASH, 0, 500), () => {}, ['silence', 'connected']],
  [
    'a random crash of a, and a scripted one of b',
    on('a', CRASH, 0, 500),
    (sim) => sim.crash('b'),
    ['silence', 'ECONNREFUSED'],
  ],
  ['a random pause of a', on('a', PAUSE, 0, 500), () => {}, ['connected', 'connected']],
  ['a partition from both', on('a', PAUSE, 0, 1), (sim) => sim.partition('ada', ['a', 'b']), ['silence', 'silence']],
  ['a partition of both', on('a', PAUSE, 0, 1), (sim) => sim.partition(['a', 'b']), ['silence', 'silence']],
  [
    'a partition of the client and b',
    on('a', PAUSE, 0, 1),
    (sim) => sim.partition(['b', 'ada']),
    ['silence', 'connected'],
  ],
  [
    'two crashes and one restart',
    on('a', PAUSE, 0, 1),
    (sim) => [sim.crash('a'), sim.crash('b'), sim.restart('a')],
    ['connected', 'ECONNREFUSED'],
  ],
])(
  'outside the full set, the result of a connection depends on its host after %s',
  async (_, fault, script, expected) => {
    await passingRun(
      withEchoes(async (sim) => {
        await setTimeout(10).then(() => script(sim))
        const results = [...'ab'].map((host) =>
          once(open(host), 'connect').then(
            () => 'connected',
            ({ code }) => code,
          ),
        )
        expect(await Promise.all(results.map((each) => Promise.race([each, setTimeout(100, 'silence')])))).toEqual(
          expected,
        )
      }),
      [fault],
    )
  },
)

const skew = (host: string, byMs: number) => on(host, { kind: 'skew', byMs }, 0, 0)
const SLOW = { isSlowToHeal: true }

test.each<[string, number, Fault[]]>([
  ['the clock that was furthest ahead', 5_000, [skew('a', 2_000), skew('b', 5_000), skew('a', 1_000)]],
  ['no clock that was behind', 0, [skew('a', -5_000)]],
  ['one long outage among other faults', 45_000, [skew('a', 2_000), on('b', CRASH, 0, 1, SLOW), on('a', PAUSE, 5, 1)]],
  ['a clock that was further ahead than an outage needs', 50_000, [skew('a', 50_000), on('b', CRASH, 0, 1, SLOW)]],
  ['the longer of two faults', 3_000, [on('a', PAUSE, 0, 1_100), on('b', CRASH, 0, 3_100)]],
  ['no split', 0, [on('', { kind: 'split' }, 0, 0)]],
])('after the clients, a run waits for %s', async (_, waitMs, faults) => {
  const { endMs, clientsEndMs } = await runWith(
    faults,
    { faults: 'all' },
    withEchoes(() => setTimeout(100)),
  )
  expect(endMs - clientsEndMs).toBeCloseTo(waitMs, -1)
})

const cutOff = { kind: 'partition', others: ['ada'] } as const

test.each<[string, Fault[]]>([
  ['pause a 10-60, pause b 20-30', [on('a', PAUSE, 10, 50), on('b', PAUSE, 20, 10)]],
  ['pause a 10-60', [on('a', PAUSE, 10, 50), on('a', PAUSE, 20, 10)]],
  ['pause a 10-20, crash a 20-80', [on('a', PAUSE, 10, 50), on('a', CRASH, 20, 60)]],
  ['crash a 10-60, crash b 20-30', [on('a', CRASH, 10, 50), on('b', CRASH, 20, 10)]],
  ['crash a 10-60', [CRASH, PAUSE, { ...CRASH, isSilent: true }].map((effect, at) => on('a', effect, 10 + at, 50))],
  ['pause a 10-60, partition b 20-30', [on('a', PAUSE, 10, 50), on('b', cutOff, 20, 10)]],
  ['deploy a 10-60', [on('a', { kind: 'deploy' }, 10, 50), on('b', { kind: 'deploy' }, 20, 10)]],
  ['skew a 0-100, skew b 0-100', [skew('a', -1), skew('b', -1)]],
  ['pause a 20-30', [on('a', PAUSE, 20, 10, { withinMs: 20 }), on('b', PAUSE, 21, 10, { withinMs: 20 })]],
  ['', [on('a', { kind: 'reset' }, 10, 0), on('b', { kind: 'half-open' }, 10, 0), on('a', CRASH, 150, 10)]],
])('of several planned faults, these take effect: "%s"', async (expected, faults) => {
  const { hits, clientsStartMs } = await runWith(
    faults,
    { settleMs: 100 },
    withEchoes(() => setTimeout(100)),
  )
  const since = (ms = Number.NaN) => Math.round(ms - clientsStartMs)
  expect(hits.map((hit) => `${hit.kind} ${hit.host} ${since(hit.atMs)}-${since(hit.untilMs)}`).join(', ')).toBe(
    expected,
  )
})

const sent = (type: string, nth: number): Trigger => ({
  event: 'sent',
  message: `clients to servers: ${type}`,
  nth,
  party: 'to',
})

test.each<[string, Fault]>([
  ['b is paused in step 2', on('', PAUSE, 0, 1, { trigger: sent('pay', 2) })],
  ['a is paused in step 3', on('', PAUSE, 0, 1, { trigger: sent('pay', 3) })],
  ['b is paused in step 1', on('', PAUSE, 0, 1, { trigger: sent('look', 1) })],
  ['a is paused in step 3', on('a', PAUSE, 0, 1, { afterMessages: 3 })],
  ['a reply from b to ada is lost in step 2', on('b', { kind: 'lost-reply' }, 0, 1, { afterMessages: 2 })],
])('a fault counts only the messages of its type or host, so %s (%#)', async (expected, fault) => {
  const client = async () => {
    for (const [host, text] of [
      ['a', 'pay'],
      ['b', 'look'],
      ['b', 'pay'],
      ['a', 'pay'],
    ] as const)
      await setTimeout(100, open(host).write(text))
  }
  const { hits } = await runWith([fault], {}, withEchoes(client))
  expect(hits.map(({ text, atMs }) => `${text[0]} in step ${Math.floor(atMs / 100)}`)).toEqual([expected])
})

test.each<Effect>([CRASH, { kind: 'reset' }, { kind: 'half-open' }])(
  "$kind ends all of a host's connections, and no others",
  async (effect) => {
    await passingRun(
      withEchoes(async () => {
        const sockets = await setTimeout(
          100,
          [...'aba'].map((host) => open(host)),
        )
        await setTimeout(
          100,
          sockets.map((socket) => socket.resume().write('x')),
        )
        expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false, true])
      }),
      [on('a', effect, 50, 10)],
    )
  },
)

test('TLS falls back to port 80 only from port 443, and only if that is closed', () =>
  passingRun((sim) => {
    const listen = (port: number) => createServer((socket) => socket.end(`${port}`)).listen(port)
    sim.server('a', () => [80, 443].map(listen))
    sim.server('b', () => [80, 8443].map(listen))
    sim.client('ada', async () => {
      const sockets = [connectTls(443, 'a'), connectTls(443, 'b'), connectTls(8443, 'b')]
      expect((await Promise.all(sockets.map((socket) => once(socket, 'data')))).join()).toBe('443,80,8443')
    })
  }))

test('each exit is listed with the output of its own process, unless its own exception explains it', async () => {
  const entry = entryOf(`const name = process.env.HOSTNAME
    console.log('starting')
    console.log(name)
    setTimeout(() => { if (name === 'a') throw new Error('lost') }, 50)
    setTimeout(() => process.exit(name === 'b' ? 3 : 0), 60)
    require('net').createServer().listen(7)`)
  const { uncaught } = await runWith([skew('c', -1)], {}, (sim) => {
    for (const name of 'abc') sim.process(name, entry, { restartOnError: name === 'a' })
    sim.client('ada', () => setTimeout(100))
  })
  expect(uncaught.map(({ host, text }) => `${host}: ${text}`)).toEqual([
    'a: Error: lost',
    'b: exit code 3, after the output "b"',
  ])
})

test("another process's normal exit is no fault that would excuse an error code", async () => {
  const entry = entryOf('setTimeout(() => process.exit(Number(process.env.CODE)), 10 * process.env.CODE)')
  const run = passingRun((sim) => [0, 3].map((CODE) => sim.process(`job-${CODE}`, entry, { env: { CODE } })))
  await expect(run).rejects.toThrow('job-3 exited with code 3 before any fault')
})

test('every disk heals at the end, and none at sim.heal', async () => {
  const entry = entryOf(
    "require('net').createServer().listen(7); require('fs').writeFile('/data/log', '1', { flush: true }, () => {})",
  )
  const setup = (sim: Sim) => {
    const pending = () => [...'ab'].map((name) => sim.disk(name).pendingSyncs)
    for (const name of 'ab') {
      sim.process(name, entry, { disk: '/data' })
      sim.disk(name).delaySyncs(Infinity)
    }
    sim.client('ada', async () => expect(await setTimeout(50, sim.heal()).then(pending)).toEqual([1, 1]))
    sim.atEnd('the syncs', () => void expect(pending()).toEqual([0, 0]))
  }
  await passingRun(setup, [], { settleMs: 50 })
})

test.each([
  ['passes', { seeds: 3 }, 2, true],
  ['fails', { seeds: 3 }, 3, false],
  ['is replayed', { seed: 7 }, 7, true],
])('a seed that %s is checked for repeating', async (_, options, seed, passes) => {
  let runs = 0
  const failure = await failureOf({ ...CALM, ...options }, (sim) => {
    sim.client('ada', () => sim.seed === seed && sim.note(`run ${runs++}`))
    sim.atEnd('rule', () => passes || sim.seed !== seed)
  })
  expect(failure).toMatchObject({ kind: 'nondeterminism', seed })
})
