/**
 * The rule that only members count, for commits and for votes.
 *
 * In a healthy cluster, the other members have the entry too, or have voted too, so their states hide a leader that has
 * counted a learner, a removed node or itself. The traffic shows that their replies had not arrived yet.
 */
import { LESSONS } from '#minikv-checks/harness/lessons'
import type { Causality } from '#minikv-checks/inspection/causality'
import { lastIndexOf, termAt } from '#minikv-checks/inspection/log-terms'
import { hasMajority, type Suspicion, type Turn } from '#minikv-checks/inspection/observations'

/** Positions in the recording before which a node had not yet sent certain news. */
interface Beginnings {
  readonly term: number
  readonly termPosition: number
  /** The entries from `index` on were created after `position`. */
  readonly entries: { readonly index: number; readonly position: number }[]
}

export class CountingRule {
  readonly #causality: Causality
  readonly #beginnings = new Map<string, Beginnings>()

  constructor(causality: Causality) {
    this.#causality = causality
  }

  /** Call it with every turn. `position` is where the node last published the state `before`. */
  note({ node, before, now: { term, role, log = [] } }: Turn, position: number): void {
    if (before === undefined || term === undefined) return void this.#beginnings.delete(node)
    if (term !== before.term) this.#beginnings.set(node, { term, termPosition: position, entries: [] })
    const index = lastIndexOf(before.log ?? []) + 1
    if (role === 'leader' && before.term === term && lastIndexOf(log) >= index)
      this.#beginnings.get(node)?.entries.push({ index, position })
  }

  /** Call it after `note`. */
  check(turn: Turn): Suspicion | undefined {
    const { node, before, now } = turn
    const decision = this.#decisionIn(turn)
    const [first, last] = [before?.members, now.members]
    if (decision === undefined || first === undefined || last === undefined) return undefined
    const reached = this.#causality.roundTrips(node, decision.position)
    const groups = [last, first, first.filter((member) => last.includes(member))]
    if (hasMajority(groups, (member) => reached.includes(member))) return undefined
    const others = reached.filter((other) => other !== node)
    const replies = others.length === 0 ? 'no node' : `only ${others.join(' and ')}`
    const isLeaving = !last.includes(node)
    return {
      rule: 'only members count toward a majority',
      seen: `${node} ${decision.text}, although ${replies} can have replied so far. It needs more than half of its members ${last.join(', ')}${isLeaving ? ', and is not one of them itself' : ''}.`,
      lesson: isLeaving ? LESSONS.leaderLeaves : LESSONS.membersInLog,
    }
  }

  /** Returns what the turn needed a majority for, and the earliest position at which the node can have asked for it. */
  #decisionIn({ node, before, now }: Turn): { text: string; position: number } | undefined {
    const { role, term, log = [], commitIndex = 0 } = now
    const beginnings = this.#beginnings.get(node)
    if (before === undefined || beginnings === undefined || beginnings.term !== term) return undefined
    if (before.role !== 'leader' || before.term !== term)
      return role === 'leader'
        ? { text: `has become the leader of term ${term}`, position: beginnings.termPosition }
        : undefined
    if (commitIndex <= (before.commitIndex ?? 0) || termAt(log, commitIndex) !== term) return undefined
    const position = beginnings.entries.findLast(({ index }) => index <= commitIndex)?.position
    return position === undefined ? undefined : { text: `has committed entry ${commitIndex}`, position }
  }
}
