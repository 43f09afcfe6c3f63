/** The sagas that `quorum/client` exports. These functions validate their arguments, and use the real clock. */

import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import type { BasicClient, Entry } from '#client/api'
import { invalid, requireDefined, requireFunction, requireNonEmpty, requireString } from '#client/arguments'
import {
  type AbortOptions,
  abortableStore,
  nameOf,
  parseAbortOptions,
  requireClient,
  requireUnicode,
} from '#client/client-keys'
import { SAGA_PREFIX } from '#client/key-formats'
import { isStoreFull, setWithHeadroom } from '#client/leases/lease-timer'
import { LAST_RELEASE_MS } from '#client/leases/lease-timing'
import { QuorumError } from '#client/quorum-error'
import {
  findPointOfNoReturn,
  isAbandonedAfterClose,
  Orchestrator,
  type StepDefinition,
} from '#client/sagas/saga-orchestrator'
import { decodeSaga, encodeSaga, type SagaCause } from '#client/sagas/saga-records'
import { SagaRunners } from '#client/sagas/saga-runners'
import { SagaTimers } from '#client/sagas/saga-timers'
import { abortedBy, throwIfAborted } from '#client/translate-error'
import { keepConnected, scan, sharedState } from '#client/wrapped-client'
import { RealClock } from '#message-passing/clock.node'
import { within } from '#networking/deadline'
import { describeType } from '#transactions/describe-type'
import type { SagaOutcome } from '#transactions/saga'
import type { Store } from '#transactions/store'

/** Names the state that all calls of `saga` with one client share. It lives as long as that client. */
const RUNNERS = Symbol('saga runners')

/** How long a forgotten saga's outcome is kept for the calls that were waiting for it. */
const FORGOTTEN_TTL_MS = 60_000

/** Once the caller's loop has held up a listing for this long, unfinished sagas are read again. */
const STALE_MS = 100

/** What the log of a saga says. */
export interface SagaStatus {
  readonly id: string
  readonly phase: 'running' | 'compensating' | SagaOutcome
  /** The names of all steps. */
  readonly steps: readonly string[]
  /** The name of the next step to run or undo, or `undefined` if the saga has ended. */
  readonly step: string | undefined
  /** Why the saga is being, or was, compensated. */
  readonly cause: SagaCause | undefined
}

/** The options of `listSagas`. */
export interface ListSagasOptions extends AbortOptions {
  /** Lists only the sagas whose ID starts with this text. */
  readonly prefix?: string
}

/**
 * Starts or resumes the saga with this ID. While another call runs the saga, this one waits for its outcome. If this
 * function rejects, a later call continues from the saga's log.
 */
export function saga(
  client: BasicClient,
  id: string,
  steps: readonly StepDefinition[],
  options: AbortOptions = {},
): Promise<SagaOutcome> {
  const outcome: Promise<SagaOutcome> = orchestrate(client, id, steps, options).catch((error: unknown) => {
    // A program that has closed its client may ignore this promise, and must not crash of an unhandled rejection while
    // it shuts down. A function that awaits the promise still gets the error.
    if (isAbandonedAfterClose(error)) outcome.catch(() => {})
    throw error
  })
  return outcome
}

async function orchestrate(
  client: BasicClient,
  id: string,
  steps: readonly StepDefinition[],
  options: AbortOptions,
): Promise<SagaOutcome> {
  const sagaId = idOf(client, id)
  requireSteps(steps)
  const signal = parseAbortOptions(options)
  throwIfAborted(signal)
  // Releases before 0.18.0 stored a saga with the empty ID, which must be able to end.
  const isStoredAndUnfinished = sagaId === '' && (await sagaStatus(client, sagaId, { signal }))?.step !== undefined
  if (!isStoredAndUnfinished) requireNonEmpty(sagaId, 'the ID of a saga')
  if (signal) setMaxListeners(0, signal)
  const clock = new RealClock()
  const { runners, access } = sharedState(client, RUNNERS, () => ({
    runners: new SagaRunners(clock, randomUUID()),
    access: { isConfined: false },
  }))
  const run = (kept: BasicClient, closing: AbortSignal) => {
    const timers = new SagaTimers(kept, sagaId, access)
    const leases = { runners, store: logStore(kept, undefined), timers }
    return new Orchestrator({ store: logStore(client, signal), clock, signal, closing, leases }, sagaId, [
      ...steps,
    ]).run()
  }
  return within(clock, { signal }, () => keepConnected(client, clock, LAST_RELEASE_MS, run)).catch((error: unknown) => {
    throw signal?.aborted ? abortedBy(signal, true) : error
  })
}

/** Returns the status of a saga, or `undefined` if it was never started or has been forgotten. */
export async function sagaStatus(
  client: BasicClient,
  id: string,
  options: AbortOptions = {},
): Promise<SagaStatus | undefined> {
  const key = SAGA_PREFIX + idOf(client, id)
  const entry = await client.get(key, { signal: parseAbortOptions(options) })
  return entry && statusOf(entry)
}

/** Yields the status of every saga, finished or not, in the order of their IDs. */
export async function* listSagas(
  client: BasicClient,
  options: ListSagasOptions = {},
): AsyncGenerator<SagaStatus, void> {
  const signal = parseAbortOptions(options, ['prefix'])
  requireDefined(options, 'prefix', 'pass the start of the IDs, or omit the option to list all sagas')
  const { prefix = '' } = options
  requireString(prefix, 'prefix')
  const start = SAGA_PREFIX + idOf(client, prefix)
  let pausedMs = 0
  for await (const entry of scan(client, start, { signal })) {
    let status = statusOf(entry)
    // The saga may have ended and been forgotten since, and resuming it would then start it again.
    if (status?.step !== undefined && pausedMs > STALE_MS) status = await sagaStatus(client, status.id, { signal })
    const yieldedMs = performance.now()
    if (status !== undefined) yield status
    pausedMs += performance.now() - yieldedMs
  }
}

/**
 * Deletes the log of a saga that has ended, and returns whether there was one. A later call of `saga` with this ID
 * starts from the first step.
 */
export async function forgetSaga(client: BasicClient, id: string, options: AbortOptions = {}): Promise<boolean> {
  const key = SAGA_PREFIX + idOf(client, id)
  const signal = parseAbortOptions(options)
  const entry = await client.get(key, { signal })
  const status = entry && statusOf(entry)
  if (entry === undefined || status === undefined) return false
  if (status.step !== undefined) {
    const problem = `saga ${JSON.stringify(status.id)} is still ${status.phase}`
    throw new QuorumError('FAILED_PRECONDITION', `${problem}; resume it until it has ended, and then forget it`)
  }
  const [record, unchanged] = [decodeSaga(key, entry.value), { ifRevision: entry.revision, signal }]
  if (!record.isAwaited) return client.delete(key, unchanged)
  try {
    const forgotten = encodeSaga({ ...record, cause: undefined, isForgotten: true })
    return (
      (await client.set(key, forgotten, { ...unchanged, ttlMs: FORGOTTEN_TTL_MS, useHeadroom: true })) !== undefined
    )
  } catch (error) {
    if (isStoreFull(error)) return client.delete(key, unchanged)
    throw error
  }
}

/** A full store rejects a new saga. One that has started may use the headroom, because it has to end to be forgotten. */
function logStore(client: BasicClient, signal: AbortSignal | undefined): Store {
  return {
    ...abortableStore(client, signal),
    async compareAndSwap(key, ifRevision, value) {
      // The signal doesn't interrupt the write, so that a run learns of a lease that it has taken, and can release it.
      throwIfAborted(signal)
      return setWithHeadroom(client, key, value, { ifRevision, useHeadroom: ifRevision > 0 })
    },
  }
}

function statusOf({ key, value }: Entry): SagaStatus | undefined {
  const { steps, state, cause, isForgotten } = decodeSaga(key, value)
  if (isForgotten) return undefined
  const step = 'step' in state ? steps[state.step] : undefined
  return { id: key.slice(SAGA_PREFIX.length), phase: state.phase, steps, step, cause }
}

function idOf(client: BasicClient, id: string): string {
  requireClient(client)
  const text = nameOf(id, 'the ID of a saga')
  requireUnicode(text)
  return text
}

/** A missing `compensate` would otherwise be noticed only when it is needed, after its step has taken effect. */
function requireSteps(steps: readonly StepDefinition[]): void {
  if (!Array.isArray(steps)) throw invalid(`steps must be an array, got ${describeType(steps)}`)
  for (const [at, step] of steps.entries()) {
    requireString(step?.name, `steps[${at}].name`)
    requireFunction(step.run, `steps[${at}].run`)
    if (step.pointOfNoReturn !== undefined && typeof step.pointOfNoReturn !== 'boolean')
      throw invalid(`steps[${at}].pointOfNoReturn must be a boolean, got ${describeType(step.pointOfNoReturn)}`)
  }
  const lacking = steps.slice(0, findPointOfNoReturn(steps)).find((step) => typeof step.compensate !== 'function')
  if (lacking !== undefined)
    throw invalid(
      `step ${JSON.stringify(lacking.name)} needs a compensate function or, if it can't be undone, pointOfNoReturn: true`,
    )
}
