/** Keeps a supervisor from hiding a mistake in an actor that you have written or edited. */
import type { Clock } from '#message-passing/clock'

/** Longer than any example runs. Time is simulated, so the delay takes no real time. */
const AFTER_PROGRAM_MS = 24 * 60 * 60_000

/** Throws `error` again after the program, so that you see first what the supervisor did, and then the error's line. */
export function reportBug(clock: Clock, error: unknown): void {
  clock.schedule(AFTER_PROGRAM_MS, () => {
    throw error
  })
}
