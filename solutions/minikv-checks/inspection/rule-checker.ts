/** Applies Raft's rules to each turn, and decides when a suspicion is certain. */
import { ELECTION_RULES, type Rule } from '#minikv-checks/inspection/election-rules'
import { logRules, newCommit } from '#minikv-checks/inspection/log-rules'
import { lossBetween } from '#minikv-checks/inspection/node-state'
import { Observations, type Suspicion, type Turn } from '#minikv-checks/inspection/observations'

/** A suspicion, and the nodes whose next state may still clear it. */
interface Open<Moment> {
  readonly suspicion: Suspicion
  readonly moment: Moment
  readonly awaited: Set<string>
  missing: number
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

  constructor(nodes: readonly string[], hasSentSincePublishing: (node: string) => boolean) {
    this.#known = new Observations(nodes)
    this.#rules = [...ELECTION_RULES, ...logRules(nodes)]
    this.#hasSentSincePublishing = hasSentSincePublishing
  }

  /** Returns a rule that is now known to be broken, with the `moment` of the turn that broke it. */
  check(turn: Turn, moment: Moment): { readonly suspicion: Suspicion; readonly moment: Moment } | undefined {
    const known = this.#known
    const last = known.states.get(turn.node)
    this.#hasForgotten ||= turn.before === undefined && last !== undefined && lossBetween(last, turn.now) !== undefined
    if (this.#hasForgotten) return undefined
    const suspicions = turn.before === turn.now ? [] : this.#rules.flatMap((rule) => rule(turn, known) ?? [])
    const commit = newCommit(turn, known)
    if (commit !== undefined) known.addCommit(commit)
    if (turn.before !== turn.now) known.add(turn)
    for (const open of this.#open) {
      // What a process sent just before its end may never have been published.
      if (open.awaited.delete(turn.node) && (turn.before === undefined || open.suspicion.unless?.test(turn.node)))
        open.missing--
    }
    for (const suspicion of suspicions) {
      const { nodes = [], needed = 1, test } = suspicion.unless ?? {}
      const against = nodes.filter((node) => !test?.(node))
      const missing = needed - (nodes.length - against.length)
      if (missing <= 0) continue
      const awaited = against.filter((node) => node !== turn.node && this.#hasSentSincePublishing(node))
      this.#open.push({ suspicion, moment, missing, awaited: new Set(awaited) })
    }
    this.#open = this.#open.filter(({ missing }) => missing > 0)
    return this.#open.find(({ missing, awaited }) => missing > awaited.size)
  }
}
