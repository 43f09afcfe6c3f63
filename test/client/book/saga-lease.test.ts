/** The lease of a saga in virtual time: who may run the steps, when another call takes over, and which keys remain. */
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import type { Data } from '#client/api'
import type { LeaseClient } from '#client/leases/lease-timer'
import { QuorumError } from '#client/quorum-error'
import { Orchestrator, type StepDefinition } from '#client/sagas/saga-orchestrator'
import { decodeSaga, encodeSaga } from '#client/sagas/saga-records'
import { SagaRunners } from '#client/sagas/saga-runners'
import { SagaTimers } from '#client/sagas/saga-timers'
import { throwIfAborted } from '#client/translate-error'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { slotOf } from '#streams-and-shards/sharding/slots'
import { expiringStore } from '../expiring-store.ts'

/** Runs before each request of one client. It can delay or reject the request. */
type Gate = (key: string, value?: string) => unknown

const never = () => new Promise<never>(() => {})
const stepsThat = (run: () => unknown = () => {}): StepDefinition[] => [
  { name: 'charge', run: async () => ((await run()) === 'rejected' ? 'rejected' : 'done'), compensate: async () => {} },
]
const confined: Gate = (key) => key.startsWith('saga:') || Promise.reject(new QuorumError('PERMISSION_DENIED', key))

function setUp() {
  const clock = new VirtualClock()
  const shared = expiringStore(clock)
  let clients = 0
  /** Returns the function `saga` of a new client, whose clock differs by hours from those of the others. */
  function connect(gate: Gate = () => {}) {
    const offsetMs = ++clients * 1e7
    const own = { now: () => clock.now() + offsetMs, schedule: clock.schedule.bind(clock) }
    const pass = async (key: Data, value?: Data) => gate(String(key), value?.toString())
    const client: LeaseClient = {
      get: (key) => pass(key).then(() => shared.client.get(key)),
      set: (key, value, options) => pass(key, value).then(() => shared.client.set(key, value, options)),
      delete: (key, options) => pass(key).then(() => shared.client.delete(key, options)),
    }
    const store = {
      get: client.get,
      compareAndSwap: (key: string, ifRevision: number, value: string) => client.set(key, value, { ifRevision }),
      increment: never,
    }
    const [runners, access] = [new SagaRunners(own, `client ${clients}`), { isConfined: false }]
    return (id: string, steps = stepsThat(), deadlineMs?: number): Promise<unknown> => {
      const deadline = new AbortController()
      const cancel = deadlineMs === undefined ? () => {} : clock.schedule(deadlineMs, () => deadline.abort())
      const leases = { runners, store, timers: new SagaTimers(client, id, access) }
      const { signal } = deadline
      const compareAndSwap: typeof store.compareAndSwap = async (...args) => {
        throwIfAborted(signal)
        return store.compareAndSwap(...args)
      }
      const running = new Orchestrator(
        { store: { ...store, compareAndSwap }, clock: own, signal, leases },
        id,
        steps,
      ).run()
      return running.catch((error) => error.code ?? error).finally(cancel)
    }
  }
  /** Starts sagas in a client that crashes a millisecond later. */
  async function crashIn(ids: readonly string[], gate: Gate = () => {}) {
    const startMs = clock.now()
    const saga = connect((key) => (clock.now() > startMs ? never() : gate(key)))
    for (const id of ids) void saga(id, stepsThat(never))
    await clock.advance(1)
  }
  /** Writes the logs that a crashed client of release 0.3.0 leaves. */
  async function crashOldClientIn(ids: readonly string[]) {
    const lease = { client: 'old', run: 1, atMs: 5 }
    for (const id of ids)
      await shared.client.set(
        `saga:${id}`,
        encodeSaga({ steps: ['charge'], state: { phase: 'running', step: 0 }, lease }),
      )
  }
  /** Returns the result, and the whole seconds after which it came. */
  async function finish<T>(work: Promise<T>): Promise<[T, number]> {
    const startMs = clock.now()
    const timed = work.then((result): [T, number] => [result, Math.floor((clock.now() - startMs) / 1_000)])
    await clock.runUntilIdle(100_000)
    return timed
  }
  return { ...shared, clock, connect, crashIn, crashOldClientIn, finish }
}

test.each([
  ['a runner', undefined, undefined],
  ['a confined user', confined, confined],
  ['a confined user, for an operator', confined, undefined],
  ['an operator, for a confined user', undefined, confined],
  ['release 0.3.0', 'old', undefined],
] as const)('new clients with a deadline of half a second outlast the lease of %s', async (_, runner, resumer) => {
  const { connect, crashIn, crashOldClientIn, finish, keys } = setUp()
  await (runner === 'old' ? crashOldClientIn(['7']) : crashIn(['7'], runner))
  const resume = async () => {
    for (let call = 0; call < 100; call++) if ((await connect(resumer)('7', stepsThat(), 500)) === 'completed') return
  }
  const [, seconds] = await finish(resume())
  expect([seconds, keys()]).toEqual([13, ['saga:7']])
})

test.each([
  [0, 10 + 4 * 13],
  [60_000, 5 * 13],
])('a resume loop that starts %i ms after five clients crashed takes %i s', async (delayMs, seconds) => {
  const { clock, connect, crashIn, finish } = setUp()
  const ids = Array.from({ length: 50 }, (_, index) => `order:${index}`)
  for (let from = 0; from < 50; from += 10) await crashIn(ids.slice(from, from + 10))
  await clock.advance(delayMs)
  const resume = async (saga = connect()) => {
    for (const id of ids) expect(await saga(id)).toBe('completed')
  }
  expect(await finish(resume())).toEqual([undefined, seconds])
})

test('a resume loop waits for one lease, however many sagas a client of release 0.3.0 has left', async () => {
  const { connect, crashOldClientIn, finish } = setUp()
  const ids = ['a', 'b', 'c', 'd']
  await crashOldClientIn(ids)
  const resume = async (saga = connect()) => {
    for (const id of ids) expect(await saga(id)).toBe('completed')
  }
  expect(await finish(resume())).toEqual([undefined, 10])
})

test('a resume loop with a deadline of five seconds does not wait for each lease of release 0.3.0', async () => {
  const { connect, crashOldClientIn, finish } = setUp()
  const ids = [...'abcdef']
  await crashOldClientIn(ids)
  const resume = async (saga = connect()) => {
    for (const id of ids) while ((await saga(id, stepsThat(), 5_000)) === 'ABORTED');
  }
  expect(await finish(resume())).toEqual([undefined, 23])
})

test('a resume loop with slow steps does not give a crashed client a grace period for each saga', async () => {
  const { clock, connect, crashIn, finish } = setUp()
  const ids = [...'abcdef']
  await crashIn(ids)
  await clock.advance(60_000)
  const slow = stepsThat(() => sleep(clock, 6_000))
  const resume = async (saga = connect()) => {
    for (const id of ids) expect(await saga(id, slow)).toBe('completed')
  }
  expect(await finish(resume())).toEqual([undefined, 6 * 6 + 2 * 3])
})

test('a runner that could not release one saga keeps its others', async () => {
  const { clock, connect, finish } = setUp()
  const runner = connect((key) => key === 'saga:a' && clock.now() >= 4_000 && Promise.reject(new Error('no majority')))
  const [brief, slow] = [stepsThat(() => sleep(clock, 4_020)), vi.fn(() => sleep(clock, 30_000))]
  const running = Promise.all([runner('a', brief), runner('b', stepsThat(slow))])
  await clock.advance(0)
  const waiter = connect()
  await finish(Promise.all([running, waiter('a').then(() => waiter('b', stepsThat(slow)))]))
  expect(slow).toHaveBeenCalledTimes(1)
})

test('a saga that ends between two reads of a waiting call does not cost its runner another saga', async () => {
  const { clock, connect, finish } = setUp()
  const runner = connect()
  const slow = vi.fn(() => sleep(clock, 8_000))
  const running = Promise.all([
    runner(
      'a',
      stepsThat(() => sleep(clock, 4_020)),
    ),
    runner('b', stepsThat(slow)),
  ])
  await clock.advance(0)
  const waiter = connect((key) => key.startsWith('saga-lease:') && clock.now() >= 4_000 && sleep(clock, 50))
  await finish(Promise.all([running, waiter('a').then(() => waiter('b', stepsThat(slow)))]))
  expect(slow).toHaveBeenCalledTimes(1)
})

test.each([true, false])('an aborted runner keeps its lease for a slow step (same client: %s)', async (isSame) => {
  const { clock, connect, finish, keys } = setUp()
  const leaving = connect()
  const charge = stepsThat(() => sleep(clock, 30_000))
  void leaving('7', charge, 500)
  await clock.advance(1_000)
  let startMs = 0
  const repeat = stepsThat(() => {
    startMs = clock.now()
  })
  const left = (isSame ? leaving : connect())('7', repeat).then((outcome) => [outcome, keys()])
  expect(await finish(left)).toEqual([['completed', ['saga:7']], 29])
  expect(startMs).toBeGreaterThanOrEqual(30_000)
})

test.each([true, false])('an aborted runner gives up a hung step after 30 s (same client: %s)', async (isSame) => {
  const { clock, connect, finish, keys } = setUp()
  const leaving = connect()
  const aborted = leaving('7', stepsThat(never), 5_000)
  await clock.advance(5_000)
  expect(await finish((isSame ? leaving : connect())('7'))).toEqual(['completed', 30])
  expect([await aborted, keys()]).toEqual(['ABORTED', ['saga:7']])
})

/** Rejects the requests for one saga from `fromMs` until `untilMs`, like a shard that is down. */
function shardDown(clock: VirtualClock, id: string, fromMs: number, untilMs: number): Gate {
  const isDown = (key: string) => key.split(':')[1] === id && clock.now() >= fromMs && clock.now() < untilMs
  return (key) => isDown(key) && Promise.reject(new QuorumError('UNAVAILABLE', 'no majority'))
}

test('a takeover in one shard does not cost a live runner its grace period in another', async () => {
  const { clock, connect, crashIn, finish } = setUp()
  await crashIn(['dead'])
  const slow = vi.fn(() => sleep(clock, 40_000))
  const running = connect(shardDown(clock, 'live', 1_000, 21_000))('live', stepsThat(slow))
  await clock.advance(17_000)
  const resumer = connect()
  await finish(Promise.all([running, resumer('dead').then(() => resumer('live', stepsThat(slow)))]))
  expect(slow).toHaveBeenCalledTimes(1)
})

test('a release that an outage prevented is repeated, so that the runner is not taken for dead', async () => {
  const { clock, connect, finish } = setUp()
  const [short, long] = [shardDown(clock, 'a', 1_000, 15_000), shardDown(clock, 'b', 1_000, 40_000)]
  const runner = connect((key) => short(key) || long(key))
  const [brief, slow] = [stepsThat(() => sleep(clock, 2_000)), vi.fn(() => sleep(clock, 60_000))]
  const running = Promise.all([runner('a', brief), runner('b', stepsThat(slow))])
  const resumer = connect()
  clock.schedule(15_000, () => resumer('a'))
  clock.schedule(39_500, () => resumer('b', stepsThat(slow)))
  expect((await finish(running))[0]).toEqual(['UNAVAILABLE', 'completed'])
  expect(slow).toHaveBeenCalledTimes(1)
})

test('a live runner keeps its saga through an outage of any length, whenever other calls arrive', {
  tags: 'exhaustive',
}, async () => {
  const times = fc.array(fc.nat(70_000), { minLength: 1, maxLength: 6 })
  const outage = fc.record({ fromMs: fc.nat(10_000), forMs: fc.nat(40_000), lagMs: fc.nat(1_500), hangs: fc.boolean() })
  const property = fc.asyncProperty(
    outage,
    times,
    fc.boolean(),
    async ({ fromMs, forMs, lagMs, hangs }, times, isBrief) => {
      const { clock, connect } = setUp()
      const downUntil = (endMs: number) => () => {
        if (clock.now() <= fromMs || clock.now() >= endMs) return undefined
        return hangs ? sleep(clock, endMs - clock.now()) : Promise.reject(new QuorumError('UNAVAILABLE', 'no majority'))
      }
      let calls = 0
      const steps = stepsThat(() => sleep(clock, 60_000 * ++calls))
      const outcome = connect(downUntil(fromMs + forMs + lagMs))('7', steps)
      await clock.advance(0)
      const other = connect(downUntil(fromMs + forMs))
      for (const atMs of times) clock.schedule(atMs, () => other('7', steps, isBrief ? 700 : undefined))
      await clock.runUntilIdle()
      expect([await outcome, calls]).toEqual(['completed', 1])
    },
  )
  await fc.assert(property, { seed: 75, numRuns: 100 })
})

test('a runner writes nothing into a store that has lost its log, because a restore needs an empty one', async () => {
  const { clock, connect, entries, finish } = setUp()
  let size = -1
  const lose = async () => {
    entries.clear()
    await sleep(clock, 8_000)
    size = entries.size
  }
  expect([await finish(connect()('7', stepsThat(lose))), size]).toEqual([['FAILED_PRECONDITION', 8], 0])
})

test('a store without room lets a saga compensate, although the cause is lost', async () => {
  const { connect, entries, finish, keys } = setUp()
  let isFull = false
  const saga = connect((key, value = '') => {
    if (isFull && value.length > (entries.get(key)?.value.length ?? 0)) throw new QuorumError('QUOTA_EXCEEDED', 'full')
  })
  const fill = stepsThat(() => {
    isFull = true
    return 'rejected'
  })
  expect([await finish(saga('7', fill)), keys()]).toEqual([['compensated', 0], ['saga:7']])
})

test('a saga whose timers the store refuses still has one runner, and is resumed after a crash', async () => {
  const { connect, crashIn, finish } = setUp()
  const logOnly: Gate = (key) => key === 'saga:7' || Promise.reject(new QuorumError('QUOTA_EXCEEDED', 'full'))
  await crashIn(['7'], logOnly)
  expect(await finish(connect(logOnly)('7'))).toEqual(['completed', 10])
})

test.each(['order:7', '{ada}:7', ''])(
  'the timer of saga "%s" is in the slot of its log, and is not a saga',
  async (id) => {
    for (const gate of [undefined, confined]) {
      const { crashIn, entries, keys } = setUp()
      await crashIn([id], gate)
      const slots = keys().map((key) => slotOf(new TextEncoder().encode(key)))
      const logs = keys().filter(
        (key) => key.startsWith('saga:') && !decodeSaga(key, entries.get(key)?.value ?? '').isForgotten,
      )
      expect([slots, logs]).toEqual([[slots[0], slots[0]], [`saga:${id}`]])
    }
  },
)

/** Returns the timers of a saga in a store that fails every request with this error. */
function failingTimers(error: QuorumError, sagaId = 'order:7') {
  const fail = vi.fn().mockRejectedValue(error)
  return { fail, timers: new SagaTimers({ get: fail, set: fail, delete: fail }, sagaId, { isConfined: false }) }
}

test.each([
  ['PERMISSION_DENIED', undefined],
  ['QUOTA_EXCEEDED', undefined],
  ['INVALID_ARGUMENT', undefined],
  ['UNAVAILABLE', 'UNAVAILABLE'],
] as const)('after %s, a timer counts as neither running nor ended, and the error is %s', async (code, thrown) => {
  const timers = () => failingTimers(new QuorumError(code, 'failed')).timers
  const calls = [timers().start('t', 1, false), timers().read({ id: 't', isBesideLog: true }, undefined)]
  expect(await Promise.all(calls.map((call) => call.catch((error) => error.code)))).toEqual([thrown, thrown])
  await expect(timers().stop({ id: 't' })).resolves.toBeUndefined()
})

test.each([
  [false, true, 2],
  [false, false, 1],
  [true, true, 1],
])(
  'if a full store’s rejection has mayHaveHappened %s, a timer with useHeadroom %s takes %i writes',
  async (mayHaveHappened, useHeadroom, writes) => {
    const { fail, timers } = failingTimers(new QuorumError('QUOTA_EXCEEDED', 'full', { mayHaveHappened }))
    await timers.start('t', 1, useHeadroom)
    expect(fail).toHaveBeenCalledTimes(writes)
  },
)

test('a timer is in the hash slot of its log, and its key does not repeat a long ID', async () => {
  const keyOf = async (sagaId: string) => {
    const { fail, timers } = failingTimers(new QuorumError('UNAVAILABLE', 'no leader'), sagaId)
    await timers.stop({ id: 't' })
    return fail.mock.lastCall?.[0]
  }
  expect(await Promise.all(['7', '{ada}7', 'x'.repeat(1_001)].map(keyOf))).toEqual([
    'saga-lease:7:t{saga:7}',
    'saga-lease:{ada}7:t',
    'saga-lease::t{saga:}',
  ])
})

test('a user that may not read a timer is denied only once', async () => {
  const { fail, timers } = failingTimers(new QuorumError('PERMISSION_DENIED', 'denied'))
  for (const id of 'ab') await timers.read({ id }, undefined)
  expect(fail).toHaveBeenCalledTimes(1)
})
