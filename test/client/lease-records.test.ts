/** The keys and records of locks and sagas, which the client shares with the clients of earlier releases. */
import { expect, test, vi } from 'vitest'
import { distributedLock, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { saga } from '#client/sagas/sagas.node'
import { sleep } from '#message-passing/clock'
import { after, clock, setUp, useFakeTime } from './mock-client.ts'

useFakeTime()

const stepsThat = (run: (key: string) => unknown, pointOfNoReturn = false): StepDefinition[] =>
  ['seat', 'card'].map((name) => ({
    name,
    run: (key) => Promise.resolve(run(key)).then(() => 'done'),
    compensate: async () => {},
    pointOfNoReturn,
  }))

test.each<[string, [key: string, value: string, ttlMs?: number][]]>([
  ['0.1.0', [['lock:job', '{"format":1,"document":{"leaseMs":500}}']]],
  ['0.2.0', [['lock:job', '{"format":1,"document":{"leaseMs":900,"hasTtl":true}}', 500]]],
  [
    '0.3.0',
    [
      ['lock:job', '{"format":1,"document":{"leaseMs":900}}', 3_600_500],
      ['lock:job\0timer:1', '', 500],
      ['lock:job\0seen', '1', 3_600_500],
    ],
  ],
])('a lock of release %s is respected for the rest of its lease, and leaves no key', async (_, stored) => {
  const [{ kv, keys }, startMs] = [setUp(), clock.now()]
  for (const [key, value, ttlMs] of stored) await kv.set(key, value, { ttlMs })
  const waited = withLock(kv, 'job', {}, () => clock.now() - startMs)
  expect([await after(1_000, waited), keys()]).toEqual([500, []])
})

test.each([
  ['0.1.0', 1, {}, 0],
  ['0.2.0', 2, { pointOfNoReturn: 0 }, 0],
  ['0.3.0', 1, { lease: { client: 'old', run: 1, atMs: 5 } }, 10_000],
])('a saga of release %s continues at its step, after any lease', async (_, format, more, waitMs) => {
  const [{ kv, keys }, startMs, calls] = [setUp(), clock.now(), new Map<string, number>()]
  const document = { steps: ['seat', 'card'], state: { phase: 'running', step: 1 }, ...more }
  await kv.set('saga:x', JSON.stringify({ format, document }))
  const steps = stepsThat((key) => calls.set(key, clock.now() - startMs), format === 2)
  expect(await after(11_000, saga(kv, 'x', steps))).toBe('completed')
  expect([[...calls], keys()]).toEqual([[['x/1', waitMs]], ['saga:x']])
})

test('withLock stores format 1, with one write for each step', async () => {
  const { kv, entries } = setUp()
  const writes = [vi.spyOn(kv, 'set'), vi.spyOn(kv, 'delete')]
  const stored = withLock(kv, 'job', {}, () => sleep(clock, 4_000).then(() => entries.get('lock:job')?.value))
  expect(await after(4_000, stored)).toBe('{"format":1,"document":{"leaseMs":10000,"token":1,"hasTtl":true}}')
  expect(writes.map(({ mock }) => mock.calls.length)).toEqual([2, 1])
})

test('a distributedLock has two more keys, renews with four writes, and deletes a key that 0.3.0 has left', async () => {
  const { kv, keys } = setUp()
  await kv.set('lock:job\0seen', '1')
  const lock = distributedLock(kv, 'job')
  const lease = (await lock.acquire(1_000, 0)) ?? expect.fail('the lock is free')
  const writes = [vi.spyOn(kv, 'set'), vi.spyOn(kv, 'delete')]
  const renewed = await lock.renew(lease)
  expect(writes.map(({ mock }) => mock.calls.length)).toEqual([3, 1])
  expect(keys().sort()).toEqual(['lock:job', 'lock:job\0seen', `lock:job\0timer:${renewed?.revision}`])
  expect([await lock.release(lease), keys()]).toEqual([true, []])
})

test.each([
  [false, 1],
  [true, 2],
])('a saga with pointOfNoReturn %s stores format %i, and times its lease with two writes', async (isFinal, format) => {
  const { kv, entries, sets } = setUp()
  const remove = vi.spyOn(kv, 'delete')
  const logs: unknown[] = []
  await saga(
    kv,
    'x',
    stepsThat(() => logs.push(JSON.parse(entries.get('saga:x')?.value ?? '')), isFinal),
  )
  const lease = { client: expect.any(String), run: 1, atMs: expect.any(Number) }
  expect(logs[1]).toMatchObject({ format, document: { state: { phase: 'running', step: 1 }, lease } })
  const timer = { key: expect.stringMatching(/^saga-lease:x/), ttlMs: 10_000 }
  expect([sets.filter(({ key }) => key !== 'saga:x'), remove.mock.calls.length]).toMatchObject([[timer], 1])
})

test('the timer beside a log starts with its key and a zero byte, and looks like a completed saga', async () => {
  const { kv, rules, entries, keys } = setUp()
  rules.refuse = (key) => !key.startsWith('saga:') && 'PERMISSION_DENIED'
  const timers: unknown[] = []
  const readTimers = () => {
    for (const key of keys()) if (key.startsWith('saga:x\0')) timers.push(JSON.parse(entries.get(key)?.value ?? ''))
  }
  await saga(kv, 'x', stepsThat(readTimers))
  const log = { format: 1, document: { steps: [], state: { phase: 'completed' } } }
  expect([timers[0], keys()]).toMatchObject([log, ['saga:x']])
})
