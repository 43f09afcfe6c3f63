// Exercise 11.5. Implement each function that throws `unimplemented`.
// Read docs/11-transactions/11.5-saga.md, and test your code with `npm run check 11.5`.
// Stub 1f1083ad: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * Sagas (Garcia-Molina and Salem, 1987): either every step takes effect, or
 * every step that may have taken effect is compensated. A saga can be resumed
 * after a crash, and by several orchestrators at once.
 */
import { type Clock, sleep } from '#message-passing/clock'
import { SagaLog, type SagaState } from '#transactions/saga-log'
import type { Store } from '#transactions/store'
import { unimplemented } from '#unimplemented'

/** How many times an orchestrator tries a step or compensation that throws. */
export const ATTEMPTS_MAX = 3

/** The delay before retrying a step or compensation that has thrown. */
export const RETRY_DELAY_MS = 200

/**
 * One step of a saga. Both methods must be idempotent when called with the same
 * idempotency key. `compensate` may undo only what `run` did with that key. It
 * must work even if `run` never took effect, and must make any later `run` with
 * that key do nothing.
 */
export interface SagaStep {
  readonly name: string
  /**
   * Runs the step. A result of `rejected` is final. If this method throws, the
   * step's outcome is unknown.
   */
  run(idempotencyKey: string): Promise<'done' | 'rejected'>
  compensate(idempotencyKey: string): Promise<void>
}

/** How a saga ended. */
export type SagaOutcome = 'completed' | 'compensated'

/** What an orchestrator needs. */
export interface SagaContext {
  readonly store: Store
  readonly clock: Clock
}

/**
 * Calls `call` until it resolves, at most `ATTEMPTS_MAX` times and
 * `RETRY_DELAY_MS` apart. Rejects with the last error.
 *
 * @exercise 11.5a Retry a call whose outcome is unknown.
 */
export async function withRetries<T>(clock: Clock, call: () => Promise<T>): Promise<T> {
  throw unimplemented('11.5a', 'Retry a call whose outcome is unknown.')
}

/**
 * Starts or resumes the saga with this ID. Runs the steps in order. If a step
 * is rejected or keeps throwing, runs the compensations in reverse order.
 *
 * Every call to a step's `run` or `compensate` gets the same idempotency key.
 * The key differs between steps and between sagas. If the store fails or a
 * compensation keeps throwing, this function rejects, and a later call
 * continues from the log.
 *
 * @exercise 11.5b Complete or compensate the saga, wherever it stopped.
 */
export async function runSaga(context: SagaContext, id: string, steps: readonly SagaStep[]): Promise<SagaOutcome> {
  throw unimplemented('11.5b', 'Complete or compensate the saga, wherever it stopped.')
}
