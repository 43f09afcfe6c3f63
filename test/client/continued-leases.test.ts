/** The options of locks and sagas also apply to their later requests: repeated reads, renewals and takeovers. */
import { expect, test, vi } from 'vitest'
import { distributedLock, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { forgetSaga, listSagas, saga } from '#client/sagas/sagas.node'
import { sleep } from '#message-passing/clock'
import { after, clock, onlyHeadroom, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf } from './scripted-client.ts'

useFakeTime()

const SEAT: StepDefinition = { name: 'seat', run: async () => 'done', compensate: async () => {} }
const fail = () => Promise.reject(new Error('down'))

test.each<[string, StepDefinition, string]>([
  ['running', { ...SEAT, run: fail, pointOfNoReturn: true }, 'completed'],
  ['compensating', { ...SEAT, run: async () => 'rejected', compensate: fail }, 'compensated'],
])('a slow loop over a prefix gets the current status of each saga that was %s', async (phase, stalling, outcome) => {
  const [{ kv }, { signal }] = [setUp(), new AbortController()]
  const ids = ['a:1', 'a:2', 'a:3', 'a:4']
  await after(400, Promise.allSettled(ids.map((id) => saga(kv, id, [stalling]))))
  const entries = await Promise.all(ids.map((id) => kv.get(`saga:${id}`)))
  const get = vi.fn(kv.get)
  const listing = listSagas(Object({ get, list: async () => ({ entries }) }), { prefix: 'a:', signal })
  await listing.next()
  for (const id of ['a:2', 'a:3']) await saga(kv, id, [{ ...stalling, ...SEAT }])
  await after(101, forgetSaga(kv, 'a:2'))
  const rest: string[] = []
  for await (const status of listing) rest.push(`${status.id} ${status.phase}`)
  expect(rest).toEqual([`a:3 ${outcome}`, `a:4 ${phase}`])
  for (const [, options] of get.mock.calls) expect(options?.signal).toBe(signal)
})

test.each([false, true])('withLock takes over and renews with its own leaseMs (full store: %s)', async (isFull) => {
  const { kv, sets, rules } = setUp()
  await distributedLock(kv, 'job').acquire(100, 0)
  sets.length = 0
  const holding = withLock(kv, 'job', { leaseMs: 900, waitMs: 200 }, () => {
    if (isFull) rules.refuse = onlyHeadroom
    return sleep(clock, 1_000)
  })
  expect(await after(1_200, outcomeOf(holding))).toBe('no error')
  expect(sets).toMatchObject(
    Array(isFull ? 7 : 4).fill({ key: 'lock:job', ttlMs: 900, ifRevision: expect.any(Number) }),
  )
})

test('the renewals of the holder do not extend waitMs', async () => {
  const { kv } = setUp()
  const holding = withLock(kv, 'job', { leaseMs: 300 }, () => sleep(clock, 1_000))
  const waiting = outcomeOf(withLock(kv, 'job', { waitMs: 500 }, () => {}))
  expect([await after(499, waiting), await after(1, waiting)]).toEqual(['pending', 'LOCK_HELD false'])
  await after(500, holding)
})

test.each(['renew', 'release'] as const)(
  '%s with an earlier lease of the holder succeeds in a full store, and all of its requests have the signal',
  async (method) => {
    const [{ kv, rules }, { signal }] = [setUp(), new AbortController()]
    const lock = distributedLock(kv, 'job')
    const first = (await lock.acquire(700, 0)) ?? expect.fail('the lock is free')
    await lock.renew(first)
    rules.refuse = onlyHeadroom
    const spies = (['get', 'set', 'delete'] as const).map((name) => vi.spyOn(kv, name))
    const renewed = { ...first, revision: expect.any(Number) }
    expect(await lock[method](first, { signal })).toEqual(method === 'renew' ? renewed : true)
    for (const { mock } of spies) for (const args of mock.calls) expect(Object(args.at(-1)).signal).toBe(signal)
    rules.refuse = () => false
    await vi.advanceTimersByTimeAsync(method === 'renew' ? 700 : 0)
    expect(await lock.acquire(1, 0)).toBeDefined()
  },
)

test.each([
  ['while it waits', 100, 0],
  ['after it has taken over', 900, 1],
])('a second call of a saga that is aborted %s starts no further step', async (_, abortMs, runs) => {
  const [{ kv }, controller] = [setUp(), new AbortController()]
  const run = vi.fn(() => sleep(clock, 1_000).then(() => 'done' as const))
  const stepsOf = (run: StepDefinition['run']) => [
    { name: 'card', run, pointOfNoReturn: true },
    { name: 'mail', run },
  ]
  await after(0, outcomeOf(saga(kv, 'x', stepsOf(fail))))
  clock.schedule(abortMs, () => controller.abort())
  const second = outcomeOf(saga({ ...kv }, 'x', stepsOf(run), { signal: controller.signal }))
  expect(await after(abortMs, second)).toBe('ABORTED true')
  await vi.advanceTimersByTimeAsync(3_000)
  expect(run).toHaveBeenCalledTimes(runs)
})
