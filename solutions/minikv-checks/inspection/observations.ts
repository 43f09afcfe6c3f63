/** What the rules know about a cluster: each node's latest state, and the leaders, votes and commits so far. */
import type { Lesson } from '#minikv-checks/inspection/lessons'
import { type LogTerms, matchingLength } from '#minikv-checks/inspection/log-terms'
import type { Moment, NodeState } from '#minikv-checks/inspection/node-state'

/** A node's step from one published state to the next. `before` is undefined after a start. */
export interface Turn {
  readonly node: string
  readonly before: NodeState | undefined
  readonly now: NodeState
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
  /** The turn is right if `test` holds for `needed` of these nodes. Those may publish their state a little later. */
  readonly unless?: { readonly nodes: readonly string[]; readonly needed: number; test(node: string): boolean }
}

/** A rule that a node broke. */
export interface BrokenRule extends Moment, Pick<Suspicion, 'peer' | 'isConsequence'> {
  /** A clause, such as "a term has at most one leader". */
  readonly rule: string
  /** What happened, in sentences. */
  readonly seen: string
  readonly lesson: Lesson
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

export class Observations {
  readonly nodes: readonly string[]
  readonly majority: number
  readonly states = new Map<string, NodeState>()
  readonly leaders = new Map<number, string>()
  /** In the order of their indexes. */
  readonly commits: Commit[] = []
  /** For each term, the first log that had an entry of it, and whose log that was. */
  readonly origins = new Map<number, { readonly node: string; readonly log: LogTerms }>()
  /** For each term and candidate, a voter whose own log was more recent. */
  readonly carelessVoters = new Map<string, string>()
  readonly #votes = new Map<string, string>()
  /** The term that each node was in when its log last changed. */
  readonly #logChangeTerms = new Map<string, number>()

  constructor(nodes: readonly string[]) {
    this.nodes = nodes
    this.majority = Math.floor(nodes.length / 2) + 1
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
  add({ node, before, now }: Turn): void {
    const { role, term, votedFor, log = [] } = now
    this.states.set(node, now)
    if (JSON.stringify(before?.log) !== JSON.stringify(now.log)) this.#logChangeTerms.set(node, term ?? Infinity)
    for (const run of log) if (!this.origins.has(run.term)) this.origins.set(run.term, { node, log })
    if (term === undefined) return
    if (role === 'leader' && !this.leaders.has(term)) this.leaders.set(term, node)
    if (votedFor && this.voteOf(node, term) === undefined) this.#votes.set(`${node} ${term}`, votedFor)
  }

  /** Notes that more entries are committed. */
  addCommit(commit: Commit): void {
    const last = this.commits.at(-1)
    if (last?.term === commit.term && last.node === commit.node && last.doubt === commit.doubt) this.commits.pop()
    this.commits.push(commit)
  }
}
