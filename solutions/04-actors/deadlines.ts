/**
 * A queue of pending requests, called waits, that all have the same timeout. They expire in the order in which they
 * started, so one timer serves all of them.
 *
 * A program may send an actor a million requests per second, one after another, so the queue empties after each
 * request. Setting and cancelling a timer each time would cost more than the rest of the request. So when the queue
 * becomes empty, the timer stays set until the end of that event loop turn, and the next request can reuse it.
 */
import type { CancelTimer, Clock } from '#message-passing/clock'
import { macrotask } from '#message-passing/macrotask'
import { Waiter, WaitQueue } from '#message-passing/wait-queue'

/** A wait that can expire. */
export abstract class Wait<T> extends Waiter<T> {
  /** The deadline, set by `begin`. */
  untilMs = Infinity
  isOver = false
  /** Called once, when the deadline is reached. */
  abstract expire(): void
}

export class Deadlines {
  readonly #clock: Clock
  readonly timeoutMs: number
  readonly #queue = new WaitQueue<Wait<never>>()
  #size = 0
  #cancelTimer: CancelTimer | undefined
  #isTurnOver = true

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock
    this.timeoutMs = timeoutMs
  }

  /** Number of pending waits. */
  get size(): number {
    return this.#size
  }

  /** Starts a wait. Its `expire` is called at the deadline. */
  begin(wait: Wait<never>): void {
    wait.untilMs = this.#clock.now() + this.timeoutMs
    this.#queue.join(wait)
    this.#size += 1
    this.#cancelTimer ??= this.#clock.schedule(this.timeoutMs, this.#onTimer)
  }

  /** Ends a wait before its deadline, whether or not it has begun. Returns false if it had already ended. */
  end(wait: Wait<never>): boolean {
    const wasOver = wait.isOver
    wait.isOver = true
    const isQueued = wait.next !== wait
    if (isQueued) {
      wait.leave()
      this.#size -= 1
      if (this.#size === 0 && this.#isTurnOver) this.#cancelTimerAtTurnEnd()
    }
    return !wasOver
  }

  #cancelTimerAtTurnEnd(): void {
    this.#isTurnOver = false
    void macrotask().then(() => {
      this.#isTurnOver = true
      if (this.#size > 0) return
      this.#cancelTimer?.()
      this.#cancelTimer = undefined
    })
  }

  /** Expires the waits that are due, and sets the timer for the next one. */
  readonly #onTimer = () => {
    this.#cancelTimer = undefined
    for (let { first } = this.#queue; first !== undefined; first = this.#queue.first) {
      const remainingMs = first.untilMs - this.#clock.now()
      if (remainingMs > 0) {
        this.#cancelTimer ??= this.#clock.schedule(remainingMs, this.#onTimer)
        return
      }
      if (this.end(first)) first.expire()
    }
  }
}
