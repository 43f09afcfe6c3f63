/** Where a node keeps its keys: in its data directory, possibly divided into shards, or in an external store. */

export interface StorageLayout {
  /** The number of shards, if specified. The data directory records it, and it is fixed once the node has joined. */
  readonly shards?: number | undefined
  /** The number of replicas of each shard, if specified. It is recorded like `shards`. */
  readonly copies?: number | undefined
  /** If this is set, the node has no data directory and no replica. An extension's backend stores the keys. */
  readonly externalStore?: ExternalStore | undefined
}

/** The number of replicas of each shard, if `--copies` is not given. */
export const DEFAULT_COPIES = 3

export interface ExternalStore {
  /** The external store's product name, as shown in messages. */
  readonly name: string
  /** The addresses of the external store's servers, as shown in messages. */
  readonly location: string
}

/**
 * The name of a cluster on an external store, if `--cluster` is not given. The name is the prefix of the cluster's keys
 * in that store.
 */
export const DEFAULT_STATELESS_CLUSTER = 'quorum'

/** The external store cannot be used. The message gives the cause. */
export class EngineFailed extends Error {
  override readonly name = 'EngineFailed'
  readonly code = 'ENGINE_FAILED'
}
