// Exercise 3.4 is optional. The chapter's own task is in chapters/minikv/: see docs/03-networking/minikv.md.
// Read docs/03-networking/3.4-deadlines.md, fill in each `unimplemented` body, and run `npm run check 3.4`.
// Stub 274e73a8: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * Deadlines and their propagation: when a caller stops waiting for a response,
 * the work on that response should stop too.
 *
 * A deadline is a point in time. Machines cannot compare points in time,
 * because their clocks differ, so a call carries the remaining time instead.
 * The receiver adds that time to its own clock's reading to get a local
 * deadline. The local deadline is never earlier than the caller's. It is later
 * by the time that the call spent in transit.
 */
import type { CancelTimer, Clock } from '#message-passing/clock'
import { LazyContext } from '#networking/lazy-context'
import { RpcError } from '#networking/rpc/status'
import { unimplemented } from '#unimplemented'

const NOTHING = () => {}

/**
 * Limits on how long a caller waits. The first one to be reached applies. A
 * handler's context satisfies this interface, so a handler can pass its context
 * to the calls that it makes.
 */
export interface CallLimits {
  /** Maximum wait, measured from now. */
  readonly timeoutMs?: number | undefined
  /** Deadline on the local clock. */
  readonly dueMs?: number | undefined
  /** Cancels the wait when aborted. */
  readonly signal?: AbortSignal | undefined
}

/** Tells a piece of work how long its caller will wait. */
export interface CallContext {
  /** The deadline on the local clock, or `Infinity` if there is none. */
  readonly dueMs: number
  /** Aborted as soon as the caller stops waiting, for any reason. */
  readonly signal: AbortSignal
}

/**
 * Returns the deadline of a wait that starts now, or `Infinity` if there is
 * none. Examples, with the clock at 1,000:
 *
 *     { timeoutMs: 50 }                  1050
 *     { timeoutMs: 50, dueMs: 1020 }     1020
 *
 * @exercise 3.4a Compute the latest time that satisfies all the limits.
 */
export function dueMsOf(clock: Clock, { timeoutMs = Infinity, dueMs = Infinity }: CallLimits): number {
  throw unimplemented('3.4a', 'Compute the latest time that satisfies all the limits.')
}

/**
 * Returns the time left until the deadline, which is sent along with a call. If
 * no time is left, the work must not start, so this function throws a definite
 * DEADLINE_EXCEEDED. *Definite* means that the call has had no effect.
 *
 * @exercise 3.4b Return the remaining time, and fail a call that has none
 * before it is sent.
 */
export function remainingMsOf(clock: Clock, dueMs: number): number {
  throw unimplemented('3.4b', 'Return the remaining time, and fail a call that has none before it is sent.')
}

/**
 * Calls `stop` once, when the wait ends. If the deadline passes first, `stop`
 * gets an indefinite DEADLINE_EXCEEDED error. If the signal is aborted first,
 * `stop` gets the signal's reason. Returns a cancel function for a caller that
 * finishes earlier; after a cancel, `stop` is never called. In all three cases,
 * no timer or listener is left behind. You can assume that the signal is not
 * yet aborted when this function is called.
 *
 * @exercise 3.4c Report the end of a wait once, with the reason that came
 * first, and clean up.
 */
export function whenOver(
  clock: Clock,
  { dueMs, signal }: { readonly dueMs: number; readonly signal?: AbortSignal | undefined },
  stop: (reason: unknown) => void,
): () => void {
  throw unimplemented('3.4c', 'Report the end of a wait once, with the reason that came first, and clean up.')
}

/**
 * Calls `wake` after `delayMs`, which may be 0 or negative. If the delay is
 * `Infinity`, `wake` is never called.
 */
function wakeAfter(clock: Clock, delayMs: number, wake: () => void): CancelTimer {
  return delayMs === Infinity ? NOTHING : clock.schedule(Math.max(0, delayMs), wake)
}

/**
 * Runs `work` within the limits. Rejects with DEADLINE_EXCEEDED as soon as the
 * deadline passes, or with the signal's reason as soon as the signal is
 * aborted, even if `work` ignores its own signal. In both cases, aborts the
 * signal of `work` with the very error with which it rejects. Does not start
 * `work` if the deadline has already passed or the signal is already aborted.
 * Leaves no timer or listener behind.
 *
 * @exercise 3.4d When the wait ends, release the caller and cancel the work.
 */
export async function within<T>(
  clock: Clock,
  limits: CallLimits,
  work: (context: CallContext) => Promise<T>,
): Promise<T> {
  throw unimplemented('3.4d', 'When the wait ends, release the caller and cancel the work.')
}
