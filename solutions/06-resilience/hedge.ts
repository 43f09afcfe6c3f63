/**
 * Hedged requests: if a response takes unusually long, send the request again
 * and use whichever response arrives first.
 *
 * The second attempt goes to another server if the wrapped call is
 * load-balanced. Both attempts may be executed, so hedge only reads, or send an
 * idempotency key that all servers check against one shared record.
 *
 * Dean and Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013.
 */
import type { CancelTimer, Clock } from '#message-passing/clock'
import { LazyContext } from '#networking/lazy-context'
import { type Layer, mayHaveHappened } from '#resilience/call'
import { LazySignal } from '#resilience/lazy-signal'
import { requireDuration } from '#resilience/limits'
import { RetryBudget } from '#resilience/retry-budget'

/** When and how often to hedge. */
export interface HedgeOptions {
  readonly clock: Clock
  /**
   * Delay before the second attempt. Use the 95th percentile of the latency, so
   * that only one call in twenty takes longer than this delay.
   */
  readonly delayMs: number
  /** Limits second attempts. Default: one for every twenty calls. */
  readonly budget?: RetryBudget
}

/**
 * A layer that hedges calls. Throws a `RangeError` if `delayMs` is not a valid
 * duration.
 */
export function hedged<Request, Response>({
  clock,
  delayMs,
  budget = new RetryBudget({ callsPerRetry: 20 }),
}: HedgeOptions): Layer<Request, Response> {
  requireDuration('delayMs', delayMs)
  return (next) =>
    async (request, { dueMs, signal }) => {
      signal.throwIfAborted()
      budget.earn()
      const over = new LazySignal(signal) // shared by all attempts
      let attempts = 0
      const attempt = async () => {
        attempts += 1
        return next(request, new LazyContext(dueMs, over))
      }
      try {
        return await firstAnswer(attempt, { clock, delayMs, budget })
      } finally {
        over.end(attempts > 1 ? new Error('another attempt was answered first') : undefined)
      }
    }
}

/**
 * Makes an attempt, and a second one if the first has not finished after
 * `delayMs` and the budget allows it. Resolves with the first response. Rejects
 * when all attempts have failed, with an indefinite error if any attempt had
 * one. Leaves no timer behind.
 *
 * Suppose that the delay is 20 ms and the first attempt takes 500 ms. If the
 * second attempt succeeds in 10 ms, the response arrives after 30 ms. If the
 * second attempt fails after 10 ms instead, the response arrives after 500 ms.
 *
 * @exercise 6.5b Settle on the first response, or when no attempt can still
 * produce one.
 */
export function firstAnswer<T>(
  attempt: () => Promise<T>,
  { clock, delayMs, budget }: Required<HedgeOptions>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let underWay = 0
    let worst: unknown
    let cancelTimer: CancelTimer = () => {}
    const begin = () => {
      underWay += 1
      attempt().then(
        (answer) => {
          cancelTimer()
          resolve(answer)
        },
        (error) => {
          underWay -= 1
          if (worst === undefined || mayHaveHappened(error)) worst = error
          if (underWay > 0) return
          cancelTimer()
          reject(worst)
        },
      )
    }
    begin()
    cancelTimer = clock.schedule(delayMs, () => {
      if (budget.spend()) begin()
    })
  })
}
