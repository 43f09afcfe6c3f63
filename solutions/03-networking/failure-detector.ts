/**
 * The φ accrual failure detector (Hayashibara, Défago, Yared and Katayama,
 * 2004). It reports a level of suspicion for a silent server, and the caller
 * decides what to do about it.
 *
 * A server sends heartbeats. The detector records the intervals between them
 * and compares the current silence with those intervals. Assuming that the
 * intervals are normally distributed, it computes the probability that a live
 * server would be silent for this long. φ is 1 if that probability is 1 in 10,
 * 2 if it is 1 in 100, and 8 if it is 1 in 100 million.
 */
import { negativeLogSurvival } from '#message-passing/normal-tail'

/** The expected timing of a server's heartbeats. */
export interface HeartbeatOptions {
  /**
   * The server's heartbeat interval. Used as the mean until heartbeats have
   * arrived.
   */
  readonly intervalMs: number
  /**
   * Lower bound for the standard deviation. Without this bound, a delay of one
   * millisecond would look like a failure after a thousand perfectly regular
   * heartbeats. The default is a quarter of `intervalMs`. With that default,
   * phi stays below 5 when one heartbeat is lost.
   */
  readonly deviationMsMin?: number
  /**
   * An interval between heartbeats that is longer than this is treated as an
   * outage and is not recorded. Default: ten times `intervalMs`.
   */
  readonly outageMs?: number
  /** Number of intervals to keep. */
  readonly windowSize?: number
}

export class FailureDetector {
  readonly #deviationMsMin: number
  readonly #outageMs: number
  readonly #windowSize: number
  /**
   * The most recent intervals. Once there are `windowSize` of them, each new
   * one replaces the oldest.
   */
  readonly #intervalsMs: number[]
  /** Total number of intervals added so far. */
  #count: number
  #heardAtMs: number

  /**
   * Starts monitoring a server as if a heartbeat had arrived at `nowMs`, so a
   * server that never sends one is suspected too. Throws a `RangeError` that
   * names any option that is out of range.
   */
  constructor(nowMs: number, { intervalMs, ...options }: HeartbeatOptions) {
    const { deviationMsMin = intervalMs / 4, outageMs = 10 * intervalMs, windowSize = 1_000 } = options
    for (const [name, value] of Object.entries({ intervalMs, deviationMsMin, outageMs })) requirePositive(name, value)
    if (!Number.isSafeInteger(windowSize) || windowSize < 2) {
      throw new RangeError(`failure detector windowSize must be an integer of at least 2, not ${windowSize}`)
    }
    this.#deviationMsMin = deviationMsMin
    this.#outageMs = outageMs
    this.#windowSize = windowSize
    this.#intervalsMs = [0.75 * intervalMs, 1.25 * intervalMs] // initial estimate, replaced later
    this.#count = this.#intervalsMs.length
    this.#heardAtMs = nowMs
  }

  /**
   * Records a heartbeat. The last `windowSize` intervals are kept, excluding
   * outages. With a window of three and heartbeats at 0, 100, 210, 300 and 420,
   * the kept intervals are 110, 90 and 120, in any order.
   *
   * @exercise 3.6a Record normal intervals, and keep no more than fit in the
   * window.
   */
  heartbeat(nowMs: number): void {
    const intervalMs = nowMs - this.#heardAtMs
    this.#heardAtMs = nowMs
    if (intervalMs > this.#outageMs) return
    this.#intervalsMs[this.#count % this.#windowSize] = intervalMs
    this.#count += 1
  }

  /**
   * Returns the level of suspicion for the silence since the last heartbeat. It
   * is close to 0 right after a heartbeat, and always finite. Takes
   * O(windowSize) time.
   *
   * Uses the population's standard deviation, not the sample's: the variance of
   * n intervals is their sum of squared deviations divided by n, not by n - 1.
   *
   * @exercise 3.6b Compute how unlikely the current silence is, given the
   * recorded intervals.
   */
  phi(nowMs: number): number {
    const meanMs = mean(this.#intervalsMs, (intervalMs) => intervalMs)
    const variance = mean(this.#intervalsMs, (intervalMs) => (intervalMs - meanMs) ** 2)
    const deviationMs = Math.max(Math.sqrt(variance), this.#deviationMsMin)
    const silenceMs = nowMs - this.#heardAtMs
    return negativeLogSurvival((silenceMs - meanMs) / deviationMs)
  }
}

/** Returns the mean of `measure(value)` over all values. */
function mean(values: readonly number[], measure: (value: number) => number): number {
  let sum = 0
  for (const value of values) sum += measure(value)
  return sum / values.length
}

function requirePositive(name: string, value: number): void {
  if (value > 0 && value < Infinity) return
  throw new RangeError(`failure detector ${name} must be a finite, positive number of milliseconds, not ${value}`)
}
