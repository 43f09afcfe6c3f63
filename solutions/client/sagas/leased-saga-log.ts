/** One run's access to the log of a saga. Only the run that holds the log's lease calls steps and advances the log. */

import { SAGA_PREFIX } from '#client/key-formats'
import { isStoreFull } from '#client/leases/lease-timer'
import {
  DEFAULT_LEASE_MS,
  GRACE_PERIOD_MS,
  keepRenewing,
  LAST_RELEASE_MS,
  reliableMsOf,
  renewalMsOf,
} from '#client/leases/lease-timing'
import { QuorumError } from '#client/quorum-error'
import { decodeSaga, encodeSaga, type SagaLease, type SagaRecord, type SagaTimer } from '#client/sagas/saga-records'
import type { SagaRunners } from '#client/sagas/saga-runners'
import type { SagaTimers } from '#client/sagas/saga-timers'
import { hasCode, throwIfAborted } from '#client/translate-error'
import { type Clock, sleep } from '#message-passing/clock'
import { within } from '#networking/deadline'
import type { SagaContext } from '#transactions/saga'
import type { Store } from '#transactions/store'

/** A run that waits for another one reads the log at this interval. */
const POLL_MS = 200

/** What a run needs. */
export interface RunContext extends SagaContext {
  readonly signal?: AbortSignal | undefined
  /** Aborted when the client is closed. */
  readonly closing?: AbortSignal | undefined
  /** Without it, the run neither takes a lease nor waits for one, like the orchestrator of exercise 11.5. */
  readonly leases?: {
    readonly runners: SagaRunners
    /** Renews and releases the lease, so neither the signal nor a `close` may end its requests. */
    readonly store: Store
    /** Without them, only a call that waits can time a lease. */
    readonly timers?: SagaTimers
    /** Schedules the renewals. The default is the run's clock. */
    readonly clock?: Clock
  }
}

/** The run renews its lease until `release`, and those renewals keep the process alive. */
export class LeasedSagaLog {
  /** The saga's name in messages. */
  readonly name: string
  readonly #context: RunContext
  readonly #key: string
  readonly #initial: SagaRecord
  readonly #run: number
  #record: SagaRecord
  #revision = 0
  /** The last write. Each write waits for it, because each needs the latest revision. */
  #writing: Promise<unknown> = Promise.resolve()
  /** Ends the renewals. Undefined while there are none. */
  #renewing: AbortController | undefined
  /** The lease that this run has last written, or tried to. */
  #lease: SagaLease | undefined
  /** The timer that this run has last added to another run's lease. */
  #addedTimer: SagaTimer | undefined
  #addedTimers = 0
  #hasStarted = false
  #canMark = true
  #canTime = true

  constructor(context: RunContext, id: string, initial: SagaRecord) {
    this.name = `saga ${JSON.stringify(id)}`
    this.#context = context
    this.#key = SAGA_PREFIX + id
    this.#initial = initial
    this.#record = initial
    this.#run = context.leases?.runners.begin() ?? 0
  }

  /** Whether the log is known to have existed. */
  get hasStarted(): boolean {
    return this.#hasStarted
  }

  /** Returns the record as soon as this run holds the lease, or the saga has ended. Creates the log if there is none. */
  async acquire(): Promise<SagaRecord> {
    const { clock, signal, leases } = this.#context
    const hasEnded = leases?.runners.watch()
    while (!this.hasStarted && !(await this.#load())) await this.#store(this.#initial)
    while ('step' in this.#record.state && !this.#isOwner) {
      const { lease } = this.#record
      const timer = lease?.timer && (await leases?.timers?.read(lease.timer, signal))
      if (lease === undefined || hasEnded?.(lease, timer)) await this.#takeOver(lease)
      else if (this.#needsTimer(lease, timer)) await this.#addTimer(lease, timer === 'ended')
      else if (this.#canMark && !this.#record.isAwaited) await this.#markAwaited(lease)
      else {
        await sleep(clock, POLL_MS, signal).catch(() => throwIfAborted(signal))
        await this.#reload()
      }
    }
    return this.#record
  }

  /** Returns whether this run may call the step that `record` names. Renews a lease that may have ended. */
  async holds(record: SagaRecord): Promise<boolean> {
    const { clock, leases } = this.#context
    const ageMs = () => clock.now() - (this.#record.lease?.atMs ?? 0)
    // The response to a renewal can itself arrive after the new lease has ended.
    while (leases !== undefined && this.#isAt(record) && ageMs() >= reliableMsOf(DEFAULT_LEASE_MS))
      await this.advance(record, record)
    return this.#isAt(record)
  }

  /** Replaces `from` with `to`. Does nothing if another run has taken the lease or advanced the log. */
  advance(from: SagaRecord, to: SagaRecord): Promise<void> {
    return this.#enqueue(async () => {
      const store = () =>
        this.#store(to).catch((error: unknown) => {
          if (!isStoreFull(error) || to.cause === from.cause) throw error
          return this.#store({ ...to, cause: undefined }) // undoing the steps matters more than knowing why
        })
      while (this.#isAt(from)) if (await store()) return
    })
  }

  /** Ends the run, and frees the lease for other clients. Never rejects, because a lease also ends by itself. */
  async release(): Promise<void> {
    const { clock, leases } = this.#context
    this.#stopRenewing()
    if (leases === undefined) return
    leases.runners.end(this.#run)
    const write = async () => {
      while (this.#isOwner) {
        const released = encodeSaga({ ...this.#record, lease: undefined })
        if ((await leases.store.compareAndSwap(this.#key, this.#revision, released)) !== undefined) return
        if (!(await this.#load(leases.store))) return
      }
    }
    const stopTimers = () =>
      Promise.all([this.#lease?.timer && leases.timers?.stop(this.#lease.timer), this.#stopAddedTimer()])
    const release = (): Promise<void> =>
      this.#enqueue(() => write().finally(stopTimers)).catch((error: unknown) => {
        // Other clients would take a lease that is left behind for a crash, and end this client's other leases too.
        if (hasCode(error, 'UNAVAILABLE') && leases.runners.isBusy) clock.schedule(POLL_MS, release)
      })
    await within(clock, { timeoutMs: LAST_RELEASE_MS }, release).catch(() => {})
  }

  get #isOwner(): boolean {
    return this.#context.leases?.runners.isOwn(this.#record.lease, this.#run) ?? true
  }

  #isAt(record: SagaRecord): boolean {
    const isSame = progressOf(record) === progressOf(this.#record)
    return this.#isOwner && isSame && record.pointOfNoReturn === this.#record.pointOfNoReturn
  }

  async #takeOver(lease: SagaLease | undefined): Promise<void> {
    const isTaken = await this.#store(this.#record)
    if (isTaken && lease !== undefined) this.#context.leases?.runners.noteTakeover(lease)
  }

  #needsTimer(lease: SagaLease, timer: 'running' | 'ended' | undefined): boolean {
    const { leases } = this.#context
    if (leases?.timers === undefined || leases.runners.isOwn(lease, lease.run)) return false
    return this.#canMark && this.#canTime && (timer === undefined || (timer === 'ended' && !lease.timer?.isGracePeriod))
  }

  /** Starts a timer for another run's lease or its grace period. That run's next write removes the timer from the log. */
  async #addTimer(lease: SagaLease, isGracePeriod: boolean): Promise<void> {
    const { leases } = this.#context
    if (leases?.timers === undefined) return
    const id = `${timerIdOf(leases.runners.leaseFor(this.#run))}:${++this.#addedTimers}`
    const timer = await leases.timers.start(id, isGracePeriod ? GRACE_PERIOD_MS : DEFAULT_LEASE_MS, true)
    this.#canTime = timer !== undefined
    if (timer === undefined) return
    await this.#markAwaited({ ...lease, timer: isGracePeriod ? { ...timer, isGracePeriod } : timer })
    await this.#stopAddedTimer()
    this.#addedTimer = timer // only now is it certain whether the log names it
  }

  /** A timer that the log still names has to keep running, because later calls rely on it. */
  async #stopAddedTimer(): Promise<void> {
    const timer = this.#addedTimer
    if (timer !== undefined && timer.id !== this.#record.lease?.timer?.id)
      await this.#context.leases?.timers?.stop(timer)
  }

  /** Asks `forgetSaga` to keep the outcome for this run. If the store has no room for that, the run waits without it. */
  async #markAwaited(lease: SagaLease): Promise<void> {
    const marked = encodeSaga({ ...this.#record, lease, isAwaited: true })
    await this.#context.store.compareAndSwap(this.#key, this.#revision, marked).catch((error: unknown) => {
      if (!isStoreFull(error)) throw error
      this.#canMark = false
    })
    await this.#reload()
  }

  #enqueue(write: () => Promise<void>): Promise<void> {
    const written = this.#writing.then(write)
    this.#writing = written.catch(() => {})
    return written
  }

  #startRenewing(): void {
    const { clock, leases } = this.#context
    if (leases === undefined || this.#renewing !== undefined) return
    const renewing = new AbortController()
    this.#renewing = renewing
    const write = async () => {
      // If the log is gone, the cluster may be an empty one that awaits a restore, and a timer would prevent that.
      if (this.#isOwner) await this.#reload(leases.store)
      while (this.#isOwner && !renewing.signal.aborted) if (await this.#store(this.#record, leases.store, true)) return
      if (!renewing.signal.aborted) this.#stopRenewing()
    }
    const renew = () =>
      this.#enqueue(write).catch((error: unknown) => {
        if (hasCode(error, 'CLOSED')) this.#stopRenewing() // a wrapper without `keepOpen` reports its close only this way
        throw error
      })
    const sentMs = () => this.#lease?.atMs ?? 0
    void keepRenewing(leases.clock ?? clock, { leaseMs: DEFAULT_LEASE_MS, sentMs, renew }, renewing.signal)
  }

  #stopRenewing(): void {
    this.#renewing?.abort()
    this.#renewing = undefined
  }

  /**
   * Returns the lease for the next write, and restarts it if that is due. The timer starts before the write, so a call
   * that has found it expired either loses its takeover to that write, or makes the write fail.
   */
  async #nextLease(isRenewal: boolean): Promise<SagaLease | undefined> {
    const { clock, leases } = this.#context
    const last = this.#lease
    if (leases === undefined) return undefined
    if (last !== undefined && !isRenewal && clock.now() - last.atMs < renewalMsOf(DEFAULT_LEASE_MS)) return last
    const lease = leases.runners.leaseFor(this.#run)
    const hasTimer = last === undefined || last.timer !== undefined // a full store may have no room to add one later
    const timer = hasTimer ? await leases.timers?.start(timerIdOf(lease), DEFAULT_LEASE_MS, this.hasStarted) : undefined
    this.#lease = { ...lease, timer }
    return this.#lease
  }

  /** Stores the record with this run's lease. If the log has changed in the meantime, loads it, and returns false. */
  async #store(next: SagaRecord, store = this.#context.store, isRenewal = false): Promise<boolean> {
    const lease = 'step' in next.state ? await this.#nextLease(isRenewal) : undefined
    const record = { ...next, lease, isAwaited: this.#record.isAwaited }
    const written = await store.compareAndSwap(this.#key, this.#revision, encodeSaga(record))
    if (written === undefined) {
      if (this.hasStarted) await this.#reload(store)
      return false
    }
    this.#record = record
    this.#revision = written
    this.#hasStarted = true
    if (lease !== undefined && !isRenewal) this.#startRenewing()
    return true
  }

  async #reload(store = this.#context.store): Promise<void> {
    if (await this.#load(store)) return
    const problem = `the log of ${this.name} was deleted or went backwards while the saga was running`
    const message = `${problem}, for example by forgetSaga, FLUSHALL or a restore; check which steps took effect`
    throw new QuorumError('FAILED_PRECONDITION', message, { mayHaveHappened: true })
  }

  /** Returns false if the log is missing or has gone backwards. Rejects if the saga was started with other steps. */
  async #load(store = this.#context.store): Promise<boolean> {
    const stored = await store.get(this.#key)
    if (!this.hasStarted) this.#revision = stored?.revision ?? 0 // a new log replaces a forgotten one
    if (stored === undefined) return false
    const record = decodeSaga(this.#key, stored.value)
    if (record.isForgotten && !this.hasStarted) return false
    const [started, given] = [JSON.stringify(record.steps), JSON.stringify(this.#initial.steps)]
    if (started !== given)
      throw new Error(`${this.name} was started with steps ${started}, not ${given}; resume it with those`)
    if (record.pointOfNoReturn !== undefined && record.pointOfNoReturn !== this.#initial.pointOfNoReturn) {
      const step = JSON.stringify(record.steps[record.pointOfNoReturn])
      throw new Error(`${this.name} was started with step ${step} as its point of no return; resume it with that`)
    }
    if (progressOf(record) < progressOf(this.#record)) return false
    this.#record = record
    this.#revision = stored.revision
    this.#hasStarted = true
    return true
  }
}

function timerIdOf({ client, run }: SagaLease): string {
  return `${client}:${run}`
}

/** Returns a number that grows with every transition of a saga. */
function progressOf({ steps, state }: SagaRecord): number {
  if (!('step' in state)) return Infinity
  return state.phase === 'running' ? state.step : 2 * steps.length - state.step
}
