/**
 * The orchestrator that `quorum/client` exports. It extends that of exercise 11.5 with a point of no return, records
 * why a saga is compensated, lets one run at a time call the steps, and stops if the saga's log is deleted or goes
 * backwards.
 */

import { QuorumError } from '#client/quorum-error'
import { LeasedSagaLog, type RunContext } from '#client/sagas/leased-saga-log'
import type { SagaRecord } from '#client/sagas/saga-records'
import { abortedBy, afterEffects, hasCode, throwIfAborted } from '#client/translate-error'
import type { CancelTimer } from '#message-passing/clock'
import { within } from '#networking/deadline'
import { type SagaOutcome, withRetries } from '#transactions/saga'

/** A `SagaStep`, or a step that can't be undone. Both methods must be idempotent for the same idempotency key. */
export interface StepDefinition {
  readonly name: string
  /** Marks the first step that can't be undone. Once this step may have run, the saga only goes forward. */
  readonly pointOfNoReturn?: boolean | undefined
  /** Runs the step. A result of `rejected` is final. If this method throws, the step's outcome is unknown. */
  run(idempotencyKey: string): Promise<'done' | 'rejected'>
  /**
   * Undoes the step. Every step before the point of no return needs it. It must work even if `run` never took effect,
   * may undo only what `run` did with that key, and must make any later `run` with that key do nothing.
   */
  compensate?(idempotencyKey: string): Promise<void>
}

/** How long a run waits for its step, and so keeps its lease, after an abort or a `close`. */
const ABANDON_AFTER_MS = 30_000

/** The longest reason that a log stores. */
const REASON_LENGTH_MAX = 1_000

/** Returns the position of the point of no return among the steps, if there is one. */
export function findPointOfNoReturn(steps: readonly StepDefinition[]): number | undefined {
  const index = steps.findIndex((step) => step.pointOfNoReturn)
  return index < 0 ? undefined : index
}

/**
 * Returns what a saga does after step `index` has failed: the step at which
 * compensation starts, or `retry` if the saga may only go forward.
 */
export function afterFailure(index: number, isRejected: boolean, pointOfNoReturn = Infinity): number | 'retry' {
  if (index < pointOfNoReturn) return index
  if (index === pointOfNoReturn && isRejected) return index - 1
  return 'retry'
}

/** Returns whether a run has failed because its step outlasted a `close` for too long. */
export function isAbandonedAfterClose(error: unknown): boolean {
  return hasCode(error, 'CLOSED') && hasCode(error.cause, 'CLOSED')
}

/** Runs one saga. If another orchestrator holds the saga's lease, waits for the outcome or for the lease to end. */
export class Orchestrator {
  readonly #context: RunContext
  readonly #id: string
  readonly #steps: readonly StepDefinition[]
  readonly #initial: SagaRecord
  readonly #abandoned = new AbortController()

  constructor(context: RunContext, id: string, steps: readonly StepDefinition[]) {
    this.#context = context
    this.#id = id
    this.#steps = steps
    const names = steps.map(({ name }) => name)
    if (names.length === 0 || new Set(names).size < names.length)
      throw new RangeError(
        `a saga needs at least one step, and a different name for each, got ${JSON.stringify(names)}`,
      )
    this.#initial = { steps: names, state: { phase: 'running', step: 0 }, pointOfNoReturn: findPointOfNoReturn(steps) }
  }

  /** Starts or resumes the saga. If this method rejects, a later call continues from the log. */
  async run(): Promise<SagaOutcome> {
    const { pointOfNoReturn } = this.#initial
    const log = new LeasedSagaLog(this.#context, this.#id, this.#initial)
    const cancelLimit = this.#limitAfterStop()
    try {
      for (;;) {
        const record = await log.acquire()
        const { state } = record
        if (!('step' in state)) return state.phase
        if (state.phase === 'compensating') await this.#compensate(log, record, state.step)
        else if (record.pointOfNoReturn === pointOfNoReturn) await this.#runStep(log, record, state.step)
        else await log.advance(record, { ...record, pointOfNoReturn }) // the saga was started without one
      }
    } catch (error) {
      throw log.hasStarted ? afterEffects(error) : error
    } finally {
      cancelLimit()
      await log.release()
    }
  }

  /** Aborts `#abandoned` some time after an abort or a `close`. Returns a function that cancels that. */
  #limitAfterStop(): () => void {
    const { clock, signal, closing } = this.#context
    let cancelTimer: CancelTimer | undefined
    const problem = `the client was closed, and a step of saga ${JSON.stringify(this.#id)} has not ended; resume the saga`
    const closed = () => new QuorumError('CLOSED', problem, { cause: closing?.reason })
    const abandon = () => this.#abandoned.abort(signal?.aborted ? abortedBy(signal, true) : closed())
    const startTimer = () => {
      cancelTimer ??= clock.schedule(ABANDON_AFTER_MS, abandon)
    }
    for (const stop of [signal, closing]) {
      if (stop?.aborted) startTimer()
      stop?.addEventListener('abort', startTimer)
    }
    return () => {
      cancelTimer?.()
      for (const stop of [signal, closing]) stop?.removeEventListener('abort', startTimer)
    }
  }

  async #runStep(log: LeasedSagaLog, record: SagaRecord, index: number): Promise<void> {
    const step = this.#stepAt(log, index)
    const called = await this.#call(log, record, () => step.run(`${this.#id}/${index}`))
    if (called === undefined) return
    let cause: unknown
    if ('error' in called) cause = called.error ?? new Error(`run threw ${called.error}`)
    else if (called.result === 'done') return log.advance(record, runningAt(record, index + 1))
    else if (called.result !== 'rejected')
      cause = new TypeError(`run must return 'done' or 'rejected', got ${textOf(called.result)}`)
    throwIfAborted(this.#context.signal) // the step may have failed only because its caller gave up
    const reason = cause === undefined ? 'rejected' : textOf(cause)
    const next = afterFailure(index, cause === undefined, record.pointOfNoReturn)
    if (next !== 'retry')
      return log.advance(record, { ...compensatingAt(record, next), cause: { step: step.name, reason } })
    const problem = `${log.name} can no longer be compensated, and step ${JSON.stringify(step.name)} failed (${reason})`
    throw new QuorumError('SAGA_STALLED', `${problem}; resume the saga to retry the step`, { cause })
  }

  async #compensate(log: LeasedSagaLog, record: SagaRecord, index: number): Promise<void> {
    const step = this.#stepAt(log, index)
    const called = await this.#call(log, record, async () => step.compensate?.(`${this.#id}/${index}`))
    if (called === undefined) return
    if ('error' in called) throw called.error
    await log.advance(record, compensatingAt(record, index - 1))
  }

  /**
   * Calls a step with retries, and returns its result or its last error. Returns `undefined` if another run has taken
   * over. Rejects after an abort or a failure of the store, neither of which may count as a failure of the step.
   */
  async #call(
    log: LeasedSagaLog,
    record: SagaRecord,
    call: () => Promise<unknown>,
  ): Promise<{ readonly result: unknown } | { readonly error: unknown } | undefined> {
    const { clock, signal } = this.#context
    let holding = Promise.resolve(true)
    const abandoned = this.#abandoned.signal
    const attempt = async () => {
      if (abandoned.aborted) return undefined
      holding = log.holds(record)
      const mayCall = (await holding.catch(() => false)) && !signal?.aborted && !abandoned.aborted
      return mayCall ? { result: await call() } : undefined
    }
    const called = await within(clock, { signal: abandoned }, () => withRetries(clock, attempt)).catch(
      (error: unknown) => ({ error }),
    )
    abandoned.throwIfAborted()
    await holding
    if (called === undefined) throwIfAborted(signal)
    return called
  }

  #stepAt(log: LeasedSagaLog, index: number): StepDefinition {
    const step = this.#steps[index]
    if (step === undefined) throw new RangeError(`the log of ${log.name} names step ${index}, which doesn't exist`)
    return step
  }
}

function runningAt(record: SagaRecord, step: number): SagaRecord {
  return { ...record, state: step < record.steps.length ? { phase: 'running', step } : { phase: 'completed' } }
}

function compensatingAt(record: SagaRecord, step: number): SagaRecord {
  return { ...record, state: step >= 0 ? { phase: 'compensating', step } : { phase: 'compensated' } }
}

/** Describes anything that a step can throw or return. */
function textOf(value: unknown): string {
  try {
    const isPlain = typeof value === 'object' && !(value instanceof Error)
    return (isPlain ? JSON.stringify(value) : String(value)).slice(0, REASON_LENGTH_MAX)
  } catch {
    return 'an object that cannot be shown'
  }
}
