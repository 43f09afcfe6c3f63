import { expect, test } from 'vitest'
import type { Change, Query, Update } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Etcd, Transaction } from '#production/etcd/etcd'
import { Gateway, type Limits } from '#production/etcd/gateway'
import { formatValue, fromText, inText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { EtcdModel } from '../../../10-production/fixtures/etcd-model.ts'

/** A node on an in-memory etcd that responds immediately. It records its requests. */
class Node {
  readonly etcd = new EtcdModel()
  readonly requests: string[] = []
  readonly transactions: Transaction[] = []
  readonly gateway: Gateway
  readonly clock = new VirtualClock()
  nowMs = 1_000
  commit: Etcd['commit'] = async (transaction) => this.etcd.commit(transaction)

  constructor(limits?: Limits) {
    const etcd: Etcd = {
      read: async (wanted, at) => {
        this.requests.push('read')
        return this.etcd.read(wanted, at)
      },
      count: async (range) => {
        this.requests.push('count')
        return this.etcd.count(range)
      },
      commit: (transaction) => {
        this.requests.push('commit')
        this.transactions.push(transaction)
        return this.commit(transaction)
      },
    }
    const options = { etcd, clock: this.clock, random: new Random(1), wallClockMs: () => this.nowMs }
    this.gateway = new Gateway(limits === undefined ? options : { ...options, limits })
  }

  update(...updates: readonly Update[]): Promise<readonly Outcome[]> {
    return Promise.all(updates.map((update) => new Promise<Outcome>((settle) => this.gateway.update(update, settle))))
  }

  /** Runs a query both in order with the updates and as a direct read, and expects the same outcome. */
  async ask(query: Query): Promise<Outcome> {
    const inTurn = await new Promise<Outcome>((settle) => this.gateway.query(query, settle))
    const beside = await new Promise<Outcome>((settle) => this.gateway.read(query, settle))
    expect(formatValue(beside)).toBe(formatValue(inTurn))
    return inTurn
  }
}

const set = (key: string, value = 'x', expiresAfterMs?: number): Extract<Change, { kind: 'set' }> => ({
  kind: 'set',
  key: fromText(key),
  value: fromText(value),
  ...(expiresAfterMs !== undefined && { expiresAfterMs }),
})

test('an unconditional set takes one etcd request, and so does a read', async () => {
  const node = new Node()
  await node.update(set('a'))
  expect(node.requests).toEqual(['commit'])
  await node.update({ kind: 'transaction', guards: [], steps: [{ kind: 'get', key: fromText('a') }], otherwise: [] })
  expect(node.requests.slice(1), 'nothing is written').toEqual(['read'])
})

test('a value that expires immediately deletes the existing key', async () => {
  const node = new Node()
  await node.update(set('a'))
  expect(await node.update(set('a', 'y', 0))).toEqual([{ kind: 'done' }])
  expect(node.etcd.entries.size).toBe(0)
})

test('updates that arrive while a transaction is in flight share the next one', async () => {
  const node = new Node()
  const updates = Array.from({ length: 100 }, (_, at) => set(`${at}`))
  await Promise.all(updates.map((update) => node.update(update)))
  expect(node.transactions.map(({ puts }) => puts.length)).toEqual([100])
})

test('a hot key needs one transaction per change', async () => {
  const node = new Node()
  const add: Update = { kind: 'increment', key: fromText('busy'), by: 1n }
  expect((await node.update(...Array.from({ length: 20 }, () => add))).at(-1)).toEqual({ kind: 'number', number: 20n })
  expect(node.transactions.length).toBe(20)
})

test('changes in one transaction get the same revision, and the next transaction a higher one', async () => {
  const node = new Node()
  const put = (key: string): Update => {
    return {
      kind: 'transaction',
      guards: [],
      steps: [{ kind: 'set', key: fromText(key), value: fromText('x') }],
      otherwise: [],
    }
  }
  const outcomes = await node.update(put('a'), put('b'), put('a'))
  expect(outcomes.map((outcome) => 'revision' in outcome && outcome.revision)).toEqual([2, 2, 3])
})

test('an expired key is absent for clients, even while etcd still has it', async () => {
  const node = new Node()
  await node.update(set('a', 'x', 300))
  expect(await node.ask({ kind: 'get', key: fromText('a') })).toMatchObject({ kind: 'value' })
  node.nowMs += 300
  expect(await node.ask({ kind: 'exists', keys: [fromText('a')] })).toEqual({ kind: 'number', number: 0 })
  expect(await node.update({ ...set('a'), condition: { kind: 'absent' } })).toEqual([{ kind: 'done' }])
})

test('no transaction exceeds etcd’s limits', async () => {
  const node = new Node({ operationsMax: 10, bytesMax: 100 })
  const short = Array.from({ length: 25 }, (_, at) => set(`${at}`))
  const long = Array.from({ length: 4 }, (_, at) => set(`long ${at}`, 'x'.repeat(40)))
  for (const outcome of await node.update(...short, ...long)) expect(outcome).toEqual({ kind: 'done' })
  for (const { puts } of node.transactions) {
    expect(puts.length).toBeLessThanOrEqual(10)
    expect(puts.reduce((sum, { key, value }) => sum + key.length + value.length, 0)).toBeLessThanOrEqual(100)
  }
})

test('an oversized update is rejected with its size, and later updates are applied', async () => {
  const node = new Node({ operationsMax: 10, bytesMax: 100 })
  const keys = Array.from({ length: 11 }, (_, at) => fromText(`${at}`))
  await node.update(...keys.map((key) => set(inText(key))))
  const outcomes = await node.update(set('a', 'x'.repeat(200)), { kind: 'delete', keys }, set('b'))
  expect(outcomes).toEqual([
    { kind: 'not done', reason: 'the transaction needs 203 bytes, but etcd allows 100; split it', isFinal: true },
    { kind: 'not done', reason: 'the transaction needs 11 keys, but etcd allows 10; split it', isFinal: true },
    { kind: 'done' },
  ])
})

test('the size of a transaction includes the keys that it deletes', { tags: 'exhaustive' }, async () => {
  const node = new Node()
  const names = Array.from({ length: 128 }, (_, at) => `${at}`.padEnd(8_000, '.'))
  await node.update(...names.map((name) => set(name)))
  const keys = names.map(fromText)
  const reason = 'the transaction needs 2048512 bytes, but etcd allows 1500000; split it'
  expect(await node.update({ kind: 'delete', keys })).toEqual([{ kind: 'not done', reason, isFinal: true }])
  expect(await node.update({ kind: 'delete', keys: keys.slice(0, 93) })).toEqual([{ kind: 'number', number: 93 }])
})

test('a transaction that counts keys and writes is accepted for up to 127 keys, and rejected with advice for more', async () => {
  const node = new Node()
  await node.update(...Array.from({ length: 127 }, (_, at) => set(`${at}`)))
  const run = (...more: readonly Change[]) =>
    node.update({ kind: 'transaction', guards: [], steps: [{ kind: 'size' }, ...more], otherwise: [] })
  expect(await run(set('a'))).toMatchObject([{ answers: [{ number: 127 }, { kind: 'done' }] }])
  const reason = expect.stringContaining('list or count outside the transaction')
  expect(await run(set('b'))).toEqual([{ kind: 'not done', reason, isFinal: true }])
  expect(await run(), 'without a write there is no limit').toMatchObject([{ answers: [{ number: 128 }] }])
})

test('keys are listed in pages, without expired keys', async () => {
  const node = new Node()
  await node.update(set('a1', 'x', 5), set('a2'), set('a3'), set('b'), set('a4', 'x', 5))
  node.nowMs += 5
  const prefix = fromText('a')
  expect(await node.ask({ kind: 'keys', prefix, limit: 1 })).toEqual({
    kind: 'keys',
    keys: [fromText('a2')],
    next: fromText('a3'),
  })
  expect(await node.ask({ kind: 'keys', prefix, from: fromText('a3'), limit: 1 })).toEqual({
    kind: 'keys',
    keys: [fromText('a3')],
  })
  expect(await node.ask({ kind: 'range', prefix, limit: 5 })).toMatchObject({
    entries: [{ value: fromText('x') }, { value: fromText('x') }],
  })
  expect(await node.ask({ kind: 'size' }), 'as in a store, expired keys count until they are deleted').toMatchObject({
    number: 5,
  })
})

test('a transaction that counts keys is planned again if a key is created concurrently', async () => {
  const node = new Node()
  await node.update(set('a'))
  let isFirst = true
  node.commit = async (transaction) => {
    if (isFirst)
      node.etcd.commit({ compare: [], ranges: [], puts: [{ key: fromText('k/b'), value: fromText('x') }], deletes: [] })
    isFirst = false
    return node.etcd.commit(transaction)
  }
  const steps = [{ kind: 'size' }, set('c')] as const
  const [outcome] = await node.update({ kind: 'transaction', guards: [], steps, otherwise: [] })
  expect(outcome).toMatchObject({ answers: [{ kind: 'number', number: 2 }, { kind: 'done' }] })
})

test('a closed session is deleted from etcd, and its ID is not reused', async () => {
  const node = new Node()
  const [first] = await node.update({ kind: 'openSession' })
  const session = first?.kind === 'number' ? Number(first.number) : 0
  expect(await node.update({ kind: 'closeSession', session }, { kind: 'closeSession', session })).toEqual([
    { kind: 'number', number: 1 },
    { kind: 'number', number: 0 },
  ])
  expect([...node.etcd.entries.keys()]).toEqual(['last session'])
  expect(await node.update({ kind: 'openSession' })).toEqual([{ kind: 'number', number: session + 1 }])
})

test('session IDs are not reused after etcd is restored from an older snapshot', async () => {
  const node = new Node()
  await node.update({ kind: 'openSession' })
  const copied = node.etcd.revision
  const before = await node.update({ kind: 'openSession' })
  node.etcd.restore(copied)
  node.nowMs += 1
  expect(await node.update({ kind: 'openSession' })).not.toEqual(before)
})

test('an update that is queued for five seconds fails as not done, and is never sent', async () => {
  const node = new Node({ operationsMax: 2, bytesMax: 1_000 })
  node.commit = async () => {
    await node.clock.advance(5_000)
    return { kind: 'not done', reason: 'etcd is down' }
  }
  const outcomes = await node.update(...['a', 'b', 'c', 'd', 'e'].map((key) => set(key)))
  expect(outcomes.map((outcome) => 'reason' in outcome && outcome.reason)).toEqual([
    ...['etcd is down', 'etcd is down'],
    ...Array(3).fill('timed out waiting for earlier requests to etcd'),
  ])
  expect(node.transactions).toHaveLength(1)
  node.commit = async (transaction) => node.etcd.commit(transaction)
  expect(await node.update(set('a')), 'a later update').toEqual([{ kind: 'done' }])
})

test('an update fails with the reason while etcd is unreachable, and the next one succeeds', async () => {
  const node = new Node()
  node.commit = () => Promise.reject(new Error('the connection broke'))
  expect(await node.update(set('a')), 'the request may have arrived').toEqual([
    { kind: 'perhaps done', reason: 'the connection broke' },
  ])
  node.commit = async (transaction) => node.etcd.commit(transaction)
  expect(await node.update(set('a'))).toEqual([{ kind: 'done' }])
})
