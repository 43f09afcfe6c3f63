/**
 * Collects the state of a cluster for `kv status` and `kv health`. The same structure is their `--json` output, in
 * which an unknown value is `null`.
 */

import { formatAddress } from '#networking/transport'
import { type AdminClient, type NodeObservation, type NodeStatus, readJson } from '#operations/admin/admin-client.node'
import type { ServerId } from '#raft/core/messages'

/** A summary of one cluster member. If the member is not `reachable`, only its `id` and `url` can be known. */
export interface NodeSummary {
  readonly id: ServerId
  readonly url: string | null
  readonly reachable: boolean
  readonly role: string | null
  readonly term: number | null
  readonly commitIndex: number | null
  readonly appliedIndex: number | null
  readonly version: string | null
  readonly release: string | null
  readonly dataBytes: number | null
  /** When the node's certificate or a CA in its chain expires, whichever is first, in the format of ISO 8601. */
  readonly certificateExpiresAt: string | null
  /** Why the node refuses all commands until it is restarted, if it does. */
  readonly notServing: string | null
}

/** The state of a shard as one node sees it, based on the latest reports from that node's peers. */
export interface ShardSummary {
  readonly shard: number
  readonly slots: readonly [first: number, last: number]
  readonly nodes: readonly ServerId[]
  /** The nodes that will hold the shard after its move, or `null` if it is not moving. */
  readonly movingTo: readonly ServerId[] | null
  readonly leader: ServerId | null
  readonly keys: number | null
}

export interface ClusterStatus {
  readonly leader: ServerId | null
  readonly nodes: readonly NodeSummary[]
  /**
   * The cluster's shards, or `null` if the cluster is not sharded. The list is empty as long as the responding node
   * does not know where the shards are.
   */
  readonly shards: readonly ShardSummary[] | null
}

/** Throws `AdminRequestError` if no node responds. Pass `observed` if the members have been asked already. */
export async function fetchClusterStatus(
  client: AdminClient,
  observed?: readonly NodeObservation[],
): Promise<ClusterStatus> {
  const targets = await client.all()
  const members = observed ?? (await client.members())
  const urlOf = (id: ServerId) => {
    const known = targets.find((each) => each.id === id)
    return known === undefined ? null : `${known.pass?.tls ? 'https' : 'http'}://${formatAddress(known.forHttp)}`
  }
  const statuses = members.flatMap(({ seen }) => seen ?? [])
  return {
    leader: findLeader(statuses),
    nodes: members.map(({ id, seen }) => ({ id, url: urlOf(id), ...summarize(seen) })),
    shards: statuses.some(({ shards = 1 }) => shards > 1) ? await fetchShards(client) : null,
  }
}

/** Returns the shards as one node sees them. A node of an older release does not report moves. */
export async function fetchShards(client: AdminClient): Promise<readonly ShardSummary[]> {
  type Reported = Omit<ShardSummary, 'movingTo'> & { readonly wanted?: readonly ServerId[] }
  const body = await readJson(await client.ask('/shards'), client.clock)
  const { shards } = body as { readonly shards: readonly Reported[] } // the type of this route's response
  return shards.map(({ shard, slots, nodes, wanted = nodes, leader, keys }) => {
    const isInPlace = nodes.length === wanted.length && wanted.every((node) => nodes.includes(node))
    return { shard, slots, nodes, movingTo: isInPlace ? null : wanted, leader, keys }
  })
}

/**
 * Returns the current leader. A follower may still name a leader that has failed, so only a node's claim about itself
 * counts. The exception is a node that stores its keys in etcd: it reports etcd's leader, and that report counts too.
 */
function findLeader(statuses: readonly NodeStatus[]): ServerId | null {
  const claims = statuses.filter(({ role, leader, transactionMax }) => role === 'leader' || (transactionMax && leader))
  return claims.toSorted((one, other) => other.term - one.term)[0]?.leader ?? null
}

function summarize(status: NodeStatus | null): Omit<NodeSummary, 'id' | 'url'> {
  const known: Partial<NodeStatus> = status ?? {}
  const { id, role = null, term = null, commitIndex = null, appliedIndex = null } = known
  const { learners = [], version = null, release = null, dataBytes = null, notServing = null, trust } = known
  const expiresMs = trust && Math.min(trust.untilMs, trust.caUntilMs ?? Infinity)
  return {
    reachable: status !== null,
    role: learners.some((learner) => learner.id === id) ? 'learner' : role,
    ...{ term, commitIndex, appliedIndex, version, release, dataBytes },
    certificateExpiresAt: expiresMs === undefined ? null : new Date(expiresMs).toISOString(),
    notServing,
  }
}
