/** The terms of a log's entries, run-length encoded, so that keeping or comparing a long log costs little. */

/** Consecutive entries of one term. The first entry of a log has index 1. */
export interface Run {
  readonly term: number
  readonly lastIndex: number
}

/** The runs of a log, in order. */
export type LogTerms = readonly Run[]

/** Returns the index of the last entry, or 0. */
export function lastIndexOf(log: LogTerms): number {
  return log.at(-1)?.lastIndex ?? 0
}

/** Returns the term of an entry, or undefined if the log has no such entry. */
export function termAt(log: LogTerms, index: number): number | undefined {
  return index < 1 ? undefined : log.find((run) => run.lastIndex >= index)?.term
}

/** Returns the number of entries at the start of two logs that have the same terms. */
export function matchingLength(one: LogTerms, other: LogTerms): number {
  let length = 0
  for (const [at, run] of one.entries()) {
    const counterpart = other[at]
    if (counterpart?.term !== run.term) break
    length = Math.min(run.lastIndex, counterpart.lastIndex)
    if (run.lastIndex !== counterpart.lastIndex) break
  }
  return length
}

/** Whether two logs have the same terms. Undefined stands for a log that was not published. */
export function isSameLog(one: LogTerms | undefined, other: LogTerms | undefined): boolean {
  if (one === undefined || other === undefined) return one === other
  const isShared = ({ term, lastIndex }: Run, at: number) =>
    term === other[at]?.term && lastIndex === other[at].lastIndex
  return one.length === other.length && one.every(isShared)
}

/** Returns the terms of the entries from `first` to the end of the log. */
export function termsOf(log: LogTerms, first = 1): number[] {
  const terms: number[] = []
  for (const { term, lastIndex } of log) while (first + terms.length <= lastIndex) terms.push(term)
  return terms
}
