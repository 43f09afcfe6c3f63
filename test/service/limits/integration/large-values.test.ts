/** Large hashes and streams in a simulated cluster: moves, work limits, and consumers of a full store. */
import { describe, expect, test } from 'vitest'
import type { Change, Step } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { restore } from '#key-value-service/store/snapshot'
import { usedBytesOf } from '#key-value-service/store/usage'
import { appendTo } from '#streams-and-shards/stream/operations'
import { stream } from '#streams-and-shards/stream/value'
import { askCluster } from '../../ask-cluster.ts'
import { ConfiguredCluster, NODES } from '../../configured-cluster.ts'
import { fieldNames, hset, query, valueTypes } from '../../hashes/hash-node.ts'

const MIB = 2 ** 20
const types = { ...valueTypes, stream }
const OOM = "-OOM command not allowed when used memory > 'maxmemory'."

const start = (maxMemoryBytes = 0) => ConfiguredCluster.start(NODES.map(() => ({ types, maxMemoryBytes })))
const usageOf = (cluster: ConfiguredCluster) => cluster.storage.map((each) => each?.usedBytes ?? 0)

function appends(count: number) {
  const steps: Step[] = Array.from({ length: count }, () => appendTo(fromBinaryString('s'), { a: '1' }))
  return { kind: 'transaction', guards: [], steps, otherwise: [] } as const
}

async function storeFrom(pieces: Iterable<Uint8Array> = []): Promise<Store> {
  const store = new Store(types)
  await restore(
    store,
    (async function* () {
      yield* pieces
    })(),
  )
  return store
}

describe('RENAME', () => {
  test('moves a hash that exceeds a log entry, with its TTL, while a backup keeps the old name', {
    tags: 'exhaustive',
  }, async () => {
    const cluster = await start()
    for (const name of fieldNames(3)) await cluster.update(hset([name, `${name}x`], 'x'.repeat(MIB)))
    await askCluster(cluster, 'EXPIRE h 1000', 'SET g old')
    const backup = cluster.node('a').capture()
    expect(await askCluster(cluster, 'RENAMENX h g', 'RENAME h h', 'RENAME h g', 'HSET g more 1', 'EXISTS h')).toBe(
      ':0|+OK|+OK|:1|:0',
    )
    await cluster.restart('a')
    expect(await askCluster(cluster, 'HLEN g', 'TTL g', 'DBSIZE')).toMatch(/^:7\|:9\d\d\|:1$/)
    expect((await storeFrom(backup)).query(query({ kind: 'length' }))).toEqual({ kind: 'number', number: 6 })
    await askCluster(cluster, 'DEL g')
    expect(usageOf(cluster)).toEqual([0, 0, 0])
  })

  test('moves a stream with its pending entries, and a long string', { tags: 'exhaustive' }, async () => {
    const cluster = await start()
    const long: Change = { kind: 'set', key: fromBinaryString('long'), value: new Uint8Array(100_000) }
    await cluster.update(long)
    await askCluster(cluster, 'XADD s 1-1 a 1', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g ada STREAMS s >')
    expect(await askCluster(cluster, 'RENAME s t', 'XACK t g 1-1', 'TYPE s', 'TYPE t')).toBe('+OK|:1|+none|+stream')
    expect(await askCluster(cluster, 'RENAME long t', 'APPEND t x', 'TYPE t', 'DBSIZE')).toBe('+OK|:100001|+string|:1')
  })

  test('still copies a hash while a node runs the older release', async () => {
    const cluster = await ConfiguredCluster.start([{ types }, { types }, { types, version: 9 }])
    expect(await askCluster(cluster, 'HSET h a 1', 'RENAME h g', 'HGET g a')).toBe(':1|+OK|$1|1')
    expect(await askCluster(cluster, 'XADD s 1-1 a 1', 'RENAME s t')).toMatch(/until every node is upgraded/)
  })
})

describe('consumers of a full store', () => {
  /** With this name, 10,000 pending entries take more than the headroom. */
  const name = 'c'.repeat(1_000)
  const USAGE_MAX = MIB + MIB / 16 + 8 * MIB

  async function fullCluster(): Promise<ConfiguredCluster> {
    const cluster = await start(MIB)
    await askCluster(cluster, 'XGROUP CREATE s g 0 MKSTREAM', 'XGROUP CREATE s other 0')
    await cluster.update(appends(10_000))
    expect(await askCluster(cluster, 'XADD s * a 1')).toBe(OOM)
    return cluster
  }

  test('get fewer entries, then an error, and continue once entries are no longer pending', {
    tags: 'exhaustive',
  }, async () => {
    const cluster = await fullCluster()
    const read = `XREADGROUP GROUP g ${name} STREAMS s >`
    expect(await askCluster(cluster, read)).toMatch(/^\*1\|\*2\|\$1\|s\|\*7\d\d\d\|/)
    expect(await askCluster(cluster, read)).toBe(OOM)
    await cluster.restart('b')
    const [used = 0] = usageOf(cluster)
    expect(usageOf(cluster)).toEqual([used, used, used])
    expect(Math.abs(used - USAGE_MAX)).toBeLessThan(2_000)
    expect(await askCluster(cluster, 'XREADGROUP GROUP other ben NOACK COUNT 1 STREAMS s >')).toMatch(/^\*1\|/)
    expect(await askCluster(cluster, 'XAUTOCLAIM s g ben 0 0 COUNT 5 JUSTID')).toMatch(/^\*3\|.*\|\*5\|/)
    await askCluster(cluster, `XGROUP DELCONSUMER s g ${name}`)
    expect(await askCluster(cluster, read)).toMatch(/^\*1\|\*2\|\$1\|s\|\*2\d\d\d\|/)
  })

  test('cannot pass the headroom by claiming entries under a longer name', { tags: 'exhaustive' }, async () => {
    const cluster = await fullCluster()
    await askCluster(cluster, 'XREADGROUP GROUP g ada STREAMS s >')
    await askCluster(cluster, `XAUTOCLAIM s g ${name.repeat(10)} 0 0 COUNT 10000 JUSTID`)
    for (const used of usageOf(cluster)) expect(used).toBeLessThan(USAGE_MAX + 20_000)
  })

  test('count the same on a replica that loads a snapshot', { tags: 'exhaustive' }, async () => {
    const cluster = await fullCluster()
    await askCluster(
      cluster,
      'XREADGROUP GROUP g ada COUNT 900 STREAMS s >',
      'XAUTOCLAIM s g benjamin 0 0',
      'XGROUP DESTROY s other',
    )
    const store = await storeFrom(cluster.node('a').capture())
    store.apply(0, { kind: 'allow', version: 10 })
    expect(usedBytesOf(store)).toBe(usageOf(cluster)[0])
  })
})

test('a transaction stops delivering entries once it has used its work budget', { tags: 'exhaustive' }, async () => {
  const cluster = await start()
  await askCluster(cluster, 'XGROUP CREATE s g 0 MKSTREAM')
  await cluster.update(appends(30_000))
  const again = ['XGROUP SETID s g 0', 'XREADGROUP GROUP g ada STREAMS s >']
  const replies = await askCluster(cluster, 'MULTI', ...again, ...again, ...again, 'INCR n', 'EXEC')
  expect(replies.split('|*30000|')).toHaveLength(3)
  expect(replies.slice(-100)).toMatch(/\+OK\|-ERR too much work for one transaction[^|]*\|:1$/)
})
