/**
 * Runs an exercise's checks on the reader's code in the browser, with the same messages as in the terminal. Each run
 * has its own worker, so the reader's code cannot hang the page.
 */
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import { WorkerPool } from './worker-pool.ts'

/** One pool per page, so that all runs share its downloads. */
const pool = new WorkerPool()

/** Starts a worker for the next run while the reader is still typing. */
export function prepareChecks(exercise: string, files: ReadonlyMap<string, string>): void {
  pool.prepare(exercise, files)
}

/**
 * Runs an exercise's checks on these texts, which are keyed by the `mine` paths of its modules. Errors in the reader's
 * code are part of the report. Rejects if the checks cannot be downloaded, or with the signal's reason if the run is
 * aborted.
 */
export function checkInPage(
  exercise: string,
  files: ReadonlyMap<string, string>,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<CheckReport> {
  return pool.check(exercise, files, signal)
}
