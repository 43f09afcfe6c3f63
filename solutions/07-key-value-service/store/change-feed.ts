/**
 * The store's change feed. Right after an update is applied, the feed reports all of its changes together: each key
 * once, with its final value.
 */
import type { Revision } from '#key-value-service/operation'
import { fromBinaryString, type StoredValue, valueIn } from '#key-value-service/store/binary-string'

/** A key that was written or removed. */
export interface Change {
  readonly key: Uint8Array
  /**
   * The key's new value, or `undefined` if the key was deleted or expired. Do not modify the array: the store may still
   * use it.
   */
  readonly value: Uint8Array | undefined
  /** The revision that created the key, or 0 if the key was removed. */
  readonly created: Revision
  /** The name of the value's type, if the key holds a typed value. In that case, `value` is only a summary. */
  readonly type?: string | undefined
}

/** All changes made by one update. */
export interface Changes {
  /** The update's revision. Consecutive reports from one store have consecutive revisions. */
  readonly revision: Revision
  /**
   * The update's changes. The list is empty only if the update created a key and deleted it again, or if `isAnew` is
   * set.
   */
  readonly changes: readonly Change[]
  /** Set if the store's whole state was replaced at this revision. The changes that led to it are unknown. */
  readonly isAnew?: true
}

/** Receives changes in revision order. It must not throw or call back into the store. */
export type OnChanges = (changes: Changes) => void

/**
 * A `Change` that shares the store's strings and converts them to bytes on demand, so that a long history of changes
 * needs little memory.
 */
export class StoreChange implements Change {
  readonly created: Revision
  readonly #key: string
  readonly #value: StoredValue | undefined
  readonly #type: string | undefined

  constructor(key: string, value: StoredValue | undefined, created: Revision, type?: string) {
    this.#key = key
    this.#value = value
    this.#type = type
    this.created = created
  }

  get key(): Uint8Array {
    return fromBinaryString(this.#key)
  }

  get value(): Uint8Array | undefined {
    return this.#value === undefined ? undefined : valueIn(this.#value)
  }

  get type(): string | undefined {
    return this.#type
  }

  /** The combined length of key and value in bytes, computed without converting them. */
  get length(): number {
    return this.#key.length + (this.#value?.length ?? 0)
  }
}

/** Returns the combined length of a change's key and value in bytes. */
export function changeLength(change: Change): number {
  return change instanceof StoreChange ? change.length : change.key.length + (change.value?.length ?? 0)
}

/** A key that is about to change. */
export interface Changed {
  readonly key: string
  readonly existed: boolean
}

/**
 * Removes duplicate keys. Most updates change only one key. That case skips the `Set`, which would cost as much as the
 * change itself.
 */
export function uniqueByKey(changed: readonly Changed[]): readonly Changed[] {
  if (changed.length === 1) return changed
  const seen = new Set<string>()
  return changed.filter(({ key }) => !seen.has(key) && seen.add(key))
}
