/**
 * Keys, sessions, worker leases and leader leases expire on time in a whole cluster, whether its nodes run or are all
 * stopped.
 */
import { describe, expect, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import type { Replica } from '#key-value-service/replica/replica'
import type { Outcome } from '#key-value-service/service'
import { SESSION_MS } from '#key-value-service/session'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { VirtualClock } from '#message-passing/virtual-clock'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { Leases } from '#streams-and-shards/workers/leases'
import { retryingClient } from '#streams-and-shards/workers/retrying-client'
import { ANSWER_MS, SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { fromText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'

const SERVERS = ['a', 'b', 'c']
const ELECTION_MS = 1_000
const LIFETIME_MS = 20_000
/** How long before or after a deadline the tests check. The margin covers an election. */
const MARGIN_MS = 3_000
const key = fromText('key')

class Cluster {
  readonly world = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(2) } })
  readonly service: SimulatedService

  constructor(logBytesMin?: number) {
    this.service = new SimulatedService(this.world, SERVERS, logBytesMin)
    this.service.adapt = (options) => ({ ...options, leases: true })
  }

  get leader(): Replica {
    const leaders = this.service.running.filter(({ status }) => status.role === 'leader')
    return leaders.toSorted((one, other) => other.status.term - one.status.term)[0] ?? expect.fail('there is no leader')
  }

  async run(ms: number): Promise<void> {
    await this.world.run(this.world.nowMs + ms)
  }

  /** Stops all nodes for `ms`, and then waits for an election. */
  async outage(ms: number): Promise<void> {
    for (const id of SERVERS) this.world.crash(id)
    await this.run(ms)
    for (const id of SERVERS) this.world.restart(id)
    await this.run(ELECTION_MS)
  }

  /** Runs the simulation until the request has a response. */
  async ask<T>(send: (settle: (answer: T) => void) => void): Promise<T> {
    const answers: T[] = []
    send((answer) => answers.push(answer))
    for (let ms = 0; answers.length === 0 && ms < 2 * ANSWER_MS; ms += 10) await this.run(10)
    return answers[0] ?? expect.fail('the request got no response')
  }

  update(update: Update): Promise<Outcome> {
    return this.ask((settle) => this.leader.update(update, settle))
  }

  set(value: string, expiresAfterMs?: number, name: Uint8Array = key): Promise<Outcome> {
    return this.update({ kind: 'set', key: name, value: fromText(value), condition: undefined, expiresAfterMs })
  }

  read(node: Replica = this.leader): Promise<Outcome> {
    return this.ask((settle) => node.read({ kind: 'get', key }, settle))
  }
}

/** Creates something that expires, and returns a check of whether it still exists. */
type Create = (cluster: Cluster) => Promise<() => Promise<boolean>>

const createKey: Create = async (cluster) => {
  await cluster.set('value', LIFETIME_MS)
  return async () => {
    const kinds = new Set<string>()
    for (const node of cluster.service.running) kinds.add((await cluster.read(node)).kind)
    expect([...kinds], 'all nodes agree').toEqual([expect.stringMatching(/^(value|absent)$/)])
    return kinds.has('value')
  }
}

const createWorkerLease: Create = async (cluster) => {
  const keys = retryingClient(new VirtualClock(), () => cluster.leader)
  const take = (worker: string) =>
    cluster.ask<boolean>((settle) => void new Leases(keys, 'billing', worker, LIFETIME_MS).take(0).then(settle))
  expect(await take('first')).toBe(true)
  return async () => !(await take('second'))
}

/**
 * An outage first uses up all but `LIFETIME_MS` of the session's hour, which would take long to simulate with running
 * nodes.
 */
const createSession: Create = async (cluster) => {
  const opened = await cluster.update({ kind: 'openSession' })
  const session = opened.kind === 'number' ? Number(opened.number) : expect.fail(opened.kind)
  await cluster.outage(SESSION_MS - LIFETIME_MS - ELECTION_MS)
  return async () => {
    const write = { kind: 'delete', keys: [key] } as const
    const outcome = await cluster.update({ kind: 'inSession', session, serial: 1, firstOpen: 1, write })
    if (outcome.kind !== 'number') expect(outcome).toEqual({ kind: 'refused', reason: 'no session' })
    return outcome.kind === 'number'
  }
}

describe.each([
  ['a key with a TTL', createKey],
  ['a worker lease', createWorkerLease],
  ['a session', createSession],
])('%s', (_, create) => {
  test.each([
    [true, LIFETIME_MS - MARGIN_MS],
    [false, LIFETIME_MS + MARGIN_MS],
  ])('exists (%s) after the nodes have run for %i ms', { tags: 'exhaustive' }, async (expected, ms) => {
    const cluster = new Cluster()
    await cluster.run(ELECTION_MS)
    const exists = await create(cluster)
    await cluster.run(ms)
    expect(await exists()).toBe(expected)
  })

  gateRuns('snapshot').describe.each([
    ['the log', undefined],
    ['a snapshot', 100],
  ])('restored from %s', (_, logBytesMin) => {
    test.each([
      ['survives an outage that ends before its deadline', LIFETIME_MS - MARGIN_MS, 0, true],
      ['is gone after an outage that ends after its deadline', LIFETIME_MS + MARGIN_MS, 0, false],
      ['keeps its deadline across an outage', LIFETIME_MS - MARGIN_MS, 2 * MARGIN_MS, false],
    ])('%s', async (_, outageMs, runningMs, expected) => {
      const cluster = new Cluster(logBytesMin)
      await cluster.run(ELECTION_MS)
      const exists = await create(cluster)
      for (let count = 0; count < 10; count++) await cluster.set('fills the log', undefined, fromText('other'))
      await cluster.outage(outageMs)
      expect(cluster.service.snapshotsFound > 0).toBe(logBytesMin !== undefined)
      await cluster.run(runningMs)
      expect(await exists()).toBe(expected)
    })
  })
})

describe('a leader lease', () => {
  /** Starts a cluster with a value, and isolates its leader while the lease still holds. */
  async function isolateLeader(): Promise<{ cluster: Cluster; isolated: Replica }> {
    const cluster = new Cluster()
    await cluster.run(ELECTION_MS)
    await cluster.set('old')
    await cluster.read()
    const isolated = cluster.leader
    const { id } = isolated.status
    cluster.world.network.partition(
      [id],
      SERVERS.filter((other) => other !== id),
    )
    expect(await cluster.read(isolated), 'the leader serves the read from its lease').toMatchObject({ kind: 'value' })
    return { cluster, isolated }
  }

  test('expires while the leader is cut off', async () => {
    const { cluster, isolated } = await isolateLeader()
    await cluster.run(150)
    expect(await cluster.read(isolated)).toMatchObject({ kind: 'not done' })
  })

  test('expires while the leader is frozen and another node takes over', async () => {
    const { cluster, isolated } = await isolateLeader()
    cluster.world.pause(isolated.status.id)
    await cluster.run(ELECTION_MS)
    expect(await cluster.set('new')).toEqual({ kind: 'done' })
    cluster.world.resume(isolated.status.id)
    expect(await cluster.read(isolated)).toMatchObject({ kind: 'not done' })
  })

  test('does not survive a restart of all nodes', async () => {
    const { cluster, isolated } = await isolateLeader()
    for (const id of SERVERS) cluster.world.crash(id)
    for (const id of SERVERS) cluster.world.restart(id)
    await cluster.run(30)
    const restarted = cluster.service.node(isolated.status.id) ?? expect.fail('the node has not restarted')
    expect(await cluster.read(restarted)).toMatchObject({ kind: 'not done' })
  })
})
