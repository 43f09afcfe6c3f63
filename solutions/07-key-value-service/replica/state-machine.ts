/**
 * One server's copy of the replicated state. Only this module changes that state, either by applying a log entry or by
 * installing a snapshot. It reports every change to the components that depend on the store: reads that wait for an
 * index, the expiry timer, and watchers.
 */

import type { AdmissionController } from '#key-value-service/limits/admission-control'
import { queryThroughGate } from '#key-value-service/limits/answer-gate'
import type { Answer, LogCommand, Query, Update } from '#key-value-service/operation'
import { ApplySlices } from '#key-value-service/replica/apply-slices'
import { ClusterTime, type ClusterTimeOptions } from '#key-value-service/replica/cluster-time'
import { ExpiryTimer, type ExpiryTimerOptions } from '#key-value-service/replica/expiry-timer'
import { decodeEntry, SHARED_BYTES_MAX } from '#key-value-service/replica/log-command'
import type { Members } from '#key-value-service/replica/members'
import type { ReplicaOptions } from '#key-value-service/replica/options'
import { ReadIndexQueue } from '#key-value-service/replica/read-index-queue'
import { requireTypes, requireVersion } from '#key-value-service/replica/required-types'
import { ENTRY_BYTES, loadStore, Snapshots } from '#key-value-service/replica/snapshots'
import { storeLacksCommand, UNKNOWN_TO_STORE } from '#key-value-service/replica/version-gate'
import type { StorageStatus } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { OpenBackups } from '#key-value-service/store/open-backups'
import { exceedsQuota, refuseOverQuota, usageMaxOf } from '#key-value-service/store/quota'
import { joinSession, resetForRestore, seedSessionIds } from '#key-value-service/store/restore-epoch'
import { SavedResponses } from '#key-value-service/store/saved-responses'
import { configure, settingsOf } from '#key-value-service/store/settings'
import { someStep } from '#key-value-service/store/steps'
import { isCopyQuestion } from '#key-value-service/store/typed-values'
import { attachBudget, BOUNDED_VERSION, needsBudget, UpdateBudget } from '#key-value-service/store/update-budget'
import { countElements } from '#key-value-service/store/update-size'
import { usedBytesOf } from '#key-value-service/store/usage'
import { isConfiguration } from '#raft/core/configuration'
import type { Entry, Index, ServerId, Term } from '#raft/core/messages'
import type { Snapshot } from '#raft/disk/snapshot-storage'

type SharedOptions = Pick<
  ReplicaOptions,
  'types' | 'store' | 'storage' | 'snapshots' | 'atTurnEnd' | 'onChanges' | 'liveness'
> &
  Omit<ClusterTimeOptions, 'appliedMs'> &
  Pick<ExpiryTimerOptions, 'proposeNoOp'>

/** The dependencies of `StateMachine`. */
export interface StateMachineOptions extends SharedOptions {
  readonly members: Members
  /** The first serial for ReadIndex requests. */
  readonly firstSerial: number
  /** Admission control for in-flight requests. Pending reads count against its budget. */
  readonly room: AdmissionController
  /** Called for each applied update, with the server that submitted it and that server's serial. */
  onApplied(origin: ServerId, serial: number, answer: Answer): void
  /** Whether a client of this server is waiting for an update's result. If not, the store builds no large result. */
  isAwaited(origin: ServerId, serial: number): boolean
  /** Called after entries were applied outside a Raft step (see `ApplySlices`). */
  onSlice(): void
  /** Called after a snapshot was installed. The results of the entries that it replaced are unknown. */
  onReplaced(): void
  /** Called when an applied entry changes the members or the cluster settings, or starts a new term. */
  onReconfigured(): void
  /** Whether another node has announced this value type. */
  isTypeOnPeer(name: string): boolean
  /** Called when a snapshot up to this index has been written. */
  onSnapshot(index: Index): void
}

/** A leader's term, and an index in its log. */
export interface LogPosition {
  readonly term: Term
  readonly index: Index
}

/** The view of a state machine with which a backup follows the log (see `captureAt`). */
export type ObservedMachine = Readonly<
  Pick<StateMachine, 'appliedIndex' | 'appliedTerm' | 'observers' | 'store' | 'capture'>
>

export class StateMachine {
  readonly #options: StateMachineOptions
  /** The current store. Other classes must not modify it. */
  store: Store
  readonly #snapshots: Snapshots | undefined
  readonly #copies = new OpenBackups()
  readonly #slices: ApplySlices
  /** Created when the store first applies a session's command under `BOUNDED_VERSION`. */
  #savedResponses: SavedResponses | undefined
  /** Reads that wait for the store to reach an index. */
  readonly reads: ReadIndexQueue
  /** Called after each applied entry and each installed snapshot, and with `undefined` when the replica stops. */
  readonly observers = new Set<(applied: LogPosition | undefined) => void>()
  readonly time: ClusterTime
  readonly expiryTimer: ExpiryTimer
  /** The index of the last applied entry. */
  appliedIndex: Index
  /** Like `appliedIndex`, but includes the entry that is being applied. */
  statusIndex: Index
  /** The term of the last applied entry, or 0 before the first. */
  appliedTerm: Term = 0
  /**
   * Whether the store has skipped updates that it does not implement. If so, no more snapshots are taken. The log thus
   * keeps the skipped updates, and a store that implements them can apply them later.
   */
  #hasSkippedUpdates = false

  constructor(options: StateMachineOptions) {
    const { types, store = new Store(types), storage, snapshots, atTurnEnd, firstSerial } = options
    this.#options = options
    this.store = store
    this.store.onChanges = options.onChanges
    this.#snapshots = snapshots && new Snapshots(snapshots, atTurnEnd)
    this.appliedIndex = storage.saved?.start?.index ?? 0
    this.statusIndex = this.appliedIndex
    this.#slices = new ApplySlices({
      clock: options.clock,
      apply: (index, entry, from) => this.#applyEntry(index, entry, from),
      onSlice: () => options.onSlice(),
    })
    this.reads = new ReadIndexQueue(firstSerial, this.appliedIndex, (query) => this.query(query), options.room)
    const clock = options.liveness?.clock ?? options.clock
    this.time = new ClusterTime({ ...options, clock, appliedMs: () => this.store.nowMs })
    this.expiryTimer = new ExpiryTimer({
      clock: options.clock,
      nowMs: () => this.time.nowMs(),
      nextExpiryMs: () => this.store.nextExpiryMs,
      isLeader: () => options.leaderTerm() !== undefined,
      proposeNoOp: (settle) => options.proposeNoOp(settle),
    })
  }

  /** Cancels all timers. */
  stop(): void {
    this.#slices.clear()
    this.expiryTimer.stop()
    this.time.stop()
    for (const observer of this.observers) observer(undefined)
  }

  get keyCounts(): { readonly count: number; readonly expiring: number } {
    const { size: count, expiring = 0 } = this.store // a reader's store may predate this property
    return { count, expiring }
  }

  get storage(): StorageStatus {
    return { usedBytes: usedBytesOf(this.store), quotaBytes: settingsOf(this.store).quotaBytes }
  }

  query(query: Query): Answer {
    if (query.kind === 'look' && this.#isBounded && isCopyQuestion(query.question)) return { kind: 'done' }
    return queryThroughGate(this.store, query)
  }

  get #isBounded(): boolean {
    return this.store.commandVersion >= BOUNDED_VERSION
  }

  /**
   * Returns the current state as a sequence of chunks, or `undefined` if too many backups are open. The caller must
   * read the sequence to the end.
   */
  capture(): Iterable<Uint8Array> | undefined {
    return this.#copies.begin(this.store)
  }

  /** Applies a committed entry. Every server applies the same entries in the same order. */
  apply(index: Index, entry: Entry): void {
    this.#slices.add(index, entry)
  }

  /** See `ApplySlicesOptions.apply`. */
  #applyEntry(index: Index, { term, command }: Entry, from: number): number | undefined {
    const { members, onSnapshot } = this.#options
    this.statusIndex = index
    if (isConfiguration(command) || term !== this.appliedTerm) this.#options.onReconfigured()
    this.appliedTerm = term
    if (isConfiguration(command)) members.apply(command)
    else if (command !== undefined) {
      const next = this.#applyCommand(command, from)
      if (next !== undefined) return next
    }
    this.#noteChanged(index, term)
    const snapshots = this.#snapshots
    if (snapshots === undefined) return undefined
    snapshots.logBytes += ENTRY_BYTES + (command?.length ?? 0)
    if (snapshots.logBytes >= snapshots.dueBytes && !this.#hasSkippedUpdates)
      snapshots.take(this.store, { index, term, ...members.inSnapshot }, onSnapshot)
    return undefined
  }

  #applyCommand(command: Uint8Array, from: number): number | undefined {
    const { atMs, origin, serial, updates } = decodeEntry(command)
    for (let at = from; at < updates.length; at++) {
      if (this.#slices.isPaused) return at
      const update = updates[at] as LogCommand // at < updates.length
      const answer = this.#applyUpdate(atMs, update, origin, serial + at)
      if (command.length > SHARED_BYTES_MAX && update.kind !== 'configure') this.#slices.charge(countElements(update))
      this.#options.onApplied(origin, serial + at, answer)
    }
    return undefined
  }

  #applyUpdate(atMs: number, update: LogCommand, origin: ServerId, serial: number): Answer {
    if (update.kind === 'allow') requireVersion(update.version)
    if (update.kind === 'configure') {
      configure(this.store, { quotaBytes: update.quotaBytes, types: update.types })
      this.#options.onReconfigured()
      return { kind: 'done' }
    }
    if (update.kind === 'beginAnew') {
      const store = resetForRestore(this.store, atMs, update.above, this.#options.types)
      if (store === undefined) return { kind: 'absent' }
      this.#replace(store)
      return { kind: 'number', number: store.revision }
    }
    if (update.kind === 'joinSession') return joinSession(this.store, atMs, update.session)
    if (update.kind === 'openSession') seedSessionIds(this.store, atMs)
    if (storeLacksCommand(this.store, update)) {
      this.#hasSkippedUpdates = true
      return UNKNOWN_TO_STORE as unknown as Answer // the result goes to a `Settle`, which accepts any outcome
    }
    requireTypes(this.store, update, this.#options.isTypeOnPeer)
    const answer = exceedsQuota(this.store, update)
      ? refuseOverQuota(this.store, atMs, update)
      : this.#applyWithinBudget(atMs, update, origin, serial)
    if (update.kind === 'closeSession') this.#savedResponses?.noteClosed(update.session)
    if (update.kind === 'inSession' && this.#isBounded) {
      this.#savedResponses ??= new SavedResponses(this.store.sessions)
      this.#savedResponses.noteCommand(update.session, update.serial, this.store.nowMs)
    }
    return answer ?? UNKNOWN_TO_STORE
  }

  #applyWithinBudget(atMs: number, update: Update, origin: ServerId, serial: number): Answer {
    if (!someStep(update, needsBudget)) return this.store.apply(atMs, update)
    const budget = new UpdateBudget({
      isAwaited: this.#options.isAwaited(origin, serial),
      isSaved: update.kind === 'inSession',
      isBounded: this.#isBounded,
      usageMax: usageMaxOf(this.store),
    })
    attachBudget(update, budget)
    const answer = this.store.apply(atMs, update)
    this.#slices.charge(budget.changeWork + budget.queryWork)
    return answer
  }

  /**
   * Loads the leader's snapshot into a new store. Returns a function that replaces the current store with the new one.
   */
  readonly prepare = async (snapshot: Snapshot): Promise<() => void> => {
    const store = await loadStore(snapshot, this.#options.types)
    return () => {
      this.#slices.clear()
      this.#replace(store)
      this.#noteChanged(snapshot.start.index, snapshot.start.term)
      this.#options.onReplaced()
    }
  }

  #replace(store: Store): void {
    const { onChanges } = this.#options
    this.store = store
    this.#savedResponses = undefined
    store.onChanges = onChanges
    onChanges?.({ revision: store.revision, changes: [], isAnew: true })
  }

  /** Records that the store has applied all entries up to this index. */
  #noteChanged(index: Index, term: Term): void {
    this.appliedIndex = index
    this.statusIndex = index
    if (this.store.nextExpiryMs !== undefined) this.expiryTimer.schedule()
    if (this.reads.size > 0) this.reads.noteApplied(index)
    if (this.observers.size > 0) for (const observer of this.observers) observer({ term, index })
  }

  /** Handles a ReadIndex response. Every entry that was committed before the request is at or below `index`. */
  onReadIndex(serial: number, index: Index): void {
    this.reads.noteApplied(this.appliedIndex) // `#noteChanged` skips this while no reads are pending
    this.reads.onAnswer(serial, index)
  }
}
