/**
 * Removes dead records: those of deleted keys, and those that only ever held a fence.
 *
 * A transaction that began before the last change to such a record still needs it, to read an old version or to detect
 * a conflict. The namespace's horizon is therefore raised first. A transaction from before the horizon fails with
 * `SnapshotTooOld` when it finds no version, instead of concluding that the key didn't exist.
 */

import type { LoadedRecord, Namespace } from '#client/transactions/namespace'
import { newestTimestampOf, type StoredRecord } from '#client/transactions/record-format'
import { hasCode } from '#client/translate-error'

/** The maximum number of records that are removed at once. */
export const BATCH_MAX = 100

/** The maximum number of deleted keys that a client remembers. `collectGarbage` finds the others. */
const TOMBSTONES_MAX = 100_000

/** Returns whether the record holds no value, lock or decision, and was last changed at or before `untilMs`. */
export function isDead({ history, lock, decisions, atMs }: StoredRecord, untilMs: number): boolean {
  const hasValue = typeof history.versions.at(-1)?.value === 'string'
  return !hasValue && lock === null && decisions.length === 0 && atMs <= untilMs
}

/** Removes dead records, unless they have changed since they were loaded. Returns how many it removed. */
export async function removeRecords(namespace: Namespace, dead: ReadonlyMap<string, LoadedRecord>): Promise<number> {
  if (dead.size === 0 || (await namespace.epoch()) === '') return 0 // clients of version 0.1.0 ignore the horizon
  const records = [...dead.values()].map(({ record }) => record)
  try {
    await namespace.nextTimestamp() // so that even a read-only transaction begins after every fence
    await namespace.raiseHorizon(
      Math.max(...records.map((each) => Math.max(newestTimestampOf(each), each.fenceTs + 1))),
    )
  } catch (error) {
    if (!hasCode(error, 'QUOTA_EXCEEDED')) throw error
    await namespace.discardHorizon(error)
  }
  const removals = await Promise.all([...dead].map(([key, { revision }]) => namespace.remove(key, revision)))
  return removals.filter(Boolean).length
}

/** The keys that one client has deleted. It removes their records later, without scanning the namespace. */
export class Tombstones {
  /** When each key was deleted, oldest first. */
  readonly #deletedAtMs = new Map<string, number>()

  /** The time of the oldest deletion, or `Infinity`. */
  get oldestMs(): number {
    return this.#deletedAtMs.values().next().value ?? Infinity
  }

  /** Whether the backlog of keys is too long to postpone their removal. */
  get isCrowded(): boolean {
    return this.#deletedAtMs.size >= TOMBSTONES_MAX / 2
  }

  /** Remembers deleted keys. */
  add(keys: readonly string[], nowMs: number): void {
    for (const key of keys) {
      this.#deletedAtMs.delete(key)
      if (this.#deletedAtMs.size < TOMBSTONES_MAX) this.#deletedAtMs.set(key, nowMs)
    }
  }

  /** Removes one batch of the records that were deleted at or before `untilMs`. Returns how many. Never rejects. */
  async sweep(namespace: Namespace, untilMs: number): Promise<number> {
    const keys: string[] = []
    for (const [key, atMs] of this.#deletedAtMs) if (atMs > untilMs || keys.push(key) >= BATCH_MAX) break
    for (const key of keys) this.#deletedAtMs.delete(key)
    return removeIfDead(namespace, keys, untilMs)
  }
}

/** Removes those of the keys' records that were dead at `untilMs`. Returns how many. Never rejects. */
export async function removeIfDead(namespace: Namespace, keys: readonly string[], untilMs: number): Promise<number> {
  try {
    const loaded = await Promise.all(keys.map(async (key) => [key, await namespace.load(key)] as const))
    const dead = loaded.filter(([, { record, revision }]) => revision > 0 && isDead(record, untilMs))
    return await removeRecords(namespace, new Map(dead))
  } catch {
    return 0 // the records stay until `collectGarbage` finds them
  }
}
