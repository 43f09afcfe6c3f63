/**
 * What a scenario needs to say whether it has reached its aim. These functions read the state that our program publishes.
 * Another program may publish none, so use them for `lab.aimsAt`, and never for a demand.
 */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { lastIndexOf, matchingLength, termAt, termsOf } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'

/** Waits for a state at which the scenario aims. Returns whether it came in time. */
export async function awaitAim(lab: Lab, state: string, condition: () => boolean, timeoutMs: number): Promise<boolean> {
  const isReached = await lab.until(condition, timeoutMs)
  lab.aimsAt(state, isReached)
  return isReached
}

/** Returns the index of the last entry in a node's log. */
export function lastIndexAt(cluster: Cluster, node: string): number {
  return lastIndexOf(cluster.inspector.stateOf(node)?.log ?? [])
}

/** Returns the index up to which a node knows that its log is committed. */
export function commitIndexAt(cluster: Cluster, node: string): number {
  return cluster.inspector.stateOf(node)?.commitIndex ?? 0
}

/** Returns the index of the last entry that a node has deleted. */
export function logStartAt(cluster: Cluster, node: string): number {
  return cluster.inspector.stateOf(node)?.logStart?.index ?? 0
}

/** Returns the state that a node read from its disk at its latest start. */
export function firstStateOf(cluster: Cluster, node: string): NodeState | undefined {
  return cluster.inspector.history.findLast((each) => each.node === node && each.isStart)?.state
}

/** Whether a node's latest start found a snapshot, and no entry after it. */
export function startedEmpty(cluster: Cluster, node: string): boolean {
  const { log = [], logStart } = firstStateOf(cluster, node) ?? {}
  return lastIndexOf(log) > 0 && logStart?.index === lastIndexOf(log)
}

/** Whether the leader has deleted an entry that the follower lacks. */
export function needsSnapshot(cluster: Cluster, follower: string, leader: string): boolean {
  const logOf = (node: string) => cluster.inspector.stateOf(node)?.log ?? []
  return matchingLength(logOf(follower), logOf(leader)) < logStartAt(cluster, leader)
}

/** Counts the entries of a node's log after `index`, without the empty one with which each leader begins. */
export function requestsAfter(cluster: Cluster, node: string, index: number): number {
  const log = cluster.inspector.stateOf(node)?.log ?? []
  return termsOf(log, index + 1).filter((term, at) => term === termAt(log, index + at)).length
}
