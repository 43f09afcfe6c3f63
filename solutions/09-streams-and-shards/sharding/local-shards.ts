/** The replicas of shards that run on one node, as `ShardedNode` sees them. `local-replicas.node` implements them. */
import type { AdmissionController } from '#key-value-service/limits/admission-control'
import type { Replica } from '#key-value-service/replica/replica'
import type { Address } from '#networking/transport'
import type { ServerId } from '#raft/core/messages'
import { nodeOf } from '#streams-and-shards/sharding/shard-map'

/** Identifies a replica of a shard. */
export interface ShardReplica {
  readonly shard: number
  readonly id: ServerId
  /** The initial members of the replica's Raft group. */
  readonly founders: readonly ServerId[]
}

/** A running replica. */
export interface LocalShard extends ShardReplica {
  readonly replica: Replica
}

/** Returns the address at which a replica listens for its peers: its node, and a port reserved for the shard. */
export function addressOfReplica(replica: ServerId, shard: number): Address {
  return { host: nodeOf(replica), port: shard + 1 }
}

/** The shard replicas on one node. */
export interface LocalShards {
  /** Admission control for requests in flight, shared by all replicas. */
  readonly room: AdmissionController
  /** The storage limit that the replicas share, or 0 for no limit. */
  readonly maxMemoryBytes: number
  /** The running replicas, by shard. */
  readonly all: ReadonlyMap<number, LocalShard>
  /** Returns the replicas that have a directory, by shard. The value is `undefined` for a removed replica. */
  scanDirectories(): Promise<ReadonlyMap<number, ShardReplica | undefined>>
  /**
   * Returns whether any of the shards has started before. A node creates the directories of all its initial replicas
   * before it starts any of them. So if one shard has started, all of those directories were created.
   */
  hasAnyStarted(shards: Iterable<number>): Promise<boolean>
  /**
   * Starts initial replicas, or restarts existing ones. Waits until every replica in `wanted` has its directory before
   * it starts any of them.
   */
  startAll(wanted: readonly ShardReplica[], mustExist: boolean): Promise<void>
  /** Starts a replica that waits to be added to its shard. Resolves with the reason if it cannot be started. */
  join(wanted: ShardReplica, voters: readonly ServerId[]): Promise<string | undefined>
}
