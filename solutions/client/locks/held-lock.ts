/** Runs work under a lock: renews the lease in the background, reports its loss, and releases the lock at the end. */

import { keepRenewing, LAST_RELEASE_MS, reliableMsOf, renewalMsOf } from '#client/leases/lease-timing'
import type { ExpiringLock, Grant } from '#client/locks/expiring-lock'
import { QuorumError } from '#client/quorum-error'
import { combineSignals } from '#client/signals'
import { afterEffects } from '#client/translate-error'
import type { CancelTimer, Clock } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { within } from '#networking/deadline'
import type { Lease } from '#transactions/lock'

/** What the work under a lock receives. */
export interface HeldLock {
  /** The fencing token. It is higher than the token of every earlier holder. */
  readonly token: number
  /** Aborted when the work should stop. Its reason is a `QuorumError`: `LOCK_LOST`, `ABORTED` or `CLOSED`. */
  readonly signal: AbortSignal
}

/** One client's hold on a lock, from the grant to the release. */
export class LockHolder {
  readonly #lock: ExpiringLock
  readonly #clock: Clock
  readonly #lost = new AbortController()
  readonly #ended = new AbortController()
  #lease: Lease
  /** When the last write that succeeded was sent. The store started the lease no earlier. */
  #sentMs: number
  #hasStarted = false
  #renewalError: unknown
  #cancelExpiry: CancelTimer = () => {}

  constructor(lock: ExpiringLock, clock: Clock, { lease, sentMs }: Grant) {
    this.#lock = lock
    this.#clock = clock
    this.#lease = lease
    this.#sentMs = sentMs
  }

  /**
   * Runs `work`, and releases the lock once `work` has ended. `stop` only asks the work to end: the lease is renewed
   * until it does. Rejects with `LOCK_LOST` unless the lock was held from the start of the work to its end.
   */
  async run<T>(work: (lock: HeldLock) => T | Promise<T>, stop: AbortSignal): Promise<T> {
    const signal = combineSignals([this.#lost.signal, stop], () => {
      if (!this.#ended.signal.aborted && this.#remainingMs() <= 0) this.#expire()
    })
    let result: T
    try {
      const isGrantOld = this.#clock.now() - this.#sentMs >= renewalMsOf(this.#lease.leaseMs)
      if (isGrantOld) await this.#renew()
      signal.throwIfAborted()
      this.#hasStarted = true
      void this.#keepRenewing()
      result = await work({ token: this.#lease.token, signal })
    } catch (error) {
      const isEcho = signal.aborted && error instanceof Error && error.cause === signal.reason
      await this.#release()
      if (isEcho) throw signal.reason // a call that the signal ended wraps the signal's reason
      throw this.#hasStarted ? afterEffects(error) : error
    }
    const endedInTime = this.#remainingMs() > 0
    const wasHeld = await this.#release()
    if (!wasHeld && !endedInTime) this.#expire()
    if (wasHeld === false && this.#remainingMs() > 0) this.#loseKey()
    this.#lost.signal.throwIfAborted()
    return result
  }

  /** Returns for how much longer the holder may rely on the lease. */
  #remainingMs(): number {
    return this.#sentMs + reliableMsOf(this.#lease.leaseMs) - this.#clock.now()
  }

  #keepRenewing(): Promise<void> {
    const over = AbortSignal.any([this.#lost.signal, this.#ended.signal])
    const scheduleExpiry = () => {
      this.#cancelExpiry()
      if (!over.aborted)
        this.#cancelExpiry = this.#clock.schedule(Math.max(0, this.#remainingMs()), () => this.#expire())
    }
    const renew = () =>
      this.#renew().then(scheduleExpiry, (error: unknown) => {
        if (!over.aborted) this.#renewalError = error
        throw error
      })
    scheduleExpiry()
    return keepRenewing(this.#clock, { leaseMs: this.#lease.leaseMs, sentMs: () => this.#sentMs, renew }, over)
  }

  async #renew(): Promise<void> {
    const sentMs = this.#clock.now()
    const lease = await this.#lock.renew(this.#lease, this.#lost.signal)
    if (this.#ended.signal.aborted) return
    if (lease === undefined) return this.#remainingMs() > 0 ? this.#loseKey() : this.#expire()
    this.#lease = lease
    this.#sentMs = sentMs
    this.#renewalError = undefined
  }

  /** Returns whether the lock was still held, or `undefined` if that is unknown. The lease then expires by itself. */
  #release(): Promise<boolean | undefined> {
    this.#ended.abort()
    this.#cancelExpiry()
    // Even after the lease has ended, a renewal whose response was lost may have kept the lock.
    const limits = { timeoutMs: Math.max(this.#remainingMs(), LAST_RELEASE_MS) }
    return within(this.#clock, limits, ({ signal }) => this.#lock.release(this.#lease, signal)).catch(() => undefined)
  }

  #expire(): void {
    const cause = this.#renewalError
    const reason =
      cause === undefined ? 'the cluster was slow to respond, or this process was paused' : errorMessage(cause)
    this.#lose(`its lease of ${this.#lease.leaseMs} ms could not be renewed in time: ${reason}`, cause)
  }

  #loseKey(): void {
    this.#lose('its key was deleted or replaced, for example by FLUSHALL or a restore')
  }

  #lose(reason: string, cause?: unknown): void {
    const message = `lost the lock ${JSON.stringify(this.#lock.name)}, because ${reason}`
    this.#lost.abort(new QuorumError('LOCK_LOST', message, { cause, mayHaveHappened: this.#hasStarted }))
  }
}
