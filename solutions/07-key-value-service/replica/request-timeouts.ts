/** Times out a replica's requests with one periodic timer, which runs only while requests are pending. */
import { TIMEOUT_CHECK_INTERVAL_MS } from '#key-value-service/limits/node-limits'
import type { CancelTimer, Clock } from '#message-passing/clock'

/** The requests that are in flight. */
export interface TimedRequests {
  /** Fails those that are due at `nowMs`. */
  expire(nowMs: number, reason: string): void
  /** Tries again to send those that are still queued. */
  retry(): void
  count(): number
}

export class RequestTimeouts {
  readonly timeoutMs: number
  readonly #clock: Clock
  readonly #requests: TimedRequests
  #cancel: CancelTimer | undefined

  constructor(clock: Clock, timeoutMs: number, requests: TimedRequests) {
    this.#clock = clock
    this.timeoutMs = timeoutMs
    this.#requests = requests
  }

  /** Returns the deadline of a request that arrives now. */
  dueMs(): number {
    return this.#clock.now() + this.timeoutMs
  }

  /** Starts the timer, unless it is running. */
  start(): void {
    this.#cancel ??= this.#clock.schedule(TIMEOUT_CHECK_INTERVAL_MS, () => this.#check())
  }

  stop(): void {
    this.#cancel?.()
  }

  #check(): void {
    this.#requests.expire(this.#clock.now(), `no answer in ${this.timeoutMs / 1_000} s`)
    this.#requests.retry()
    this.#cancel = undefined
    if (this.#requests.count() > 0) this.start()
  }
}
