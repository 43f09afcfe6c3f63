/**
 * Open-loop load generation, which measures latency correctly even while the
 * server is paused.
 *
 * Users arrive independently, without waiting for the previous user to be
 * served. Latency therefore starts when a request is due, even if it cannot be
 * sent yet. A test that waits for responses sends the fewest requests when the
 * server is slowest. This error is called coordinated omission.
 */
import { type Clock, sleep } from '#message-passing/clock'
import type { Random } from '#message-passing/random'
import type { Histogram } from '#observability/histogram'

/**
 * Yields the times at which requests are due, in ms from the start and up to
 * `untilMs`, at an average rate of `perSecond`. Arrivals are a Poisson process:
 * however long ago the last one was, the next is as likely in this millisecond
 * as in any other.
 *
 * @exercise 8.2a Generate the arrival times of independent users.
 */
export function* arrivals(random: Random, perSecond: number, untilMs: number): Generator<number> {
  const apartMs = () => (-Math.log(1 - random.uniform()) * 1_000) / perSecond
  for (let dueMs = apartMs(); dueMs < untilMs; dueMs += apartMs()) yield dueMs
}

/** Where a load test records latencies, and its concurrency limit. */
export interface DriveOptions {
  readonly waits: Histogram
  /**
   * The maximum number of requests in flight, which is the number of
   * connections that the client has.
   */
  readonly underWayMax: number
}

/**
 * Sends a request at each time in `dueMs` (ms from now, in ascending order).
 * For each request, records the time from its due time until its response. A
 * request that is due while `underWayMax` requests are in flight is sent as
 * soon as possible. Resolves when all responses have arrived. `ask` never
 * rejects.
 *
 * With one request at a time, responses after 10 ms, and requests due at 0, 0
 * and 15 ms, the latencies are 10, 20 and 15 ms.
 *
 * @exercise 8.2b Keep to the schedule, and record the latency a user would see.
 */
export async function drive(
  clock: Clock,
  dueMs: Iterable<number>,
  ask: () => Promise<void>,
  { waits, underWayMax }: DriveOptions,
): Promise<void> {
  const startMs = clock.now()
  const times = dueMs[Symbol.iterator]()
  const connection = async () => {
    for (let next = times.next(); !next.done; next = times.next()) {
      const atMs = startMs + next.value
      const earlyMs = atMs - clock.now()
      if (earlyMs > 0) await sleep(clock, earlyMs)
      await ask()
      waits.observe(clock.now() - atMs)
    }
  }
  await Promise.all(Array.from({ length: underWayMax }, connection))
}

/**
 * Records a latency from a probe that measures every `everyMs` but must wait
 * for the previous measurement to finish. The measurements that were due in the
 * meantime are recorded too, as if they had started on time.
 *
 * With an interval of 10 ms, a latency of 35 ms is recorded as 35, 25, 15 and
 * 5, and one of 7 ms as 7 only.
 *
 * @exercise 8.2c Add the measurements that were missed.
 */
export function backfill(waits: Histogram, waitMs: number, everyMs: number): void {
  waits.observe(waitMs)
  for (let missedMs = waitMs - everyMs; missedMs > 0; missedMs -= everyMs) waits.observe(missedMs)
}
