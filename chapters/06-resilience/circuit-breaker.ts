// Exercise 6.2. Implement each function that throws `unimplemented`.
// Read docs/06-resilience/6.2-circuit-breaker.md, and test your code with `npm run check 6.2`.
// Stub e525881f: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * A circuit breaker stops calling a failing service, and probes it again after
 * a while.
 *
 *              too many calls fail             openMs are over
 *     closed ----------------------> open ----------------------> half-open
 *        ^                             ^                           |     |
 *        |                             +------ a probe fails ------+     |
 *        +----------------------- all probes succeed --------------------+
 *
 * It uses no timer. Each call checks whether `openMs` has elapsed.
 */
import type { Clock } from '#message-passing/clock'
import { CallRefused, type Layer } from '#resilience/call'
import { requireDuration, requireWhole } from '#resilience/limits'
import { type Outcome, outcomeOf } from '#resilience/outcome'
import { type SlidingWindow, type Tally, TimeWindow } from '#resilience/sliding-window'
import { unimplemented } from '#unimplemented'

/**
 * A breaker's state and the data that belongs to it. Every transition creates a
 * new object.
 */
export type BreakerState =
  | { readonly kind: 'closed'; readonly window: SlidingWindow }
  | { readonly kind: 'open'; readonly untilMs: number }
  | { readonly kind: 'half-open'; readonly untilMs: number; probes: number; successes: number }

/** When a circuit opens and closes. */
export interface BreakerLimits {
  /**
   * The circuit opens when this fraction of the calls in the window has failed.
   * Default: 0.5.
   */
  readonly failureRate: number
  /**
   * Minimum number of calls in the window before the circuit can open. Default:
   * 10.
   */
  readonly callsMin: number
  /** How long the circuit stays open. Default: 5,000. */
  readonly openMs: number
  /**
   * Number of probe calls allowed while half-open. The circuit closes when all
   * the probes have succeeded. Default: 1.
   */
  readonly probesMax: number
  /** Creates the window that counts calls. Default: the last 10 seconds. */
  window(): SlidingWindow
}

const DEFAULTS: BreakerLimits = {
  failureRate: 0.5,
  callsMin: 10,
  openMs: 5_000,
  probesMax: 1,
  window: () => new TimeWindow(10_000),
}

export class CircuitBreaker {
  readonly #clock: Clock
  readonly #limits: BreakerLimits
  #state: BreakerState

  /** Starts closed. Throws a `RangeError` if a limit is out of range. */
  constructor(clock: Clock, limits: Partial<BreakerLimits> = {}) {
    this.#clock = clock
    this.#limits = { ...DEFAULTS, ...limits }
    const { failureRate, callsMin, openMs, probesMax } = this.#limits
    if (!(failureRate > 0 && failureRate <= 1)) {
      throw new RangeError(`failureRate must be above 0 and at most 1, not ${failureRate}`)
    }
    requireWhole('callsMin', callsMin, 1)
    requireDuration('openMs', openMs)
    requireWhole('probesMax', probesMax, 1)
    this.#state = { kind: 'closed', window: this.#limits.window() }
  }

  /** The state as of the last call. */
  get state(): BreakerState {
    return this.#state
  }

  /**
   * Admits a call, and returns the state in which it was admitted. Throws
   * `CallRefused` if the circuit is open, or if it is half-open and has
   * admitted all its probes. A probe might never finish, so a half-open circuit
   * admits new probes after another `openMs`.
   *
   * @exercise 6.2b Admit a call if the circuit allows it at the current time.
   */
  admit(): BreakerState {
    throw unimplemented('6.2b', 'Admit a call if the circuit allows it at the current time.')
  }

  /**
   * Records the outcome of a call. `admitted` is the state that `admit`
   * returned for that call. A call that started before the circuit opened does
   * not count as a probe, and an `unknown` outcome says nothing about the
   * service.
   *
   * @exercise 6.2c Count the outcome only in the state that admitted the call,
   * and open or close the circuit when that is due.
   */
  settle(admitted: BreakerState, outcome: Outcome): void {
    throw unimplemented(
      '6.2c',
      'Count the outcome only in the state that admitted the call, and open or close the circuit when that is due.',
    )
  }

  #isTooMuch({ calls, failures }: Tally): boolean {
    return calls >= this.#limits.callsMin && failures >= this.#limits.failureRate * calls
  }

  #open(nowMs: number): void {
    this.#state = { kind: 'open', untilMs: nowMs + this.#limits.openMs }
  }

  #close(): void {
    this.#state = { kind: 'closed', window: this.#limits.window() }
  }
}

/**
 * A layer that makes calls only while the circuit allows it. Share one breaker
 * among the calls that fail together, such as all calls to one server.
 *
 * @exercise 6.2d Wrap the call so that the breaker gets the outcome of every
 * call that it admitted, and of no other.
 */
export function circuitBreaker<Request, Response>(breaker: CircuitBreaker): Layer<Request, Response> {
  throw unimplemented(
    '6.2d',
    'Wrap the call so that the breaker gets the outcome of every call that it admitted, and of no other.',
  )
}

function refusal(kind: BreakerState['kind'], retryAfterMs: number): CallRefused {
  return new CallRefused('UNAVAILABLE', `the circuit is ${kind}`, { retryAfterMs })
}
