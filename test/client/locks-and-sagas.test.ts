/** The lock and saga functions that `quorum/client` exports, on fake timers and a mock of a client. */
import { describe, expect, test, vi } from 'vitest'
import type { BasicClient } from '#client/api'
import { reliableMsOf } from '#client/leases/lease-timing'
import { distributedLock, fencedValue, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { forgetSaga, listSagas, saga, sagaStatus } from '#client/sagas/sagas.node'
import { sleep } from '#message-passing/clock'
import { after, clock, onlyHeadroom, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf } from './scripted-client.ts'

const HOUR_MS = 3_600_000

useFakeTime()

test.each([
  [10_000, 9_800],
  [500, 445],
])('a holder relies on a lease of %i ms for %i ms', (leaseMs, reliableMs) => {
  expect(reliableMsOf(leaseMs)).toBeCloseTo(reliableMs)
})

test.each<[string, (kv: BasicClient) => Promise<unknown>]>([
  ['a lease of 0', (kv) => withLock(kv, 'job', { leaseMs: 0 }, () => {})],
  ['an endless lease', (kv) => withLock(kv, 'job', { leaseMs: Infinity }, () => {})],
  ['a wait that is not a number', (kv) => withLock(kv, 'job', { waitMs: Number.NaN }, () => {})],
  ['a misspelled wait', (kv) => withLock(kv, 'job', Object({ wait: 0 }), () => {})],
  ['a missing name', (kv) => withLock(kv, Object().name, {}, () => {})],
  ['a negative wait', (kv) => withLock(kv, 'job', { waitMs: -1 }, () => {})],
  ['no work', (kv) => withLock(kv, 'job', {}, Object().work)],
  ['a promise as its client', (kv) => withLock(Object(Promise.resolve(kv)), 'job', {}, () => {})],
  ['a missing fenced value', (kv) => fencedValue(kv, 'report').write(1, Object().value)],
  ['steps that are not an array', (kv) => saga(kv, 'x', Object({}))],
  ['a step without a name', (kv) => saga(kv, 'x', [Object({ run() {}, pointOfNoReturn: true })])],
  ['a pointOfNoReturn of "no"', (kv) => saga(kv, 'x', [Object({ name: 'a', run() {}, pointOfNoReturn: 'no' })])],
  ['an endless token', (kv) => fencedValue(kv, 'report').write(Infinity, 'x')],
  ['a step without run', (kv) => saga(kv, 'x', [Object({ name: 'a', pointOfNoReturn: true })])],
  [
    'a step without compensate just before the point of no return',
    (kv) =>
      saga(
        kv,
        'x',
        [false, true].map((is) => ({ name: `${is}`, run: async () => 'done', pointOfNoReturn: is })),
      ),
  ],
])('a call with %s writes nothing', async (_, call) => {
  const { kv, sets } = setUp()
  expect([await after(1_000, outcomeOf(call(kv))), sets]).toEqual(['INVALID_ARGUMENT false', []])
})

describe('withLock', () => {
  test('has a lease of ten seconds, and renews it after each third', async () => {
    const { kv, sets } = setUp()
    const startMs = clock.now()
    await after(
      7_000,
      withLock(kv, 'job', {}, () => sleep(clock, 7_000)),
    )
    expect(sets.map(({ key, ttlMs, atMs }) => [key, ttlMs, Math.round((atMs - startMs) / 100)])).toEqual(
      [0, 33, 65].map((tenths) => ['lock:job', 10_000, tenths]),
    )
  })

  test('makes one attempt with a waitMs of 0, and by default polls every 50 ms until the lock is free', async () => {
    const { kv } = setUp()
    void withLock(kv, 'job', { leaseMs: HOUR_MS }, () => sleep(clock, 12_010))
    await vi.advanceTimersByTimeAsync(0)
    expect(await after(0, outcomeOf(withLock(kv, 'job', { waitMs: 0 }, () => {})))).toBe('LOCK_HELD false')
    const startMs = clock.now()
    expect(
      await after(
        13_000,
        withLock(kv, 'job', {}, () => clock.now() - startMs),
      ),
    ).toBe(12_050)
  })

  test.each(['ABORTED', 'CLOSED'])('ends a wait with %s, and only asks work that has started to stop', async (code) => {
    const { kv, keys } = setUp()
    const controller = new AbortController()
    const hold = () =>
      outcomeOf(
        withLock(kv, 'job', { signal: controller.signal }, async ({ signal }) => {
          await sleep(clock, 1_000)
          signal.throwIfAborted()
        }),
      )
    const [holding, waiting] = [hold(), hold()]
    await vi.advanceTimersByTimeAsync(100)
    void (code === 'CLOSED' ? kv.close() : controller.abort())
    expect([await after(0, waiting), keys()]).toEqual([`${code} false`, ['lock:job']])
    expect([await after(900, holding), keys()]).toEqual([`${code} true`, []])
  })

  test('releases a lock whose grant arrives after an abort', async () => {
    const { kv, network, keys } = setUp()
    network.respond = () => sleep(clock, 100)
    const controller = new AbortController()
    const waiting = outcomeOf(withLock(kv, 'job', { signal: controller.signal }, () => expect.fail('aborted')))
    await vi.advanceTimersByTimeAsync(150)
    controller.abort()
    expect([await waiting, keys()]).toEqual(['ABORTED false', ['lock:job']])
    await vi.advanceTimersByTimeAsync(200)
    expect(keys()).toEqual([])
  })

  test('holds and releases the lock through a mock that has no keepOpen', async () => {
    const { kv, keys } = setUp()
    const mock = Object({ ...kv, keepOpen: undefined })
    expect([await withLock(mock, 'job', {}, keys), keys()]).toEqual([['lock:job'], []])
  })

  test('passes on the error of its work, although the lock was lost too', async () => {
    const { kv, entries } = setUp()
    const failing = withLock(kv, 'job', {}, async () => {
      entries.clear()
      await sleep(clock, 5_000)
      throw new RangeError('sold out')
    })
    expect(await after(5_000, outcomeOf(failing))).toBe('RangeError')
  })

  test('uses the headroom of a full store to renew, but not to acquire or to write a fenced value', async () => {
    const { kv, rules } = setUp()
    const holding = withLock(kv, 'job', {}, async ({ token }) => {
      rules.refuse = onlyHeadroom
      await sleep(clock, 20_000)
      return outcomeOf(fencedValue(kv, 'report').write(token, 'x'))
    })
    expect(await after(20_000, holding)).toBe('QUOTA_EXCEEDED false')
    expect(await outcomeOf(withLock(kv, 'job', {}, () => {}))).toBe('QUOTA_EXCEEDED false')
  })
})

describe('the lease of a distributedLock', () => {
  test.each([
    [HOUR_MS - 1, true],
    [HOUR_MS, false],
  ])('that ended %i ms ago can be renewed and released: %s', async (lateMs, isKept) => {
    const lock = distributedLock(setUp().kv, 'job')
    let lease = (await lock.acquire(1_000, 0)) ?? expect.fail('the lock is free')
    await vi.advanceTimersByTimeAsync(1_000 + lateMs)
    const renewed = await lock.renew(lease)
    expect(renewed?.token).toBe(isKept ? lease.token : undefined)
    lease = renewed ?? lease
    await vi.advanceTimersByTimeAsync(1_000 + lateMs)
    expect(await lock.release(lease)).toBe(isKept)
  })

  test('may have begun if an abort comes during its write, and is then released', async () => {
    const { kv, network, keys } = setUp()
    network.respond = () => sleep(clock, 100)
    const controller = new AbortController()
    clock.schedule(150, () => controller.abort())
    const acquiring = distributedLock(kv, 'job').acquire(10_000, 0, { signal: controller.signal })
    expect([await after(150, outcomeOf(acquiring)), keys()]).toEqual(['ABORTED true', ['lock:job']])
    await vi.advanceTimersByTimeAsync(1_000)
    expect(keys()).toEqual([])
  })

  test('is renewed in a full store, and then ends for a client that makes one attempt', async () => {
    const { kv, rules } = setUp()
    const lock = distributedLock(kv, 'job')
    const lease = (await lock.acquire(1_000, 0)) ?? expect.fail('the lock is free')
    await vi.advanceTimersByTimeAsync(500)
    rules.refuse = onlyHeadroom
    await lock.renew(lease)
    rules.refuse = () => false
    await vi.advanceTimersByTimeAsync(999)
    expect(await lock.acquire(1_000, 0)).toBeUndefined()
    await vi.advanceTimersByTimeAsync(1)
    expect((await lock.acquire(1_000, 0))?.token).toBeGreaterThan(lease.token)
  })

  test('is released before a close ends', async () => {
    const { kv, network, keys } = setUp()
    const lock = distributedLock(kv, 'job')
    const lease = (await lock.acquire(10_000, 0)) ?? expect.fail('the lock is free')
    network.respond = () => sleep(clock, 100)
    void lock.release(lease)
    expect(await after(1_000, kv.close().then(keys))).toEqual([])
  })

  test('is rejected by another lock, and if it is incomplete', async () => {
    const { kv } = setUp()
    const [lock, other] = [distributedLock(kv, 'job'), distributedLock(kv, 'other')]
    const lease = (await lock.acquire(1_000, 0)) ?? expect.fail('the lock is free')
    const renewed = (await lock.renew(lease)) ?? expect.fail('the lease runs')
    for (const call of [other.release(lease), other.renew(renewed), lock.release(Object({ token: lease.token }))])
      expect(await outcomeOf(call)).toBe('INVALID_ARGUMENT false')
  })
})

test('a fenced value is stored under fenced:NAME, and is not written after an abort', async () => {
  const { kv, keys } = setUp()
  const value = fencedValue(kv, 'report')
  await value.write(2 ** 40, '')
  expect(await outcomeOf(value.write(2 ** 40, 'late', { signal: AbortSignal.abort() }))).toBe('ABORTED false')
  expect([await value.read(2 ** 40), keys()]).toEqual(['', ['fenced:report']])
})

describe('a saga', () => {
  const step = (name: string, run: () => unknown = () => {}): StepDefinition => ({
    name,
    run: async () => ((await run()) === 'rejected' ? 'rejected' : 'done'),
    compensate: async () => {},
  })
  const slow = (durationMs: number) => [step('seat', () => sleep(clock, durationMs))]

  test('undoes each step with the key of its run, and tries a compensation three times, 200 ms apart', async () => {
    const calls: string[] = []
    const startMs = clock.now()
    const log = (what: string, key: string) => calls.push(`${what} ${key} at ${clock.now() - startMs}`)
    const steps = (['done', 'rejected'] as const).map((result) => ({
      name: result,
      async run(key: string) {
        log('run', key)
        return result
      },
      async compensate(key: string) {
        if (log('undo', key) > 3) throw new RangeError('the bank is down')
      },
    }))
    expect(await after(1_000, outcomeOf(saga(setUp().kv, 'x', steps)))).toBe('RangeError')
    const undone = [0, 200, 400].map((atMs) => `undo x/0 at ${atMs}`)
    expect(calls).toEqual(['run x/0 at 0', 'run x/1 at 0', 'undo x/1 at 0', ...undone])
  })

  test('that has started ends within the headroom of a full store, where no new one starts', async () => {
    const { kv, rules, keys } = setUp()
    const steps = [step('seat', () => Object.assign(rules, { refuse: onlyHeadroom })), step('card', () => 'rejected')]
    expect(await saga(kv, 'old', steps)).toBe('compensated')
    expect((await sagaStatus(kv, 'old'))?.cause).toEqual({ step: 'card', reason: 'rejected' })
    expect(await outcomeOf(saga(kv, 'new', steps))).toBe('QUOTA_EXCEEDED false')
    expect([await forgetSaga(kv, 'old'), keys()]).toEqual([true, []])
  })

  test.each([
    ['for a minute', false, ['saga:x']],
    ['only if the store has room', 'QUOTA_EXCEEDED', []],
  ] as const)('that was waited for keeps its forgotten key %s', async (_, code, kept) => {
    const { kv, rules, keys } = setUp()
    await after(1_000, Promise.all([saga(kv, 'x', slow(500)), saga({ ...kv }, 'x', slow(500))]))
    rules.refuse = (key, options) => code || onlyHeadroom(key, options)
    expect([await forgetSaga(kv, 'x'), await forgetSaga(kv, 'x')]).toEqual([true, false])
    await vi.advanceTimersByTimeAsync(59_000)
    expect(keys()).toEqual(kept)
    await vi.advanceTimersByTimeAsync(1_000)
    expect(keys()).toEqual([])
  })

  test.each([1, 2])(
    'that starts while one of the same ID with %i callers is forgotten keeps its log',
    async (count) => {
      const { kv, network, entries } = setUp()
      await after(1_000, Promise.all(Array.from({ length: count }, () => saga({ ...kv }, 'x', slow(500)))))
      network.respond = () => sleep(clock, 100)
      const forgetting = forgetSaga(kv, 'x')
      network.respond = async () => {}
      entries.clear()
      const running = saga(kv, 'x', slow(500))
      expect([await after(100, forgetting), await after(400, running)]).toEqual([false, 'completed'])
    },
  )

  test('is not resumed with other steps, and needs a different name for each', async () => {
    const { kv } = setUp()
    await saga(kv, 'x', [step('seat'), step('card')])
    await expect(saga(kv, 'x', [step('card'), step('seat')])).rejects.toThrow('was started with steps')
    for (const steps of [[], [step('seat'), step('seat')]])
      await expect(saga(kv, 'y', steps)).rejects.toThrow(RangeError)
  })

  test('calls no step again after an abort, and has not happened if the abort came first', async () => {
    const { kv } = setUp()
    const [controller, run] = [new AbortController(), vi.fn(() => Promise.reject(new Error('the bank is down')))]
    clock.schedule(100, () => controller.abort())
    const start = () => outcomeOf(saga(kv, 'x', [step('card', run)], { signal: controller.signal }))
    expect([await after(1_000, start()), await start()]).toEqual(['ABORTED true', 'ABORTED false'])
    expect([run.mock.calls.length, (await sagaStatus(kv, 'x'))?.phase]).toEqual([1, 'running'])
  })

  test('is not listed if it has ended and been forgotten while the loop was busy', async () => {
    const { kv, entries } = setUp()
    const stalled: StepDefinition[] = [{ ...step('pay'), pointOfNoReturn: true }, step('mail', () => 'rejected')]
    for (const id of 'abcd') await outcomeOf(saga(kv, id, stalled))
    const page = { entries: [...entries].map(([key, entry]) => ({ ...entry, key })) }
    const listed: string[] = []
    for await (const { id } of listSagas(Object({ ...kv, list: async () => page }))) {
      listed.push(id)
      entries.delete('saga:c')
      await vi.advanceTimersByTimeAsync(60)
    }
    expect(listed).toEqual(['a', 'b', 'd'])
  })

  test('of a user without permission on saga-lease: is denied once, and its timer is not listed', async () => {
    const { kv, rules, sets } = setUp()
    rules.refuse = (key) => key.startsWith('saga-lease:') && 'PERMISSION_DENIED'
    await saga(kv, 'a', [step('seat')])
    const running = saga(kv, 'b', slow(100))
    await vi.advanceTimersByTimeAsync(0)
    const listed: string[] = []
    for await (const { id, phase } of listSagas(kv)) listed.push(`${id} ${phase}`)
    expect([listed, await after(100, running)]).toEqual([['a completed', 'b running'], 'completed'])
    expect(sets.filter(({ key }) => key.startsWith('saga-lease:'))).toHaveLength(1)
  })

  test('holds up close for a second, and keeps the connections until its step has ended', async () => {
    const { kv, connection } = setUp()
    const running = saga(kv, 'x', slow(5_000))
    const closed = kv.close()
    expect([await after(999, closed), await after(1, closed), connection.closings]).toEqual(['pending', undefined, 0])
    await vi.advanceTimersByTimeAsync(4_000)
    expect([await running, connection.closings]).toEqual(['completed', 1])
  })
})
