/**
 * Tells a cluster's nodes from those of other clusters. A node's address and name are not enough: an address can be
 * reused, and most clusters call their nodes a, b and c.
 */

/** What a node reports about its cluster at `/cluster`. Older releases report neither field. */
export interface ClusterIdentity {
  /** The cluster's name. */
  readonly cluster?: string | undefined
  /** The ID of the node's data directory, or of the etcd cluster that stores its keys. */
  readonly storeId?: string | undefined
}

/** Whether the reported identity contradicts the expected one. A field that either of them lacks is not compared. */
export function isOtherCluster(expected: ClusterIdentity, reported: ClusterIdentity): boolean {
  return (['cluster', 'storeId'] as const).some(
    (field) => expected[field] !== undefined && reported[field] !== undefined && expected[field] !== reported[field],
  )
}
