/**
 * Third-party cluster clients against five nodes with three copies of each shard, so that no node has every key.
 * The tests share one cluster and run in order. Each client stays connected through a failover and a failback.
 */
// @module-tag exhaustive
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { shardOf, slotOf } from '#streams-and-shards/sharding/slots'
import { type ClientLibrary, type ClusterClient, LIBRARIES, REDIS_CLI, redisCli } from '../cluster-clients.ts'
import { NodeSet, retryUntilSuccess } from '../node-set.ts'

const NODES = 5
const SHARDS = 8
/**
 * Not the first node: redis-cli connects to that one, and a bug in redis-py 4.3 keeps it from recovering without it.
 */
const FAILING_NODE = 'e'
const TEST_MS = 120_000

/** One tag for each shard. */
const TAGS = Array.from({ length: SHARDS }, (_, shard) => {
  const candidates = Array.from({ length: 100 }, (_, number) => `{hall${number}}`)
  return candidates.find((tag) => shardOf(slotOf(new TextEncoder().encode(tag)), SHARDS) === shard) ?? ''
})

let nodes: NodeSet
const clients = new Map<ClientLibrary, ClusterClient>()
/** Every key that a test has written. */
const written = new Set<string>()

beforeAll(async () => {
  nodes = await NodeSet.start({ nodeCount: NODES, shards: SHARDS, copies: 3 })
}, TEST_MS)

afterAll(async () => {
  await Promise.all(Array.from(clients.values(), (client) => client.close()))
  await nodes.stop()
}, TEST_MS)

/** Returns the library's client, or skips the test if the library is not installed. */
async function clientOf(library: ClientLibrary, context: TestContext): Promise<ClusterClient> {
  if (library.missing !== undefined) return context.skip(library.missing)
  const client = clients.get(library) ?? (await library.connect(nodes.ports))
  clients.set(library, client)
  return client
}

/** Writes a key in every shard. The writes are idempotent, so the function can be retried. */
async function writeEveryShard(client: ClusterClient, name: string, value: string): Promise<void> {
  for (const tag of TAGS) {
    await client.set(`${tag}:${name}`, value)
    written.add(`${tag}:${name}`)
  }
}

async function expectReadsAndWrites(client: ClusterClient, name: string, phase: string): Promise<void> {
  // The first requests after a failover may fail, until the client has reloaded the slots.
  await retryUntilSuccess(() => writeEveryShard(client, name, phase))
  for (const tag of TAGS) {
    expect(await client.get(`${tag}:${name}`)).toBe(phase)
    const stream = `${tag}:${name}:stream`
    const before = await client.read(stream)
    const id = await client.append(stream)
    written.add(stream)
    expect(await client.read(stream), `XREAD ${stream}`).toEqual([...before, id])
    await client.createGroup(stream, phase)
    expect(await client.readGroup(stream, phase), `XREADGROUP ${stream}`).toEqual([...before, id])
  }
}

/** A scan may return a key twice. */
async function expectCompleteScans(client: ClusterClient): Promise<void> {
  expect(new Set(await client.scan('*')), 'a scan of all keys').toEqual(written)
  const [tag = ''] = TAGS
  const tagged = [...written].filter((key) => key.startsWith(tag))
  expect(new Set(await client.scan(`${tag}:*`)), 'a scan of one hash tag').toEqual(new Set(tagged))
}

function testClusterCheck(masters: number): void {
  test(`redis-cli --cluster check finds every slot and key on ${masters} masters`, {
    timeout: TEST_MS,
  }, async (context) => {
    if (REDIS_CLI.missing !== undefined) return context.skip(REDIS_CLI.missing)
    const check = async () => (await redisCli('--cluster', 'check', `127.0.0.1:${nodes.ports[0]}`)).join('\n')
    await retryUntilSuccess(async () =>
      expect(await check()).toContain(`[OK] ${written.size} keys in ${masters} masters`),
    )
    expect(await check()).toMatch(/All nodes agree about slots configuration.*All 16384 slots covered/s)
  })
}

describe.each([
  { phase: 'before a failover', masters: NODES, enter: async () => {} },
  { phase: 'after a failover', masters: NODES - 1, enter: () => nodes.killNode(FAILING_NODE) },
])('$phase', ({ phase, masters, enter }) => {
  beforeAll(async () => {
    await enter()
    await nodes.untilReady()
  }, TEST_MS)

  for (const library of LIBRARIES) {
    test(`${library.name} reads, writes, scans and counts all keys`, { timeout: TEST_MS }, async (context) => {
      const client = await clientOf(library, context)
      await expectReadsAndWrites(client, library.name, phase)
      await expectCompleteScans(client)
      // On a busy machine, nodes can disagree for a moment about which of them are up.
      await retryUntilSuccess(async () => expect(await client.dbSize(), 'DBSIZE').toBe(written.size))
    })
  }

  testClusterCheck(masters)
})

describe('after the failed node returns', () => {
  beforeAll(async () => {
    await nodes.killNode(FAILING_NODE) // in case the previous tests were filtered out
    nodes.startNode(FAILING_NODE)
    await nodes.untilReady()
  }, TEST_MS)

  testClusterCheck(NODES)

  for (const library of LIBRARIES) {
    test(`${library.name} scans all keys, whether or not it knows that node`, { timeout: TEST_MS }, async (context) => {
      const client = await clientOf(library, context)
      if (client !== undefined) await expectCompleteScans(client)
    })
  }
})
