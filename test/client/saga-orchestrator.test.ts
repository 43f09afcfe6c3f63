/** The orchestrator of `quorum/client` in virtual time. Its leases have no timers here; `saga-lease.test.ts` adds them. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { QuorumError } from '#client/quorum-error'
import { Orchestrator, type StepDefinition } from '#client/sagas/saga-orchestrator'
import { decodeSaga, encodeSaga } from '#client/sagas/saga-records'
import { SagaRunners } from '#client/sagas/saga-runners'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { runSaga } from '#transactions/saga'
import { crashAfter } from '#transactions/simulated/faults'
import { MemoryStore } from '#transactions/simulated/memory-store'
import { Participant } from '#transactions/simulated/participant'
import type { Store } from '#transactions/store'

function setUp() {
  const [clock, store] = [new VirtualClock(), new MemoryStore()]
  const [seat, email, survey] = [new Participant('seat'), new Participant('email'), new Participant('survey')]
  let clients = 0
  /** Returns the function `saga` of a new client, whose clock differs by hours from those of the others. */
  function connect(via: Store = store) {
    const offsetMs = ++clients * 1e7
    const own = { now: () => clock.now() + offsetMs, schedule: clock.schedule.bind(clock) }
    const leases = { runners: new SagaRunners(own, `client ${clients}`), store: via }
    return (id: string, steps: readonly StepDefinition[], signal?: AbortSignal): Promise<unknown> =>
      new Orchestrator({ store: via, clock: own, signal, leases }, id, steps).run().catch((error) => error)
  }
  /** Returns a store whose writes go through `send`. */
  const writingWith = (send: (write: () => Promise<number | undefined>) => Promise<number | undefined>): Store => ({
    get: (key) => store.get(key),
    increment: (key) => store.increment(key),
    compareAndSwap: (...args) => send(() => store.compareAndSwap(...args)),
  })
  async function run(steps: readonly StepDefinition[], via: Store = store, signal?: AbortSignal): Promise<unknown> {
    const outcome = connect(via)('order', steps, signal)
    await clock.runUntilIdle()
    return outcome
  }
  const record = () => decodeSaga('saga:order', store.peek('saga:order')?.value ?? '')
  return { clock, store, seat, email, survey, run, record, connect, writingWith }
}

const irreversible = (step: Participant): StepDefinition => ({
  name: step.name,
  pointOfNoReturn: true,
  run: (key) => step.run(key),
})
const failing = (name: string, run: () => unknown) => ({
  name,
  run: async () => run() as 'done', // a step in JavaScript can return anything
  compensate: async () => {},
})

test('competing orchestrators with lost responses and failed writes end with all steps or none', async () => {
  const faults = fc.array(fc.boolean(), { maxLength: 60, size: 'max' })
  const property = fc.asyncProperty(faults, fc.nat(3), fc.nat(6), async (losses, point, rejecting) => {
    const { run, writingWith } = setUp()
    const participants = ['a', 'b', 'c', 'd'].map((name) => new Participant(name))
    for (const [at, each] of participants.entries()) each.isRejecting = at === rejecting && at <= point
    const left = [...losses]
    const lossy = async <T>(response: Promise<T>) =>
      left.pop() ? response.then(() => Promise.reject(new Error('timeout'))) : response
    const steps = participants.map((each, at) => ({
      name: each.name,
      pointOfNoReturn: at === point,
      run: (key: string) => lossy(each.run(key)),
      ...(at < point && { compensate: (key: string) => lossy(each.compensate(key)) }),
    }))
    const flaky = writingWith((write) => (left.length % 4 === 1 ? lossy(write()) : write()))
    for (let round = 0; round < 30; round++) await Promise.all([run(steps, flaky), run(steps, flaky)])
    left.length = 0
    const outcome = await run(steps)
    expect(outcome).toBeOneOf(['completed', 'compensated'])
    expect(participants.map(({ effects }) => effects)).toEqual(Array(4).fill(outcome === 'completed' ? 1 : 0))
  })
  await fc.assert(property, { seed: 54, numRuns: 60 })
})

test('a rejection at the point of no return compensates the earlier steps, and is logged as the cause', async () => {
  const { seat, email, run, record } = setUp()
  email.isRejecting = true
  expect([await run([seat, irreversible(email)]), seat.effects]).toEqual(['compensated', 0])
  expect(record().cause).toEqual({ step: 'email', reason: 'rejected' })
})

test('a rejection after the point of no return stalls the saga, and compensates nothing', async () => {
  const { seat, email, survey, run } = setUp()
  survey.isRejecting = true
  expect([await run([seat, irreversible(email), survey]), seat.effects]).toMatchObject([{ code: 'SAGA_STALLED' }, 1])
})

test.each(['timeout', { status: 503 }, null, undefined])(
  'a point of no return that throws %j stalls the saga',
  async (thrown) => {
    const { seat, run } = setUp()
    const outcome = await run([seat, { ...failing('email', () => Promise.reject(thrown)), pointOfNoReturn: true }])
    expect([outcome, seat.effects]).toMatchObject([{ code: 'SAGA_STALLED' }, 1])
  },
)

test('a point of no return that forgets to return its result does not count as rejected', async () => {
  const { seat, run } = setUp()
  const outcome = await run([seat, { ...failing('email', () => undefined), pointOfNoReturn: true }])
  expect([outcome, seat.effects]).toMatchObject([{ message: expect.stringContaining('got undefined') }, 1])
})

test.each([
  [new TypeError('no amount'), 'TypeError: no amount'],
  [{ status: 502 }, '{"status":502}'],
  [undefined, 'Error: run threw undefined'],
  ['x'.repeat(2_000_000), 'x'.repeat(1_000)],
])('the log keeps what a step threw (%#)', async (thrown, reason) => {
  const { seat, run, record } = setUp()
  expect(await run([seat, failing('charge', () => Promise.reject(thrown))])).toBe('compensated')
  expect(record().cause).toEqual({ step: 'charge', reason })
})

test('a step that fails because of an abort does not start a compensation', async () => {
  const { store, seat, run, record } = setUp()
  const controller = new AbortController()
  const abort = () => {
    controller.abort()
    throw controller.signal.reason
  }
  expect(await run([seat, failing('charge', abort)], store, controller.signal)).toMatchObject({ code: 'ABORTED' })
  expect(record().state).toEqual({ phase: 'running', step: 1 })
})

test('a running saga gains a point of no return, and is then closed to orchestrators that ignore it', async () => {
  const { clock, store, seat, email, survey, run } = setUp()
  const steps = [seat, email, survey]
  await crashAfter(store, 2, (connection) => runSaga({ store: connection, clock }, 'order', steps))
  const timeOut = failing('survey', () => Promise.reject(new Error('timeout')))
  expect(await run([seat, irreversible(email), timeOut])).toMatchObject({ code: 'SAGA_STALLED' })
  await expect(runSaga({ store, clock }, 'order', steps)).rejects.toThrow('upgrade older clients')
  expect(await run(steps)).toMatchObject({ message: expect.stringContaining('"email" as its point of no return') })
  expect(await run([seat, irreversible(email), survey])).toBe('completed')
  expect(steps.map(({ effects }) => effects)).toEqual([1, 1, 1])
})

test('an orchestrator stops if its log goes backwards', async () => {
  const { store, seat, run, record } = setUp()
  const restore = async () => {
    const value = JSON.stringify({ format: 1, document: { ...record(), state: { phase: 'running', step: 0 } } })
    await store.compareAndSwap('saga:order', store.peek('saga:order')?.revision ?? 0, value)
    return 'done'
  }
  expect(await run([seat, failing('charge', restore)])).toMatchObject({ code: 'FAILED_PRECONDITION' })
})

test('other calls wait for a slow step, even if the responses to its renewals are lost', async () => {
  const { clock, connect, writingWith } = setUp()
  let calls = 0
  const steps = [failing('charge', () => sleep(clock, 100_000 * ++calls).then(() => 'done'))]
  const isLost = () => clock.now() > 0 && clock.now() < 30_000
  const owner = connect(
    writingWith((write) => write().then((at) => (at && isLost() ? Promise.reject(new Error()) : at))),
  )
  const outcomes = Promise.all([owner, owner, connect()].map((saga) => saga('order', steps)))
  await clock.runUntilIdle()
  expect([await outcomes, calls]).toEqual([['completed', 'completed', 'completed'], 1])
})

test('resuming fifty sagas of a crashed client, one after another, takes about one lease', async () => {
  const { clock, seat, connect, writingWith } = setUp()
  const never = () => new Promise<never>(() => {})
  const crashed = connect(writingWith((write) => (clock.now() < 1_000 ? write() : never())))
  const ids = Array.from({ length: 50 }, (_, index) => `order:${index}`)
  for (const id of ids) {
    void crashed(id, [failing('seat', never)])
    await clock.advance(20)
  }
  const resume = async (saga = connect()) => {
    for (const id of ids) expect(await saga(id, [seat])).toBe('completed')
  }
  await Promise.all([resume(), clock.runUntilIdle()])
  expect(clock.now()).toSatisfy((ms: number) => ms > 11_000 && ms < 13_000)
})

test('a runner that was cut off neither retries nor compensates a step that another one has finished', async () => {
  const { clock, seat, connect, run, writingWith } = setUp()
  const isCut = () => clock.now() > 0 && clock.now() < 20_100
  const cutOff = connect(writingWith((write) => (isCut() ? Promise.reject(new Error('no majority')) : write())))
  let calls = 0
  const first = cutOff('order', [failing('seat', () => sleep(clock, 20_000).then(() => Promise.reject(++calls)))])
  expect([await run([seat]), await first, calls]).toEqual(['completed', 'completed', 1])
})

test('another client can resume a stalled saga at once', async () => {
  const { clock, email, run } = setUp()
  await run([{ ...failing('email', () => undefined), pointOfNoReturn: true }])
  expect([await run([irreversible(email)]), clock.now()]).toEqual(['completed', 0])
})

test.each([0, 1, 2])('after %i writes, a rejected write denies effects only if there were none', async (count) => {
  const { seat, email, run, writingWith } = setUp()
  let writes = 0
  const full = writingWith((write) =>
    writes++ < count ? write() : Promise.reject(new QuorumError('QUOTA_EXCEEDED', '')),
  )
  expect(await run([seat, email], full)).toMatchObject({ code: 'QUOTA_EXCEEDED', mayHaveHappened: count > 0 })
  expect(seat.effects + email.effects).toBe(count)
})

test('a runner starts no step on a renewal whose response took longer than the lease', async () => {
  const { clock, seat, connect, run, writingWith } = setUp()
  let [writes, calls] = [0, 0]
  const delayed = writingWith(async (write) => {
    const revision = await write()
    if (++writes <= 2) await sleep(clock, 12_000 * writes)
    return revision
  })
  const first = connect(delayed)('order', [failing('seat', () => ++calls && 'done')])
  await clock.advance(13_000)
  expect([await run([seat]), await first, calls]).toEqual(['completed', 'completed', 0])
})

test.each([
  ['hang', 'another client'],
  ['fail', 'another client'],
  ['hang', 'the same client'],
  ['fail', 'the same client'],
])('after an outage in which requests %s, the resume loop of %s leaves live sagas alone', async (requests, who) => {
  const { clock, store, connect } = setUp()
  async function afterOutage<T>(endMs: number, send: () => Promise<T>): Promise<T> {
    if (clock.now() < 3_000 || clock.now() >= endMs) return send()
    if (requests === 'fail') throw new QuorumError('UNAVAILABLE', 'no majority')
    return sleep(clock, endMs - clock.now()).then(send)
  }
  const interrupted: Store = {
    get: (key) => afterOutage(30_000, () => store.get(key)),
    increment: (key) => store.increment(key),
    // The runners take two seconds longer than the loop to reach the new leader.
    compareAndSwap: (key, revision, value) =>
      afterOutage(/"client 1","run":[12],/.test(value) ? 32_000 : 30_000, () =>
        store.compareAndSwap(key, revision, value),
      ),
  }
  const owner = connect(interrupted)
  const resume = who === 'the same client' ? owner : connect(interrupted)
  const outcomes = ['a', 'b'].map((id) => owner(id, [failing('charge', () => sleep(clock, 50_000).then(() => 'done'))]))
  const inProgress = failing('charge', () => Promise.reject(new Error('409: in progress')))
  for (const id of ['a', 'b']) for (const atMs of [100, 30_100]) clock.schedule(atMs, () => resume(id, [inProgress]))
  await clock.runUntilIdle()
  expect(await Promise.all(outcomes)).toEqual(['completed', 'completed'])
})

test('a runner that fails hands its saga to a waiting call at once', async () => {
  const { clock, email, connect, run } = setUp()
  void connect()('order', [{ ...failing('email', () => sleep(clock, 500)), pointOfNoReturn: true }])
  expect([await run([irreversible(email)]), clock.now() < 1_000]).toEqual(['completed', true])
})

test('a renewal never makes the log longer, which a full store would reject', () => {
  const lengthAt = (atMs: number) =>
    encodeSaga({ steps: ['a'], state: { phase: 'running', step: 0 }, lease: { client: 'c', run: 1, atMs } }).length
  expect(lengthAt(10_000)).toBe(lengthAt(9_999))
})

test('a runner that was cut off does not retry a compensation that another one has finished', async () => {
  const { clock, connect, run, writingWith } = setUp()
  const isCut = () => clock.now() > 0 && clock.now() < 20_100
  const cutOff = connect(writingWith((write) => (isCut() ? Promise.reject(new Error('no majority')) : write())))
  const seat = failing('seat', () => 'rejected')
  let calls = 0
  const first = cutOff('order', [
    { ...seat, compensate: () => sleep(clock, 20_000).then(() => Promise.reject(++calls)) },
  ])
  expect([await run([seat]), await first, calls]).toEqual(['compensated', 'compensated', 1])
})
