/** Small Raft logs, in the form in which the reader's rules see them. */

import type { Entry } from '#minikv/raft-state'
import type { FollowerLog, LeaderLog, SnapshotLog } from '#minikv/raft-views'
import type { Snapshot } from '#minikv/snapshot'
import { sequences } from '#minikv-checks/contracts/inputs'
import { spanOf } from '#minikv-checks/contracts/wording'

/** A log, as the term of each entry. */
export type Terms = readonly number[]

/** The current term. */
export const TERM = 3

/** Every log of up to three entries. */
export const LOGS: readonly Terms[] = sequences([1, 2, TERM], 0, 3).filter((terms) =>
  terms.every((term, at) => term >= (terms[at - 1] ?? 0)),
)

/** The logs that a leader can have: they end with an entry of its own. */
export const LEADER_LOGS: readonly Terms[] = LOGS.filter((terms) => terms.at(-1) === TERM)

/** A leader's log in which the index and the term both go from 9 to 10, where their order as text is the wrong one. */
export const TWO_DIGIT_LOG: Terms = [...Array(9).fill(9), 10, 10]

export class FakeLog implements FollowerLog, LeaderLog, SnapshotLog {
  /** `TERM`, unless the log ends in a later one. */
  readonly term: number
  readonly entries: Entry[]
  commitIndex: number
  installed: Snapshot | undefined
  #start: number

  /** The entries before the index `start` count as compacted. */
  constructor(terms: Terms, commitIndex = 0, start = 0) {
    this.term = Math.max(TERM, terms.at(-1) ?? 0)
    this.entries = entriesOf(terms)
    this.commitIndex = commitIndex
    this.#start = start
  }

  get lastIndex(): number {
    return this.entries.length
  }

  termAt(index: number): number {
    return index < this.#start ? 0 : (this.entries[index - 1]?.term ?? 0)
  }

  setEntry(index: number, entry: Entry): void {
    if (!(index >= 1 && index <= this.lastIndex + 1))
      throw new RangeError(`setEntry needs an index from 1 to ${this.lastIndex + 1}, got ${index}`)
    if (entry === undefined) throw new TypeError('setEntry needs an entry, got undefined')
    this.entries.splice(index - 1, Infinity, entry)
  }

  commit(index: number): void {
    this.commitIndex = Math.max(this.commitIndex, index)
  }

  install(snapshot: Snapshot): void {
    this.installed = snapshot
    this.#start = snapshot.index
    this.entries.splice(0, Infinity, ...entriesOf(Array(snapshot.index).fill(snapshot.term)))
    this.commit(snapshot.index)
  }

  /** Whether the first `count` entries are those of a log with these terms. */
  startsWith(terms: Terms, count: number = terms.length): boolean {
    const isSame = ({ term, request }: Entry, at: number) => term === terms[at] && request?.oldest === at
    return count <= this.lastIndex && this.entries.slice(0, count).every(isSame)
  }

  toString(): string {
    const terms = this.entries.map(({ term }) => term)
    return showLog(terms, this.commitIndex)
  }
}

/** Each entry's request has its position, so that a misplaced entry differs from the right one. */
export function entriesOf(terms: Terms): Entry[] {
  return terms.map((term, at) => ({ term, request: { id: `a/${at}`, oldest: at, commands: [] } }))
}

/** Returns the index up to which two logs are equal. */
export function agreementOf(one: Terms, other: Terms): number {
  const at = one.findIndex((term, each) => term !== other[each])
  return at < 0 ? one.length : at
}

/** Whether Raft can produce both logs: after their first difference, they share no entry. */
export function canCoexist(one: Terms, other: Terms): boolean {
  const agreed = agreementOf(one, other)
  return one.every((term, at) => at < agreed || term !== other[at])
}

/** Describes consecutive entries, such as `entries 1 and 2 of term 1, entry 3 of term 3`. */
export function showEntries(terms: Terms, firstIndex = 1): string {
  const starts = terms.flatMap((term, at) => (at > 0 && term === terms[at - 1] ? [] : [at]))
  const runs = starts.map((start, at) => {
    const end = starts[at + 1] ?? terms.length
    return `${spanOf(firstIndex + start, firstIndex + end - 1)} of term ${terms[start]}`
  })
  return runs.join(', ') || 'no entries'
}

/** Describes a log as a noun phrase. */
export function showLog(terms: Terms, commitIndex?: number): string {
  const log = terms.length === 0 ? 'an empty log' : `a log (${showEntries(terms)})`
  return commitIndex === undefined ? log : `${log} with commit index ${commitIndex}`
}

/** Returns a long log, given the number of its entries in term 1, in term 2, and so on. */
export function longLog(...counts: readonly number[]): Terms {
  return counts.flatMap((count, at) => Array(count).fill(at + 1))
}
