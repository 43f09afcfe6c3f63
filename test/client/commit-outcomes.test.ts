/** What a transaction of `quorum/client` reports when one of its writes fails, and when it is tried again. */
import { expect, test, vi } from 'vitest'
import type { Client } from '#client/api'
import { QuorumError } from '#client/quorum-error'
import { decodeRecord } from '#client/transactions/record-format'
import { RetryQueue } from '#client/transactions/retry-queue'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { SnapshotTooOld } from '#transactions/errors'
import { balancesOf, openAccounts, transfer } from '#transactions/simulated/bank'
import { COMMIT_ATTEMPTS } from '#transactions/two-phase-commit'
import { MemoryCluster, SHARDS } from './memory-cluster.ts'
import { outcomeOf } from './scripted-client.ts'

/** The writes of a transfer, by their number. */
const [FIRST_LOCK, SECOND_LOCK, COMMIT_TIMESTAMP, COMMIT_POINT, PHASE_TWO] = [2, 3, 4, 5, 6]

const lost = () => new QuorumError('UNAVAILABLE', 'timed out', { mayHaveHappened: true })

/** What happens to a write. `send` applies it. */
const FAILURES = {
  'loses its response': (send: () => Promise<unknown>) => send().then(() => Promise.reject(lost())),
  'is lost': () => Promise.reject(lost()),
  'is refused': () => Promise.reject(new QuorumError('UNAVAILABLE', 'no leader')),
  'is denied': () => Promise.reject(new QuorumError('PERMISSION_DENIED', 'denied')),
  'is denied after an uncertain attempt': (send: () => Promise<unknown>) =>
    send().then(() => Promise.reject(new QuorumError('PERMISSION_DENIED', 'denied', { mayHaveHappened: true }))),
  'finds the store full after an uncertain attempt': (send: () => Promise<unknown>) =>
    send().then(() => Promise.reject(new QuorumError('QUOTA_EXCEEDED', 'full', { mayHaveHappened: true }))),
}

/** Runs `body` in virtual time, on a cluster with the accounts a and b. */
function withAccounts(body: (cluster: MemoryCluster, client: Client) => Promise<void>): Promise<void> {
  const cluster = new MemoryCluster()
  return cluster.finish(openAccounts(cluster.transactions(), ['a', 'b']).then(() => body(cluster, cluster.client())))
}

/** Transfers 30 from a to b. Returns the outcome of `run`, its number of attempts, and the two balances. */
async function transferWith(cluster: MemoryCluster, client: Client): Promise<unknown[]> {
  let attempts = 0
  const running = cluster.transactions({}, client).run((each) => {
    attempts += 1
    return transfer(each, 'a', 'b', 30)
  })
  return [await outcomeOf(running), attempts, await cluster.transactions().run((each) => balancesOf(each, ['a', 'b']))]
}

test.each<[number, keyof typeof FAILURES, string, number, number]>([
  [FIRST_LOCK, 'loses its response', 'no error', 2, 70],
  [FIRST_LOCK, 'is denied after an uncertain attempt', 'no error', 2, 70],
  [SECOND_LOCK, 'is refused', 'no error', 2, 70],
  [SECOND_LOCK, 'is denied', 'PERMISSION_DENIED false', 1, 100],
  [COMMIT_TIMESTAMP, 'loses its response', 'no error', 2, 70],
  [COMMIT_POINT, 'is lost', 'no error', 1, 70],
  [COMMIT_POINT, 'loses its response', 'no error', 1, 70],
  [PHASE_TWO, 'is denied', 'no error', 1, 70],
])('if write %i of a transfer %s, run ends with %s after %i attempts', (failing, failure, outcome, attempts, balance) =>
  withAccounts(async (cluster, client) => {
    const { set } = client
    let writes = 0
    client.set = (...args) => (++writes === failing ? FAILURES[failure](() => set(...args)) : set(...args))
    expect(await transferWith(cluster, client)).toEqual([outcome, attempts, [balance, 200 - balance]])
  }),
)

test.each<[keyof typeof FAILURES, 'is refused' | 'is denied', string, number, number]>([
  ['is refused', 'is refused', 'no error', 2, 70],
  ['is denied', 'is denied', 'PERMISSION_DENIED false', 1, 100],
  ['is lost', 'is refused', 'CommitUnknown', 1, 100],
  ['loses its response', 'is denied', 'CommitUnknown', 1, 70],
  ['is denied after an uncertain attempt', 'is denied', 'CommitUnknown', 1, 70],
  ['finds the store full after an uncertain attempt', 'is refused', 'CommitUnknown', 1, 70],
])('if the commit point %s, and each retry %s, run ends with %s', (failure, retry, outcome, attempts, balance) =>
  withAccounts(async (cluster, client) => {
    const { get, set } = client
    let [writes, retries] = [0, 0]
    client.set = (...args) => (++writes === COMMIT_POINT ? FAILURES[failure](() => set(...args)) : set(...args))
    client.get = (...args) => (writes >= COMMIT_POINT && ++retries < COMMIT_ATTEMPTS ? FAILURES[retry]() : get(...args))
    expect(await transferWith(cluster, client)).toEqual([outcome, attempts, [balance, 200 - balance]])
    expect(cluster.clock.now() > 3_000, 'a lock had to time out').toBe(failure === 'is lost')
  }),
)

test('run tries the first commit of a namespace again after a lost write', async () => {
  const cluster = new MemoryCluster()
  const client = cluster.client()
  let attempts = 0
  const running = cluster.transactions({}, client).run((each) => {
    if (++attempts === 1) vi.spyOn(client, 'set').mockRejectedValueOnce(lost())
    each.set('a', '1')
  })
  expect([await cluster.finish(outcomeOf(running)), attempts]).toEqual(['no error', 2])
})

test('the removal of deleted keys sends the headers of its call, in a full store too', () =>
  withAccounts(async (cluster, client) => {
    const headers = { traceparent: 'own' }
    const spies = (['get', 'set', 'delete', 'scan', 'transaction'] as const).map((name) => vi.spyOn(client, name))
    const store = cluster.transactions({}, client)
    await store.run((each) => each.delete('a'), { headers })
    await sleep(cluster.clock, 7_000)
    await store.run((each) => each.delete('b'), { headers })
    await store.collectGarbage({ headers })
    for (let shard = 0; shard < SHARDS; shard++) cluster.full.add(shard)
    await outcomeOf(store.run((each) => each.set('c', '1'), { headers }))
    for (const { mock } of spies)
      expect(new Set(mock.calls.map((args) => Object(args.at(-1)).headers))).toEqual(new Set([headers]))
  }))

test.each([
  ['loses its response', 'CommitUnknown'],
  ['is denied', 'PERMISSION_DENIED false'],
] as const)('if the removal of a record from a full store %s, run ends with %s', (failure, outcome) =>
  withAccounts(async (cluster, client) => {
    for (let shard = 0; shard < SHARDS; shard++) cluster.full.add(shard)
    const { delete: remove } = client
    client.delete = (key, options) =>
      key === 'txn:key:a' ? FAILURES[failure](() => remove(key, options)) : remove(key, options)
    expect(await outcomeOf(cluster.transactions({}, client).run((each) => each.delete('a')))).toBe(outcome)
  }),
)

test('a deletion in a full store conflicts with a commit that overtakes it', () =>
  withAccounts(async (cluster, client) => {
    for (let shard = 0; shard < SHARDS; shard++) cluster.full.add(shard)
    const { delete: remove } = client
    client.delete = async (key, options) => {
      if (key === 'txn:key:a') {
        cluster.full.clear()
        await cluster.transactions().run((each) => each.set('a', 'new'))
      }
      return remove(key, options)
    }
    const deleting = cluster.transactions({ attemptsMax: 1 }, client).run((each) => each.delete('a'))
    expect(await outcomeOf(deleting)).toBe('WriteConflict')
  }))

test('a run that finds the store full tries again after it has removed its deleted keys', () =>
  withAccounts(async (cluster, client) => {
    const store = cluster.transactions({}, client)
    await store.run((each) => each.delete('a'))
    for (let shard = 0; shard < SHARDS; shard++) cluster.full.add(shard)
    const { delete: remove } = client
    client.delete = (key, options) => remove(key, options).finally(() => key === 'txn:key:a' && cluster.full.clear())
    expect(await outcomeOf(store.run((each) => each.set('b', '1')))).toBe('no error')
  }))

test('twenty concurrent updates of one key need at most three attempts each', () =>
  withAccounts(async (cluster) => {
    const store = cluster.transactions({ attemptsMax: 3 })
    const update = () => store.run(async (each) => each.set('a', `${Number(await each.get('a')) + 1}`))
    await Promise.all(Array.from({ length: 20 }, update))
    expect(await store.run((each) => each.get('a'))).toBe('120')
  }))

test('a commit keeps its client open, and all requests of a transaction have its headers', () =>
  withAccounts(async (cluster, client) => {
    const [{ set, keepOpen }, headers] = [client, { traceparent: 'own' }]
    const writes = new Set<string>()
    let isKept = false
    client.set = (key, value, options) => {
      writes.add(`${String(key).split(':')[1]} ${isKept} ${options?.headers === headers}`)
      return set(key, value, options)
    }
    client.keepOpen = (work) => {
      isKept = true
      return keepOpen(work)
    }
    await cluster.transactions({ headers: {} }, client).run((each) => each.set('a', '1'), { headers })
    expect([...writes]).toEqual(['timestamp false true', 'key true true', 'timestamp true true'])
  }))

test.each([
  [{}, 3_000],
  [{ lockTimeoutMs: 500 }, 500],
  [{ lockTimeoutMs: 0 }, 0],
])('with the options %j, a reader waits %i ms for the lock of a crashed client', (options, waitMs) =>
  withAccounts(async (cluster, client) => {
    const { set } = client
    let writes = 0
    await new Promise<void>((crashed) => {
      client.set = (...args) => (++writes < COMMIT_POINT ? set(...args) : new Promise(() => crashed()))
      void cluster.transactions({}, client).run((each) => transfer(each, 'a', 'b', 30))
    })
    const startMs = cluster.clock.now()
    expect(await cluster.transactions(options).run((each) => each.get('b'), { readOnly: true })).toBe('100')
    expect(cluster.clock.now() - startMs).toSatisfy((ms) => ms >= waitMs && ms < waitMs + 400)
  }),
)

test.each([
  [COMMIT_POINT, [100, 100]],
  [PHASE_TWO, [70, 130]],
])('collectGarbage removes the locks of a client that crashed before write %i', (last, balances) =>
  withAccounts(async (cluster, client) => {
    const { set } = client
    let writes = 0
    await new Promise<void>((crashed) => {
      client.set = (...args) => (++writes < last ? set(...args) : new Promise(() => crashed()))
      void cluster.transactions({}, client).run((each) => transfer(each, 'a', 'b', 30))
    })
    await cluster.transactions().collectGarbage()
    for (const key of ['txn:key:a', 'txn:key:b'])
      expect(decodeRecord(key, cluster.entries.get(key)?.value ?? '')).toMatchObject({ lock: null, decisions: [] })
    expect(await cluster.transactions().run((each) => balancesOf(each, ['a', 'b']))).toEqual(balances)
  }),
)

test.each(['shared', 'own'])('run retries after SnapshotTooOld, until its %s signal aborts', (which) =>
  withAccounts(async (cluster) => {
    const [shared, own] = [new AbortController(), new AbortController()]
    let calls = 0
    const work = () => {
      if (++calls === 3) (which === 'own' ? own : shared).abort()
      throw new SnapshotTooOld(1, 2)
    }
    const running = cluster.transactions({ signal: shared.signal }).run(work, { signal: own.signal })
    expect([await outcomeOf(running), calls]).toEqual(['ABORTED false', 3])
  }),
)

test('retries for one key run in the order of their arrival, and hold up no other key', async () => {
  const clock = new VirtualClock()
  const queue = new RetryQueue(clock)
  const started: string[] = []
  for (const name of ['a1', 'a2', 'a3', 'b1'])
    queue
      .run(name.charAt(0), undefined, async () => {
        started.push(`${name} at ${clock.now()}`)
        await sleep(clock, 10)
        throw new Error('another conflict')
      })
      .catch(() => {})
  await clock.runUntilIdle()
  expect(started).toEqual(['a1 at 0', 'b1 at 0', 'a2 at 10', 'a3 at 20'])
})

test('a retry that hangs holds up the next one for a second, and an aborted retry gives up its place', async () => {
  const clock = new VirtualClock()
  const queue = new RetryQueue(clock)
  const [started, leaving] = [new Map<string, number>(), new AbortController()]
  const signals = { leaves: leaving.signal, aborted: AbortSignal.abort() }
  for (const [name, ms] of Object.entries({ hangs: 1_100, leaves: 0, aborted: 0, next: 500, last: 0 }))
    void queue.run('a', Object(signals)[name], () => sleep(clock, started.set(name, clock.now()) && ms))
  clock.schedule(5, () => leaving.abort())
  await clock.runUntilIdle()
  expect(Object.fromEntries(started)).toEqual({ hangs: 0, aborted: 0, leaves: 5, next: 1_000, last: 1_500 })
})
