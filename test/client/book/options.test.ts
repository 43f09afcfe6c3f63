/** The options and edge cases that the client's handbook page documents, against one node in the simulator. */
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { Redis } from 'ioredis'
import * as quorum from 'quorum/client'
import type { Sim } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { onceInClient } from '../../harness/simulate-once.ts'

const connect = (options = {}) => quorum.connect({ nodes: ['db-1:8380'], ...options })
const flush = () => new Redis('db-1:6379').flushall()
const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error) => (error instanceof quorum.QuorumError ? `${error.code} ${error.mayHaveHappened}` : error.name),
  )

/** Returns a test that runs the program with a client of a new store. */
const withNode = (program: (kv: quorum.Client, sim: Sim) => Promise<void>) => () =>
  onceInClient(
    async (sim) => program(await connect(), sim),
    (sim) => sim.kv('db', { nodes: 1 }),
  )

describe('keys', () => {
  test(
    'any bytes work in keys, values, prefixes and changes',
    withNode(async (kv) => {
      const [key, value] = [Uint8Array.of(0xff, 0x3f, 0x26), Uint8Array.of(0xfe, 0)]
      const after = await kv.set('a/../b?c', 'é')
      const revision = await kv.set(key, value)
      const exact = { keyBytes: key, bytes: value }
      expect(await kv.getMany(['a/../b?c', 'b?c', key])).toMatchObject([
        { value: 'é' },
        undefined,
        { ...exact, revision },
      ])
      expect(await Array.fromAsync(kv.scan(key))).toMatchObject([exact])
      expect(await Array.fromAsync(kv.scan('', { from: 'b' }))).toMatchObject([exact])
      expect((await kv.watch(key, { after }).next()).value).toMatchObject({ revision, changes: [exact] })
    }),
  )

  test(
    'a write reports what it did, and a plain set removes a TTL',
    withNode(async (kv) => {
      const ifRevision = Number(await kv.set('a', '1', { ttlMs: 100 }))
      const next = Number(await kv.set('a', '2', { ifRevision }))
      await setTimeout(200)
      expect([await kv.set('a', '3', { ifRevision }), await kv.delete('a', { ifRevision: 0 })]).toEqual([
        undefined,
        false,
      ])
      expect(await kv.increment('a', 2n ** 62n)).toBe(2n ** 62n + 2n)
      expect(await errorOf(kv.increment('a', 2n ** 62n))).toBe('FAILED_PRECONDITION false')
      expect([await kv.delete('a', { ifRevision: next }), await kv.delete('a'), await kv.delete('a')]).toEqual([
        false,
        true,
        false,
      ])
    }),
  )

  test(
    'a transaction checks every kind of guard, and a failed step leaves the others in effect',
    withNode(async (kv) => {
      const revision = Number(await kv.set('a', 'x'))
      for (const [guard, holds] of [
        [{ key: 'a', revision }, true],
        [{ key: 'a', revision: 0 }, false],
        [{ key: 'a', exists: false }, false],
        [{ key: 'b', exists: false }, true],
        [{ key: 'a', value: '' }, false],
      ] as const)
        expect((await kv.transaction({ guards: [{ key: 'a', value: 'x' }, guard], steps: [] })).succeeded).toBe(holds)
      const { results } = await kv.transaction({
        steps: [
          { kind: 'increment', key: 'a' },
          { kind: 'set', key: 'b', value: '1', ttlMs: 100 },
          { kind: 'get', key: 'b' },
        ],
      })
      expect(results).toMatchObject([{ error: expect.any(String) }, {}, { entry: { value: '1' } }])
      await setTimeout(200)
      expect(await kv.get('b')).toBeUndefined()
    }),
  )

  test(
    'a scan continues beyond its first page',
    withNode(async (kv) => {
      for (const key of 'abc') await kv.set(`big:${key}`, 'x'.repeat(600_000))
      expect((await Array.fromAsync(kv.scan('big:'))).map(({ key }) => key)).toEqual(['big:a', 'big:b', 'big:c'])
    }),
  )
})

describe('a client', () => {
  test(
    'gives up after timeoutMs or retryMs, and a write that reached no node has not happened',
    withNode(async (kv, sim) => {
      const impatient = await connect({ timeoutMs: 500 })
      expect(await errorOf(kv.watch('', { after: 1e9 }).next())).toBe('WATCH_INTERRUPTED false')
      sim.crash('db-1')
      await setTimeout(100)
      for (const [call, leastMs, mostMs] of [
        [() => connect(), 0, 100],
        [() => impatient.set('a', '1'), 400, 600],
        [() => kv.watch('', { retryMs: 0 }).next(), 0, 500],
        [() => kv.watch('', { retryMs: 1_000 }).next(), 1_000, 1_500],
      ] as const) {
        const startMs = sim.nowMs
        expect(await errorOf(call())).toBe('UNAVAILABLE false')
        expect(sim.nowMs - startMs).toSatisfy((ms) => ms >= leastMs && ms <= mostMs)
      }
    }),
  )

  test(
    'opens a new session when its session has expired',
    withNode(async (kv) => {
      await kv.increment('sold')
      for (let session = 1; session < 9; session++)
        await fetch(`http://db-1:8380/sessions/${session}`, { method: 'DELETE' })
      expect(await kv.increment('sold')).toBe(2n)
    }),
  )

  test(
    'stays usable for the work of keepOpen, and only for that',
    withNode(async (kv) => {
      let kept = kv
      const work = kv.keepOpen(async (open, closing) => {
        kept = open
        await once(closing, 'abort')
        await setTimeout(100)
        expect((await open.watch('', { after: 1e9 }).next()).done).toBe(true)
        await open.set('last', 'word')
      })
      const closed = kv.close()
      expect(await errorOf(kv.get('last'))).toBe('CLOSED false')
      await closed
      expect((await (await connect()).get('last'))?.value).toBe('word')
      expect([await errorOf(work), await errorOf(kept.get('last'))]).toEqual(['no error', 'CLOSED false'])
    }),
  )
})

describe('a lock', () => {
  test(
    'is waited for until waitMs, an abort or its release',
    withNode(async (kv, sim) => {
      const lock = quorum.distributedLock(kv, 'job')
      const lease = (await lock.acquire(10_000, 0)) ?? expect.fail('the lock is free')
      const startMs = sim.nowMs
      expect(await errorOf(quorum.withLock(kv, 'job', { waitMs: 300 }, () => {}))).toBe('LOCK_HELD false')
      expect(sim.nowMs - startMs).toSatisfy((ms) => ms >= 300 && ms < 500)
      expect(await errorOf(quorum.withLock(kv, 'job', { signal: AbortSignal.timeout(100) }, () => {}))).toMatch(
        'ABORTED',
      )
      const next = quorum.withLock(kv, 'job', {}, ({ token }) => token)
      expect([await lock.renew(lease), await lock.release(lease)]).toEqual([expect.anything(), true])
      expect(await next).toBeGreaterThan(lease.token)
      expect([await lock.renew(lease), await lock.release(lease)]).toEqual([undefined, false])
    }),
  )

  test(
    'stays held after a close until its work has ended, and is then released',
    withNode(async (kv) => {
      const other = await connect()
      const attempt = () => errorOf(quorum.withLock(other, 'job', { waitMs: 0 }, () => {}))
      const holding = quorum.withLock(kv, 'job', { leaseMs: 300 }, async ({ signal }) => {
        await once(signal, 'abort')
        await setTimeout(500)
        return attempt()
      })
      await setTimeout(100)
      await kv.close()
      expect([await attempt(), await holding]).toEqual(['no error', 'LOCK_HELD false'])
    }),
  )

  test(
    'is lost in a flush, and a read with a newer token fences out an older writer',
    withNode(async (kv) => {
      let first = 0
      const flushing = quorum.withLock(kv, 'job', {}, ({ token }) => {
        first = token
        return flush()
      })
      expect(await errorOf(flushing)).toBe('LOCK_LOST true')
      const value = quorum.fencedValue(kv, 'report')
      await value.write(first, 'old')
      expect(await quorum.withLock(kv, 'job', {}, ({ token }) => value.read(token))).toBe('old')
      expect([await errorOf(value.write(first, 'late')), await errorOf(value.read(first))]).toEqual([
        'StaleToken',
        'StaleToken',
      ])
    }),
  )
})

describe('a saga', () => {
  const step = (name: string, run: quorum.StepDefinition['run']) => ({ name, run, compensate: async () => {} })

  test(
    'tries a step three times with one key, and then compensates',
    withNode(async (kv, sim) => {
      const calls: [string, number][] = []
      const charge = step('charge', (key) => Promise.reject(new Error(`attempt ${calls.push([key, sim.nowMs])}`)))
      for (const id of ['a:1', 'a:1', 'b:1']) expect(await quorum.saga(kv, id, [charge])).toBe('compensated')
      expect([
        calls.length,
        new Set(calls.slice(0, 3).map(([key]) => key)).size,
        new Set(calls.map(([key]) => key)).size,
      ]).toEqual([6, 1, 2])
      expect(Number(calls[1]?.[1]) - Number(calls[0]?.[1])).toBeCloseTo(200, -2)
      const cause = { step: 'charge', reason: expect.stringContaining('attempt 3') }
      expect(await Array.fromAsync(quorum.listSagas(kv, { prefix: 'a:' }))).toMatchObject([{ id: 'a:1', cause }])
      expect((await kv.list('')).entries.map(({ key }) => key)).toEqual(['saga:a:1', 'saga:b:1'])
    }),
  )

  test(
    'stops at an abort without compensating, and resumes when its step has ended',
    withNode(async (kv, sim) => {
      const calls: string[] = []
      const steps = ['seat', 'card'].map((name) =>
        step(name, async () => {
          calls.push(name)
          await setTimeout(1_000)
          calls.push(`${name} ends`)
          return 'done'
        }),
      )
      const startMs = sim.nowMs
      expect(await errorOf(quorum.saga(kv, 'order', steps, { signal: AbortSignal.timeout(1_500) }))).toBe(
        'ABORTED true',
      )
      expect(sim.nowMs - startMs).toBeLessThan(1_600)
      expect(await quorum.saga(await connect(), 'order', steps)).toBe('completed')
      expect(calls.join()).toMatch(/^seat,seat ends(?:,card,card ends){1,2}$/)
      expect(sim.nowMs - startMs).toBeLessThan(5_000)
    }),
  )

  test(
    'gives its outcome to a waiting call although it is forgotten, and its ID is then free',
    withNode(async (kv) => {
      let runs = 0
      const steps = [step('seat', () => setTimeout(500 + runs++, 'done'))]
      const first = quorum.saga(kv, 'order', steps).then(() => quorum.forgetSaga(kv, 'order'))
      await setTimeout(100)
      expect([await quorum.saga(await connect(), 'order', steps), await first, runs]).toEqual(['completed', true, 1])
      expect([await quorum.sagaStatus(kv, 'order'), await Array.fromAsync(quorum.listSagas(kv))]).toEqual([
        undefined,
        [],
      ])
      expect([await quorum.saga(kv, 'order', steps), runs]).toEqual(['completed', 2])
    }),
  )

  test(
    'needs a compensation before its point of no return, and stops in a flush',
    withNode(async (kv) => {
      const run = () => flush().then(() => 'done' as const)
      expect(await errorOf(quorum.saga(kv, 'order', [{ name: 'seat', run }]))).toBe('INVALID_ARGUMENT false')
      expect(await errorOf(quorum.saga(kv, 'order', [step('seat', run)]))).toBe('FAILED_PRECONDITION true')
    }),
  )
})

describe('transactions()', () => {
  test(
    'loses no concurrent update, reads from a snapshot, and keeps namespaces apart',
    withNode(async (kv) => {
      const theatre = quorum.transactions(kv, { namespace: 'theatre' })
      const sell = () => theatre.run(async (txn) => txn.set('sold', `${Number((await txn.get('sold')) ?? 0) + 1}`))
      await Promise.all([sell(), sell(), sell()])
      const [earlier, guarded] = [await theatre.begin(), await theatre.begin()]
      await guarded.getForUpdate('sold')
      await sell()
      expect(await earlier.get('sold')).toBe('3')
      earlier.set('sold', '0')
      guarded.set('other', '1')
      for (const loser of [earlier, guarded]) await expect(loser.commit()).rejects.toThrow(quorum.WriteConflict)
      const { revision, entries } = await kv.list('')
      expect(await theatre.run((txn) => txn.get('sold'), { readOnly: true })).toBe('4')
      expect((await kv.list('')).revision, 'a read-only transaction writes nothing').toBe(revision)
      expect(entries.filter(({ key }) => !key.startsWith('theatre:txn:'))).toEqual([])
      expect(await quorum.transactions(kv).run((txn) => txn.get('sold'))).toBeUndefined()
    }),
  )

  test(
    'finishes a commit during a close, and keeps its keys apart from ordinary ones',
    withNode(async (kv) => {
      await kv.set('seat', 'plain')
      const txn = await quorum.transactions(kv).begin()
      txn.set('seat', `was ${await txn.get('seat')}`)
      await Promise.all([txn.commit(), kv.close()])
      const other = await connect()
      expect(await quorum.transactions(other).run((each) => each.get('seat'))).toBe('was undefined')
      expect((await other.get('seat'))?.value).toBe('plain')
    }),
  )

  test(
    'announces slow transactions once for each client and namespace',
    withNode(async (kv) => {
      for (const namespace of 'aab') await quorum.transactions(kv, { namespace }).begin()
      await quorum.transactions(await connect(), { namespace: 'b' }).begin()
      await setTimeout(3_500)
      const { entries } = await kv.list('')
      expect(entries.flatMap(({ key }) => key.match(/^.(?=:txn:running:)/) ?? [])).toEqual(['a', 'b', 'b'])
    }),
  )

  test(
    'tries attemptsMax times, commits nothing after an error, and collects deleted keys',
    withNode(async (kv) => {
      const store = quorum.transactions(kv, { attemptsMax: 2, retentionMs: 100 })
      let attempts = 0
      const losing = store.run(async (txn) => {
        txn.set('seat', `${++attempts}`)
        await store.run(async (rival) => rival.set('seat', 'rival'))
      })
      await expect(losing).rejects.toThrow(quorum.TransactionAborted)
      const failing = store.run(async (txn) => {
        txn.delete('seat')
        throw new RangeError(`attempt ${++attempts}`)
      })
      await expect(failing).rejects.toThrow('attempt 3')
      expect(await store.run((txn) => txn.get('seat'))).toBe('rival')
      await store.run(async (txn) => txn.delete('seat'))
      expect((await store.collectGarbage()).removed).toBe(0)
      await setTimeout(200)
      expect((await store.collectGarbage()).removed).toBe(1)
    }),
  )
})
