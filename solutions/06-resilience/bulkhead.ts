/**
 * A bulkhead limits the number of concurrent calls and of waiting calls, and
 * rejects the rest.
 *
 * It is named after the walls in a ship that keep water out of the next
 * compartment. With one bulkhead per dependency, a slow dependency uses up only
 * its own slots.
 */
import { perform } from '#message-passing/operation'
import type { Layer } from '#resilience/call'
import { type Importance, WaitingRoom } from '#resilience/load-shed'

/**
 * The concurrency limit, which is either constant or adaptive (see
 * `adaptive-limit`).
 */
export interface CallsLimit {
  readonly callsMax: number
}

/** The options of a call that is requesting a slot. */
export interface Entrant {
  readonly importance?: Importance
  /** Aborted when the caller stops waiting. */
  readonly signal?: AbortSignal
}

export class Bulkhead {
  readonly #limit: CallsLimit
  readonly #room: WaitingRoom
  #underWay = 0

  /**
   * Throws a `RangeError` if the limit would allow no calls, or if `waitingMax`
   * is not a non-negative integer.
   */
  constructor(limit: CallsLimit, { waitingMax }: { readonly waitingMax: number }) {
    if (!(limit.callsMax >= 1)) throw new RangeError(`callsMax must be at least 1, not ${limit.callsMax}`)
    this.#limit = limit
    this.#room = new WaitingRoom(waitingMax)
  }

  /** Number of calls that hold a slot. */
  get underWay(): number {
    return this.#underWay
  }

  /** Number of calls waiting for a slot. */
  get waiting(): number {
    return this.#room.size
  }

  /**
   * Runs `work` once a slot is free. Rejects with a definite RESOURCE_EXHAUSTED
   * if too many calls are waiting, and with the signal's reason if the signal
   * is aborted before the call gets a slot.
   *
   * @exercise 6.3b Never run more work than there are slots, and never leak a
   * slot.
   */
  async run<T>(work: () => Promise<T>, { importance = 'usual', signal }: Entrant = {}): Promise<T> {
    signal?.throwIfAborted()
    if (this.#underWay < this.#limit.callsMax) this.#underWay += 1
    else await perform(this.#room.waiting(importance), signal) // `#letIn` has counted it
    try {
      return await work()
    } finally {
      this.#underWay -= 1
      this.#letIn()
    }
  }

  /**
   * Admits as many waiting calls as there are free slots.
   *
   * @exercise 6.3b Hand the free slots to waiting calls, so that a new call
   * cannot take one first. `completion.complete()` wakes a waiting call.
   */
  #letIn(): void {
    while (this.#underWay < this.#limit.callsMax) {
      const next = this.#room.take()
      if (next === undefined) return
      this.#underWay += 1
      next.completion.complete()
    }
  }
}

/**
 * A layer that runs calls through a bulkhead. `importanceOf` returns a
 * request's priority. By default, all requests have the same priority.
 */
export function bulkheaded<Request, Response>(
  bulkhead: Bulkhead,
  importanceOf: (request: Request) => Importance = () => 'usual',
): Layer<Request, Response> {
  return (next) => (request, context) => {
    const entrant = { importance: importanceOf(request), signal: context.signal }
    return bulkhead.run(() => next(request, context), entrant)
  }
}
