/** What an abort or a close does to the functions for locks and sagas, at each point of a call. */
import { getEventListeners } from 'node:events'
import { expect, test, vi } from 'vitest'
import type { BasicClient } from '#client/api'
import { distributedLock, fencedValue, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { forgetSaga, saga, sagaStatus } from '#client/sagas/sagas.node'
import { sleep } from '#message-passing/clock'
import { after, clock, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf, scriptedClient } from './scripted-client.ts'

useFakeTime()

const SEAT: StepDefinition = { name: 'seat', run: async () => 'done', compensate: async () => {} }

function abortAfter(delayMs: number): AbortSignal {
  const controller = new AbortController()
  clock.schedule(delayMs, () => controller.abort('the customer has left'))
  return controller.signal
}

test.each<[string, (kv: BasicClient, signal: AbortSignal) => Promise<unknown>]>([
  ['withLock', (kv, signal) => withLock(kv, 'job', { signal }, () => {})],
  ['acquire', (kv, signal) => distributedLock(kv, 'job').acquire(1_000, 0, { signal })],
  ['saga', (kv, signal) => saga(kv, 'x', [SEAT], { signal })],
])('%s rejects at once at an abort during its first read, and writes no record', async (_, call) => {
  const { kv, network, sets } = setUp()
  network.respond = () => sleep(clock, 100)
  const failure = call(kv, abortAfter(50)).catch((error: unknown) => error)
  expect(await after(50, failure)).toMatchObject({ code: 'ABORTED', cause: 'the customer has left' })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(sets.filter(({ key }) => /^(?:lock|saga):/.test(key))).toEqual([])
})

test('an acquire that is aborted while it waits has not happened, even after it has lost a race', async () => {
  const lock = distributedLock(setUp().kv, 'job')
  const calls = [1, 2].map(() => outcomeOf(lock.acquire(1_000, Infinity, { signal: abortAfter(120) })))
  expect(await after(120, Promise.all(calls))).toEqual(['no error', 'ABORTED false'])
})

test('a call that ends because the lease was lost makes withLock reject with LOCK_LOST', async () => {
  const { kv, entries } = setUp()
  const holding = withLock(kv, 'job', {}, async ({ token, signal }) => {
    entries.clear()
    await sleep(clock, 4_000)
    await fencedValue(kv, 'report').write(token, 'late', { signal })
  })
  expect([await after(4_000, outcomeOf(holding)), entries.size]).toEqual(['LOCK_LOST true', 0])
})

test('a compensation that an abort interrupts is made when the saga is resumed', async () => {
  const { kv } = setUp()
  const compensate = vi.fn(async () => {}).mockRejectedValueOnce(new Error('the bank is down'))
  const steps: StepDefinition[] = [{ ...SEAT, run: async () => 'rejected', compensate }]
  expect(await after(1_000, outcomeOf(saga(kv, 'x', steps, { signal: abortAfter(100) })))).toBe('ABORTED true')
  expect([compensate.mock.calls.length, (await sagaStatus(kv, 'x'))?.phase]).toEqual([1, 'compensating'])
  expect([await saga(kv, 'x', steps), compensate.mock.calls.length]).toEqual(['compensated', 2])
  expect((await sagaStatus(kv, 'x'))?.cause).toEqual({ step: 'seat', reason: 'rejected' })
})

test('forgetSaga keeps the log if an abort follows its read', async () => {
  const { kv, network, keys } = setUp()
  const steps: StepDefinition[] = [{ ...SEAT, run: () => sleep(clock, 100).then(() => 'done') }]
  await after(200, Promise.all([saga(kv, 'x', steps), saga({ ...kv }, 'x', steps)]))
  network.respond = () => sleep(clock, 100)
  const forgetting = outcomeOf(forgetSaga(kv, 'x', { signal: abortAfter(50) }))
  expect([await after(200, forgetting), keys()]).toEqual(['ABORTED false', ['saga:x']])
})

test('a client that is closing takes no lock, and waits only a second for a new saga', async () => {
  const [{ kv }, { kv: real }] = [setUp(), scriptedClient()]
  const locking = real.keepOpen(async (open) => {
    await sleep(clock, 100)
    kv.keepOpen = open.keepOpen.bind(open)
    void saga(kv, 'x', [{ ...SEAT, run: () => new Promise(() => {}) }])
    return outcomeOf(withLock(kv, 'job', {}, () => {}))
  })
  expect([await after(1_100, real.close()), await locking]).toEqual([undefined, 'CLOSED false'])
})

test('a lock and a saga that have ended leave no listener and no timer', async () => {
  const [{ kv }, { signal }] = [setUp(), new AbortController()]
  kv.keepOpen = (work) => work(Object(kv), signal)
  await withLock(kv, 'job', { signal }, () => saga(kv, 'x', [SEAT], { signal }))
  expect([getEventListeners(signal, 'abort'), vi.getTimerCount()]).toEqual([[], 0])
})
