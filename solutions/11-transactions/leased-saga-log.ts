/** One run's access to the log of a saga. Only the run that holds the log's lease calls steps and advances the log. */
import { type CancelTimer, sleep } from '#message-passing/clock'
import { within } from '#networking/deadline'
import { QuorumError } from '#production/client/quorum-error'
import { throwIfAborted } from '#production/client/translate-error'
import { DEFAULT_LEASE_MS, LAST_RELEASE_MS, RENEWAL_SHARE, RETRY_SHARE, reliableMsOf } from '#transactions/lease-timing'
import type { SagaContext } from '#transactions/saga'
import { decodeSaga, encodeSaga, SAGA_PREFIX, type SagaRecord } from '#transactions/saga-records'
import type { SagaRunners } from '#transactions/saga-runners'
import type { Store } from '#transactions/store'

/** A run that waits for another one reads the log at this interval. */
const POLL_MS = 200

/** What a run needs. */
export interface RunContext extends SagaContext {
  readonly signal?: AbortSignal | undefined
  /** Without it, the run neither takes a lease nor waits for one, like the orchestrator of exercise 11.5. */
  readonly leases?: {
    readonly runners: SagaRunners
    /** Releases the lease, so the signal must not end its requests. */
    readonly store: Store
  }
}

/** Every write renews the lease, and so does a timer while a step takes long. */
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
  #cancelRenewal: CancelTimer = () => {}
  #hasStarted = false
  #isStopped = false
  #canMark = true

  constructor(context: RunContext, id: string, initial: SagaRecord) {
    this.name = `saga ${JSON.stringify(id)}`
    this.#context = context
    this.#key = SAGA_PREFIX + id
    this.#initial = initial
    this.#record = initial
    this.#run = context.leases?.runners.begin() ?? 0
    context.signal?.addEventListener('abort', this.#stopRenewing) // a step that hangs must not block the saga forever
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
      if (lease === undefined || hasEnded?.(lease)) await this.#store(this.#record)
      else if (this.#canMark && !this.#record.isAwaited) await this.#markAwaited()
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
      while (this.#isAt(from)) if (await this.#store(to)) return
    })
  }

  /** Ends the run, and frees the lease for other clients. Never rejects, because a lease also ends by itself. */
  async release(): Promise<void> {
    const { clock, signal, leases } = this.#context
    signal?.removeEventListener('abort', this.#stopRenewing)
    this.#stopRenewing()
    leases?.runners.end(this.#run)
    if (leases === undefined || !this.#isOwner) return
    const write = async () => {
      while (this.#isOwner) {
        const released = encodeSaga({ ...this.#record, lease: undefined })
        if ((await leases.store.compareAndSwap(this.#key, this.#revision, released)) !== undefined) return
        if (!(await this.#load(leases.store))) return
      }
    }
    await within(clock, { timeoutMs: LAST_RELEASE_MS }, () => this.#enqueue(write)).catch(() => {})
  }

  get #isOwner(): boolean {
    return this.#context.leases?.runners.isOwn(this.#record.lease, this.#run) ?? true
  }

  #isAt(record: SagaRecord): boolean {
    const isSame = progressOf(record) === progressOf(this.#record)
    return this.#isOwner && isSame && record.pointOfNoReturn === this.#record.pointOfNoReturn
  }

  /** Asks `forgetSaga` to keep the outcome for this run. In a full store, the run waits without that. */
  async #markAwaited(): Promise<void> {
    const marked = encodeSaga({ ...this.#record, isAwaited: true })
    await this.#context.store.compareAndSwap(this.#key, this.#revision, marked).catch((error: unknown) => {
      if (!(error instanceof QuorumError && error.code === 'QUOTA_EXCEEDED')) throw error
      this.#canMark = false
    })
    await this.#reload()
  }

  #enqueue(write: () => Promise<void>): Promise<void> {
    const written = this.#writing.then(write)
    this.#writing = written.catch(() => {})
    return written
  }

  readonly #stopRenewing = (): void => {
    this.#isStopped = true
    this.#cancelRenewal()
  }

  #renewAfter(delayMs: number): void {
    this.#cancelRenewal()
    if (this.#isStopped) return
    this.#cancelRenewal = this.#context.clock.schedule(Math.max(0, delayMs), () => {
      this.#enqueue(async () => {
        while (this.#isOwner && !this.#isStopped) if (await this.#store(this.#record)) return
      }).catch((error: unknown) => {
        if (!(error instanceof QuorumError && error.code === 'CLOSED')) this.#renewAfter(RETRY_SHARE * DEFAULT_LEASE_MS)
      })
    })
  }

  /** Stores the record with a new lease. If the log has changed in the meantime, loads it instead, and returns false. */
  async #store(next: SagaRecord): Promise<boolean> {
    const { store, clock, leases } = this.#context
    const lease = 'step' in next.state ? leases?.runners.leaseFor(this.#run) : undefined
    const record = { ...next, lease, isAwaited: this.#record.isAwaited }
    const written = await store.compareAndSwap(this.#key, this.#revision, encodeSaga(record))
    if (written === undefined) {
      if (this.hasStarted) await this.#reload()
      return false
    }
    this.#record = record
    this.#revision = written
    this.#hasStarted = true
    if (lease !== undefined) this.#renewAfter(lease.atMs + RENEWAL_SHARE * DEFAULT_LEASE_MS - clock.now())
    return true
  }

  async #reload(): Promise<void> {
    if (await this.#load()) return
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

/** Returns a number that grows with every transition of a saga. */
function progressOf({ steps, state }: SagaRecord): number {
  if (!('step' in state)) return Infinity
  return state.phase === 'running' ? state.step : 2 * steps.length - state.step
}
