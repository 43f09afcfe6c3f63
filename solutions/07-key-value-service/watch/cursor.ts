/**
 * One watcher's position in a node's change history. A cursor visits each
 * revision once, in order, and selects the changes to the watched keys.
 *
 * A batch states the revision up to which it is complete. The watcher can
 * resume after that revision, on this node or any other. An empty batch is
 * therefore informative too: no watched key changed up to its revision.
 */
import type { Revision } from '#key-value-service/operation'
import type { Changes } from '#key-value-service/store/change-feed'
import { type History, updateBytes } from '#key-value-service/watch-history'

/** A group of changes that are delivered to a watcher together. */
export interface Batch {
  /** The watcher has received all changes to its keys up to this revision. */
  readonly revision: Revision
  /**
   * The changes, grouped by update, in revision order. An update is never split
   * across batches, and each update has at least one change.
   */
  readonly updates: readonly Changes[]
}

/**
 * The target size of a batch: 256 KiB. A batch ends with the update that brings
 * it to this size. Each update is measured with `updateBytes`, and updates to
 * unwatched keys count too.
 */
export const BATCH_BYTES = 256 * 1_024

/** The position of one watcher. */
export class Cursor {
  readonly #history: History
  readonly #prefix: Uint8Array
  #revision: Revision

  /**
   * Creates a cursor for the keys that start with `prefix`. The watcher has
   * already seen everything up to the revision `after`.
   */
  constructor(history: History, prefix: Uint8Array, after: Revision) {
    this.#history = history
    this.#prefix = prefix
    this.#revision = after
  }

  /**
   * Returns the watcher's next batch, or `'compacted'` if the history no longer
   * has the next changes. If nothing is new, the batch is empty. Each call
   * continues where the previous one ended.
   *
   *     changes      40 tea    41 salt    42 salt
   *     for tea      revision 42, with the update of 40
   *
   * @exercise 7.4c Return the changes to the watched keys, and the revision up
   * to which they are complete.
   */
  next(): Batch | 'compacted' {
    const updates: Changes[] = []
    for (let bytes = 0; bytes < BATCH_BYTES;) {
      const update = this.#history.after(this.#revision)
      if (update === 'compacted') return 'compacted'
      if (update === undefined) break
      const changes = update.changes.filter(({ key }) => this.#isWatched(key))
      if (changes.length > 0) updates.push({ revision: update.revision, changes })
      this.#revision = update.revision
      bytes += updateBytes(update)
    }
    return { revision: this.#revision, updates }
  }

  #isWatched(key: Uint8Array): boolean {
    return this.#prefix.every((byte, at) => key[at] === byte)
  }
}
