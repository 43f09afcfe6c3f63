/** Restores the terms of the entries that snapshots have replaced, so that logs can be compared from their first entry. */
import { type LogTerms, lastIndexOf } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'

/** One leader creates all entries of a term. So the term of a snapshot's last entry determines the terms before it. */
export class CompactedLogs {
  /** For each term, the entries before its first one. */
  readonly #earlier = new Map<number, LogTerms>()

  /** Call it with every state, in order. If no earlier state fits the snapshot, the result has `hasUnknownPrefix`. */
  restore(state: NodeState): NodeState {
    const { log, logStart } = state
    if (log === undefined) return state
    const earlier = logStart?.index ? this.#earlier.get(logStart.term) : []
    if (earlier === undefined || (earlier.length > 0 && lastIndexOf(earlier) >= (logStart?.index ?? 0)))
      return { ...state, hasUnknownPrefix: true }
    const whole = [...earlier, ...log]
    for (const [at, { term }] of whole.entries())
      if (!this.#earlier.has(term)) this.#earlier.set(term, whole.slice(0, at))
    return { ...state, log: whole }
  }
}
