/** A simulated three-node cluster with shards and a real node's timeouts, which records the shards' Raft steps. */
import { ELECTION_TIMEOUT } from '#key-value-service/limits/node-limits'
import type { LogOperation } from '#key-value-service/operation'
import type { ReplicaOptions } from '#key-value-service/replica/options'
import type { Outcome } from '#key-value-service/service'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { ShardedWorld } from './sharded-world.ts'

export const NODES = ['a', 'b', 'c']

/** The options of a replica of release dc2bc2b1, which neither quiesces nor understands the messages for it. */
export const RELEASED = { version: 7, liveness: undefined, batchesProposals: false } as const

/** Long enough for the nodes to start, for the preferred leaders to take over, and for the shards to quiesce. */
export const SETTLE_MS = 4_000

interface Setup {
  readonly seed?: number
  readonly shards?: number
  readonly copies?: number
  readonly latencyMs?: number
  /** Returns the options to override for a shard's replica. */
  readonly override?: (options: ReplicaOptions) => Partial<ReplicaOptions>
}

export class ObservedShards {
  readonly simulation: Simulation<Segment>
  readonly world: ShardedWorld
  #steps = 0

  private constructor({ seed = 1, shards = 2, copies = NODES.length, latencyMs = 1, override }: Setup) {
    this.simulation = new Simulation<Segment>({ seed, ...SEGMENT_OPTIONS, link: { latencyMs: constant(latencyMs) } })
    this.world = new ShardedWorld(this.simulation, NODES, shards, copies)
    const onStep = () => {
      this.#steps += 1
    }
    this.world.adaptShard = (options) => ({ ...options, ...ELECTION_TIMEOUT, onStep, ...override?.(options) })
  }

  static async start(setup: Setup = {}): Promise<ObservedShards> {
    const cluster = new ObservedShards(setup)
    await cluster.pass(SETTLE_MS)
    return cluster
  }

  async pass(ms: number): Promise<void> {
    for (const id of NODES) this.world.node(id)?.refreshServing()
    await this.simulation.run(this.simulation.nowMs + ms)
    for (const id of NODES) this.world.node(id)?.refreshServing()
  }

  /** Lets time pass, and returns the number of Raft steps that all shards took. */
  async stepsIn(ms: number): Promise<number> {
    const before = this.#steps
    await this.pass(ms)
    return this.#steps - before
  }

  /** Returns a node's replica of shard 0. */
  replicaOn(id: string) {
    return this.world.node(id)?.find(0)
  }

  /** The node that leads shard 0 in the latest term, and the other nodes. */
  get roles(): { readonly leader: string; readonly followers: readonly string[]; readonly term: number } {
    const termOf = (id: string) => (id === '' ? 0 : (this.replicaOn(id)?.status.term ?? 0))
    const leaders = NODES.filter((id) => this.replicaOn(id)?.status.role === 'leader')
    const [leader = ''] = leaders.toSorted((one, other) => termOf(other) - termOf(one))
    return { leader, followers: NODES.filter((id) => id !== leader), term: termOf(leader) }
  }

  /** Sends an update to shard 0 through a node, and returns its outcome if there is one after `waitMs`. */
  async update(id: string, update: LogOperation, waitMs = 20): Promise<Outcome | undefined> {
    const outcomes: Outcome[] = []
    this.replicaOn(id)?.update(update, (outcome) => outcomes.push(outcome))
    await this.pass(waitMs)
    return outcomes[0]
  }

  /** Like `update`, but reads a key. */
  async read(id: string, key: Uint8Array, waitMs = 20): Promise<Outcome | undefined> {
    const outcomes: Outcome[] = []
    this.replicaOn(id)?.read({ kind: 'get', key }, (outcome) => outcomes.push(outcome))
    await this.pass(waitMs)
    return outcomes[0]
  }
}
