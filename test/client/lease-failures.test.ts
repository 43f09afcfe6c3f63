/** How the locks and sagas of `quorum/client` handle failing steps, aborts, a full store and lost data. */
import { describe, expect, test, vi } from 'vitest'
import type { BasicClient } from '#client/api'
import type { AbortOptions } from '#client/client-keys'
import { distributedLock, fencedValue, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { forgetSaga, listSagas, saga, sagaStatus } from '#client/sagas/sagas.node'
import { transactions } from '#client/transactions/transactions.node'
import { sleep } from '#message-passing/clock'
import { after, clock, onlyHeadroom, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf, scriptedClient } from './scripted-client.ts'

useFakeTime()

const LEASE = { token: 1, revision: 1, leaseMs: 1_000 }
const step = (name: string, run: (key: string) => unknown = () => {}): StepDefinition => ({
  name,
  run: async (key) => ((await run(key)) === 'rejected' ? 'rejected' : 'done'),
  compensate: async () => {},
})

test.each([
  ['a', 'is rejected', 'compensated', 'aA'],
  ['a', 'throws', 'compensated', 'aaaA'],
  ['b', 'is rejected', 'compensated', 'abA'],
  ['b', 'throws', 'SAGA_STALLED', 'abbb'],
  ['c', 'is rejected', 'SAGA_STALLED', 'abc'],
  ['c', 'throws', 'SAGA_STALLED', 'abccc'],
])('if b is the point of no return and %s %s, the saga ends with %s', async (failing, how, outcome, expected) => {
  const { kv } = setUp()
  let [calls, isDown] = ['', true]
  const steps = [...'abc'].map((name) => ({
    ...step(name, () => {
      calls += name
      return name === failing && isDown && (how === 'throws' ? Promise.reject(new Error('down')) : 'rejected')
    }),
    async compensate() {
      calls += name.toUpperCase()
    },
    pointOfNoReturn: name === 'b',
  }))
  const running = saga(kv, 'x', steps).catch(({ code }) => code)
  expect([await after(400, running), calls]).toEqual([outcome, expected])
  const cause = { step: failing, reason: how === 'throws' ? 'Error: down' : 'rejected' }
  const isStalled = outcome === 'SAGA_STALLED'
  const status = isStalled ? { phase: 'running', step: failing } : { phase: outcome, cause }
  expect(await sagaStatus(kv, 'x')).toEqual({ id: 'x', steps: ['a', 'b', 'c'], ...status })
  isDown = false
  expect([await saga(kv, 'x', steps), calls[expected.length]]).toEqual(
    isStalled ? ['completed', failing] : [outcome, undefined],
  )
})

test.each<[string, (kv: BasicClient, options: AbortOptions) => Promise<unknown>]>([
  ['withLock', (kv, options) => withLock(kv, 'job', options, () => {})],
  ['acquire', (kv, options) => distributedLock(kv, 'job').acquire(1_000, 0, options)],
  ['renew', (kv, options) => distributedLock(kv, 'job').renew(LEASE, options)],
  ['release', (kv, options) => distributedLock(kv, 'job').release(LEASE, options)],
  ['the read of a fenced value', (kv, options) => fencedValue(kv, 'report').read(1, options)],
  ['sagaStatus', (kv, options) => sagaStatus(kv, 'x', options)],
  ['listSagas', (kv, options) => listSagas(kv, options).next()],
  ['listSagas without scan', (kv, options) => listSagas(Object({ get() {}, list: kv.list.bind(kv) }), options).next()],
  ['forgetSaga', (kv, options) => forgetSaga(kv, 'x', options)],
])('%s sends nothing with an aborted signal or an unknown option', async (_, call) => {
  vi.useRealTimers() // a virtual clock needs setImmediate
  const { kv, sent, finish } = scriptedClient(() => 403)
  expect(await finish(outcomeOf(call(kv, { signal: AbortSignal.abort() })))).toBe('ABORTED false')
  expect([await finish(outcomeOf(call(kv, Object({ sginal: 1 })))), sent]).toEqual(['INVALID_ARGUMENT false', []])
})

test('acquire waits for waitMs, and rejects a wrong duration or name', async () => {
  const lock = distributedLock(setUp().kv, 'job')
  await lock.acquire(1_000, 0)
  const [brief, patient] = [lock.acquire(1_000, 500), lock.acquire(1_000, 2_000)]
  expect([await after(499, brief), await after(1, brief)]).toEqual(['pending', undefined])
  expect(await after(500, patient)).toMatchObject({ leaseMs: 1_000 })
  await expect(lock.acquire(0, 0)).rejects.toThrow(RangeError)
  await expect(distributedLock(setUp().kv, '\ud800').acquire(1, 0)).rejects.toThrow(RangeError)
})

test.each([
  ['cannot renew', 9_800],
  ['has lost its key in a flush', 3_267],
])('the signal of a holder that %s is aborted after %i ms', async (problem, stopMs) => {
  const [{ kv, entries, network }, startMs] = [setUp(), clock.now()]
  let workedMs = 0
  const holding = withLock(kv, 'job', {}, async ({ signal }) => {
    if (problem === 'cannot renew') network.isDown = true
    else entries.clear()
    await sleep(clock, 20_000, signal).catch(() => {})
    workedMs = clock.now() - startMs
  })
  expect([await after(20_000, outcomeOf(holding)), workedMs]).toEqual(['LOCK_LOST true', expect.closeTo(stopMs, -1)])
})

describe('a saga whose runner has crashed', () => {
  /** Returns a store with the log that a runner left during its second step. The lease has expired. */
  async function afterCrash() {
    const [lost, store] = [setUp(), setUp()]
    const copyLog = () => store.kv.set('saga:x', lost.entries.get('saga:x')?.value ?? '')
    await saga(lost.kv, 'x', [step('seat'), step('card', copyLog)])
    const run = vi.fn()
    return { ...store, run, resume: () => outcomeOf(saga(store.kv, 'x', [step('seat', run), step('card', run)])) }
  }

  test('is resumed within the headroom, after a grace period of three seconds, with the same key', async () => {
    const { rules, sets, run, resume, keys } = await afterCrash()
    rules.refuse = onlyHeadroom
    const resuming = resume()
    expect([await after(2_999, resuming), await after(1, resuming)]).toEqual(['pending', 'no error'])
    expect([run.mock.calls, keys()]).toEqual([[['x/1']], ['saga:x']])
    expect(sets.flatMap(({ useHeadroom, ttlMs }) => (useHeadroom && ttlMs) || [])).toEqual([3_000, 10_000])
  })

  test('is not resumed if the headroom is used up', async () => {
    const { rules, run, resume } = await afterCrash()
    rules.refuse = () => 'QUOTA_EXCEEDED'
    expect([await after(3_000, resume()), run.mock.calls]).toEqual(['QUOTA_EXCEEDED true', []])
  })

  test('fails a waiting call in a flush, and then starts from its first step', async () => {
    const { entries, run, resume } = await afterCrash()
    clock.schedule(100, () => entries.clear())
    expect([await after(200, resume()), await resume()]).toEqual(['FAILED_PRECONDITION true', 'no error'])
    expect(run.mock.calls).toEqual([['x/0'], ['x/1']])
  })
})

test.each([
  [false, 'no error'],
  [true, 'FAILED_PRECONDITION true'],
])('a call waits in a store without headroom, and if the saga is forgotten (%s), gets %s', async (forgets, outcome) => {
  const { kv, rules } = setUp()
  const steps = [step('seat', () => sleep(clock, 500))]
  await after(
    0,
    saga(kv, 'x', steps).then(() => forgets && forgetSaga(kv, 'x')),
  )
  rules.refuse = () => 'QUOTA_EXCEEDED'
  const waiting = outcomeOf(saga({ ...kv }, 'x', steps))
  expect(await after(499, waiting)).toBe('pending')
  rules.refuse = () => false // the runner's last write makes the log shorter
  expect(await after(101, waiting)).toBe(outcome)
})

test('a running saga keeps the process alive, and an abandoned transaction does not', async () => {
  const { kv } = setUp()
  const timers = vi.spyOn(globalThis, 'setTimeout')
  await after(0, saga(kv, 'x', [step('seat', () => new Promise(() => {}))]))
  await transactions(kv, { namespace: 'theatre' }).begin()
  expect(timers.mock.results.map(({ value }) => value.hasRef())).toEqual([true, false])
})

test.each(['ABORTED', 'CLOSED'])('30 s after a saga is %s, its hung step holds nothing any more', async (code) => {
  const [{ kv, keys, connection }, controller] = [setUp(), new AbortController()]
  const run = vi.fn(() => sleep(clock, 32_000).then(() => Promise.reject(new Error('too late'))))
  const running = outcomeOf(saga(kv, 'x', [step('seat', run)], { signal: controller.signal }))
  await vi.advanceTimersByTimeAsync(1_000)
  void (code === 'CLOSED' ? kv.close() : controller.abort())
  await vi.advanceTimersByTimeAsync(29_999)
  expect(keys()).toHaveLength(2)
  expect([await after(1, running), keys()]).toEqual([`${code} true`, ['saga:x']])
  expect([vi.getTimerCount(), connection.closings]).toEqual([1, Number(code === 'CLOSED')]) // the step's own timer
  await vi.advanceTimersByTimeAsync(2_000)
  expect([run.mock.calls.length, (await sagaStatus(kv, 'x'))?.phase]).toEqual([1, 'running'])
})

test('a hung step does not keep the process alive once a wrapper without keepOpen is closed', async () => {
  const { kv, rules } = setUp()
  await after(0, saga(Object({ ...kv, keepOpen: undefined }), 'x', [step('seat', () => new Promise(() => {}))]))
  rules.refuse = () => 'CLOSED'
  await vi.advanceTimersByTimeAsync(4_000)
  expect(vi.getTimerCount()).toBe(0)
})

test('sagas and transactions work with a mock that has neither scan nor keepOpen', async () => {
  const kv = Object({ ...setUp().kv, keepOpen: undefined })
  const store = transactions(kv, { namespace: 'theatre', retentionMs: 0 })
  const clear = () => store.run((each) => ['a', 'b'].map((key) => each.delete(key)))
  expect(await saga(kv, 'x', [step('clear', clear)])).toBe('completed')
  expect(await store.collectGarbage()).toEqual({ removed: 2, pruned: 0 })
})

test('a number names the same lock or saga as its text', async () => {
  const { kv, keys } = setUp()
  await saga(kv, Object({ id: 7n }).id, [step('seat')])
  expect(await withLock(kv, Object({ id: 7 }).id, {}, keys)).toEqual(['saga:7', 'lock:7'])
})

test('withLock waits for days by default', async () => {
  const { kv, network } = setUp()
  await distributedLock(kv, 'job').acquire(1e9, 0)
  network.respond = () => sleep(clock, 1e7)
  expect(await after(2e8, outcomeOf(withLock(kv, 'job', {}, () => {})))).toBe('pending')
})
