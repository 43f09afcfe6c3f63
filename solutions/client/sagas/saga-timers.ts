/** The timers of one saga's leases. A timer beside the log holds a forgotten log, which a listing skips. */

import { sagaTimerKey } from '#client/key-formats'
import { type LeaseClient, LeaseTimer } from '#client/leases/lease-timer'
import { encodeSaga, type SagaTimer } from '#client/sagas/saga-records'
import { hasCode } from '#client/translate-error'

const FORGOTTEN_LOG = encodeSaga({ steps: [], state: { phase: 'completed' }, isForgotten: true })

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

  #open({ id, isBesideLog }: SagaTimer): LeaseTimer {
    const key = sagaTimerKey(this.#sagaId, id, isBesideLog === true)
    return new LeaseTimer(this.#client, key, isBesideLog ? FORGOTTEN_LOG : '')
  }
}
