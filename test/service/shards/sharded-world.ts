/** A simulated sharded cluster. Each host is a node, and each of its shard replicas has its own disk. */

import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { httpApi, ROUTES } from '#key-value-service/http/api'
import { PeerClient } from '#key-value-service/http/peer-client'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import { NodeService } from '#key-value-service/node/node-service'
import type { StorageIdentity } from '#key-value-service/peers/storage-identity'
import { bootstrapOrJoin } from '#key-value-service/replica/bootstrap'
import { Replica, type ReplicaOptions } from '#key-value-service/replica/replica'
import type { Simulation } from '#message-passing/simulation'
import type { Segment } from '#networking/transport/segment'
import type { ServerId } from '#raft/core/messages'
import { SimulatedWal } from '#raft/simulated/wal'
import {
  addressOfReplica,
  type LocalShard,
  type LocalShards,
  type ShardReplica,
} from '#streams-and-shards/sharding/local-shards'
import { NodeHeartbeats } from '#streams-and-shards/sharding/node-heartbeats'
import { ShardedNode } from '#streams-and-shards/sharding/sharded-node'

/** The state of a replica that survives a crash of its node. */
interface Kept {
  readonly replica: ShardReplica
  readonly disk: SimulatedWal
  readonly directory: string
  directories: StorageIdentity['directories']
  hasLeft: boolean
}

const POLL_MS = 5

export class ShardedWorld {
  readonly service: SimulatedService
  readonly #simulation: Simulation<Segment>
  readonly #nodes = new Map<ServerId, ShardedNode>()
  /** Each node's HTTP handler, for clients and peers. */
  readonly accepts = new Map<ServerId, ReturnType<typeof httpApi>>()
  /** The number of replicas that have left their shard. */
  left = 0
  /** Modifies the options of a shard's replica at each start, for example to simulate an older release. */
  adaptShard = (options: ReplicaOptions): ReplicaOptions => options

  /** Each of the `count` shards starts on `copies` of the founders. */
  constructor(simulation: Simulation<Segment>, founders: readonly ServerId[], count: number, copies: number) {
    this.#simulation = simulation
    this.service = new SimulatedService(simulation, founders)
    const disks = new Map<ServerId, Map<number, Kept>>()
    this.service.adapt = (options) => {
      const { id, clock, atTurnEnd } = options
      const kept = disks.get(id) ?? new Map<number, Kept>()
      disks.set(id, kept)
      const others = new PeerClient(clock)
      const heartbeats = new NodeHeartbeats({ clock, transport: others.transport, atTurnEnd })
      const adapt = (shard: ReplicaOptions) =>
        this.adaptShard({ ...shard, transport: others.transport, liveness: heartbeats })
      const local = new SimulatedShards(kept, options, adapt, () => {
        node.refreshServing()
        this.left += 1
      })
      const own = () => this.service.node(id) as Replica // only called once the node runs
      const fail = (error: unknown) => {
        throw error
      }
      const clients = { host: id, port: 6_379 }
      const node: ShardedNode = new ShardedNode({
        ...{ id, count, copies, founders, clients, clock, heartbeats, others, local, own, atTurnEnd, fail },
      })
      const begin = () => {
        if (this.service.node(id) === undefined) return void clock.schedule(POLL_MS, begin)
        const accept = httpApi(
          new NodeService(node, others),
          { listensAs: 'localhost', pid: 1 },
          { ...ROUTES, ...node.routes, ...node.peerRoutes },
        )
        this.accepts.set(id, accept)
        void others
          .serve(accept, fail)
          .then(() => node.start())
          .then(() => this.#nodes.set(id, node))
      }
      this.#nodes.delete(id)
      clock.schedule(POLL_MS, begin)
      return {
        ...options,
        within: others.transport,
        onChanges: () => node.refreshMap(),
        onStep: () => heartbeats.beatIfDue(),
      }
    }
  }

  /** Returns the node if it is up and accepts clients. */
  node(id: ServerId): ShardedNode | undefined {
    return this.#simulation.isUp(id) && this.service.node(id) !== undefined ? this.#nodes.get(id) : undefined
  }
}

class SimulatedShards implements LocalShards {
  readonly room = new AdmissionController()
  readonly maxMemoryBytes = 0
  readonly all = new Map<number, LocalShard>()
  readonly #kept: Map<number, Kept>
  readonly #options: ReplicaOptions
  readonly #adapt: ShardedWorld['adaptShard']
  readonly #onLeft: () => void
  readonly #joining = new Map<number, ServerId>()

  constructor(kept: Map<number, Kept>, options: ReplicaOptions, adapt: ShardedWorld['adaptShard'], onLeft: () => void) {
    this.#kept = kept
    this.#options = options
    this.#adapt = adapt
    this.#onLeft = onLeft
  }

  async scanDirectories() {
    return new Map(Array.from(this.#kept, ([shard, { replica, hasLeft }]) => [shard, hasLeft ? undefined : replica]))
  }

  async hasAnyStarted(shards: Iterable<number>) {
    return [...shards].some((shard) => (this.#kept.get(shard)?.directories.size ?? 0) > 0)
  }

  async startAll(wanted: readonly ShardReplica[]) {
    await Promise.all(wanted.map((each) => this.#start(each)))
  }

  async join(wanted: ShardReplica, voters: readonly ServerId[]) {
    const { shard, id } = wanted
    const present = this.#joining.get(shard) ?? this.all.get(shard)?.id
    if (present !== undefined) return present === id ? undefined : `replica ${present} is still on this node`
    this.#joining.set(shard, id)
    void this.#start(wanted, voters).then(() => this.#joining.delete(shard))
    return undefined
  }

  #disk(replica: ShardReplica): Kept {
    const found = this.#kept.get(replica.shard)
    if (found !== undefined && !found.hasLeft) return found
    const directory = `${replica.shard} ${replica.id}`
    const made = { replica, disk: new SimulatedWal(), directory, directories: new Map(), hasLeft: false }
    this.#kept.set(replica.shard, made)
    return made
  }

  async #start(wanted: ShardReplica, voters: readonly ServerId[] = []): Promise<void> {
    const { shard, id, founders } = wanted
    const { clock, random, atTurnEnd, wallClockMs, requestTimeoutMs = 1_000, types = {} } = this.#options
    const kept = this.#disk(wanted)
    const storageIdentity: StorageIdentity = {
      directory: kept.directory,
      get directories() {
        return kept.directories
      },
      write: async (directories) => {
        kept.directories = directories
      },
    }
    const chance = random.fork(`shard ${shard}`)
    const options = this.#adapt({
      ...{
        id,
        founders,
        storageIdentity: storageIdentity,
        clock,
        atTurnEnd,
        requestTimeoutMs,
        wallClockMs,
        types,
        random: chance,
      },
      cluster: `words/${shard}`,
      batchesProposals: true,
      members: new Map([...founders, ...voters, id].map((each) => [each, addressOfReplica(each, shard)])),
      transport: this.#options.transport,
      storage: await kept.disk.open(clock, chance, 1, () => {}),
      onIdentityMismatch: (reason) => {
        throw new Error(`shard ${shard}: ${id} ${reason}`)
      },
      onRemoved: () => {
        if (kept.hasLeft) return
        kept.hasLeft = true
        const running = this.all.get(shard)
        this.all.delete(shard)
        this.#onLeft()
        void running?.replica.stop()
      },
    })
    await bootstrapOrJoin(options)
    const replica = new Replica(options)
    this.all.set(shard, { ...wanted, replica })
    await replica.start()
  }
}
