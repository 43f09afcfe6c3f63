/** Compares random sequences of calls by overlapping transactions with a model of snapshot isolation. */
import { expect, test } from 'vitest'
import type { ClusterTransactions } from '#client/transactions/transactions'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { SnapshotTooOld } from '#transactions/errors'
import { MemoryCluster } from './memory-cluster.ts'
import { outcomeOf } from './scripted-client.ts'

const KEYS = ['a', 'b', 'c']
const RETENTION_MS = 1_000

/** Each write has an object of its own, so the model also notices a write that leaves the value as it was. */
type Writes = Map<string, { readonly value: string | undefined }>

async function compare(cluster: MemoryCluster, random: Random): Promise<void> {
  const { clock } = cluster
  const pick = <T>(choices: readonly T[]) => choices[random.integer(0, choices.length)] ?? expect.fail('no choice')
  const committed: Writes = new Map([['a', { value: 'first' }]])

  /** Makes random calls in one transaction, and yields between them. */
  async function* transact(store: ClusterTransactions): AsyncGenerator<void> {
    const [readOnly, startMs, snapshot] = [random.chance(0.2), clock.now(), new Map(committed)]
    const transaction = await store.begin({ readOnly })
    const writes: Writes = new Map()
    const isOld = () => clock.now() - startMs >= RETENTION_MS
    for (let calls = pick([1, 2, 5]); calls > 0; calls--) {
      yield
      const key = pick(KEYS)
      const method = readOnly ? 'get' : pick(['get', 'getForUpdate', 'set', 'delete'] as const)
      let value: string | undefined
      if (method === 'delete') transaction.delete(key)
      else if (method === 'set') {
        value = pick(['', `${clock.now()}`])
        transaction.set(key, value)
      } else {
        value = (writes.get(key) ?? snapshot.get(key))?.value
        const result = await transaction[method](key).catch((error: unknown) => error)
        if (result instanceof SnapshotTooOld && isOld()) return
        expect(result, `${method} of ${key} at ${clock.now()} ms`).toBe(value)
      }
      if (method !== 'get') writes.set(key, { value })
    }
    const hasConflict = [...writes.keys()].some((key) => committed.get(key) !== snapshot.get(key))
    const outcome = await outcomeOf(transaction.commit())
    if (outcome === 'SnapshotTooOld' && isOld()) return
    expect(outcome, `the commit at ${clock.now()} ms`).toBe(hasConflict ? 'WriteConflict' : 'no error')
    if (!hasConflict) for (const [key, write] of writes) committed.set(key, write)
  }

  const stores = Array.from({ length: 3 }, () => cluster.transactions({ retentionMs: RETENTION_MS }))
  const clients = stores.map((store) => ({ store, calls: transact(store) }))
  await pick(stores).run((each) => each.set('a', 'first'))
  for (let count = 1; count <= 150; count++) {
    const client = pick(clients)
    if ((await client.calls.next()).done) client.calls = transact(client.store)
    if (random.chance(0.05)) await sleep(clock, pick([500, 2_100]))
    if (random.chance(0.08)) await client.store.collectGarbage()
    if (count % 15 > 0) continue
    const values = await client.store.run((each) => Promise.all(KEYS.map((key) => each.get(key))))
    expect(values, `after call ${count}`).toEqual(KEYS.map((key) => committed.get(key)?.value))
  }
  for (const { calls } of clients) while (!(await calls.next()).done) await sleep(clock, 1)
}

test.each([1, 2, 3])('a transaction reads its snapshot, and the first commit to a key wins, with seed %i', (seed) => {
  const cluster = new MemoryCluster(seed)
  return cluster.finish(compare(cluster, new Random(seed)))
})
