/** What the leases of locks and of sagas have in common, against one node in the simulator. */
import { setTimeout } from 'node:timers/promises'
import { type Client, connect, distributedLock, saga, withLock } from 'quorum/client'
import type { Sim } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { throwIfAborted } from '#client/translate-error'
import { onceInClient } from '../../harness/simulate-once.ts'
import { outcomeOf } from '../scripted-client.ts'

type Hold = (kv: Client, work: () => Promise<unknown>, signal?: AbortSignal) => Promise<unknown>

const holdLock: Hold = (kv, work, signal) => withLock(kv, 'job', { signal }, work)
const holdSaga: Hold = (kv, work, signal) =>
  saga(kv, 'job', [{ name: 'charge', run: () => work().then(() => 'done'), pointOfNoReturn: true }], { signal })

const HOUR_MS = 3_600_000
const open = () => connect({ nodes: ['db-1:8380'] })
const withStore = (sim: Sim) => sim.kv('db', { nodes: 1 })
const keysOf = async (kv: Client) => (await kv.list('')).entries.map(({ key }) => key)

describe.each([
  { name: 'lock', hold: holdLock, graceMs: 0, kept: [] },
  { name: 'saga', hold: holdSaga, graceMs: 3_000, kept: ['saga:job'] },
])('the lease of a $name', ({ hold, graceMs, kept }) => {
  /** Returns whether a call gets the lease within `waitMs`. */
  const isFree = async (kv: Client, waitMs = 150) =>
    (await outcomeOf(hold(kv, async () => {}, AbortSignal.timeout(waitMs)))) === 'no error'

  test('ends after ten seconds of cluster time, for a brief call with a wrong clock too, and leaves no key', () =>
    onceInClient(async (sim) => {
      const [holder, other] = [await open(), await open()]
      await new Promise<void>((started) => void outcomeOf(hold(holder, () => new Promise(() => started()))))
      holder.set = () => new Promise(() => {}) // no renewal arrives
      sim.skew('ada', HOUR_MS)
      await setTimeout(9_600 - graceMs)
      expect(await isFree(other, graceMs + 300)).toBe(false)
      sim.skew('ada', -HOUR_MS)
      await setTimeout(200)
      expect([await isFree(other, graceMs + 500), await keysOf(other)]).toEqual([true, kept])
    }, withStore))

  test('is renewed after an abort and a close until the work has ended, and is then released', () =>
    onceInClient(async () => {
      const [holder, other] = [await open(), await open()]
      const ended = setTimeout(14_500)
      void outcomeOf(hold(holder, () => ended, AbortSignal.timeout(500)))
      await setTimeout(1_000)
      void holder.close()
      await setTimeout(13_000 - graceMs)
      expect(await isFree(other, graceMs + 400)).toBe(false)
      await ended
      await setTimeout(100)
      expect([await keysOf(other), await isFree(other), await keysOf(other)]).toEqual([kept, true, kept])
    }, withStore))

  test('is free, and has left no key, as soon as a clean close returns', () =>
    onceInClient(async (sim) => {
      const [holder, other] = [await open(), await open()]
      await new Promise<void>((started) => void outcomeOf(hold(holder, () => setTimeout(300, started()))))
      const startMs = sim.nowMs
      await holder.close()
      expect(sim.nowMs - startMs).toBeLessThan(450)
      expect([await keysOf(other), await isFree(other)]).toEqual([kept, true])
    }, withStore))
})

/** Calls `interrupt` once the store has applied the client's write to `key`, and before that write returns. */
function duringWrite(kv: Client, key: string, interrupt: () => void): void {
  const set = kv.set.bind(kv)
  kv.set = async (written, value, options) => {
    const revision = await set(written, value, options)
    if (written === key) interrupt()
    throwIfAborted(options?.signal)
    return revision
  }
}

test('a saga that is aborted while it takes its lease releases the lease', () =>
  onceInClient(async () => {
    const [holder, other] = [await open(), await open()]
    const controller = new AbortController()
    duringWrite(holder, 'saga:job', () => controller.abort())
    expect(await outcomeOf(holdSaga(holder, () => expect.fail('aborted'), controller.signal))).toBe('ABORTED true')
    await holder.close()
    expect(await holdSaga(other, async () => {}, AbortSignal.timeout(150))).toBe('completed')
  }, withStore))

test('a distributedLock that is granted after an abort is released, although the client is closed at once', () =>
  onceInClient(async () => {
    const [holder, other] = [await open(), await open()]
    const controller = new AbortController()
    duringWrite(holder, 'lock:job', () => {
      controller.abort()
      void holder.close()
    })
    const acquiring = distributedLock(holder, 'job').acquire(10_000, 0, { signal: controller.signal })
    expect(await outcomeOf(acquiring)).toBe('ABORTED true')
    await holder.close()
    expect(await keysOf(other)).toEqual([])
  }, withStore))
