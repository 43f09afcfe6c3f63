/**
 * Idempotency keys: a retry carries the same key as the original request, and
 * gets the original response.
 *
 * A client that gets no response cannot know whether its request arrived. It
 * retries, and the service must detect the duplicate. The client chooses one
 * key per operation and sends it with every attempt.
 *
 * Responses are kept in one process's memory. If a duplicate can reach another
 * server, or a restarted one, insert the key into a unique column of the
 * database that the operation changes, in the same transaction as that change.
 */
import type { Clock } from '#message-passing/clock'
import { Queue } from '#message-passing/queue'
import { Refusal } from '#networking/rpc/status'
import { CallRefused, mayHaveHappened } from '#resilience/call'

/** Limits on the cached responses. */
export interface AnswerLimits {
  /** Maximum number of keys. */
  readonly keysMax: number
  /**
   * How long a response is kept after it becomes available. Choose a time that
   * is longer than any client's retry period.
   */
  readonly keepMs: number
}

const DEFAULTS: AnswerLimits = { keysMax: 100_000, keepMs: 600_000 }

/** The cache entry for a key. */
interface Known<T> {
  /** The request that the key was first used with. */
  readonly request: string
  readonly answer: Promise<T>
}

/** An idempotency cache: the responses to recent requests, by key. */
export class Answers<T> {
  readonly #clock: Clock
  readonly #limits: AnswerLimits
  readonly #known = new Map<string, Known<T>>()
  /** Keys whose work has finished, with their expiry times, oldest first. */
  readonly #answered = new Queue<{ readonly key: string; readonly untilMs: number }>()

  /** Throws a `RangeError` that names any limit that is out of range. */
  constructor(clock: Clock, limits: Partial<AnswerLimits> = {}) {
    this.#clock = clock
    this.#limits = { ...DEFAULTS, ...limits }
    for (const [name, value] of Object.entries(this.#limits)) {
      if (!(value > 0) || value === Infinity)
        throw new RangeError(`${name} must be a finite, positive number, not ${value}`)
    }
  }

  /** Number of keys in the cache. */
  get size(): number {
    return this.#known.size
  }

  /**
   * Runs `work` for this key, unless it has already run or is still running. In
   * that case, the caller gets the first run's result.
   *
   * `request` is the request as a string. Rejects with a definite
   * INVALID_ARGUMENT if the key was used with a different request, and with a
   * definite RESOURCE_EXHAUSTED if there is no space for another key.
   *
   * For example, two concurrent payments with the same key make one payment,
   * and both callers get `paid`.
   *
   * @exercise 6.7d Run the work for a key only once, no matter when duplicates
   * arrive.
   */
  once(key: string, request: string, work: () => Promise<T>): Promise<T> {
    this.#forgetOld()
    const known = this.#known.get(key)
    if (known?.request === request) return known.answer
    if (known !== undefined) return Promise.reject(otherRequest(key))
    if (this.#known.size >= this.#limits.keysMax) return Promise.reject(noRoom(this.#limits.keysMax))
    const answer = Promise.try(work)
    this.#known.set(key, { request, answer })
    answer.then(
      () => this.#keep(key),
      (error) => this.#fail(key, error),
    )
    return answer
  }

  /**
   * Handles the failure of a key's work. If the error states that nothing has
   * happened, a retry runs the work again. After any other error, a retry gets
   * that same error.
   *
   * @exercise 6.7d Decide what the next request with this key gets.
   */
  #fail(key: string, error: unknown): void {
    if (mayHaveHappened(error)) this.#keep(key)
    else this.#known.delete(key)
  }

  /** Starts the `keepMs` retention period for the key's result. */
  #keep(key: string): void {
    this.#answered.add({ key, untilMs: this.#clock.now() + this.#limits.keepMs })
  }

  #forgetOld(): void {
    for (let { next } = this.#answered; next !== undefined; next = this.#answered.next) {
      if (next.untilMs > this.#clock.now()) return
      this.#known.delete(this.#answered.take().key)
    }
  }
}

function otherRequest(key: string): Refusal {
  return new Refusal('INVALID_ARGUMENT', `the key "${key}" was already used for a different request`)
}

/**
 * Returns the error for a new key when the cache is full. Evicting an old key
 * early would be worse, because a retry with that key would run again.
 */
function noRoom(keysMax: number): CallRefused {
  return new CallRefused('RESOURCE_EXHAUSTED', `${keysMax} idempotency keys are already in use`)
}
