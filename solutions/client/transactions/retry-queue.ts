/**
 * Orders the retries of transactions that conflicted on the same key. Only one of them can commit at a time, so if all
 * of them retried at once, all but one would fail again.
 */
import type { Clock } from '#message-passing/clock'

/** After this time, the next retry starts even if the one before it is still running. */
const TURN_MS_MAX = 1_000

/** One first-in, first-out queue for each key. It only avoids wasted work, and has no influence on safety. */
export class RetryQueue {
  readonly #clock: Clock
  /** For each key: the functions that start the waiting retries, in order. */
  readonly #waiting = new Map<string, Set<() => void>>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Calls `retry` after the earlier retries for this key. If `signal` is aborted, calls it at once. */
  async run<T>(key: string, signal: AbortSignal | undefined, retry: () => Promise<T>): Promise<T> {
    if (signal?.aborted || !(await this.#waitForTurn(key, signal))) return retry()
    let hasEnded = false
    const endTurn = () => {
      if (!hasEnded) this.#startNext(key)
      hasEnded = true
    }
    const cancelTimer = this.#clock.schedule(TURN_MS_MAX, endTurn)
    try {
      return await retry()
    } finally {
      cancelTimer()
      endTurn()
    }
  }

  /** Resolves with false if the signal ends the wait. */
  #waitForTurn(key: string, signal: AbortSignal | undefined): Promise<boolean> {
    const waiting = this.#waiting.get(key)
    if (waiting === undefined) {
      this.#waiting.set(key, new Set())
      return Promise.resolve(true)
    }
    return new Promise((resolve) => {
      const start = () => {
        waiting.delete(start)
        signal?.removeEventListener('abort', leave)
        resolve(true)
      }
      const leave = () => {
        waiting.delete(start)
        resolve(false)
      }
      waiting.add(start)
      signal?.addEventListener('abort', leave, { once: true })
    })
  }

  #startNext(key: string): void {
    const [start] = this.#waiting.get(key) ?? []
    if (start === undefined) this.#waiting.delete(key)
    else start()
  }
}
