/** Reports for runs that did not finish normally. They contain the results so far, and say what to look for. */
import type { Checked } from './failure.ts'
import type { Heartbeat } from './messages.ts'
import type { CheckReport, CheckResult } from './report.ts'

/** What is known about an unfinished run. */
export interface SeenRun {
  readonly exercise: Checked
  readonly startedMs: number
  /** The results of the checks that have finished. */
  readonly checks: readonly CheckResult[]
  /** The last heartbeat. */
  readonly sign: Heartbeat | undefined
}

/** Returns the report for a run that a watchdog stopped, because it computed for `afterMs` or was idle for too long. */
export function endedReport(
  { exercise, startedMs, checks, sign }: SeenRun,
  { afterMs, isIdle }: { readonly afterMs: number; readonly isIdle: boolean },
): CheckReport {
  const report = { ...emptyReport(exercise, startedMs), checks }
  if (sign === undefined) return { ...report, problem: 'the checks did not start: no heartbeat was received from them' }
  const files = exercise.modules.map((module) => module.mine).join(', ')
  const place = files === '' ? '' : ` in ${files}`
  const cause = isIdle ? 'a call that blocks' : 'an infinite loop'
  const problem = `the run did not finish, and was stopped: look for ${cause}${place}`
  if (sign.doing === 'loading')
    return { ...report, hung: true, problem: `${problem}, in code that runs when the module loads` }
  const when = sign.doing === 'checking' ? 'in' : 'after'
  const failure = isIdle
    ? 'the check neither returned nor used any CPU time: look for a call that blocks'
    : `the check computed for ${afterMs / 1000} s without yielding: look for an infinite loop, or for work that grows faster than its input`
  const last: CheckResult = { name: sign.check, state: 'failed', failure }
  const growing = isIdle ? '' : ', or for data that is copied or searched again on every call'
  const others = checks.filter((check) => check.name !== sign.check)
  const where = `${problem}${growing}\n  ${when} the check "${sign.check}"`
  return { ...report, checks: [...others, last], hung: true, problem: where }
}

/** Returns the report for a run whose process or worker exited unexpectedly. */
export function crashedReport({ exercise, startedMs, checks }: SeenRun, problem: string): CheckReport {
  return { ...emptyReport(exercise, startedMs), crashed: true, checks, problem }
}

/** Returns a `broken` report without any results. */
export function emptyReport({ number }: Checked, startedMs: number): CheckReport {
  const durationMs = Math.round(performance.now() - startedMs)
  return { exercise: number, state: 'broken', checks: [], tested: [], printed: [], durationMs }
}
