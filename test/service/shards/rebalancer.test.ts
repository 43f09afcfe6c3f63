/** Shard moves and the removal of nodes. The shards' Raft groups are plain records, which the test changes. */

import { expect, test } from 'vitest'
import { json } from '#key-value-service/http/message'
import type { PeerClient } from '#key-value-service/http/peer-client'
import { PeerMultiplexer } from '#key-value-service/peers/multiplexer'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { ShardReplica } from '#streams-and-shards/sharding/local-shards'
import { sendMoveCommand } from '#streams-and-shards/sharding/move-commands'
import { type NodeReport, PeerStatusPoller } from '#streams-and-shards/sharding/peer-status'
import { type ObservedShard, Rebalancer } from '#streams-and-shards/sharding/rebalancer'
import { findRemovalObstacle, shardsFullWithout } from '#streams-and-shards/sharding/removal-check'
import { nodeOf, type Places, ShardMap } from '#streams-and-shards/sharding/shard-map'
import { ShardedNode, type ShardedNodeOptions } from '#streams-and-shards/sharding/sharded-node'
import { PromptService } from '../redis/redis-client.ts'

/** Parses `abc abd`: one word for each shard, and one letter for each of its nodes. */
function placesOf(shards: string, leavingNodes = ''): Places {
  const placeOf = ([...wanted]: string) => ({ wanted, replicas: wanted.map((node) => `${node}.1`), leaving: [] })
  return { shards: shards.split(' ').map(placeOf), leavingNodes: [...leavingNodes] }
}

function stateOf(members: string, shards: string, down = '', leaving = '') {
  const isUp = (node: string) => !down.includes(node)
  return { places: placesOf(shards, leaving), members: [...members], copies: shards.split(' ')[0]?.length ?? 0, isUp }
}

async function start(members: string, shards: string, down = '') {
  const [clock, store] = [new VirtualClock(), new PromptService()]
  const map = new ShardMap(
    () => store,
    () => {},
  )
  await map.initialize(() => placesOf(shards))
  const groups = map.places.shards.map(({ replicas }) => ({
    leader: replicas[0],
    voters: [...replicas],
    learners: [] as string[], // replica IDs, added by `execute`
  }))
  const steps: string[] = []
  const world = { members: [...members], down, underWay: 0, isLeader: true, deposed: '', steps }
  const replicasOn = (node: string) =>
    groups.flatMap(({ leader, voters, learners }, shard) =>
      [...voters, ...learners]
        .filter((id) => nodeOf(id) === node)
        .map((id) => ({
          ...{ shard, id, voters, learners, retired: [], underWay: world.underWay },
          isLeader: id === leader || id === world.deposed,
          term: id === world.deposed ? 1 : 2,
          isSentAway: map.places.shards[shard]?.leaving.includes(id),
        })),
    )
  const reportOf = (node: string) => (world.down.includes(node) ? undefined : { replicas: replicasOn(node) })
  const rebalancer = new Rebalancer({
    ...{ clock, map, copies: stateOf(members, shards).copies },
    neighbours: { poll: async () => {}, reportOf } as unknown as PeerStatusPoller, // it uses no other method
    isLeader: () => world.isLeader,
    members: () => world.members,
    execute: async (step, { shard }) => {
      const group = groups[shard] ?? expect.fail(`there is no shard ${shard}`)
      world.steps.push(`${shard}: ${step.kind} ${'to' in step ? step.to : step.id}`)
      if (step.kind === 'add') group.learners.push(step.id)
      else if (step.kind === 'hand over') group.leader = step.to
      else group.voters = group.voters.filter((id) => id !== step.id)
    },
    removeNode: async (node) => {
      world.steps.push(`${node} leaves`)
      world.members = world.members.filter((each) => each !== node)
      return undefined
    },
  })
  rebalancer.start()
  const catchUp = () => {
    for (const { voters, learners } of groups) voters.push(...learners.splice(0))
  }
  /** Returns the steps of the next three seconds. */
  const nextSteps = () => clock.advance(3_000).then(() => world.steps.splice(0))
  const remove = async (node: string) => {
    const beganMs = clock.now()
    const removal = rebalancer.decommission(node).then((outcome) => ({ ...outcome, tookMs: clock.now() - beganMs }))
    await clock.advance(4_500)
    return removal
  }
  return { world, map, groups, catchUp, nextSteps, remove }
}

test('two shards move at a time, until a new node has its share', async () => {
  const { world, groups, catchUp, nextSteps } = await start('abc', 'a b c a b c a b c a b c')
  expect(await nextSteps()).toEqual([])
  world.members = [...'abcd']
  const added: number[] = []
  for (let round = 0; round < 3; round++) {
    added.push((await nextSteps()).filter((step) => step.includes('add')).length)
    catchUp()
  }
  expect(added).toEqual([2, 1, 0])
  expect(
    groups
      .flatMap(({ voters }) => voters.map(nodeOf))
      .sort()
      .join(''),
  ).toBe('aaabbbcccddd')
})

test('a move to a node that is down does not hold up the other moves', async () => {
  const { nextSteps } = await start('abc', 'a a a a a a a a a', 'b')
  expect(await nextSteps()).toEqual([expect.stringContaining('add c.1'), expect.stringContaining('add c.1')])
})

test('moves to a node that fails while it catches up do not hold up the other moves', async () => {
  const { world, nextSteps } = await start('abc', 'a a a a a a a a a', 'c')
  expect(await nextSteps()).toEqual([expect.stringContaining('add b.1'), expect.stringContaining('add b.1')])
  world.down = 'b'
  expect(await nextSteps()).toEqual([expect.stringContaining('add c.1'), expect.stringContaining('add c.1')])
})

test('a node leaves only after its replacement has a vote and its requests have finished', async () => {
  const { world, map, catchUp, nextSteps, remove } = await start('abcd', 'abd')
  const outcome = await remove('d')
  expect(outcome).toMatchObject({ kind: 'not done', isUnderWay: true, tookMs: 4_000 })
  expect(outcome).not.toHaveProperty('isBlocked')
  expect([await nextSteps(), map.places.shards[0]?.leaving]).toEqual([['0: add c.1'], []])
  world.underWay = 1
  catchUp()
  expect([await nextSteps(), map.places.shards[0]?.leaving]).toEqual([[], ['d.1']])
  world.underWay = 0
  expect(await remove('d')).toMatchObject({ kind: 'done' })
  expect([world.steps, map.places]).toEqual([['0: remove d.1', 'd leaves'], placesOf('abc')])
})

test('a replica that was redirecting its clients serves them again if it is to stay', async () => {
  const { map, nextSteps } = await start('abc', 'abc')
  await map.writeShard(0, { leaving: ['c.1'] })
  expect([await nextSteps(), map.places]).toEqual([[], placesOf('abc')])
})

test('a removal that cannot finish changes nothing, unless the node is down too', async () => {
  const { world, map, remove } = await start('abcde', 'abc', 'd')
  expect(await remove('c')).toEqual({ kind: 'not done', reason: expect.stringContaining('are down (d)'), tookMs: 0 })
  expect(map.places).toEqual(placesOf('abc'))
  world.down = 'cd'
  expect(await remove('c')).toMatchObject({ isUnderWay: true, isBlocked: true })
  expect(await remove('d'), 'removing the other node clears the obstacle').toMatchObject({ kind: 'done' })
  expect([map.places.leavingNodes, world.steps]).toEqual([['c'], ['0: add e.1', 'd leaves']])
})

test('a node that is down is not removed if its shard has no majority', async () => {
  const { map, remove } = await start('abcde', 'abc', 'bc')
  const reason = expect.stringMatching(/shard 0 cannot move.*Start b, c again.*backup/)
  expect(await remove('c')).toMatchObject({ reason, tookMs: 0 })
  expect(map.places.leavingNodes).toEqual([])
})

test('a node that is down keeps its shards, and leads them again when it is back', async () => {
  const { world, groups, nextSteps } = await start('abcd', 'abc', 'a')
  Object.assign(groups[0] ?? {}, { leader: 'b.1' })
  expect(await nextSteps()).toEqual([])
  Object.assign(world, { down: '', isLeader: false })
  expect(await nextSteps(), 'only the leader of the cluster takes steps').toEqual([])
  Object.assign(world, { isLeader: true, deposed: 'a.1' })
  expect((await nextSteps())[0], 'a leader of an earlier term does not count').toBe('0: hand over a.1')
})

test.each<[string, Parameters<typeof stateOf>, string, string | undefined]>([
  ['all nodes are up', ['abcd', 'abc bcd'], 'c', undefined],
  ['only that node is down', ['abc', 'abc', 'c'], 'c', undefined],
  ['only a shard of other nodes is lost', ['abcde', 'a b c', 'b'], 'a', undefined],
  ['a replica that stays is down', ['abcde', 'abc', 'b'], 'c', undefined],
  [
    'the new replicas would have no majority',
    ['abcdef', 'abc', 'bd'],
    'c',
    'shards of c must move to nodes that are down (b, d)',
  ],
  [
    'its shard has no majority',
    ['abcde', 'cde abc', 'ab'],
    'c',
    'shard 1 cannot move from c: the replicas have no majority (down: a, b)',
  ],
  ['half of the others are down', ['abc', 'abc', 'b'], 'c', 'without c the cluster has no majority (down: b)'],
  ['its shard has nowhere to go', ['abcd', 'abc', 'd'], 'a', 'shards of a must move to nodes that are down (d)'],
  ['all others are leaving', ['abc', 'abc', '', 'ab'], 'c', 'c cannot leave: all other nodes are already leaving'],
])('the obstacle to removing a node is as documented if %s', (_, state, node, reason) => {
  expect(findRemovalObstacle(stateOf(...state), node)?.reason.split('. ')[0]).toBe(reason)
})

test.each([
  [49, 100, []],
  [50, 100, [{ shard: 0, usedBytes: 50, quotaBytes: 50 }]],
  [50, 0, []],
])('a removal forecasts whether a shard with %i bytes fills up on a node with %i', (used, maxMemoryBytes, full) => {
  const reportOf = (node: string) => {
    const replicas = [{ shard: 0, storage: { usedBytes: node === 'a' ? used : 1, quotaBytes: 100 } }]
    // The forecast reads no other field.
    return { maxMemoryBytes: node === 'b' ? maxMemoryBytes : 1_000, replicas } as unknown as NodeReport
  }
  expect(shardsFullWithout(stateOf('abcd', 'abc acd'), 'd', reportOf)).toEqual(full)
})

test('a write to the shard map fails if another node has changed the map', async () => {
  const store = new PromptService()
  const [one, other] = [
    new ShardMap(
      () => store,
      () => {},
    ),
    new ShardMap(
      () => store,
      () => {},
    ),
  ]
  await Promise.all([one.initialize(() => placesOf('a b')), other.initialize(() => placesOf('b a'))])
  expect(other.places).toEqual(placesOf('a b'))
  expect([await one.write(placesOf('a b', 'b')), await other.writeShard(0, { wanted: ['c'] })]).toEqual([true, false])
  await other.refresh(0)
  expect(other.places).toEqual(placesOf('a b', 'b'))
})

test.each([
  [204, ['d start', 'a add']],
  [503, ['d start']],
])('a replica joins its group only if its node has started it (status %i)', async (status, expected) => {
  const sent: string[] = []
  const request = async (node: string, { body }: { body: Uint8Array }) => {
    sent.push(`${node} ${JSON.parse(new TextDecoder().decode(body)).kind}`)
    return { status }
  }
  // The commands need only these fields of the shard.
  const seen = {
    shard: 0,
    report: { id: 'a.1', founders: [], voters: ['a.1'], learners: [] },
  } as unknown as ObservedShard
  // Sending a command uses only `request`.
  const nodes = { own: 'b', execute: async () => undefined, others: { request } as unknown as PeerClient }
  await sendMoveCommand({ kind: 'add', id: 'd.1', node: 'd' }, seen, nodes)
  expect(sent).toEqual(expected)
})

test('a peer counts as down once it is disconnected or silent, but its address stays known', async () => {
  const [clock, clients] = [new VirtualClock(), { host: 'b', port: 1 }]
  const peer = { status: 200, isConnected: true, body: JSON.stringify({ clients }) }
  // The poller uses only these two methods.
  const others = { request: async () => peer, transport: { reaches: () => peer.isConnected } } as unknown as PeerClient
  const poller = new PeerStatusPoller(
    'a',
    clock,
    others,
    () => expect.fail('no peer asks'),
    () => ['a', 'b'],
  )
  poller.start()
  await clock.advance(5_000)
  peer.isConnected = false
  expect(poller.reportOf('b')).toBeUndefined()
  Object.assign(peer, { isConnected: true, status: 503 })
  await clock.advance(1_000)
  expect(poller.reportOf('b')).toEqual({ clients })
  await clock.advance(1_000)
  expect([poller.reportOf('b'), poller.addressOf('b')]).toEqual([undefined, clients])
})

/** Starts node a, whose disk has the shards `stored`. The nodes in `down` do not respond. */
async function startNode(places: Places | undefined, stored: readonly number[], down = '', more = {}) {
  const clock = new VirtualClock()
  const own = Object.assign(new PromptService(), { members: [...'abc'] })
  if (places !== undefined)
    await new ShardMap(
      () => own,
      () => {},
    ).initialize(() => places)
  const all = new Map<number, object>()
  const started: string[] = []
  const local = {
    all,
    scanDirectories: async () => new Map(stored.map((shard) => [shard, { shard, id: 'a.1' }])),
    hasAnyStarted: async () => stored.length > 0,
    startAll: async (wanted: readonly ShardReplica[], mustExist: boolean) => {
      for (const each of wanted) {
        started.push(`${mustExist ? 'open' : 'create'} ${each.shard}`)
        all.set(each.shard, { ...each, replica: Object.assign(new PromptService(), { members: ['a.1'] }) })
      }
    },
  }
  const transport = Object.assign(new PeerMultiplexer(), { reaches: (node: string) => !down.includes(node) })
  const others = { transport, request: async (host: string) => json({ clients: { host, port: 1 }, replicas: [] }) }
  const options = { id: 'a', count: places?.shards.length, clock, local, others, own: () => own, ...more }
  const heartbeats = { clock, start: () => {} }
  // The fakes have the members that a start uses.
  const node = new ShardedNode({ ...options, heartbeats, fail: expect.fail } as unknown as ShardedNodeOptions)
  await Promise.all([node.start(), clock.advance(0)])
  node.refreshServing()
  return { node, started }
}

test('a new node creates its shards, but a node that has run never replaces a lost shard with an empty one', async () => {
  const places = placesOf('a b a')
  expect((await startNode(places, [])).started).toEqual(['create 0', 'create 2'])
  expect((await startNode(places, [0])).started.sort()).toEqual(['open 0', 'open 2'])
})

test.each([
  ['', 'MOVED 5 b:1'],
  ['b', 'MOVED 5 c:1'],
  ['bc', 'CLUSTERDOWN no running node has slot 5'],
])('a replica that is leaving serves nothing, and with the nodes %j down the reply is %s', async (down, asRedis) => {
  const { shards } = placesOf('abc abc')
  const leaving = shards.map((place, shard) => ({ ...place, leaving: shard === 0 ? ['a.1'] : [] }))
  const { node } = await startNode({ shards: leaving, leavingNodes: [] }, [0, 1], down)
  expect([0, 1].map((shard) => node.find(shard) !== undefined)).toEqual([false, true])
  expect(node.redirectFor(5)).toMatchObject({ kind: 'not done', asRedis })
})

test.each([
  [undefined, 'abcde', 3],
  [undefined, 'a', 1],
  [5, 'abcde', 5],
])(
  'with --copies %s, a cluster that the nodes %s found stores each shard %i times',
  async (copies, founders, count) => {
    const { node } = await startNode(undefined, [], '', { count: 2, copies, founders: [...founders] })
    expect(node.places.map(({ replicas }) => replicas.length)).toEqual([count, count])
  },
)
