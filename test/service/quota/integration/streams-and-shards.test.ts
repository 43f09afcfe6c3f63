/** The storage quota with streams and shards, and as clients of real nodes see it. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Cluster } from 'ioredis'
import { expect, onTestFinished, test } from 'vitest'
import type { Change } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { exceedsQuota } from '#key-value-service/store/quota'
import { configure } from '#key-value-service/store/settings'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import { Random } from '#message-passing/random'
import { changeCodec, type StreamChange } from '#streams-and-shards/stream/format'
import { STREAM, stream } from '#streams-and-shards/stream/value'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

const key = fromText('orders')
const [group, consumer] = [fromText('billing'), fromText('ada')]
const stepOf = (change: StreamChange): Change => ({
  kind: 'other',
  key,
  type: STREAM,
  change: changeCodec.encode(change),
})
const append = (length: number): StreamChange => ({ kind: 'append', fields: new Uint8Array(length), isNew: true })

async function copyOf(store: Store): Promise<Store> {
  const copy = new Store({ stream })
  await restore(
    copy,
    (async function* () {
      yield* snapshotChunks(store)
    })(),
  )
  return copy
}

function randomChange(random: Random): StreamChange {
  const ids = Array.from({ length: 3 }, () => ({ ms: 1, seq: random.integer(0, 1_500) }))
  const who = { group, consumer: fromText('c'.repeat(random.integer(1, 5))) }
  const claim = { idleMsMin: 0, isForced: true, isSilent: false }
  const groups = [{ name: group, lastId: { ms: 0, seq: 0 }, consumers: [] }]
  const lastId = { ms: 1, seq: 1_500 }
  const rare: readonly StreamChange[] = [
    { kind: 'trim', lengthMax: 100 },
    { kind: 'deleteGroup', group },
    { kind: 'deleteConsumer', ...who },
    { kind: 'state', lastId, added: 0, deletedId: lastId, trimmedId: lastId, groups },
  ]
  const common: readonly StreamChange[] = [
    { kind: 'createGroup', group, isNew: true, after: { ms: 0, seq: 0 } },
    { kind: 'read', ...who, countMax: 5, isDone: false },
    { kind: 'acknowledge', group, ids },
    { kind: 'delete', ids },
    { kind: 'claim', ...who, ...claim, ids },
    { kind: 'entries', entries: ids.map((id) => ({ id, fields: new Uint8Array(random.integer(0, 50)) })) },
  ]
  const choices = random.chance(0.005) ? rare : common
  return (random.chance(0.5) && choices[random.integer(0, choices.length)]) || append(random.integer(0, 400))
}

gateRuns().each([1, 2, 3])(
  'a replica that loads a snapshot counts the same bytes for a stream (seed %i)',
  async (seed) => {
    const [random, store] = [new Random(seed), new Store({ stream })]
    for (let count = 1; count <= 4_000; count++) {
      store.apply(1, stepOf(randomChange(random)))
      if (count % 500 === 0) expect(usedBytesOf(await copyOf(store)), `after ${count} changes`).toBe(usedBytesOf(store))
    }
    store.apply(1, { kind: 'delete', keys: [key] })
    expect(usedBytesOf(store)).toBe(0)
  },
)

test('a stream fills the store, and consumers can still drain and trim it', () => {
  const store = new Store({ stream })
  configure(store, { quotaBytes: 10_000, types: [STREAM] })
  const isRefused = (change: StreamChange) => exceedsQuota(store, stepOf(change))
  store.apply(1, stepOf(append(10_000)))
  expect([append(1), { kind: 'createGroup', group, isNew: true } as const].map(isRefused)).toEqual([true, true])
  const draining: readonly StreamChange[] = [
    { kind: 'read', group, consumer, countMax: 1, isDone: false },
    { kind: 'acknowledge', group, ids: [] },
    { kind: 'trim', lengthMax: 0 },
  ]
  expect(draining.filter(isRefused)).toEqual([])
  store.apply(1, stepOf({ kind: 'trim', lengthMax: 0 }))
  expect(isRefused(append(1))).toBe(false)
})

test('the shards of a node share --max-memory, and a full shard rejects writes in both protocols', {
  tags: 'exhaustive',
  timeout: 90_000,
}, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorum-quota-'))
  const port = await freePort(1)
  const command = new ClusterCommand(directory, port, ['--nodes=1', '--shards=2', '--max-memory=1mb'])
  onTestFinished(async () => {
    await command.kill()
    await rm(directory, { recursive: true })
  })
  await command.says('In a browser')
  const http = `http://127.0.0.1:${port + 2_000}`
  const metrics = async () => (await fetch(`${http}/metrics`)).text()
  const redis = new Cluster([{ host: '127.0.0.1', port }])
  onTestFinished(() => redis.disconnect())

  // The tag "a" is in shard 1, and "b" in shard 0. A new leader logs the quota between its first write and its second.
  for (const name of ['{a}', '{a}', '{b}', '{b}']) await redis.del(name)
  for (const shard of [0, 1]) expect(await metrics()).toContain(`quorum_storage_quota_bytes{shard="${shard}"} 524288\n`)
  expect(await redis.set('{a}big', 'x'.repeat(600_000))).toBe('OK')
  const oom = /^OOM command not allowed when used memory > 'maxmemory'\.$/
  await expect(redis.set('{a}1', 'x')).rejects.toThrow(oom)
  await expect(redis.mset('{a}1', 'x', '{a}2', 'x')).rejects.toThrow(oom)
  await expect(redis.xadd('{a}stream', '*', 'f', 'v')).rejects.toThrow(oom)
  const response = await fetch(`${http}/keys/%7Ba%7D1`, { method: 'PUT', body: 'x' })
  expect([response.status, await response.json()]).toMatchObject([
    507,
    { type: '/problems/out-of-memory', applied: 'no' },
  ])
  expect(await metrics()).toContain('quorum_storage_used_bytes{shard="1"} 600070\n')
  expect(await redis.info('memory')).toContain('used_memory_dataset:600070\r\nmaxmemory:1048576\r\n')
  expect(await (await fetch(`${http}/cluster`)).json()).toMatchObject({ shards: 2, quotaBytes: 524_288 })
  expect(await redis.set('{b}1', 'x')).toBe('OK')
  expect(await redis.del('{a}big')).toBe(1)
  expect(await redis.set('{a}1', 'x')).toBe('OK')
})
