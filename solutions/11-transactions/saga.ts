/**
 * Sagas (Garcia-Molina and Salem, 1987): either every step takes effect, or
 * every step that may have taken effect is compensated. A saga can be resumed
 * after a crash, and by several orchestrators at once.
 */
import { type Clock, sleep } from '#message-passing/clock'
import { SagaLog, type SagaState } from '#transactions/saga-log'
import type { Store } from '#transactions/store'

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
  for (let attempt = 1; ; attempt++) {
    try {
      return await call()
    } catch (error) {
      if (attempt >= ATTEMPTS_MAX) throw error
    }
    await sleep(clock, RETRY_DELAY_MS)
  }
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
  const names = steps.map(({ name }) => name)
  const log = await SagaLog.open(context.store, id, names)
  for (;;) {
    const { state } = log
    if (!('step' in state)) return state.phase
    const index = state.step
    const step = steps[index]
    if (step === undefined) throw new RangeError(`the log of saga ${id} names step ${index}, which doesn't exist`)
    const key = `${id}/${index}`
    let next: SagaState
    if (state.phase === 'running') {
      const result = await withRetries(context.clock, () => step.run(key)).catch(() => 'unknown')
      if (result !== 'done') next = { phase: 'compensating', step: index }
      else next = index + 1 < steps.length ? { phase: 'running', step: index + 1 } : { phase: 'completed' }
    } else {
      await withRetries(context.clock, () => step.compensate(key))
      next = index > 0 ? { phase: 'compensating', step: index - 1 } : { phase: 'compensated' }
    }
    await log.advance(next)
  }
}
