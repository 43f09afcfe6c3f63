/** Applies Raft's rules to each turn, and decides when a suspicion is certain. */
import { ELECTION_RULES, type Rule } from '#minikv-checks/inspection/election-rules'
import { logRules, newCommit } from '#minikv-checks/inspection/log-rules'
import { MEMBER_RULES } from '#minikv-checks/inspection/member-rules'
import { lossBetween } from '#minikv-checks/inspection/node-state'
import {
  hasMajority,
  type Members,
  Observations,
  type Suspicion,
  type Turn,
} from '#minikv-checks/inspection/observations'
import { SNAPSHOT_RULES } from '#minikv-checks/inspection/snapshot-rules'

/** A suspicion, and the nodes whose next state may still clear it. */
interface Open<Moment> {
  readonly suspicion: Suspicion
  readonly moment: Moment
  readonly awaited: Set<string>
  /** The nodes whose state speaks for the turn. */
  readonly supporters: Set<string>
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
  /** What a node forgot may never have been sent, or the program may not save yet. So no rule is certain afterwards. */
  #hasForgotten = false

  /** `firstMembers` leaves out the nodes that may join later. */
  constructor(
    nodes: readonly string[],
    hasSentSincePublishing: (node: string) => boolean,
    firstMembers = nodes,
    maySendSnapshots = true,
  ) {
    this.#known = new Observations(nodes, firstMembers, maySendSnapshots)
    this.#rules = [...SNAPSHOT_RULES, ...MEMBER_RULES, ...ELECTION_RULES, ...logRules(nodes)]
    this.#hasSentSincePublishing = hasSentSincePublishing
  }

  /** Returns a rule that is now known to be broken, with the `moment` of the turn that broke it. */
  check(turn: Turn, moment: Moment): { readonly suspicion: Suspicion; readonly moment: Moment } | undefined {
    const known = this.#known
    if (this.#hasForgotten) return undefined
    const last = known.states.get(turn.node)
    this.#hasForgotten = turn.before === undefined && last !== undefined && lossBetween(last, turn.now) !== undefined
    // A node without a disk may have voted, and crashed before it could publish that.
    this.#hasForgotten ||= last !== undefined && turn.hadSent === true && turn.now.term === 0
    // A log whose first terms are unknown can't be compared.
    this.#hasForgotten ||= turn.now.hasUnknownPrefix === true
    // A snapshot with a wrong term looks like a loss, or like an unknown log. So its rules still get this last turn.
    const rules = this.#hasForgotten ? SNAPSHOT_RULES : this.#rules
    const suspicions = turn.before === turn.now ? [] : rules.flatMap((rule) => rule(turn, known) ?? [])
    const commit = newCommit(turn, known)
    if (commit !== undefined) known.addCommit(commit)
    if (turn.before !== turn.now) known.add(turn)
    if (this.#hasForgotten) this.#open = []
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
      this.#open.push({ suspicion, moment, supporters, awaited: new Set(nodes.filter(isAwaited)) })
    }
    const groupsOf = ({ suspicion }: Open<Moment>): readonly Members[] => suspicion.unless?.groups ?? []
    this.#open = this.#open.filter((open) => !hasMajority(groupsOf(open), (node) => open.supporters.has(node)))
    return this.#open.find(
      (open) => !hasMajority(groupsOf(open), (node) => open.supporters.has(node) || open.awaited.has(node)),
    )
  }
}
