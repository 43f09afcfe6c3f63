// Exercise 3.7. Implement each function that throws `unimplemented`.
// Read docs/03-networking/3.7-undici.md, and test your code with `npm run check 3.7`.
// Stub 14bd1269: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * The shop's client for the bank's HTTP API, built on undici.
 *
 * A call has three outcomes: the bank approved, the bank refused, or the shop
 * doesn't know. The client never reports the third as one of the other two.
 */
import { setMaxListeners } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { callbackify } from 'node:util'
import { type Dispatcher, Pool } from 'undici'
import { unimplemented } from '#unimplemented'

/**
 * The statuses with which the bank refuses. Their body is `{ "reason": … }`.
 * Check this list before you call another service. Some respond with 409 while
 * an earlier attempt is still running, and that is an unknown outcome.
 */
const REFUSALS: ReadonlySet<number> = new Set([400, 402, 409, 413, 422])
/** undici fails a response that is longer, and closes its connection. */
const RESPONSE_BYTES_MAX = 1_024 * 1_024
/** Node fires a timer with a longer delay after 1 ms. */
const TIMER_MS_MAX = 2 ** 31 - 1
/** A request is expected to take as long as the slowest of this many. */
const RECENT_REQUESTS = 16
/** Above 1, so that the estimate grows while deadlines cut requests short. */
const ESTIMATE_MARGIN = 1.25

/** What a customer wants to pay for. */
export interface Payment {
  /** Identifies the purchase. It can be any well-formed Unicode text. */
  readonly order: string
  readonly seat: string
  readonly card: string
  readonly cents: number
}

/** What the bank decided. A refused request has changed nothing. */
export type Decision = { readonly approved: true } | { readonly approved: false; readonly reason: string }

/** One HTTP request to the bank. */
export interface BankRequest {
  /** Such as `/capture`. */
  readonly path: string
  /** The value of the `Idempotency-Key` header. */
  readonly key: string
  /** The value to send as JSON. */
  readonly payload: object
}

/** The limits of a client. */
export interface BankLimits {
  /** Further requests wait in the pool's queue. Default: 8. */
  readonly connections: number
  /** The time for one attempt, including that wait. Default: 1,000. */
  readonly attemptMs: number
  /** Attempts per call, including the first. Default: 3. */
  readonly attemptsMax: number
  /** The pause between two attempts. Default: 100. */
  readonly pauseMs: number
}

/** No decision arrived. The bank may have carried out the request, or not. */
export class OutcomeUnknown extends Error {
  override readonly name = 'OutcomeUnknown'
  readonly code = 'OUTCOME_UNKNOWN'

  /** `cause` is the error of the last attempt. */
  constructor(path: string, cause: unknown) {
    super(`POST ${path} may or may not have taken effect at the bank: ${cause}`, { cause })
  }
}

/**
 * Sends one POST request, and returns the bank's decision: status 200 is an
 * approval, and a status in `REFUSALS` is a refusal. Rejects on any other
 * status, with an error whose message contains the status. Also rejects if the
 * request fails, or a refusal has no reason. `signal` aborts the request.
 *
 * @exercise 3.7a Return the bank's decision, and leave no response body unread.
 */
export async function post(pool: Pool, request: BankRequest, signal: AbortSignal): Promise<Decision> {
  throw unimplemented('3.7a', "Return the bank's decision, and leave no response body unread.")
}

/** Parses a refusal's body. Throws on any other text, such as a proxy's page. */
function parseRefusal(text: string): Decision {
  const reason: unknown = JSON.parse(text)?.reason
  if (typeof reason !== 'string') throw new Error('the response is not a refusal by the bank: it has no reason')
  return { approved: false, reason }
}

/**
 * Calls `work`, and settles as it does. If `timeoutMs` passes first, aborts the
 * signal that `work` received and rejects at once, even if `work` ignores the
 * signal. Once `work` has settled, its signal is never aborted. `timeoutMs`
 * must not exceed `TIMER_MS_MAX`.
 *
 * @exercise 3.7b At the deadline, release the caller and abort the work.
 */
export async function withDeadline<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  throw unimplemented('3.7b', 'At the deadline, release the caller and abort the work.')
}

/** Calls the bank. Any shop can repeat any call: it takes effect only once. */
export class BankClient {
  readonly #pool: Pool
  readonly #limits: BankLimits
  readonly #closeController = new AbortController()

  /** `origin` is the bank's address, such as `http://127.0.0.1:8080`. */
  constructor(origin: string, limits: Partial<BankLimits> = {}) {
    const { connections = 8, attemptMs = 1_000, attemptsMax = 3, pauseMs = 100 } = limits
    this.#limits = { connections, attemptMs, attemptsMax, pauseMs }
    for (const [name, value] of Object.entries(this.#limits)) {
      const min = name === 'pauseMs' ? 0 : 1
      if (!(value >= min)) throw new RangeError(`${name} must be at least ${min}, not ${value}`)
      if (name.endsWith('Ms') && value > TIMER_MS_MAX)
        throw new RangeError(`${name} must be at most ${TIMER_MS_MAX}, not ${value}`)
    }
    this.#pool = new AdaptivePool(origin, this.#limits)
    setMaxListeners(0, this.#closeController.signal) // one for each call that is pausing
  }

  /** Reserves the amount on the card. No money moves yet. */
  authorize(payment: Payment): Promise<Decision> {
    return this.#call('/authorize', payment)
  }

  /** Charges the amount that was reserved for the order. */
  capture(order: string): Promise<Decision> {
    return this.#call('/capture', { order })
  }

  /** Releases the amount that was reserved for the order. */
  cancel(order: string): Promise<Decision> {
    return this.#call('/cancel', { order })
  }

  /** Closes the connections. Calls in progress reject with `OutcomeUnknown`. */
  close(): Promise<void> {
    this.#closeController.abort()
    return this.#pool.destroy()
  }

  /**
   * Returns the first decision that arrives. Makes up to `attemptsMax` attempts
   * of at most `attemptMs` each, `pauseMs` apart, and then rejects with
   * `OutcomeUnknown`. The idempotency key depends on the path and the order, and
   * on nothing else. `#pauseUnlessClosed` waits between two attempts.
   *
   * @exercise 3.7c Retry until the bank decides, without ever paying twice.
   */
  async #call(path: string, payload: { readonly order: string }): Promise<Decision> {
    throw unimplemented('3.7c', 'Retry until the bank decides, without ever paying twice.')
  }

  /** Waits `pauseMs`. Rejects with `OutcomeUnknown` once the client is closed. */
  async #pauseUnlessClosed(path: string): Promise<void> {
    await sleep(this.#limits.pauseMs, undefined, { signal: this.#closeController.signal }).catch(() => {
      throw new OutcomeUnknown(path, new Error('the client was closed'))
    })
  }
}

/** A request that waits for a connection. */
interface Waiter {
  readonly deadlineMs: number
  resolve(): void
  reject(error: Error): void
}

type ResponseCallback<T> = (error: Error | null, response: Dispatcher.ResponseData<T>) => void

/**
 * A pool whose queue is an adaptive LIFO. undici always sends the oldest request
 * next. Under lasting overload, that one often expires before its response
 * arrives. This pool sends the newest while the oldest is short of time.
 */
class AdaptivePool extends Pool {
  readonly #attemptMs: number
  /** Oldest first. Limited by time, so that a fast bank can take any burst. */
  readonly #queue: Waiter[] = []
  /** How long each of the latest requests kept its connection. */
  readonly #durationsMs: number[] = []
  #freeConnections: number

  constructor(origin: string, { connections, attemptMs }: BankLimits) {
    super(origin, { connections, connectTimeout: attemptMs, maxResponseSize: RESPONSE_BYTES_MAX })
    this.#attemptMs = attemptMs
    this.#freeConnections = connections
  }

  override request<T>(
    options: Dispatcher.RequestOptions<T>,
    callback?: ResponseCallback<T>,
  ): Promise<Dispatcher.ResponseData<T>> {
    const response = this.#send(options)
    if (callback !== undefined) callbackify(() => response)(callback)
    return response
  }

  async #send<T>(options: Dispatcher.RequestOptions<T>): Promise<Dispatcher.ResponseData<T>> {
    if (this.#freeConnections > 0) this.#freeConnections -= 1
    else await this.#waitForConnection()
    const startMs = performance.now()
    try {
      const response = await super.request(options)
      if (response.body.closed) this.#release(startMs)
      else response.body.once('close', () => this.#release(startMs))
      return response
    } catch (error) {
      this.#release(startMs)
      throw error
    }
  }

  #waitForConnection(): Promise<void> {
    const deadlineMs = performance.now() + this.#attemptMs
    return new Promise((resolve, reject) => this.#queue.push({ deadlineMs, resolve, reject }))
  }

  /** Hands on the connection of a request that was sent at `startMs`. */
  #release(startMs: number): void {
    const nowMs = performance.now()
    this.#durationsMs.push(nowMs - startMs)
    if (this.#durationsMs.length > RECENT_REQUESTS) this.#durationsMs.shift()
    while (this.#queue[0] !== undefined && this.#queue[0].deadlineMs <= nowMs)
      this.#queue.shift()?.reject(new Error(`no free connection within ${this.#attemptMs} ms`))

    const [oldest] = this.#queue
    if (oldest === undefined) {
      this.#freeConnections += 1
      return
    }
    const neededMs = ESTIMATE_MARGIN * Math.max(...this.#durationsMs)
    const next = oldest.deadlineMs - nowMs >= neededMs ? this.#queue.shift() : this.#queue.pop()
    next?.resolve()
  }
}
