/**
 * Plans the rollout of a release or of certificates to every node of a cluster,
 * without downtime. This module only decides, and has no side effects. The
 * caller observes the nodes, performs the next step, and observes again. Only
 * the nodes' current state matters, so the caller can exit at any point, and
 * any other process can resume the rollout.
 */

/** The name of a node. */
export type NodeId = string

/**
 * The name of a replicated log. A cluster has one, plus one per shard if it is
 * sharded.
 */
export type LogId = string

/** The current state of a node. */
export interface NodeView {
  readonly id: NodeId
  /** The name of the release or the certificates that the node is running. */
  readonly runs: string
  /**
   * - `ready`: serves clients, and has the committed entries.
   * - `starting`: not ready yet, but may be soon.
   * - `broken`: still not ready after a minute. It may be down, or it may
   *   still be voting; there is no way to tell.
   */
  readonly state: 'ready' | 'starting' | 'broken'
  /**
   * The logs in which the node is a voter. The list is empty for a node that
   * has recently joined and is still a learner.
   */
  readonly votesIn: readonly LogId[]
  /** The logs in `votesIn` of which the node is the leader. */
  readonly leads: readonly LogId[]
}

/** The next action of a rollout. */
export type Step =
  /**
   * Restart this node with the wanted release or certificates. The node
   * transfers its leaderships first.
   */
  | { readonly kind: 'change'; readonly id: NodeId }
  /** Check again shortly, because this node isn't ready yet. */
  | { readonly kind: 'wait'; readonly id: NodeId }
  /**
   * Change nothing more, because an operator must intervene. The reason names
   * the node.
   */
  | { readonly kind: 'stop'; readonly reason: string }
  | { readonly kind: 'done' }

/**
 * Returns the next step towards a cluster in which all nodes run `wanted` and
 * are ready. If the node whose turn it is can't be spared, the step is `stop`,
 * even if a node that comes later could be changed safely.
 *
 * @exercise 10.4b Change one node at a time: broken nodes first, and the nodes
 * that lead the most logs last.
 */
export function next(nodes: readonly NodeView[], wanted: string): Step {
  const failed = nodes.find(({ runs, state }) => runs === wanted && state === 'broken')
  if (failed !== undefined) return { kind: 'stop', reason: `${failed.id} has ${wanted} but did not become ready` }
  const starting = nodes.find(({ state }) => state === 'starting')
  if (starting !== undefined) return { kind: 'wait', id: starting.id }
  const cost = ({ state, leads }: NodeView) => (state === 'broken' ? -1 : leads.length)
  const [first] = nodes.filter(({ runs }) => runs !== wanted).sort((one, other) => cost(one) - cost(other))
  if (first === undefined) return { kind: 'done' }
  if (canSpare(nodes, first)) return { kind: 'change', id: first.id }
  return { kind: 'stop', reason: `stopping ${first.id} would lose a majority` }
}

/**
 * Returns whether every log keeps a majority while the node `away` is stopped.
 * Only a ready node can be relied on to vote.
 *
 * @exercise 10.4a Decide whether the node can be stopped safely.
 */
export function canSpare(nodes: readonly NodeView[], away: NodeView): boolean {
  return away.votesIn.every((log) => {
    const voters = nodes.filter(({ votesIn }) => votesIn.includes(log))
    const left = voters.filter(({ id, state }) => id !== away.id && state === 'ready')
    return left.length > voters.length / 2
  })
}

/** The name of a certificate authority (CA). */
export type AuthorityId = string

/** A node's TLS configuration: how it authenticates its peers and itself. */
export interface Trust {
  /** The node accepts certificates signed by any of these CAs. */
  readonly trusts: readonly AuthorityId[]
  /** The node presents a certificate signed by this CA. */
  readonly shows: AuthorityId
}

/**
 * Returns the three steps of a CA rotation. Each step is rolled out to one node
 * at a time, in the order chosen by `next`. A step starts only when all nodes
 * have completed the previous step. Initially, all nodes trust only `from` and
 * present certificates signed by `from`. At the end, they trust only `to` and
 * present certificates signed by `to`.
 *
 * @exercise 10.4c Keep any two nodes trusting each other at every moment.
 */
export function rotation(from: AuthorityId, to: AuthorityId): readonly Trust[] {
  return [
    { trusts: [from, to], shows: from },
    { trusts: [from, to], shows: to },
    { trusts: [to], shows: to },
  ]
}
