/** What a sharded node asks of its replicas, and reports about them. The replicas only record the calls. */
import { expect, test, vi } from 'vitest'
import type { HttpResponse } from '#key-value-service/http/message'
import type { Routes } from '#key-value-service/http/route'
import { PeerMultiplexer } from '#key-value-service/peers/multiplexer'
import type { OutcomeCallback } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ShardedBackups } from '#streams-and-shards/sharding/backup'
import { ShardMap } from '#streams-and-shards/sharding/shard-map'
import { ShardedNode } from '#streams-and-shards/sharding/sharded-node'
import { PromptService } from '../redis/redis-client.ts'

function fakeReplica(role: string, members: readonly string[]) {
  const storage = [{ usedBytes: 5, quotaBytes: 9 }]
  const changeMembers = vi.fn((_: unknown, settle: OutcomeCallback) => settle({ kind: 'not done', reason: 'is busy' }))
  const status = { role, members, storage, keys: { count: 3, expiring: 1 } }
  return { status, members, changeMembers, requestsInFlight: 2, hasQuorum: true, handOver: vi.fn(), stop: vi.fn() }
}

/** Node a leads shard 0, and is leaving shard 1. It was joining shard 2, and was removed from shard 3. */
async function setUp() {
  const clock = new VirtualClock()
  const store = new PromptService()
  const placeOf = (replicas: string[], leaving: string[] = []) => ({ wanted: [], replicas, leaving })
  const shards = [placeOf(['a.1', 'b.1']), placeOf(['c.1', 'a.1'], ['a.1']), placeOf(['b.1']), placeOf(['a.1'])]
  await new ShardMap(() => store, vi.fn()).initialize(() => ({ shards, leavingNodes: [] }))
  const own = { ...fakeReplica('leader', [...'abc']), read: vi.fn(store.read.bind(store)) }
  const [leading, leaving] = [fakeReplica('leader', ['a.1', 'b.1']), fakeReplica('follower', ['c.1', 'a.1'])]
  const local = {
    all: new Map([leading, leaving].map((replica, shard) => [shard, { shard, id: 'a.1', replica }])),
    maxMemoryBytes: 18,
    scanDirectories: async () => new Map([0, 1, 2, 3].map((shard) => [shard, shard < 3 ? { shard } : undefined])),
    hasAnyStarted: async (shards: Iterable<number>) => [...shards].some((shard) => shard < 2),
    startAll: vi.fn(),
    join: vi.fn(),
  }
  const transport = Object.assign(new PeerMultiplexer(), { reaches: (node: string): boolean => node === 'c' })
  const others = { transport, request: async () => ({ status: 200, body: '{"replicas":[],"clients":{}}' }) }
  const heartbeats = { clock, start: vi.fn(), stop: vi.fn() }
  const options = { id: 'a', count: 4, clock, local, others, heartbeats, own: () => own, fail: expect.fail }
  const node = new ShardedNode(Object({ ...options, clients: { host: 'a', port: 1 } }))
  const start = () => Promise.all([node.start(), clock.advance(0)])
  return { node, clock, own, leading, leaving, local, transport, start }
}

function ask(routes: Routes, method: 'GET' | 'POST', path: string, body?: object): Promise<HttpResponse> {
  const call = { query: '', body: new TextEncoder().encode(JSON.stringify(body)) }
  return new Promise((resolve) => routes[path]?.[method]?.(Object(call), resolve))
}

test('a node has a quorum if a shard with requests in flight has one, or else if the cluster has one', async () => {
  const { node, own, leading, leaving } = await setUp()
  leading.hasQuorum = false
  expect(node.hasQuorum).toBe(true)
  leaving.requestsInFlight = 0
  expect(node.hasQuorum).toBe(false)
  leading.requestsInFlight = 0
  expect(node.hasQuorum).toBe(true)
  own.hasQuorum = false
  expect(node.hasQuorum).toBe(false)
})

test('a restart resumes a replica that was joining, and does not take a removed replica for a lost one', async () => {
  const { local, start } = await setUp()
  await start()
  expect(local.startAll.mock.calls.flatMap(([wanted]) => wanted)).toEqual([{ shard: 0 }, { shard: 1 }])
  expect(local.join.mock.calls).toEqual([[{ shard: 2 }, ['b.1']]])
})

test('a node reports the storage and requests of all its replicas, but counts keys only as their master', async () => {
  const { node, start } = await setUp()
  await start()
  expect(node.status).toMatchObject({ keys: { count: 3, expiring: 1 }, storage: [{ shard: 0 }, { shard: 1 }] })
  expect(JSON.parse(String((await ask(node.peerRoutes, 'GET', '/shards/here')).body))).toMatchObject({
    maxMemoryBytes: 18,
    replicas: [
      { isLeader: true, isSentAway: false, storage: { usedBytes: 5 } },
      { isLeader: false, isSentAway: true, underWay: 2 },
    ],
  })
})

test('a node without the shard map answers for every shard, and reads the map until that succeeds', async () => {
  const { node, own, clock } = await setUp()
  expect(node.isResponsibleFor(2)).toBe(true)
  own.read.mockImplementationOnce((_, settle) => settle({ kind: 'not done', reason: 'no leader' }))
  node.refreshMap()
  await clock.advance(0)
  expect(node.isResponsibleFor(2)).toBe(false)
})

test('a node hands over every log that the successor has, and stops every replica', async () => {
  const { node, own, leading, leaving } = await setUp()
  await node.handOver('b')
  await node.handOver()
  await node.stop()
  const successors = [own, leading, leaving].map(({ handOver }) => handOver.mock.calls.map(([to]) => to))
  expect(successors).toEqual([['b', undefined], ['b.1', undefined], [undefined]])
  for (const { stop } of [leading, leaving]) expect(stop).toHaveBeenCalledOnce()
})

test('a new member, and a removal that a follower receives, go to the cluster’s own log', async () => {
  const { node, own } = await setUp()
  const [settle, seen] = [vi.fn(), { members: [...'abc'], learners: [] }]
  const changes = [
    { kind: 'add', id: 'd', address: 'd:1' },
    { kind: 'remove', id: 'b' },
  ] as const
  node.changeMembers(changes[0], settle, seen)
  own.status.role = 'follower'
  node.changeMembers(changes[1], settle, seen)
  expect(own.changeMembers.mock.calls).toEqual(changes.map((change) => [change, settle, seen]))
})

test('only a shard’s leader changes its members, on the condition that the rebalancer saw, and reports a refusal', async () => {
  const { node, leading, leaving, local } = await setUp()
  const seen = { members: ['a.1'], learners: [] }
  const send = (order: object) => ask(node.peerRoutes, 'POST', '/shards/orders', { id: 'b.1', ...order })
  local.join.mockRejectedValue('the disk is full')
  expect([
    await send({ kind: 'remove', shard: 0, seen }),
    await send({ kind: 'remove', shard: 1, seen }),
    await send({ kind: 'start', shard: 2, founders: [], voters: [] }),
  ]).toMatchObject(
    ['is busy', 'not the leader', 'the disk is full'].map((why) => ({
      status: 503,
      body: expect.stringContaining(why),
    })),
  )
  expect(leading.changeMembers.mock.calls).toEqual([[{ kind: 'remove', id: 'b.1' }, expect.any(Function), seen]])
  expect(leaving.changeMembers).not.toHaveBeenCalled()
})

test.each([
  ['the shard map cannot be read', 'read', Infinity, 'not done', 'cannot read the shard map'],
  ['its write is not confirmed', 'update', Infinity, 'perhaps done', 'not confirmed in time'],
  ['its write is not confirmed, and the majority is then lost', 'update', 100, 'perhaps done', 'no majority'],
  ['its write is rejected, and the majority is then lost', 'update', 100, 'not done', 'no majority'],
] as const)('a removal says whether it may still happen if %s', async (_, method, upMs, kind, reason) => {
  const { node, own, clock, transport, start } = await setUp()
  await start()
  const fail = (_: unknown, settle: OutcomeCallback) => settle({ kind, reason: 'no majority' })
  Object.assign(own, { [method]: fail })
  transport.reaches = () => clock.now() < upMs
  const settle = vi.fn()
  node.changeMembers({ kind: 'remove', id: 'b' }, settle)
  await clock.advance(method === 'read' ? 0 : 4_000)
  expect(settle.mock.calls).toEqual([[{ kind, reason: expect.stringContaining(reason) }]])
  expect(own.changeMembers).not.toHaveBeenCalled()
})

/** Backs up two local shards. `canPause` says whether each attempt finds the second shard's leader in place. */
async function backUp(canPause: readonly boolean[], isCommitted = true) {
  const clock = new VirtualClock()
  const [attempts, pauses] = [[...canPause], new Set<object>()]
  const replicas = [9, 4].map((revision, shard) => {
    const machine = { appliedTerm: 1, appliedIndex: 5, observers: new Set(), store: { revision }, capture: () => [] }
    const resume = () => {
      if (isCommitted) for (const observe of machine.observers) Object(observe)({ term: 1, index: 6 })
      return true
    }
    const begin = () => {
      if (shard === 1 && !attempts.shift()) return undefined
      const pause = { end: { term: 1, index: 5 }, resume, cancel: (): void => void pauses.delete(pause) }
      pauses.add(pause)
      return pause
    }
    return { status: { leader: 'a.1' }, observed: () => machine, writePause: { begin } }
  })
  const options = { id: 'a', clock, count: 2, find: (shard: number) => replicas[shard], nodeWith: () => 'a' }
  const [response] = await Promise.all([new ShardedBackups(Object(options)).take(), clock.runUntilIdle()])
  return { response, pauses }
}

test('a backup outlasts a change of leader, has the highest revision, and releases its shards if the client leaves', async () => {
  const { response, pauses } = await backUp([false, true])
  expect([response, pauses.size]).toMatchObject([{ status: 200, headers: { revision: '9' } }, 2])
  for await (const _ of Object(response.body).pieces) break
  expect(pauses.size).toBe(0)
})

test.each([
  ['cannot pause', [], true],
  ['does not commit its pending writes', [true], false],
])('a backup fails and releases all shards if one of them %s', async (_, canPause, isCommitted) => {
  const { response, pauses } = await backUp(canPause, isCommitted)
  expect([response.status, pauses.size]).toEqual([503, 0])
})
