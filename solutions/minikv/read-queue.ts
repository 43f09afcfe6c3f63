/**
 * ReadIndex. A leader may have been replaced without knowing it. So a read waits until
 * a majority has replied to a message that the leader sent after the read arrived.
 */
import type { Read } from './request.ts'

export class ReadQueue {
  /** The leader's messages carry this number, and each reply repeats it. */
  round = 0
  /** In the order of arrival, each with the first round that confirms it. */
  readonly #waiting: { read: Read; round: number }[] = []

  /** Begins a new round, which no earlier message has had. */
  add(read: Read): void {
    this.#waiting.push({ read, round: ++this.round })
  }

  /** Removes and returns the reads that a majority's replies to a round confirm. */
  takeUpTo(answeredRound: number): Read[] {
    const count = this.#waiting.findLastIndex(({ round }) => round <= answeredRound) + 1
    return this.#waiting.splice(0, count).map(({ read }) => read)
  }
}
