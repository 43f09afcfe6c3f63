/** What ends an attempt of a transaction, and what its retries keep. */
import { describe, expect, test, vi } from 'vitest'
import type { ClusterTransactions } from '#client/transactions/transactions'
import { sleep } from '#message-passing/clock'
import { SnapshotTooOld, TransactionAborted, WriteConflict } from '#transactions/errors'
import type { Transaction } from '#transactions/transaction'
import { beforeEachSet } from './intercepted-client.ts'
import { MemoryCluster } from './memory-cluster.ts'
import { outcomeOf } from './scripted-client.ts'

const namespace = 'theatre'

/** Runs `body` in virtual time, in a namespace that has the key a. */
function withKey(body: (cluster: MemoryCluster, store: ClusterTransactions) => Promise<void>): Promise<void> {
  const cluster = new MemoryCluster()
  const store = cluster.transactions({ namespace })
  return cluster.finish(store.run((each) => each.set('a', '1')).then(() => body(cluster, store)))
}

describe.each<[string, (cluster: MemoryCluster) => unknown, string | undefined]>([
  ['a restore', (cluster) => cluster.restore([...cluster.entries.values()]), '1'],
  ['FLUSHALL', (cluster) => cluster.entries.clear(), undefined],
])('directly after %s', (_, event, value) => {
  test.each<[string, boolean, (each: Transaction) => Promise<unknown>]>([
    ['a read', false, (each) => each.get('a')],
    ['a read with readOnly', true, (each) => each.get('a')],
    ['the read of a missing key', false, (each) => each.get('new')],
    ['getForUpdate', false, (each) => each.getForUpdate('a')],
  ])('an earlier transaction fails at %s', (_, readOnly, read) =>
    withKey(async (cluster, store) => {
      const earlier = await store.begin({ readOnly })
      event(cluster)
      await expect(read(earlier)).rejects.toThrow(TransactionAborted)
    }),
  )

  test.each<[string, (each: Transaction) => unknown]>([
    ['a change', (each) => each.set('a', '2')],
    ['a deletion', (each) => each.delete('a')],
    ['a key that it has read for update', (each) => each.getForUpdate('a')],
    ['a key that it has found missing', (each) => each.get('new').then(() => each.set('new', '2'))],
  ])('an earlier transaction fails at the commit of %s', (_, write) =>
    withKey(async (cluster, store) => {
      const earlier = await store.begin()
      await write(earlier)
      event(cluster)
      await expect(earlier.commit()).rejects.toThrow(TransactionAborted)
      expect(await store.run((each) => Promise.all([each.get('a'), each.get('new')]))).toEqual([value, undefined])
    }),
  )
})

describe.each([new TransactionAborted('aborted'), new WriteConflict('a'), new SnapshotTooOld(1, 2)])(
  'the retries after $name',
  (error) => {
    test.each([false, true])('keep the namespace, attemptsMax, the signal, the headers and readOnly: %s', (readOnly) =>
      withKey(async (cluster) => {
        const client = cluster.client({ mayWrite: !readOnly })
        const get = vi.spyOn(client, 'get')
        const call = { headers: { traceparent: 'own' }, signal: new AbortController().signal }
        const values: unknown[] = []
        async function work(each: Transaction) {
          values.push(await each.get('a'))
          throw error
        }
        const store = cluster.transactions({ namespace, attemptsMax: 3 }, client)
        await expect(store.run(work, { ...call, readOnly })).rejects.toBe(error)
        expect(values).toEqual(['1', '1', '1'])
        for (const [, options] of get.mock.calls) expect(options).toEqual({ ...call, signal: expect.any(AbortSignal) })
      }),
    )
  },
)

test.each<[string, (each: Transaction) => Promise<unknown>]>([
  ['reads', (each) => each.get('a')],
  ['creates', (each) => Promise.resolve(each.set('new', '1')).then(() => each.commit())],
])('a transaction from before the removal of a key fails if it %s a missing key', (_, use) =>
  withKey(async (cluster, store) => {
    const earlier = await store.begin()
    await store.run((each) => each.delete('a'))
    await cluster.transactions({ namespace, retentionMs: 0 }).collectGarbage()
    await expect(use(earlier)).rejects.toThrow(SnapshotTooOld)
  }),
)

test.each(['shared', 'own'])('the %s signal does not interrupt the commit of a retry', (which) =>
  withKey(async (cluster, store) => {
    const controller = new AbortController()
    const call = { signal: controller.signal }
    const client = beforeEachSet(cluster.client(), (key) => key.endsWith(':key:a') && controller.abort())
    const work = vi.fn(async (each: Transaction) => each.set('a', '2')).mockRejectedValueOnce(new WriteConflict('a'))
    const aborting = cluster.transactions({ namespace, ...(which === 'shared' && call) }, client)
    expect(await outcomeOf(aborting.run(work, which === 'own' ? call : {}))).toBe('no error')
    expect([call.signal.aborted, await store.run((each) => each.get('a'))]).toEqual([true, '2'])
  }),
)

test.each(['shared', 'own'])('the %s signal ends the wait of a retry behind another one', (which) =>
  withKey(async (cluster) => {
    const [{ clock }, controller] = [cluster, new AbortController()]
    const call = { signal: controller.signal }
    const store = cluster.transactions({ namespace, ...(which === 'shared' && call) })
    const slowRetry = () => vi.fn(() => sleep(clock, 900)).mockRejectedValueOnce(new WriteConflict('a'))
    void outcomeOf(store.run(slowRetry()))
    await sleep(clock, 100)
    const startMs = clock.now()
    clock.schedule(100, () => controller.abort())
    const outcome = await outcomeOf(store.run(slowRetry(), which === 'own' ? call : {}))
    expect([outcome, clock.now() - startMs]).toEqual(['ABORTED false', expect.closeTo(100)])
  }),
)

test.each([0, 1, 2, 3])('two clients repair a restore and lose no commit, if one stalls at write %i', (stall) =>
  withKey(async (cluster, store) => {
    const append = (text: string) => async (each: Transaction) => {
      for (const key of 'abc') each.set(key, `${(await each.get(key)) ?? '1'}${text}`)
    }
    await store.run(append(''))
    const early = (await cluster.backUp()).filter(({ key }) => key.endsWith(':key:c'))
    await store.run(append(' torn'))
    cluster.restore([...(await cluster.backUp()), ...early])
    let writes = 0
    const overtake = (key: string) => /:checked|:key:/.test(key) && writes++ === stall && store.run(append(' fast'))
    await cluster.transactions({ namespace }, beforeEachSet(cluster.client(), overtake)).run(append(' slow'))
    const values = await store.run((each) => Promise.all([...'abc'].map((key) => each.get(key))))
    expect(values).toEqual(Array(3).fill('1 fast slow'))
  }),
)
