/** Decides whether the shards of a node can move to other nodes, given which nodes are up. */

import type { StorageStatus } from '#key-value-service/service'
import type { NodeId } from '#streams-and-shards/move'
import { balanceLeaders } from '#streams-and-shards/sharding/leader-balance'
import type { NodeReport } from '#streams-and-shards/sharding/peer-status'
import { nodeOf, type Places } from '#streams-and-shards/sharding/shard-map'
import { spread } from '#streams-and-shards/spread'

/** The cluster as its rebalancer sees it. */
export interface ClusterState {
  readonly places: Places
  readonly members: readonly NodeId[]
  readonly copies: number
  isUp(node: NodeId): boolean
}

/** Why the removal of a node cannot finish at the moment. */
export interface RemovalObstacle {
  readonly reason: string
  /** Set if the only obstacle is that another node is down. Removing both nodes would clear the obstacle. */
  readonly isOtherNodeDown?: true
}

/** Returns the nodes that should hold each shard once `leaving` have left. */
export function planPlacement({ places, members, copies }: ClusterState, leaving: readonly NodeId[]) {
  const nodes = members.filter((node) => !leaving.includes(node))
  const present = places.shards.map((place) => place.wanted)
  return balanceLeaders(spread(present.length, nodes, copies, present))
}

/** Returns what prevents the removal of `node`, or `undefined` if it can finish with the nodes that are up. */
export function findRemovalObstacle(cluster: ClusterState, node: NodeId): RemovalObstacle | undefined {
  const { places, members, isUp } = cluster
  const down = (nodes: readonly NodeId[]) => nodes.filter((each) => !isUp(each))
  const hasMajority = (nodes: readonly NodeId[]) => 2 * down(nodes).length < nodes.length
  const held = places.shards
    .map(({ replicas }, shard) => ({ shard, nodes: replicas.map(nodeOf) }))
    .filter(({ nodes }) => nodes.includes(node))

  const lost = held.filter(({ nodes }) => !hasMajority(nodes))
  if (lost.length > 0) {
    const shards = `${lost.length === 1 ? 'shard' : 'shards'} ${lost.map(({ shard }) => shard).join(', ')}`
    const missing = listNodes(lost.flatMap(({ nodes }) => down(nodes)))
    const remedy = `Start ${missing} again. If the data is lost, restore a backup into a new cluster`
    return {
      reason: `${shards} cannot move from ${node}: the replicas have no majority (down: ${missing}). ${remedy}`,
    }
  }

  const leaving = [...places.leavingNodes, node]
  if (members.every((each) => leaving.includes(each)))
    return { reason: `${node} cannot leave: all other nodes are already leaving. Add a node first` }

  const remaining = members.filter((each) => each !== node)
  if (!hasMajority(remaining)) {
    const missing = listNodes(down(remaining))
    return {
      reason: `without ${node} the cluster has no majority (down: ${missing}). Start or remove ${missing} first`,
    }
  }

  const plan = planPlacement(cluster, leaving)
  const needed = held.flatMap(({ shard, nodes }) => {
    const wanted = plan[shard] ?? []
    return down(hasMajority(wanted) ? wanted.filter((each) => !nodes.includes(each)) : wanted)
  })
  if (needed.length === 0) return undefined
  const missing = listNodes(needed)
  const reason = `shards of ${node} must move to nodes that are down (${missing}). Start or remove ${missing}`
  return { reason, isOtherNodeDown: true }
}

function listNodes(nodes: readonly NodeId[]): string {
  return [...new Set(nodes)].sort().join(', ')
}

/** Returns the shards whose quota would fall to their usage or below if `node` left. They would reject writes. */
export function shardsFullWithout(
  cluster: ClusterState,
  node: NodeId,
  reportOf: (node: NodeId) => NodeReport | undefined,
): readonly StorageStatus[] {
  const leaving = [...cluster.places.leavingNodes, node]
  if (!cluster.members.includes(node) || cluster.members.every((each) => leaving.includes(each))) return []
  const plan = planPlacement(cluster, leaving)
  const shareOf = (holder: NodeId) =>
    Math.floor((reportOf(holder)?.maxMemoryBytes || Infinity) / plan.filter((nodes) => nodes.includes(holder)).length)
  const replicas = cluster.members.flatMap((each) => reportOf(each)?.replicas ?? [])
  return plan.flatMap((nodes, shard) => {
    const stores = replicas.filter((replica) => replica.shard === shard).map((replica) => replica.storage)
    const usedBytes = Math.max(0, ...stores.map((store) => store.usedBytes))
    const quotaBytes = Math.min(...nodes.map(shareOf))
    const isLowered = stores.some((store) => quotaBytes < (store.quotaBytes || Infinity))
    return isLowered && usedBytes >= quotaBytes ? [{ shard, usedBytes, quotaBytes }] : []
  })
}
