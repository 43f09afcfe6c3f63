/** Remembers which members each leader counted at each length of its log. */
import { lastIndexOf } from '#minikv-checks/inspection/log-terms'
import type { NodeState } from '#minikv-checks/inspection/node-state'

/** While its log ended at the entries `first` to `last` of its own term, `leader` counted these members. */
export interface Span {
  readonly leader: string
  readonly members: readonly string[]
  readonly first: number
  last: number
}

export class MemberHistory {
  /** For each term, in the order of the indexes. */
  readonly #spans = new Map<number, Span[]>()

  /** Returns what the leader counted when it had this very log, if it has published that. */
  find({ log = [] }: NodeState): Span | undefined {
    const index = lastIndexOf(log)
    return this.#spans.get(log.at(-1)?.term ?? 0)?.find(({ first, last }) => first <= index && index <= last)
  }

  /** Call it with each of a leader's states, in order. */
  add(leader: string, { term, log = [], members }: NodeState): void {
    if (term === undefined || members === undefined || log.at(-1)?.term !== term) return
    const index = lastIndexOf(log)
    const spans = this.#spans.get(term) ?? []
    this.#spans.set(term, spans)
    const latest = spans.at(-1)
    if (latest !== undefined && `${latest.members}` === `${members}`) latest.last = index
    else spans.push({ leader, members, first: index, last: index })
  }
}
