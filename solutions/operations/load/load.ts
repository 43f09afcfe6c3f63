/** An open-loop load test: users arrive at random and retry until they get a response or time out. */
import { type Clock, sleep } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { Queue } from '#message-passing/queue'
import type { Random } from '#message-passing/random'
import { arrivals, drive } from '#observability/arrivals'
import type { Histogram } from '#observability/histogram'
import { newDurations } from '#observability/metrics/node-metrics'

export interface Load {
  readonly perSecond: number
  readonly seconds: number
  /** The maximum number of requests in flight. */
  readonly connections: number
}

export interface LoadReport {
  /** The time from each user's arrival until that user got a response or gave up. */
  readonly waits: Histogram
  /** Latency of the successful attempts alone. */
  readonly sent: Histogram
  /** Users who got a response after more than one attempt. */
  readonly repeated: number
  /** Users who never got a response. */
  readonly gaveUp: number
  /** The number of failures for each reason. */
  readonly failures: ReadonlyMap<string, number>
}

/** Sends one request. Rejects if it fails, or if there is no response within `timeoutMs`. */
export type Send = (timeoutMs: number) => Promise<void>

/** Receives the results so far. */
export type OnProgress = (elapsedMs: number, report: LoadReport) => void

const RETRY_MS = 50

/**
 * How long a simulated user keeps starting new attempts, measured from the user's arrival. This includes time spent
 * waiting for a free connection.
 */
export const REQUEST_TIMEOUT_MS = 10_000

/**
 * The maximum number of progress reports in a load test. A test normally reports every second. A long test reports less
 * often, to stay within this limit.
 */
const PROGRESS_REPORTS_MAX = 30

/**
 * The maximum number of distinct failure reasons in a report. Reasons can contain addresses and slots, so there may be
 * many. Any further ones are counted as "other reasons".
 */
const REASONS_MAX = 10

const NO_CONNECTION = `no connection became free within ${REQUEST_TIMEOUT_MS / 1_000} s`

/** Resolves when every user has a response or has given up, at most `REQUEST_TIMEOUT_MS` after the end of the arrivals. */
export async function runLoadTest(
  clock: Clock,
  random: Random,
  { perSecond, seconds, connections }: Load,
  send: Send,
  onProgress?: OnProgress,
): Promise<LoadReport> {
  const failures = new Map<string, number>()
  const report = { waits: newDurations(), sent: newDurations(), repeated: 0, gaveUp: 0, failures }
  const startMs = clock.now()
  const endMs = startMs + 1_000 * seconds + REQUEST_TIMEOUT_MS
  // The users' deadlines, in order of arrival. `drive` calls `ask` in that order, but doesn't pass the arrival time.
  const deadlines = new Queue<number>()
  function* recordedArrivals(): Generator<number> {
    for (const dueMs of arrivals(random, perSecond, 1_000 * seconds)) {
      deadlines.add(startMs + dueMs + REQUEST_TIMEOUT_MS)
      yield dueMs
    }
  }
  const ask = async () => {
    const deadlineMs = deadlines.take()
    let beganMs = clock.now()
    if (beganMs >= deadlineMs) countFailure(failures, NO_CONNECTION)
    for (let attempt = 1; beganMs < deadlineMs; attempt++) {
      try {
        // The user's deadline does not shorten the attempt's timeout. Under overload, a user gets a connection only
        // shortly before the deadline. If attempts ended at the deadline, they would all time out.
        await send(Math.min(REQUEST_TIMEOUT_MS, endMs - beganMs))
        report.sent.observe(clock.now() - beganMs)
        if (attempt > 1) report.repeated += 1
        return
      } catch (error) {
        countFailure(failures, errorMessage(error))
      }
      const remainingMs = deadlineMs - clock.now()
      if (remainingMs > 0) await sleep(clock, Math.min(RETRY_MS, remainingMs))
      beganMs = clock.now()
    }
    report.gaveUp += 1
  }
  const progressMs = 1_000 * Math.ceil(seconds / PROGRESS_REPORTS_MAX)
  const showProgress = () => {
    onProgress?.(clock.now() - startMs, report)
    cancelProgress = clock.schedule(progressMs, showProgress)
  }
  let cancelProgress = clock.schedule(progressMs, showProgress)
  try {
    await drive(clock, recordedArrivals(), ask, { waits: report.waits, underWayMax: connections })
  } finally {
    cancelProgress()
  }
  return report
}

function countFailure(failures: Map<string, number>, reason: string): void {
  const key = failures.has(reason) || failures.size < REASONS_MAX ? reason : 'other reasons'
  failures.set(key, (failures.get(key) ?? 0) + 1)
}
