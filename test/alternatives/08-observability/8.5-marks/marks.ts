/** An alternative solution to 8.5, which keeps the steps in an immutable array instead of a ring buffer. */
import type { Index } from '#raft/core/messages'

/**
 * Records when a log reached each index. Retains the last `size` steps in a
 * fixed amount of memory.
 */
export class Marks {
  readonly #size: number
  /** Each step added the entries after `from`, up to and including `upTo`. */
  #steps: readonly { readonly atMs: number; readonly from: Index; readonly upTo: Index }[] = []
  /** The arrival times of the entries up to this index are forgotten. */
  #forgotten = 0
  #isNew = true

  constructor(size = 4_096) {
    this.#size = size
  }

  /**
   * Records that the log ends with the entry `upTo` from `atMs` on. Usually
   * `upTo` is greater than before, or the same. If it is smaller, the log was
   * truncated, and new entries will reuse the later indexes.
   *
   * Suppose the log is empty at 0 ms and ends with 5 at 10 ms, 8 at 20 ms, 3 at
   * 30 ms and 6 at 40 ms. It has then had entry 3 since 10 ms, and entry 4
   * since 40 ms.
   *
   * @exercise 8.5a Record new entries, and forget truncated ones.
   */
  note(atMs: number, upTo: Index): void {
    const kept = this.#steps.slice(0, this.#steps.findLastIndex((step) => step.from < upTo) + 1)
    const newest = kept.pop()
    if (newest !== undefined) kept.push({ ...newest, upTo: Math.min(newest.upTo, upTo) })
    const last = kept.at(-1)
    const from = this.#isNew ? -Infinity : (last?.upTo ?? this.#forgotten)
    if (this.#isNew || upTo > from) kept.push({ atMs, from, upTo })
    this.#isNew = false
    while (kept.length > this.#size) this.#forgotten = kept.shift()?.upTo ?? 0
    this.#forgotten = Math.min(this.#forgotten, upTo)
    this.#steps = kept
  }

  /**
   * Returns the time since which the log has had this entry. Returns
   * `undefined` if the log does not have it, or if it arrived in or before the
   * oldest retained step, because the time is then unknown.
   *
   * @exercise 8.5a Find the step, or report that it is unknown.
   */
  reachedAtMs(index: Index): number | undefined {
    return this.#steps.find(({ from, upTo }) => from !== -Infinity && from < index && index <= upTo)?.atMs
  }
}

/**
 * The times in ms at which a node appended an entry, had it on disk, and knew
 * it was committed. Absent if unknown.
 */
export interface Noted {
  readonly appendedMs?: number | undefined
  readonly durableMs?: number | undefined
  readonly committedMs?: number | undefined
}

/** A slow request whose latency is to be explained. */
export interface Slow {
  /** The node that received the request. `leader` is the leader at the time. */
  readonly node: string
  readonly leader: string
  readonly beganMs: number
  readonly endedMs: number
}

/** One phase of a request's latency, and the node responsible for it. */
export interface Part {
  readonly what: 'way to the leader' | 'way to a follower' | 'disk' | 'commit' | 'answer' | 'unknown'
  readonly node: string
  readonly fromMs: number
  readonly untilMs: number
}

/**
 * Splits a request's latency into consecutive parts, from start to end:
 *
 * - *way to the leader*: until the leader has appended the entry.
 * - *way to a follower* and *disk*: for the node that completed the majority,
 *   which among three nodes is the second to have the entry on disk. If that
 *   node is the leader, there is only *disk*.
 * - *commit*: until the leader knows that the entry is committed.
 * - *answer*: until the request ends, on the node that received it.
 *
 * `noted` contains every member, with an empty object if it did not respond.
 * The parts have no gaps or overlaps, and none is empty. If a time is not
 * known, the interval up to the next known time is `unknown`. The same applies
 * if no majority is known to have had the entry.
 *
 * @exercise 8.5b Break down the request's latency.
 */
export function partsOf({ node, leader, beganMs, endedMs }: Slow, noted: ReadonlyMap<string, Noted>): readonly Part[] {
  const { appendedMs, committedMs } = noted.get(leader) ?? {}
  const inTime = [...noted].filter(([, { durableMs = Infinity }]) => durableMs <= (committedMs ?? -Infinity))
  inTime.sort(([, one], [, other]) => (one.durableMs ?? 0) - (other.durableMs ?? 0))
  const [last, its] = inTime.find((_, n) => n + 1 > noted.size / 2) ?? [leader, {}]
  const moments: readonly (readonly [Part['what'], string, number | undefined])[] = [
    ['way to the leader', leader, appendedMs],
    ['way to a follower', last, its.appendedMs],
    ['disk', last, its.durableMs],
    ['commit', leader, committedMs],
    ['answer', node, endedMs],
  ]
  const parts: Part[] = []
  let [fromMs, isKnown] = [beganMs, true]
  for (const [what, at, momentMs] of moments) {
    const untilMs = Math.min(momentMs ?? -Infinity, endedMs) // the clocks of two nodes differ slightly
    if (untilMs > fromMs) parts.push({ what: isKnown ? what : 'unknown', node: at, fromMs, untilMs })
    fromMs = Math.max(fromMs, untilMs)
    isKnown = momentMs !== undefined
  }
  return parts
}
