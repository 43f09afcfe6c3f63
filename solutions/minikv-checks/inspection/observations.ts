/** What the rules know about a cluster: each node's latest state, and the leaders, votes and commits so far. */

import type { Lesson } from '#minikv-checks/harness/lessons'
import { isSameLog, type LogTerms, lastIndexOf, matchingLength } from '#minikv-checks/inspection/log-terms'
import { MemberHistory } from '#minikv-checks/inspection/member-history'
import type { NodeState } from '#minikv-checks/inspection/node-state'

/** A node's step from one published state to the next. `before` is undefined after a start. */
export interface Turn {
  readonly node: string
  readonly before: NodeState | undefined
  readonly now: NodeState
  /** After a start, whether the node has sent something since the state that it last published. */
  readonly hadSent?: boolean
  /** After a start, whether the node may have lost anything: it need not save yet, or a check has changed its files. */
  readonly mayForget?: boolean
}

/** A turn that breaks a rule, unless the state of other nodes justifies it. */
export interface Suspicion {
  readonly rule: string
  readonly seen: string
  readonly lesson: Lesson
  /** The node whose message probably caused the turn. */
  readonly peer?: string | undefined
  /** Whether the turn may be right in itself, and only show that a node has forgotten something that it never published. */
  readonly isConsequence?: boolean | undefined
  /** The turn is right if `test` holds for a majority of one of these groups. A node may publish its state a little later. */
  readonly unless?: { readonly groups: readonly Members[]; test(node: string): boolean }
}

/** The IDs of the nodes of which a majority is needed. */
export type Members = readonly string[]

/** Whether `test` holds for a majority of one of the groups. */
export function hasMajority(groups: readonly Members[], test: (node: string) => boolean): boolean {
  return groups.some((group) => group.filter(test).length > group.length / 2)
}

/** Returns the sets, and those that one removal makes of them. */
export function withOneRemoved(sets: readonly Members[]): readonly Members[] {
  return [...sets, ...sets.flatMap((set) => set.map((removed) => set.filter((member) => member !== removed)))]
}

/** Returns the change of members that a leader has started in a turn, with a clause that describes it. */
export function memberChange({ node, before, now }: Turn): { from: Members; to: Members; text: string } | undefined {
  const [from, to] = [before?.members, now.members]
  if (from === undefined || to === undefined || `${from}` === `${to}`) return undefined
  if (now.role !== 'leader' || now.term === undefined || before?.term !== now.term) return undefined
  return { from, to, text: `The leader ${node} has changed the members from ${from.join(', ')} to ${to.join(', ')}` }
}

/** The entries after the previous commit and up to `index` were first seen as committed by `node`, in `term`. */
export interface Commit {
  readonly index: number
  readonly term: number
  readonly node: string
  readonly log: LogTerms
  /** Why the commit may have been premature. */
  readonly doubt: 'earlier term' | 'ahead of the leader' | undefined
}

/** The leader of `term` has raised a follower's match index to `index`, and had this `log`. */
export interface Confirmation {
  readonly leader: string
  readonly term: number
  readonly index: number
  readonly log: LogTerms
}

export class Observations {
  readonly nodes: readonly string[]
  /** The first members, and every other set that a node has published. */
  readonly memberSets: Members[]
  /** Otherwise, each snapshot is its node's own. */
  readonly maySendSnapshots: boolean
  /** For each term, the lowest index that the leader's latest change of members can have. */
  readonly changeIndexes = new Map<number, number>()
  readonly states = new Map<string, NodeState>()
  readonly leaders = new Map<number, string>()
  /** In the order of their indexes. */
  readonly commits: Commit[] = []
  /** For each term, the first log that had an entry of it, and whose log that was. */
  readonly origins = new Map<number, { readonly node: string; readonly log: LogTerms }>()
  /** For each term and candidate, a voter whose own log was more recent. */
  readonly carelessVoters = new Map<string, string>()
  /** The latest of each follower. */
  readonly confirmations = new Map<string, Confirmation>()
  /** For each term, the nodes that had voted for its leader when that first appeared, and had none of its entries. */
  readonly electors = new Map<number, readonly string[]>()
  readonly memberHistory = new MemberHistory()
  highestTerm = 0
  readonly #votes = new Map<string, string>()
  /** The term that each node was in when its log last changed. */
  readonly #logChangeTerms = new Map<string, number>()

  constructor(nodes: readonly string[], firstMembers: Members, maySendSnapshots: boolean) {
    this.nodes = nodes
    this.maySendSnapshots = maySendSnapshots
    this.memberSets = [firstMembers]
  }

  get haveMembersChanged(): boolean {
    return this.memberSets.length > 1
  }

  /** Returns the members that a node may have counted at some point of a turn. Those at its end come first. */
  membersDuring({ before, now }: Turn): readonly [Members, ...Members[]] {
    const last = now.members ?? this.memberSets[0] ?? []
    const first = before?.members ?? last
    return [last, first, first.filter((member) => last.includes(member))]
  }

  /** The only member commits an entry in the turn that creates it, and may publish that before it saves. */
  mayHaveCommittedAlone(node: string): boolean {
    return this.memberSets.some((set) => `${set}` === node)
  }

  /** Returns the first vote that a node has published for a term. */
  voteOf(node: string, term: number): string | undefined {
    return this.#votes.get(`${node} ${term}`)
  }

  /** Returns the commit that covers an entry, if there is one. */
  commitOf(index: number): Commit | undefined {
    return this.commits.find((commit) => commit.index >= index)
  }

  /** Whether a node has the first `index` entries of `log`, or may have had them until a term after `term`. */
  mayHold(node: string, log: LogTerms, index: number, term: number): boolean {
    const state = this.states.get(node)
    if (state === undefined) return false
    if (state.log === undefined || matchingLength(state.log, log) >= index) return true
    return (this.#logChangeTerms.get(node) ?? 0) > term
  }

  /** Call it after the rules have seen the turn. */
  add(turn: Turn): void {
    const { node, before, now } = turn
    const { role, term, votedFor, log = [], members } = now
    if (members && !this.memberSets.some((set) => `${set}` === `${members}`)) this.memberSets.push(members)
    const lastLog = this.states.get(node)?.log ?? []
    const hasLostEntries = matchingLength(lastLog, log) < lastIndexOf(lastLog)
    this.highestTerm = Math.max(this.highestTerm, term ?? Infinity)
    this.states.set(node, now)
    // A crash may have come after a later leader overwrote an entry, and before the node saved that leader's term.
    if (before === undefined && hasLostEntries) this.#logChangeTerms.set(node, this.highestTerm)
    else if (!isSameLog(before?.log, now.log))
      this.#logChangeTerms.set(node, Math.max(term ?? Infinity, this.#logChangeTerms.get(node) ?? 0))
    for (const run of log) if (!this.origins.has(run.term)) this.origins.set(run.term, { node, log })
    if (term === undefined) return
    if (memberChange(turn)) this.changeIndexes.set(term, lastIndexOf(before?.log ?? []) + 1)
    if (votedFor && this.voteOf(node, term) === undefined) this.#votes.set(`${node} ${term}`, votedFor)
    if (role !== 'leader') return
    this.memberHistory.add(node, now)
    if (!this.leaders.has(term)) this.#addLeader(node, term)
    if (before?.role === 'leader' && before.term === term) this.#addConfirmations(turn, term)
  }

  #addLeader(leader: string, term: number): void {
    const isElector = (node: string) =>
      this.voteOf(node, term) === leader && (node === leader || this.states.get(node)?.log?.at(-1)?.term !== term)
    this.leaders.set(term, leader)
    this.electors.set(term, this.nodes.filter(isElector))
  }

  #addConfirmations({ node: leader, before, now: { log, matchIndex = {} } }: Turn, term: number): void {
    for (const [follower, index] of Object.entries(matchIndex)) {
      if (log === undefined || follower === leader || index <= (before?.matchIndex?.[follower] ?? 0)) continue
      if (term >= (this.confirmations.get(follower)?.term ?? 0))
        this.confirmations.set(follower, { leader, term, index, log })
    }
  }

  /** Notes that more entries are committed. */
  addCommit(commit: Commit): void {
    const last = this.commits.at(-1)
    if (last?.term === commit.term && last.node === commit.node && last.doubt === commit.doubt) this.commits.pop()
    this.commits.push(commit)
  }
}
