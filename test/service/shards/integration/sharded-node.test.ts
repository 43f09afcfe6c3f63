/** Simulates sharded nodes whose clients increment keys while shards move and nodes fail. */

import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import { httpApi } from '#key-value-service/http/api'
import type { HttpResponse } from '#key-value-service/http/message'
import type { LogOperation } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { constant, exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import type { ServerId } from '#raft/core/messages'
import { nodeOf } from '#streams-and-shards/sharding/shard-map'
import { simulated } from '../../../harness/simulated.ts'
import { summarizeResponse } from '../../http/http-client.ts'
import { ShardedWorld } from '../sharded-world.ts'

const KEYS = Array.from({ length: 12 }, (_, at) => new TextEncoder().encode(`seat ${at}`))
const SHARDS = 4
const JOINS_MS = 2_000

/** `SEEDS=10` runs ten times as many seeds. */
const SEEDS = 2 * Number(process.env.SEEDS ?? 1)

/** The outcomes of the increments of one key. */
class Count {
  asked = 0
  confirmed = 0
  refused = 0

  /** The highest possible value: an increment without a response may have been applied. */
  get most(): number {
    return this.asked - this.refused
  }
}

/** Repeatedly increments keys through arbitrary nodes, and follows redirects. */
function countOn(
  simulation: Simulation<Segment>,
  world: ShardedWorld,
  nodes: readonly ServerId[],
  endMs: number,
): readonly Count[] {
  const counts = KEYS.map(() => new Count())
  const ask = (at: number, id: ServerId, hops = 0) => {
    const [key, count] = [KEYS[at], counts[at]]
    const node = world.node(id)
    if (key === undefined || count === undefined || node === undefined) return
    count.asked += 1
    node.update({ kind: 'increment', key, by: 1n }, (outcome: Outcome) => {
      if (outcome.kind === 'number') count.confirmed += 1
      if (outcome.kind !== 'not done') return
      count.refused += 1
      const { elsewhere } = outcome
      if (elsewhere !== undefined && hops < 3) simulation.at(simulation.nowMs + 1, () => ask(at, elsewhere, hops + 1))
    })
  }
  for (let atMs = 1_000; atMs < endMs; atMs += 7)
    simulation.at(atMs, () => ask(atMs % KEYS.length, nodes[(atMs * 31) % nodes.length] ?? ''))
  return counts
}

test(
  'increments apply once while shards move to a new node and any node may crash',
  { tags: 'exhaustive', timeout: SEEDS * 30_000 },
  () =>
    simulated<Segment>(
      {
        hosts: 4,
        durationMs: 12_000,
        calmMs: 6_000,
        seeds: SEEDS,
        shrinkRunsMax: 0,
        copy: (segment) => segment, // segments are never modified
        inWords: formatPeerMessage,
        link: { latencyMs: exponential(1) },
        faults: { crash: 3, pause: 1, partition: 1 },
      },
      async (simulation, hosts) => {
        const founders = hosts.slice(0, 3)
        const [joining = ''] = hosts.slice(3)
        const world = new ShardedWorld(simulation, founders, SHARDS, 3)
        const counts = countOn(simulation, world, hosts, 10_000)
        world.service.join(joining) // the node waits until it is added
        const letIn = () => {
          const leader = world.service.running.find(({ status }) => status.role === 'leader')
          const isIn = leader?.status.members.includes(joining)
          if (!isIn) leader?.changeMembers({ kind: 'add', id: joining, address: `${joining}:7000` }, () => {})
          if (!isIn) simulation.at(simulation.nowMs + 500, letIn)
        }
        simulation.at(JOINS_MS, letIn)
        await simulation.run(14_000)
        const node = founders.map((id) => world.node(id)).find((each) => each !== undefined)
        const places = node?.places ?? []
        expect(
          places.flatMap(({ replicas }) => replicas.map(nodeOf)),
          'shards have moved',
        ).toContain(joining)
        for (const [at, key] of KEYS.entries()) {
          const { confirmed = 0, most = 0 } = counts[at] ?? {}
          let value = -1
          for (const id of hosts)
            world.node(id)?.query({ kind: 'get', key }, (outcome) => {
              if (outcome.kind === 'value') value = Number(new TextDecoder().decode(outcome.value))
            })
          await simulation.run(simulation.nowMs + 500)
          expect(value, 'no acknowledged increment is lost').toBeGreaterThanOrEqual(confirmed)
          expect(value, 'no increment is applied twice').toBeLessThanOrEqual(most)
          expect(confirmed, 'most increments were acknowledged').toBeGreaterThan(20)
        }
      },
    ),
)

test('with one link cut, a node still reaches all shards for key listings and sessions', async () => {
  const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(1) } })
  const world = new ShardedWorld(simulation, ['a', 'b', 'c', 'd', 'e'], 5, 3)
  await simulation.run(3_000)
  const ask = async (method: string, target: string, headers = {}) => {
    const json = { host: 'localhost', 'content-type': 'application/json' }
    const accepted = world.accepts.get('a')?.({ method, target, headers: { ...json, ...headers } })
    const answered = new Promise<HttpResponse>((resolve) => {
      if (accepted?.kind === 'taken') accepted.finish(new Uint8Array(0), resolve)
    })
    await simulation.run(simulation.nowMs + 100)
    return summarizeResponse(await answered)
  }
  for (const id of world.service.members) world.node(id)?.refreshServing() // the shards have leaders by now
  simulation.network.partition(['a'], ['b'])
  await simulation.run(6_000)
  const [, { session }] = (await ask('POST', '/sessions')) as [status: number, { session: number }] // the route's shape
  const names = Array.from({ length: 20 }, (_, at) => `seat${at + 10}`)
  for (const [at, name] of names.entries()) {
    const [status] = await ask('PUT', `/keys/${name}`, {
      session: `${session};serial=${at + 1};first-open=${at + 1}`,
    })
    expect(status, `the shard of ${name} knows the session`).toBeLessThan(300)
  }
  const [, { keys }] = (await ask('GET', '/keys')) as [status: number, { keys: { key: string }[] }] // the route's shape
  expect(keys.map(({ key }) => key)).toEqual(names)
})

/** Starts a cluster with two shards of `copies` replicas each, and returns a client of node `a`. */
async function clientOfOne(copies: number) {
  const simulation = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(1) } })
  const world = new ShardedWorld(simulation, ['a', 'b', 'c'], 2, copies)
  await simulation.run(3_000)
  const node = world.node('a') ?? expect.fail('node a is not running')
  node.refreshServing() // the shards have leaders by now
  const accept = httpApi(node, { listensAs: 'localhost', pid: 1 }, node.routes)
  const ask = async (method: string, target: string) => {
    const accepted = accept({ method, target, headers: { host: 'localhost', 'content-type': 'application/json' } })
    const answered = new Promise<HttpResponse>((resolve) => {
      if (accepted.kind === 'refused') resolve(accepted.response)
      else accepted.finish(new Uint8Array(0), resolve)
    })
    await simulation.run(simulation.nowMs + 500)
    return summarizeResponse(await answered)
  }
  /** Sends an update to the cluster's store, which assigns session IDs, or to this node's shards. */
  const update = async (store: 'cluster' | 'shards', command: LogOperation) => {
    const settled = new Promise<Outcome>((resolve) =>
      store === 'cluster' ? node.own.update(command, resolve) : node.update(command, resolve),
    )
    await simulation.run(simulation.nowMs + 500)
    return settled
  }
  return { ask, update }
}

test('closing a session also removes it from the store that assigned its ID', async () => {
  const { ask, update } = await clientOfOne(3)
  const [, { session }] = (await ask('POST', '/sessions')) as [status: number, { session: number }] // the route's shape
  expect(await ask('DELETE', `/sessions/${session}`)).toEqual([204, ''])
  const again = await update('cluster', { kind: 'closeSession', session })
  expect(again, 'the session is already closed').toEqual({ kind: 'number', number: 0 })
  expect((await ask('DELETE', `/sessions/${session}`))[0]).toBe(410)
})

test('a session that could not be opened in all shards is removed from all of them', async () => {
  const { ask, update } = await clientOfOne(1)
  expect((await ask('POST', '/sessions'))[0], 'the other shard is on an unreachable node').toBe(503)
  const next = await update('cluster', { kind: 'openSession' })
  const session = next.kind === 'number' ? Number(next.number) - 1 : expect.fail(next.kind)
  for (const store of ['cluster', 'shards'] as const) {
    expect(await update(store, { kind: 'closeSession', session }), store).toEqual({ kind: 'number', number: 0 })
  }
})
