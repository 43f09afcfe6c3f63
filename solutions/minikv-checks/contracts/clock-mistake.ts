/** What a report says about a deadline that follows the system clock. */
import type { Mistake } from '#minikv-checks/contracts/contract'

/** Completes "it must". */
export const USE_MONOTONIC_CLOCK = 'measure the time with performance.now(), and not with Date.now() or Temporal.Now'

/** Replaces the texts of the clause on the deadline. */
export const WRONG_CLOCK: Mistake = {
  fault: 'The deadline moved with the system clock.',
  reason:
    "Date.now() and Temporal.Now jump when the system's time is corrected, so a deadline that is computed from them can pass at once, or an hour late.",
}
