/** What the sharding extension connects. The node's replicas are fakes. The tag {a} is in shard 1. */
import { afterEach, expect, test, vi } from 'vitest'
import { PeerMultiplexer } from '#key-value-service/peers/multiplexer'
import { VirtualClock } from '#message-passing/virtual-clock'
import { sharding } from '#streams-and-shards/sharding/extension.node'
import { LocalReplicas } from '#streams-and-shards/sharding/local-replicas.node'
import { ShardMap } from '#streams-and-shards/sharding/shard-map'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { PromptService, RespClient } from '../redis/redis-client.ts'

afterEach(() => vi.restoreAllMocks())

function fakeReplica(...members: readonly string[]) {
  const store = new PromptService()
  return {
    ...{ read: store.read.bind(store), query: store.query.bind(store), update: store.update.bind(store) },
    ...{
      members,
      status: { leader: members[0], storage: [{ usedBytes: 0, quotaBytes: 0 }] },
      room: { isClosed: false },
    },
    ...{ start: vi.fn(), stop: vi.fn(), handOver: vi.fn() },
  }
}

/** Starts node a of three, which gets shard 0 of two. `place` moves that shard, as the cluster's leader would. */
async function start() {
  const [clock, own, replica] = [new VirtualClock(), fakeReplica(...'abc'), fakeReplica('a.1')]
  const watches = { stop: vi.fn() }
  const all = new Map([[0, Object({ id: 'a.1', replica, watches })]])
  vi.spyOn(LocalReplicas.prototype, 'all', 'get').mockReturnValue(all)
  vi.spyOn(LocalReplicas.prototype, 'scanDirectories').mockResolvedValue(new Map())
  vi.spyOn(LocalReplicas.prototype, 'startAll').mockResolvedValue()
  const transport = Object.assign(new PeerMultiplexer(), { reaches: () => true })
  const others = { transport, request: async () => ({ status: 200, body: '{"replicas":[],"clients":{}}' }) }
  const addresses = { listen: { host: '0.0.0.0', port: 1 }, members: new Map([['a', { host: 'alpha', port: 2 }]]) }
  const options = { id: 'a', founders: [...'abc'], shards: 2, copies: 1, ...addresses }
  const context = { clock, others, options, atTurnEnd: queueMicrotask, fail: expect.fail }
  const extension = (await sharding.create?.(Object(context), undefined)) ?? expect.unreachable()
  const openReplica = vi.fn((_: { onChanges(): void }) => ({ replica: own }))
  const backend = (await extension.backend?.open(Object({ openReplica }))) ?? expect.unreachable()
  const faultsBefore = await backend.probe?.()
  await Promise.all([backend.start(), clock.advance(0)])
  const place = async (replicas: string[], leaving: string[] = []) => {
    const map = new ShardMap(() => Object(own), vi.fn())
    await map.refresh(0)
    await map.writeShard(0, { replicas, leaving })
    openReplica.mock.lastCall?.[0].onChanges()
    await clock.advance(0)
  }
  const redis = async (line: string) => {
    const client = new RespClient({}, Object(backend.service), { commands: extension.commands })
    client.send(`${line}\r\n`)
    await clock.advance(0)
    return (await client.receive()).trimEnd().replaceAll('\r\n', '|')
  }
  return { extension, backend, clock, own, replica, watches, faultsBefore, place, redis }
}

test('a former master includes the shard in a scan, even if no client asked while it was master', async () => {
  const { place, redis } = await start()
  await redis('SET b 1')
  await place(['b.1', 'a.1'])
  expect([await redis('DBSIZE'), await redis('SCAN 0')]).toEqual([':0', '*2|$1|0|*1|$1|b'])
})

test('a node has the chosen replication factor, and advertises its host instead of a wildcard address', async () => {
  expect(await (await start()).redis('CLUSTER NODES')).toMatch(/ alpha:1@0 myself,master .* 0-8191\n/)
})

test('a node is ready only with the shard map, a leader, and replicas that can serve', async () => {
  const { backend, own, replica, faultsBefore } = await start()
  expect([faultsBefore, await backend.probe?.()]).toEqual([[{ reason: 'this server has no shard map yet' }], []])
  for (const { room } of [own, replica]) room.isClosed = true
  const reason = 'this server is catching up'
  expect(await backend.probe?.()).toEqual([{ reason }, { shard: 0, reason }])
  own.status.leader = undefined
  expect(await backend.probe?.()).toEqual([{ reason: 'this server has no known leader' }])
})

test('a watch needs a hash tag whose shard the node has and is not giving up', async () => {
  const { backend, watches, place } = await start()
  const find = (prefix: string) => backend.feeds?.find(fromText(prefix))
  expect(['b', '{a}', '{b}'].map(find)).toMatchObject([{ status: 400 }, { status: 503 }, watches])
  await place(['b.1', 'a.1'], ['a.1'])
  expect(find('{b}')).toMatchObject({ status: 503 })
})

test('a node accepts the operations that the workers of its peers forward', async () => {
  expect((await start()).extension.peerRoutes).toHaveProperty(['/shards/requests', 'POST'])
})

test('a node that shuts down hands over and stops all of its logs, and ends their watches', async () => {
  const { backend, clock, own, replica, watches } = await start()
  await backend.handOver?.('b')
  await backend.handOver?.()
  backend.feeds?.stop()
  await backend.stop()
  expect(own.handOver.mock.calls).toEqual([['b'], [undefined]])
  for (const each of [replica.handOver, replica.stop, own.stop, watches.stop]) expect(each).toHaveBeenCalledOnce()
  expect(clock.pending).toBe(0)
})

test.each([undefined, 1])('a node whose --shards is %s runs without the extension', async (shards) => {
  expect(await sharding.create?.(Object({ options: { shards } }), undefined)).toBeUndefined()
})
