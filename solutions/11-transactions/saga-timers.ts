/**
 * The timers of one saga's leases.
 *
 * A timer's key starts with `saga-lease:`, because clients of release 0.2.0 take every key under `saga:` for a log. But a
 * user may have permission only on the prefix of their sagas. Such a user's timers are beside the log, and hold a
 * forgotten log, which later releases skip.
 */
import { hasCode } from '#production/client/translate-error'
import { type LeaseClient, LeaseTimer } from '#transactions/lease-timer'
import { encodeSaga, SAGA_PREFIX, type SagaTimer } from '#transactions/saga-records'

const FORGOTTEN_LOG = encodeSaga({ steps: [], state: { phase: 'completed' }, isForgotten: true })

/** A timer's key repeats the saga's ID only up to this length, so that the longest valid ID can have a timer too. */
const ID_LENGTH_MAX = 1_000

/** The errors after which repeating the request would not help. */
const REFUSALS = ['PERMISSION_DENIED', 'QUOTA_EXCEEDED', 'INVALID_ARGUMENT'] as const

/** What one client has learned about its user's permissions. */
export interface TimerAccess {
  /** Whether the user was denied a key under `saga-lease:`. */
  isConfined: boolean
}

export class SagaTimers {
  readonly #client: LeaseClient
  readonly #sagaId: string
  readonly #access: TimerAccess

  constructor(client: LeaseClient, sagaId: string, access: TimerAccess) {
    this.#client = client
    this.#sagaId = sagaId
    this.#access = access
  }

  /** Starts or restarts a timer. Returns `undefined` if the store will not accept it, for example because it is full. */
  async start(id: string, durationMs: number, useHeadroom: boolean): Promise<SagaTimer | undefined> {
    const timer: SagaTimer = this.#access.isConfined ? { id, isBesideLog: true } : { id }
    try {
      await this.#open(timer).start(durationMs, { useHeadroom })
      return timer
    } catch (error) {
      if (this.#noteDenial(timer, error)) return this.start(id, durationMs, useHeadroom)
      if (hasCode(error, ...REFUSALS)) return undefined
      throw error
    }
  }

  /** Returns `undefined` if this user can't read the timer. */
  async read(timer: SagaTimer, signal: AbortSignal | undefined): Promise<'running' | 'ended' | undefined> {
    if (this.#access.isConfined && !timer.isBesideLog) return undefined
    try {
      return (await this.#open(timer).isRunning({ signal })) ? 'running' : 'ended'
    } catch (error) {
      if (this.#noteDenial(timer, error) || hasCode(error, ...REFUSALS)) return undefined
      throw error
    }
  }

  /** Deletes a timer. Never rejects, because a timer also expires. */
  stop(timer: SagaTimer): Promise<void> {
    return this.#open(timer)
      .stop()
      .catch(() => {})
  }

  #noteDenial(timer: SagaTimer, error: unknown): boolean {
    if (timer.isBesideLog || !hasCode(error, 'PERMISSION_DENIED')) return false
    this.#access.isConfined = true
    return true
  }

  /** The timer gets the hash slot of the log, so that a saga depends on only one shard. */
  #open({ id, isBesideLog }: SagaTimer): LeaseTimer {
    const sagaId = isBesideLog || this.#sagaId.length <= ID_LENGTH_MAX ? this.#sagaId : ''
    const tag = sagaId.length > ID_LENGTH_MAX || /[{}]/.test(sagaId) ? '' : `{${SAGA_PREFIX}${sagaId}}`
    return isBesideLog
      ? new LeaseTimer(this.#client, `${SAGA_PREFIX}${sagaId}\0lease:${id}${tag}`, FORGOTTEN_LOG)
      : new LeaseTimer(this.#client, `saga-lease:${sagaId}:${id}${tag}`)
  }
}
