/** A simulated three-node cluster in which each node can have its own memory limit, value types and release. */
import { expect } from 'vitest'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import type { LogOperation, Query } from '#key-value-service/operation'
import { PEER_VERSION_MAX } from '#key-value-service/peers/messages'
import type { Replica } from '#key-value-service/replica/replica'
import type { Outcome, StorageStatus } from '#key-value-service/service'
import type { ValueTypes } from '#key-value-service/store/value-type'
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { ofRelease } from './simulation/older-release.ts'

/** How one node is started. */
export interface NodeSetup {
  readonly maxMemoryBytes?: number
  readonly preferredBytes?: number
  readonly types?: ValueTypes
  /** The latest command version that it reads. */
  readonly version?: number
  /** Whether it runs a reader's store that has no `commandVersion`. */
  readonly hasUnversionedStore?: boolean
}

export const NODES = ['a', 'b', 'c'] as const

export class ConfiguredCluster {
  readonly world = new Simulation<Segment>({ seed: 1, ...SEGMENT_OPTIONS, link: { latencyMs: constant(2) } })
  readonly service: SimulatedService
  readonly setups: Map<string, NodeSetup>

  private constructor(setups: readonly NodeSetup[], logBytesMin: number | undefined) {
    this.setups = new Map(NODES.map((id, at) => [id, setups[at] ?? {}]))
    this.service = new SimulatedService(this.world, NODES, logBytesMin)
    this.service.adapt = (options) => {
      const {
        maxMemoryBytes = 0,
        preferredBytes,
        types = {},
        version = PEER_VERSION_MAX,
      } = this.setups.get(options.id) ?? {}
      if (this.setups.get(options.id)?.hasUnversionedStore)
        Object.defineProperty(options.store, 'commandVersion', { get: () => undefined, set: () => {} })
      return ofRelease(version, {
        ...options,
        types,
        maxMemoryBytes: () => maxMemoryBytes,
        ...(preferredBytes && { preferredBytes: () => preferredBytes }),
      })
    }
  }

  /** Resolves once the cluster has a leader. With `logBytesMin`, the nodes take snapshots. */
  static async start(setups: readonly NodeSetup[], logBytesMin?: number): Promise<ConfiguredCluster> {
    const cluster = new ConfiguredCluster(setups, logBytesMin)
    await cluster.pass()
    return cluster
  }

  pass(ms = 2_000): Promise<void> {
    return this.world.run(this.world.nowMs + ms)
  }

  node(id: string): Replica {
    return this.service.node(id) ?? expect.fail(`${id} is down`)
  }

  get leader(): Replica {
    return this.service.running.find(({ status }) => status.role === 'leader') ?? expect.fail('there is no leader')
  }

  /** The usage and the quota of each running node. */
  get storage(): readonly (StorageStatus | undefined)[] {
    return this.service.running.map(({ status }) => status.storage?.[0])
  }

  update(update: LogOperation, id = 'a'): Promise<Outcome | undefined> {
    return this.outcomeOf((settle) => this.node(id).update(update, settle))
  }

  read(query: Query, id = 'a'): Promise<Outcome | undefined> {
    return this.outcomeOf((settle) => this.node(id).read(query, settle))
  }

  async outcomeOf(send: (settle: (outcome: Outcome) => void) => void): Promise<Outcome | undefined> {
    let seen: Outcome | undefined
    send((outcome) => {
      seen = outcome
    })
    await this.pass(200)
    return seen
  }

  /** Restarts a node, with a new setup if one is given. */
  async restart(id: string, setup?: NodeSetup): Promise<void> {
    if (this.world.isUp(id)) this.world.crash(id)
    if (setup !== undefined) this.setups.set(id, setup)
    this.world.restart(id)
    await this.pass(3_000)
  }
}
