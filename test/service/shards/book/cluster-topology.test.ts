/** The roles that cluster clients are given, and the shards that their scans cover while those roles change. */
import { describe, expect, test } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Reply } from '#networking/resp/reply'
import { type ClusterView, clusterCommands, redisIdOf } from '#streams-and-shards/sharding/cluster-commands'
import { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { ShardRouter, type Shards } from '#streams-and-shards/sharding/router'
import { initialPlacement } from '#streams-and-shards/sharding/shard-map'
import { shardOf, slotOf } from '#streams-and-shards/sharding/slots'
import { isMaster, nodesFor } from '#streams-and-shards/sharding/topology'
import { PromptService, RespClient } from '../../redis/redis-client.ts'
import { repliesIn } from '../../redis/redis-server.ts'

const SHARDS = 10
const KEYS = Array.from({ length: 100 }, (_, number) => `{seat${number}}:owner`)
const bytes = (text: string) => new TextEncoder().encode(text)
const shardOfKey = (key: string) => shardOf(slotOf(bytes(key)), SHARDS)

type Value = string | number | readonly Value[]
const listOf = (value: Value | undefined): readonly Value[] => (Array.isArray(value) ? value : [])

function plain(reply: Reply | undefined): Value {
  if (reply?.kind === 'array') return reply.items.map(plain)
  if (reply?.kind === 'bytes') return new TextDecoder().decode(reply.bytes)
  if (reply?.kind === 'integer') return Number(reply.value)
  return reply?.kind === 'error' ? `${reply.code} ${reply.text}` : JSON.stringify(reply)
}

type Ask = (command: string) => Promise<Value>

/** The Redis servers of a cluster with three copies of each shard. The copies share one store. */
class Cluster {
  readonly clock = new VirtualClock()
  readonly down = new Set<string>()
  /** Shards that no node has a replica of anymore. */
  readonly movedAway = new Set<number>()
  readonly #stores = Array.from({ length: SHARDS }, () => new PromptService())
  readonly #connectors = new Map<string, () => RespClient>()
  readonly members: readonly string[]

  constructor(members: string, host = '127.0.0.1') {
    this.members = [...members]
    for (const key of KEYS) {
      const set = {
        kind: 'set',
        key: bytes(key),
        value: bytes('ada'),
        condition: undefined,
        expiresAfterMs: undefined,
      } as const
      this.#stores[shardOfKey(key)]?.update(set, () => {})
    }
    for (const id of members) this.#addNode(id, host)
  }

  #addNode(id: string, host: string): void {
    const view: ClusterView = {
      ...{ id, members: this.members, places: initialPlacement(SHARDS, this.members, 3).shards },
      isUp: (node) => !this.down.has(node),
      addressOf: (node) => ({ host, port: 6_380 + this.members.indexOf(node) }),
    }
    const shards: Shards = {
      count: SHARDS,
      find: (shard) =>
        nodesFor(shard, view).includes(id) && !this.movedAway.has(shard) ? this.#stores[shard] : undefined,
      redirectFor: (slot) => ({
        kind: 'not done',
        reason: 'on another node',
        elsewhere: host,
        asRedis: `MOVED ${slot} ${host}:0`,
      }),
      isResponsibleFor: (shard) => isMaster(shard, view),
      atTurnEnd: queueMicrotask,
    }
    const sharded = new ShardRouter(shards, new AdmissionController())
    const service = Object.assign(new PromptService(), {
      update: sharded.update.bind(sharded),
      query: sharded.query.bind(sharded),
      read: sharded.read.bind(sharded),
    })
    const history = new MasterHistory(shards, this.clock)
    history.start()
    const surroundings = { clock: this.clock, commands: clusterCommands(view, history) }
    this.#connectors.set(id, () => new RespClient({}, service, surroundings))
  }

  connect(id: string): Ask {
    const client = this.#connectors.get(id)?.() ?? expect.fail(`there is no node ${id}`)
    return async (command) => plain(repliesIn(await client.ask(`${command}\r\n`))[0])
  }

  connectAll(): readonly Ask[] {
    return this.members.filter((id) => !this.down.has(id)).map((id) => this.connect(id))
  }

  async fail(id: string): Promise<void> {
    this.down.add(id)
    await this.clock.advance(1_000)
  }

  async recover(id: string, thenMs: number): Promise<void> {
    this.down.delete(id)
    await this.clock.advance(thenMs)
  }
}

async function scanPage(ask: Ask, cursor: string, pattern = '*') {
  const reply = await ask(`SCAN ${cursor} MATCH ${pattern} COUNT 3`)
  const [next, keys] = listOf(reply)
  if (next === undefined) throw new Error(String(reply))
  return { next: String(next), keys: listOf(keys).map(String) }
}

async function scanToEnd(ask: Ask, cursor = '0', pattern = '*'): Promise<readonly string[]> {
  const { next, keys } = await scanPage(ask, cursor, pattern)
  return next === '0' ? keys : [...keys, ...(await scanToEnd(ask, next, pattern))]
}

async function scanAll(masters: readonly Ask[], pattern = '*'): Promise<readonly string[]> {
  const keys: string[] = []
  for (const ask of masters) keys.push(...(await scanToEnd(ask, '0', pattern)))
  return keys.sort()
}

/** Every `node role` pair in the three descriptions of the cluster. */
async function rolesSeenBy(ask: Ask): Promise<ReadonlySet<string>> {
  const roles = new Set<string>()
  for (const range of listOf(await ask('CLUSTER SLOTS')))
    for (const [index, node] of listOf(range).slice(2).entries())
      roles.add(`${listOf(node)[2]} ${index === 0 ? 'master' : 'replica'}`)
  for (const shard of listOf(await ask('CLUSTER SHARDS')))
    for (const node of listOf(listOf(shard)[3]).map(listOf)) roles.add(`${node[1]} ${node[node.indexOf('role') + 1]}`)
  for (const line of String(await ask('CLUSTER NODES'))
    .trimEnd()
    .split('\n'))
    roles.add(`${line.split(' ')[0]} ${line.includes('slave') ? 'replica' : 'master'}`)
  return roles
}

describe('all nodes give each node the same single role', () => {
  test.each([
    { name: 'with more nodes than copies', members: 'abcde', down: '', replicas: '' },
    { name: 'with more nodes than copies, after a failover', members: 'abcde', down: 'b', replicas: '' },
    { name: 'when every node has every shard', members: 'abc', down: '', replicas: 'bc' },
    { name: 'when every node has every shard, after a failover', members: 'abc', down: 'a', replicas: 'c' },
  ])('$name', async ({ members, down, replicas }) => {
    const cluster = new Cluster(members)
    for (const id of down) await cluster.fail(id)
    const expected = [...members].map((id) => `${redisIdOf(id)} ${replicas.includes(id) ? 'replica' : 'master'}`)
    for (const ask of cluster.connectAll()) expect(await rolesSeenBy(ask)).toEqual(new Set(expected))
  })
})

test('when every node has every shard, each node counts and scans all keys', async () => {
  for (const ask of new Cluster('abc').connectAll()) {
    expect(await ask('DBSIZE')).toBe(KEYS.length)
    expect(await scanAll([ask])).toEqual(KEYS.toSorted())
  }
})

test('CLUSTER NODES writes an IPv6 address without brackets', async () => {
  expect(await new Cluster('abcde', '::1').connect('a')('CLUSTER NODES')).toContain(' ::1:6381@')
})

test('INFO, HELLO and SELECT show whether the node is in cluster mode', async () => {
  const ask = new Cluster('abc').connect('a')
  expect(await ask('INFO cluster')).toBe('# Cluster\r\ncluster_enabled:1\r\n')
  expect(String(await ask('HELLO 2'))).toContain('mode,cluster')
  expect(await ask('SELECT 1')).toBe('ERR SELECT is not allowed in cluster mode')
  expect(await new RespClient().ask('INFO cluster\r\nHELLO 2\r\n')).toMatch(/cluster_enabled:0.*standalone/s)
})

describe('a scan of the masters that a client knows', () => {
  const LONG_AFTER_MS = 60_100

  test('returns each key once while no master changes', async () => {
    expect(await scanAll(new Cluster('abcde').connectAll())).toEqual(KEYS.toSorted())
  })

  test('finds the keys of a hash tag once, without a redirect, and so does KEYS', async () => {
    const masters = new Cluster('abcde').connectAll()
    expect(await scanAll(masters, '{seat7}:*')).toEqual(['{seat7}:owner'])
    expect((await Promise.all(masters.map((ask) => ask('KEYS {seat7}:*')))).flat()).toEqual(['{seat7}:owner'])
  })

  test('is complete if a failed node returns between two pages', async () => {
    const cluster = new Cluster('abcde')
    await cluster.fail('e')
    const begun = await Promise.all(cluster.connectAll().map(async (ask) => ({ ask, ...(await scanPage(ask, '0')) })))
    await cluster.recover('e', LONG_AFTER_MS)
    const rests = await Promise.all(begun.map(({ ask, next }) => scanToEnd(ask, next)))
    expect([...begun.flatMap(({ keys }) => keys), ...rests.flat()].sort()).toEqual(KEYS.toSorted())
  })

  test('is complete if a failed node returned after the client connected', async () => {
    const cluster = new Cluster('abcde')
    await cluster.fail('e')
    const masters = cluster.connectAll()
    await cluster.recover('e', LONG_AFTER_MS)
    expect(await scanAll(masters)).toEqual(KEYS.toSorted())
  })

  test('is complete if a failed node returned less than a minute before the client connected', async () => {
    const cluster = new Cluster('abcde')
    await cluster.fail('e')
    await cluster.recover('e', 59_900)
    expect(await scanAll([...'abcd'].map((id) => cluster.connect(id)))).toEqual(KEYS.toSorted())
  })

  test('has no duplicates on connections opened more than a minute after a failed node returned', async () => {
    const cluster = new Cluster('abcde')
    await cluster.fail('e')
    await cluster.recover('e', LONG_AFTER_MS)
    expect(await scanAll(cluster.connectAll())).toEqual(KEYS.toSorted())
  })

  test('fails if one of its shards leaves the node', async () => {
    const cluster = new Cluster('abcde')
    const ask = cluster.connect('a')
    const { next, keys } = await scanPage(ask, '0')
    const shard = shardOfKey(keys[0] ?? '')
    cluster.movedAway.add(shard)
    await expect(scanPage(ask, next)).rejects.toThrow(`invalid cursor: shard ${shard} moved to another node`)
  })
})

test('the epoch of a node changes exactly when the node gains or loses shards', async () => {
  const cluster = new Cluster('abcde')
  const survivors = [...'abcd'].map((id) => cluster.connect(id))
  const stateOf = async (ask: Ask) => ({
    epoch: Number(/cluster_my_epoch:(\d+)/.exec(String(await ask('CLUSTER INFO')))?.[1]),
    keys: await ask('DBSIZE'),
  })
  const before = await Promise.all(survivors.map(stateOf))
  await cluster.fail('e')
  const after = await Promise.all(survivors.map(stateOf))
  const gained = after.map(({ keys }, node) => keys !== before[node]?.keys)
  expect(gained).toContain(true)
  expect(after.map(({ epoch }, node) => epoch > (before[node]?.epoch ?? 0))).toEqual(gained)
})

test('READONLY and READWRITE return OK, and CLUSTER MYID names the node', async () => {
  const ask = new Cluster('abc').connect('b')
  for (const command of ['READONLY', 'READWRITE']) expect(await ask(command)).toContain('"OK"')
  expect(await ask('CLUSTER NODES')).toContain(
    `${await ask('CLUSTER MYID')} 127.0.0.1:6381@0 myself,slave ${redisIdOf('a')}`,
  )
})

test('when every node has every shard, the master of all slots is the node whose name sorts first', async () => {
  const ask = new Cluster('cab').connect('c')
  const nodes = [...'abc'].map((id) => ['127.0.0.1', 6_380 + 'cab'.indexOf(id), redisIdOf(id), []])
  expect(await ask('CLUSTER SLOTS')).toEqual([[0, 16_383, ...nodes]])
  expect(String(await ask('CLUSTER SHARDS'))).toMatch(
    /^slots,0,16383,nodes,id,\w+,port,6381,ip,127.0.0.1,.*health,online/,
  )
})

test('the master of a slot is the first of its shard’s nodes that is up', async () => {
  const cluster = new Cluster('abcde')
  const ask = cluster.connect('a')
  for (const id of initialPlacement(SHARDS, cluster.members, 3).shards[0]?.wanted ?? []) {
    expect(listOf(await ask('CLUSTER SLOTS'))[0]).toEqual([
      0,
      expect.any(Number),
      expect.arrayContaining([redisIdOf(id)]),
    ])
    await cluster.fail(id)
    expect(await ask('CLUSTER NODES')).toMatch(new RegExp(`^${redisIdOf(id)} .*,fail .* disconnected$`, 'm'))
  }
  expect(await ask('CLUSTER INFO')).toMatch(/cluster_state:fail.*cluster_known_nodes:5\r/s)
})

test.each(['FLUSHALL', 'FLUSHDB'])('%s deletes exactly the keys that SCAN returns on that node', async (command) => {
  const cluster = new Cluster('abcde')
  await cluster.fail('e')
  await cluster.recover('e', 0)
  let left: readonly string[] = KEYS.toSorted()
  for (const ask of cluster.connectAll()) {
    const scanned = await scanToEnd(ask)
    await ask(command)
    left = left.filter((key) => !scanned.includes(key))
    expect((await Promise.all(cluster.connectAll().map((each) => each('KEYS *')))).flat().sort()).toEqual(left)
  }
  expect(left).toEqual([])
})
