/** The clock for a client's housekeeping. */
import type { Clock } from '#message-passing/clock'

/** A clock whose timers don't keep the process alive. */
export const BACKGROUND_CLOCK: Clock = {
  now: () => performance.now(),
  schedule(delayMs, wake) {
    const timer = setTimeout(wake, delayMs).unref()
    return () => clearTimeout(timer)
  },
}
