/**
 * Decides when a node snapshots its store and compacts its log.
 *
 * The cost of a snapshot is proportional to the store's size, so a larger store should take snapshots less often. A new
 * snapshot is therefore taken when the log entries since the last snapshot have grown as large as that snapshot. The
 * log then never uses more memory than the store. On average, a long value is written to disk twice, and a short one
 * three or four times, because of the overhead per entry.
 */
import { isDiskFull } from '#key-value-service/replica/full-disk'
import { missingType, requireVersion } from '#key-value-service/replica/required-types'
import { Store } from '#key-value-service/store'
import { restore, snapshotChunks } from '#key-value-service/store/snapshot'
import { findType, type ValueTypes } from '#key-value-service/store/value-type'
import type { Index } from '#raft/core/messages'
import type { LogStart } from '#raft/core/state'
import { readChunks, writeSnapshot } from '#raft/disk/snapshot-file'
import type { Snapshot, SnapshotStorage } from '#raft/disk/snapshot-storage'

/** The log size below which no snapshot is taken, however small the store is: 64 MiB. */
export const LOG_BYTES_MIN = 64 * 1_024 * 1_024

/**
 * The memory overhead of a log entry in bytes: what the entry's object and array use beyond the bytes of its command.
 */
export const ENTRY_BYTES = 150

/** Where snapshots are stored, and when one is due. */
export interface SnapshotsOptions {
  readonly storage: SnapshotStorage
  readonly logBytesMin?: number | undefined
  /** Called when the disk fails. The node must stop. */
  onFatal(error: unknown): void
  /**
   * Called when a snapshot does not fit on the disk. The node keeps running with a growing log, and retries later. Not
   * called again until a snapshot has succeeded.
   */
  onFull?(error: unknown): void
}

/**
 * If a snapshot fails because the disk is full, it is retried once the log has grown by this fraction of `dueBytes`.
 */
const RETRY_FRACTION = 1 / 8

/** Returns a store with the snapshot's state, or an empty one. Rejects if a value type or the command version is unknown. */
export async function loadStore(snapshot: Snapshot | undefined, types?: ValueTypes): Promise<Store> {
  const store = new Store(types)
  const requireType = (name: string): void => {
    // A reader's `Store` that predates value types has no `types` property (see `storeLacksCommand`).
    if (store.types !== undefined && findType(store.types, name) === undefined) throw missingType(name)
  }
  if (snapshot !== undefined) await restore(store, readChunks(snapshot), requireType)
  requireVersion(store.commandVersion)
  return store
}

/** Takes the snapshots of one node. */
export class Snapshots {
  readonly #options: SnapshotsOptions
  /**
   * The size of the entries applied since the last snapshot. The caller adds each command's length plus `ENTRY_BYTES`.
   */
  logBytes = 0
  /**
   * A snapshot is due when `logBytes` reaches this threshold. The threshold is infinite while a snapshot is in
   * progress.
   */
  dueBytes: number
  #snapshotBytes: number
  /** Whether the last snapshot failed because the disk was full. */
  #wasDiskFull = false
  readonly #atTurnEnd: (task: () => void) => void

  constructor(options: SnapshotsOptions, atTurnEnd: (task: () => void) => void) {
    this.#options = options
    this.#atTurnEnd = atTurnEnd
    this.#snapshotBytes = options.storage.latest?.length ?? 0
    this.dueBytes = this.#nextDueBytes
  }

  get #nextDueBytes(): number {
    return Math.max(this.#options.logBytesMin ?? LOG_BYTES_MIN, this.#snapshotBytes)
  }

  /**
   * Snapshots a store whose last applied entry is `entry`. Calls `onTaken` when the log can be compacted up to that
   * entry.
   */
  take(store: Store, entry: LogStart, onTaken: (index: Index) => void): void {
    const { onFatal, onFull } = this.#options
    this.dueBytes = Infinity
    this.logBytes = 0
    // Capture now, so that the snapshot excludes later changes.
    const chunks = snapshotChunks(store, store.commandVersion)[Symbol.iterator]()
    this.#write(entry, chunks).then(
      () => {
        this.dueBytes = this.#nextDueBytes
        this.#wasDiskFull = false
        onTaken(entry.index)
      },
      async (error) => {
        if (!isDiskFull(error)) return onFatal(error)
        if (!this.#wasDiskFull) onFull?.(error)
        this.#wasDiskFull = true
        await this.#drain(chunks)
        this.dueBytes = this.#nextDueBytes
        this.logBytes += this.dueBytes * (1 - RETRY_FRACTION)
      },
    )
  }

  async #write(entry: LogStart, chunks: Iterator<Uint8Array>): Promise<void> {
    const draft = await this.#options.storage.draft(entry)
    const next = async () => {
      await this.#nextTurn() // yield between chunks: the disk may accept many without blocking
      return chunks.next()
    }
    // This iterator deliberately has no `return` method. A failed write therefore does not close `chunks`, and `#drain`
    // can still read the remaining chunks.
    await writeSnapshot(draft, { [Symbol.asyncIterator]: () => ({ next }) })
    this.#snapshotBytes = draft.length
  }

  /**
   * Reads and discards the remaining chunks of a snapshot. This frees memory: the store retains the old state of
   * changed keys until the last chunk has been read.
   */
  async #drain(chunks: Iterator<Uint8Array>): Promise<void> {
    while (!chunks.next().done) await this.#nextTurn()
  }

  #nextTurn(): Promise<void> {
    return new Promise((resolve) => this.#atTurnEnd(resolve))
  }
}
