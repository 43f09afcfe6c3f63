/** Applies Raft's rules to each turn, and decides when a suspicion is certain. */
import { ELECTION_RULES, type Rule } from '#minikv-checks/inspection/election-rules'
import { logRules, newCommit } from '#minikv-checks/inspection/log-rules'
import { MEMBER_RULES } from '#minikv-checks/inspection/member-rules'
import { lossBetween, type NodeState } from '#minikv-checks/inspection/node-state'
import {
  hasMajority,
  type Members,
  Observations,
  type Suspicion,
  type Turn,
} from '#minikv-checks/inspection/observations'
import { RESTART_RULES } from '#minikv-checks/inspection/restart-rules'
import { SNAPSHOT_RULES } from '#minikv-checks/inspection/snapshot-rules'

/** A suspicion, and the nodes whose next state may still clear it. */
interface Open<Moment> {
  readonly suspicion: Suspicion
  readonly moment: Moment
  readonly awaited: Set<string>
  /** The nodes whose state speaks for the turn. */
  readonly supporters: Set<string>
}

/** Such a node may have got an empty disk, or may publish once before it has read its file. */
function isBlank({ term = 0, log = [] }: NodeState): boolean {
  return term === 0 && log.length === 0
}

/**
 * A node may send a message before it publishes the state behind it. So a rule that compares nodes waits for the next state
 * of each node that has sent something since its last one.
 */
export class RuleChecker<Moment> {
  readonly #known: Observations
  readonly #rules: readonly Rule[]
  readonly #hasSentSincePublishing: (node: string) => boolean
  #open: Open<Moment>[] = []
  /** The nodes that have restarted without some entries, which no leader had counted yet. */
  readonly #shortened = new Set<string>()
  /** See `#endsCertainty`. */
  #isUncertain = false

  /** `firstMembers` leaves out the nodes that may join later. */
  constructor(
    nodes: readonly string[],
    hasSentSincePublishing: (node: string) => boolean,
    firstMembers = nodes,
    maySendSnapshots = true,
  ) {
    this.#known = new Observations(nodes, firstMembers, maySendSnapshots)
    this.#rules = [...MEMBER_RULES, ...ELECTION_RULES, ...logRules(nodes)]
    this.#hasSentSincePublishing = hasSentSincePublishing
  }

  /** Returns a rule that is now known to be broken, with the `moment` of the turn that broke it. */
  check(turn: Turn, moment: Moment): { readonly suspicion: Suspicion; readonly moment: Moment } | undefined {
    const known = this.#known
    if (this.#isUncertain) return undefined
    const last = turn.before === undefined ? known.states.get(turn.node) : undefined
    const hasLost = last !== undefined && lossBetween(last, turn.now) !== undefined
    this.#isUncertain = this.#endsCertainty(turn, last, hasLost)
    if (hasLost) this.#shortened.add(turn.node)
    const rules = turn.before === turn.now ? [] : this.#rulesFor(turn, hasLost)
    const suspicions = rules.map((rule) => rule(turn, known)).filter((each) => each !== undefined)
    const commit = newCommit(turn, known)
    if (commit !== undefined) known.addCommit(commit)
    if (turn.before !== turn.now) known.add(turn)
    if (this.#isUncertain) this.#open = []
    if (suspicions.length === 0 && this.#open.length === 0) return undefined
    for (const open of this.#open) {
      // What a process sent just before its end may never have been published.
      if (open.awaited.delete(turn.node) && (turn.before === undefined || open.suspicion.unless?.test(turn.node)))
        open.supporters.add(turn.node)
    }
    for (const suspicion of suspicions) {
      const { groups = [], test } = suspicion.unless ?? {}
      const nodes = [...new Set(groups.flat())]
      const supporters = new Set(nodes.filter((node) => test?.(node)))
      if (hasMajority(groups, (node) => supporters.has(node))) continue
      const isAwaited = (node: string) =>
        !supporters.has(node) && node !== turn.node && this.#hasSentSincePublishing(node)
      // Such a node may have confirmed the lost entries, in a reply that was still on its way.
      const mayFollowLoss = !hasLost && nodes.some((node) => this.#shortened.has(node) && !supporters.has(node))
      this.#open.push({
        suspicion: mayFollowLoss ? { ...suspicion, isConsequence: true } : suspicion,
        moment,
        supporters,
        awaited: new Set(nodes.filter(isAwaited)),
      })
    }
    const groupsOf = ({ suspicion }: Open<Moment>): readonly Members[] => suspicion.unless?.groups ?? []
    this.#open = this.#open.filter((open) => !hasMajority(groupsOf(open), (node) => open.supporters.has(node)))
    return this.#open.find(
      (open) => !hasMajority(groupsOf(open), (node) => open.supporters.has(node) || open.awaited.has(node)),
    )
  }

  /** Whether no rule can be trusted after this turn. After a restart, `last` is the node's state before it. */
  #endsCertainty({ node, now, hadSent, mayForget }: Turn, last: NodeState | undefined, hasLost: boolean): boolean {
    // A log whose first terms are unknown can't be compared.
    if (now.hasUnknownPrefix) return true
    if (last === undefined) return false
    // A node without a disk may have voted, and crashed before it could publish that.
    if (isBlank(now) && (hadSent || hasLost)) return true
    if (!hasLost) return false
    // A vote that the node forgot may never have been sent, so the votes can no longer be counted.
    const hasLostVote = lossBetween({ ...last, log: undefined }, now) !== undefined
    return hasLostVote || mayForget === true || this.#known.mayHaveCommittedAlone(node)
  }

  #rulesFor({ now, mayForget }: Turn, hasLost: boolean): readonly Rule[] {
    const isAnswerable = hasLost && !mayForget && !isBlank(now) && !now.hasUnknownPrefix
    // A snapshot with a wrong term looks like a loss, or like an unknown log. So its rules come first, and always apply.
    return [...SNAPSHOT_RULES, ...(isAnswerable ? RESTART_RULES : []), ...(this.#isUncertain ? [] : this.#rules)]
  }
}
