/**
 * Delivers changes to all watchers of a node. After a change, the watchers get one batch each in turn, so that a long
 * backlog delays no other watcher. A slow watcher is skipped until it has capacity again. If the history no longer has
 * a watcher's next changes, its watch ends with `'compacted'`.
 */
import type { Revision } from '#key-value-service/operation'
import type { Changes } from '#key-value-service/store/change-feed'
import { type Batch, Cursor } from '#key-value-service/watch-cursor'
import { History } from '#key-value-service/watch-history'
import type { CancelTimer, Clock } from '#message-passing/clock'

/** Why the node ended a watch. */
export type WatchEnd =
  /** The watcher's next changes are no longer in this node's history. */
  | 'compacted'
  /** This node has no leader, so it may be missing changes that the others have committed. */
  | 'cut off'
  /** The node is shutting down. */
  | 'stopping'

/** The receiver of a watch's changes. */
export interface Watcher {
  /** Delivers a batch. Return `false` to pause delivery until `Watch.resume` is called. */
  take(batch: Batch): boolean
  /** Called when the node ends the watch. No batches follow. */
  end(reason: WatchEnd): void
}

/** The handle of an open watch. */
export interface Watch {
  /** Resumes delivery after the watcher has paused it. */
  resume(): void
  /** Stops delivery for good. */
  close(): void
}

/** The dependencies of `Watches`. */
export interface WatchesOptions {
  readonly clock: Clock
  /** The store's current revision. */
  readonly revision: Revision
  readonly historyBytesMax?: number
  /** Whether the node knows of a leader. */
  hasLeader(): boolean
}

/** Finds the source of changes for a key prefix. */
export interface Feeds<Refusal> {
  /** Returns the `Watches` that cover all keys with this prefix, or the reason why there are none. */
  find(prefix: Uint8Array): Watches | Refusal
  /** Ends all watches. */
  stop(): void
}

/** The maximum number of watches per node. */
export const WATCHES_MAX = 10_000

/** The interval at which a watcher receives its current revision, even if none of its keys changed. */
export const PROGRESS_MS = 2_000

/** The state of one watch. */
interface Subscription {
  readonly prefix: Uint8Array
  readonly watcher: Watcher
  cursor: Cursor
  /** The watcher has received all changes up to this revision. */
  revision: Revision
  hasCapacity: boolean
  /** Whether the next batch must be delivered even if it is empty. */
  owesProgress: boolean
}

/** The watches of one node. */
export class Watches implements Feeds<never> {
  readonly #options: WatchesOptions
  #history: History
  readonly #subscriptions = new Set<Subscription>()
  #cancelRound: CancelTimer | undefined
  #cancelProgress: CancelTimer | undefined
  #hadLeader = true

  constructor(options: WatchesOptions) {
    this.#options = options
    this.#history = this.#historyFrom(options.revision)
  }

  get size(): number {
    return this.#subscriptions.size
  }

  /**
   * Records that an update was applied or that the store was replaced. If a watcher would miss changes, its watch ends
   * with `'compacted'`.
   */
  record(changes: Changes): void {
    const { revision, isAnew = false } = changes
    if (isAnew) {
      // A lower revision means that an older backup was restored. The store will now reuse revisions that watchers have
      // already received, but for different changes.
      if (revision < this.#history.revision) this.endAll('compacted')
      this.#resetHistory(revision)
    } else {
      if (revision !== this.#history.revision + 1) this.#resetHistory(revision - 1)
      this.#history.add(changes)
    }
    this.#scheduleRound()
  }

  /** Opens a watch on a key prefix, starting after a revision. The first batch is sent even if it is empty. */
  open(prefix: Uint8Array, after: Revision, watcher: Watcher): Watch {
    const cursor = new Cursor(this.#history, prefix, after)
    const watch: Subscription = { prefix, watcher, cursor, revision: after, hasCapacity: true, owesProgress: true }
    this.#subscriptions.add(watch)
    this.#scheduleRound()
    this.#cancelProgress ??= this.#options.clock.schedule(PROGRESS_MS, () => this.#reportProgress())
    return {
      resume: () => {
        watch.hasCapacity = true
        this.#scheduleRound()
      },
      close: () => this.#subscriptions.delete(watch),
    }
  }

  /** Returns this `Watches` object for every prefix, because it covers all keys. */
  find(): this {
    return this
  }

  /** Ends all watches. */
  stop(): void {
    this.#cancelRound?.()
    this.#cancelProgress?.()
    this.endAll('stopping')
  }

  /** Ends the watches that are open now. */
  endAll(reason: WatchEnd): void {
    for (const watch of this.#subscriptions) this.#end(watch, reason)
  }

  #historyFrom(revision: Revision): History {
    return new History(revision, this.#options.historyBytesMax)
  }

  #resetHistory(revision: Revision): void {
    this.#history = this.#historyFrom(revision)
    for (const watch of this.#subscriptions) watch.cursor = new Cursor(this.#history, watch.prefix, watch.revision)
  }

  #scheduleRound(): void {
    if (this.#subscriptions.size === 0) return
    this.#cancelRound ??= this.#options.clock.schedule(0, () => this.#runRound())
  }

  /** Delivers one batch to each watcher that has capacity. */
  #runRound(): void {
    this.#cancelRound = undefined
    let isAnyBehind = false
    for (const watch of this.#subscriptions) {
      if (!watch.hasCapacity) continue
      this.#deliver(watch)
      isAnyBehind ||= watch.hasCapacity && watch.revision < this.#history.revision
    }
    if (isAnyBehind) this.#scheduleRound()
  }

  #deliver(watch: Subscription): void {
    const batch = watch.cursor.next()
    if (batch === 'compacted') return this.#end(watch, 'compacted')
    watch.revision = batch.revision
    if (batch.updates.length === 0 && !watch.owesProgress) return
    watch.owesProgress = false
    watch.hasCapacity = watch.watcher.take(batch)
  }

  #end(watch: Subscription, reason: WatchEnd): void {
    watch.hasCapacity = false
    this.#subscriptions.delete(watch)
    watch.watcher.end(reason)
  }

  /**
   * Schedules progress batches. If the node has no leader at two consecutive checks, ends all watches, so that the
   * watchers move to other nodes.
   */
  #reportProgress(): void {
    const hasLeader = this.#options.hasLeader()
    if (!hasLeader && !this.#hadLeader) this.endAll('cut off')
    this.#hadLeader = hasLeader
    for (const watch of this.#subscriptions) watch.owesProgress = true
    this.#scheduleRound()
    const { clock } = this.#options
    this.#cancelProgress =
      this.#subscriptions.size > 0 ? clock.schedule(PROGRESS_MS, () => this.#reportProgress()) : undefined
  }
}
