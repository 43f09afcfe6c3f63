/** The options of a `TaskGroup`, and their validation. */

export interface TaskGroupOptions {
  /** Aborting this signal cancels the group. */
  readonly signal?: AbortSignal
  /**
   * The time limit for the group, measured from its construction. If the group
   * is not over by then, it is cancelled and fails with `DeadlineExceeded`.
   * That also happens if all tasks have finished but the group has not been
   * joined. Defaults to no deadline.
   */
  readonly deadlineMs?: number
  /** How long a cancelled task may take to end. 5,000 by default. */
  readonly graceMs?: number
}

/**
 * Throws if a duration is invalid. Without this early check, the error would
 * appear only when the group is cancelled and sets its timer.
 */
export function requireDuration(name: string, durationMs: number): void {
  if (durationMs >= 0 && durationMs < Infinity) return
  throw new RangeError(
    `a task group's ${name} must be a finite, non-negative number of milliseconds, not ${durationMs}`,
  )
}
