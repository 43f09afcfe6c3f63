/** Turns a run into what the cluster figure draws, and into a caption. */

import type { Cuts, NodeState, Run } from '#minikv-checks/playground/protocol'
import { type LeaderTerm, LeaderTerms } from '../figures/cluster/leader-terms.ts'
import type { ServerSnapshot } from '../figures/cluster/scene.ts'
import { listOf } from '../list-of.ts'
import { isPreCandidate, lastIndexOf, sharedLength } from './narration.ts'

/** Returns each node's state after the first `count` states of the run. */
export function statesAfter({ nodes, states }: Run, count: number): readonly NodeState[] {
  const past = states.slice(0, count)
  return nodes.map(
    (node) => past.findLast((state) => state.node === node) ?? { atMs: 0, node, condition: 'up', disk: 'working' },
  )
}

/** Returns the members that the latest leader counts, or else the node with the most recent log. */
export function membersOf(states: readonly NodeState[]): readonly string[] | undefined {
  const recency = (one: NodeState, other: NodeState) =>
    (other.terms?.at(-1) ?? other.term ?? 0) - (one.terms?.at(-1) ?? one.term ?? 0) ||
    lastIndexOf(other) - lastIndexOf(one)
  return [...leadersOf(states), ...states.toSorted(recency)].find(({ members }) => members?.length)?.members
}

export function snapshotOf(state: NodeState, members?: readonly string[]): ServerSnapshot {
  const { node, condition, role, term, votedFor, terms, firstIndex = 1, snapshotIndex, commitIndex = 0 } = state
  const isOutside = members?.includes(node) === false && role !== 'leader'
  const entries = `${lastIndexOf(state)} entries in its log`
  const summary = `${condition}, ${role ?? 'role unknown'}, term ${term ?? 'unknown'}`
  const known = role === 'leader' || role === 'candidate' ? role : 'follower'
  return {
    id: node,
    condition,
    role: role === undefined ? 'unknown' : known,
    term: term ?? 0,
    votedFor,
    terms: terms ?? [],
    firstIndex,
    commitIndex,
    snapshotIndex,
    isOutside,
    roleText: isOutside ? 'outside' : isPreCandidate(state) ? 'pre-vote' : undefined,
    waitLeft: 0,
    ...(state.commitIndex === undefined && { description: `${summary}, ${entries}` }),
    ...(terms === undefined && { description: summary }),
  }
}

/** Returns the share of a node's timeout that is left at a time. It is 0 if the node publishes no deadline. */
export function waitLeftOf({ timers = [] }: Pick<Run, 'timers'>, node: string, nowMs: number): number {
  const timer = timers.findLast((each) => each.node === node && each.atMs <= nowMs)
  return timer === undefined || timer.dueMs <= nowMs ? 0 : (timer.dueMs - nowMs) / (timer.dueMs - timer.atMs)
}

/** Returns the nodes that are up and believe that they lead, with the newest term first. */
export function leadersOf(states: readonly NodeState[]): readonly NodeState[] {
  const leaders = states.filter(({ role, condition }) => role === 'leader' && condition !== 'down')
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))
}

export function leaderTermsOf({ states }: Run): readonly LeaderTerm[] {
  const terms = new LeaderTerms()
  for (const { node, atMs, condition, role = '', term = 0 } of states) {
    if (condition === 'down') terms.end(node, atMs)
    else terms.recordRole(node, atMs, { role, term })
  }
  return terms.all
}

/** Whether all of a node's links are cut. */
export function isCutOff(node: string, nodeCount: number, links: Cuts['links']): boolean {
  return links.filter(({ from }) => from === node).length === nodeCount - 1
}

/** Says who leads, how the logs compare, and which nodes are missing. */
export function captionOf(states: readonly NodeState[], links: Cuts['links'], hasTerms = true): string {
  const that = (test: (state: NodeState) => boolean, what: string) => {
    const nodes = states.filter(test).map(({ node }) => node)
    return nodes.length === 0 ? [] : [`${listOf(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${what}.`]
  }
  if (states.every(({ condition }) => condition === 'down')) return 'All nodes are down.'
  const members = membersOf(states)
  const isDeaf = (node: string) => links.filter(({ to }) => to === node).length === states.length - 1
  const deaf = states.filter(({ node }) => isDeaf(node) && !isCutOff(node, states.length, links))
  return [
    ...(hasTerms ? leadership(states, links) : that(({ condition }) => condition === 'up', 'running')),
    ...that(({ condition }) => condition === 'down', 'down'),
    ...that(({ condition }) => condition === 'paused', 'paused'),
    ...that(({ node, condition }) => condition !== 'down' && isCutOff(node, states.length, links), 'cut off'),
    ...deaf.map(({ node }) => `No message reaches ${node}.`),
    ...(members ? [`The ${members.length === 1 ? 'only member is' : 'members are'} ${listOf(members)}.`] : []),
  ].join(' ')
}

function leadership(states: readonly NodeState[], links: Cuts['links']): readonly string[] {
  const up = states.filter(({ condition }) => condition !== 'down')
  if (up.every(({ role }) => role === undefined)) return ['No node has reported a role.']
  const termOf = ({ term }: NodeState) => (term === undefined ? '' : ` term ${term}`)
  const [leader, ...others] = leadersOf(states)
  const candidates = up.filter(({ role, term = 0 }) => role === 'candidate' && term > (leader?.term ?? -1))
  const names = listOf(candidates.map(({ node }) => node))
  const campaign =
    candidates.length === 0 ? [] : [`${names} ${candidates.length === 1 ? 'is a candidate' : 'are candidates'}.`]
  if (leader === undefined) return ['There is no leader.', ...campaign]
  const believes = (state: NodeState) => `${state.node} still believes that it leads${termOf(state)}.`
  if (isDeposed(leader, states)) return [...[leader, ...others].map(believes), ...campaign]
  if (isCutOff(leader.node, states.length, links) && others.length + campaign.length === 0)
    return [`${leader.node} leads${termOf(leader)}, but its heartbeats reach no other node.`]
  return [
    `${leader.node} leads${termOf(leader)}.`,
    ...others.map(believes),
    ...campaign,
    ...(others.length + campaign.length === 0
      ? logs(
          leader,
          up.filter(({ node }) => leader.members?.includes(node) !== false),
        )
      : []),
  ]
}

/** Whether a majority of the members is in a later term, and so rejects the leader's messages. */
function isDeposed(leader: NodeState, states: readonly NodeState[]): boolean {
  const members = states.filter(({ node }) => leader.members?.includes(node) !== false)
  const later = members.filter(({ term = 0 }) => leader.term !== undefined && term > leader.term)
  return later.length > members.length / 2
}

function logs(leader: NodeState, up: readonly NodeState[]): readonly string[] {
  const last = lastIndexOf(leader)
  if (last === 0 || up.some(({ terms }) => terms === undefined)) return []
  const conflicting = up.find((state) => sharedLength(leader, state) < lastIndexOf(state))
  if (conflicting !== undefined) return [`${conflicting.node} has entries that the leader doesn’t have.`]
  const { commitIndex = last } = leader
  if (commitIndex < last) return [`Its entry ${commitIndex + 1} is not committed.`]
  const behind = up.filter((state) => lastIndexOf(state) < last).map(({ node }) => node)
  if (behind.length > 0) return [`${listOf(behind)} ${behind.length === 1 ? 'lacks' : 'lack'} some of its entries.`]
  return ['The logs match.']
}
