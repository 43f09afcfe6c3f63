/**
 * The storage quota. Once a store has reached its quota, it refuses every update that could make it larger.
 *
 * The store makes this decision when it applies an entry, using only replicated state. The quota comes from the log
 * (see `settings`), and the usage is computed from the lengths of keys and values, never measured. So all replicas
 * refuse the same updates, even when they replay the log later. To keep it that way, any change to a rule here or in
 * `growth`, or to a size in `usage`, needs a new command version.
 *
 * As in Redis, the check comes before the write, so the last accepted write can exceed the quota.
 */
import { type Answer, refused, type Step, type Update } from '#key-value-service/operation'
import type { Store } from '#key-value-service/store'
import { mayAddData, mayGrowStore } from '#key-value-service/store/growth'
import { settingsOf } from '#key-value-service/store/settings'
import { someStep } from '#key-value-service/store/steps'
import { usedBytesOf } from '#key-value-service/store/usage'

/** The first command version in which a full store accepts writes that don't grow it, and honours `USE_HEADROOM`. */
const SHRINKING_VERSION = 11

/**
 * A transaction with this step may use the headroom. The step itself does nothing, so older releases and the stores
 * that readers wrote can apply such a transaction too.
 */
export const USE_HEADROOM: Step = { kind: 'nothing' }

/** Such transactions may exceed `usageMaxOf` by this much, so that stream consumers cannot take all of their room. */
const RESERVED_BYTES = 2 * 1_024 * 1_024

/** Whether the store is full and the update could make it larger. A transaction or a batch is checked as a whole. */
export function exceedsQuota(store: Store, update: Update): boolean {
  const { quotaBytes } = settingsOf(store)
  if (quotaBytes === 0 || usedBytesOf(store) < quotaBytes) return false
  if (!someStep(update, (step) => mayAddData(step, store.types ?? {}))) return false
  if (store.commandVersion < SHRINKING_VERSION) return true
  const hasHeadroom = usedBytesOf(store) < headroomEndOf(quotaBytes)
  if (hasHeadroom && someStep(update, ({ kind }) => kind === USE_HEADROOM.kind)) return false
  return mayGrowStore(store, update)
}

/** How far any store may grow beyond its quota: 8 MiB, so that the headroom outlasts the last accepted write. */
const HEADROOM_BYTES_MIN = 8 * 1_024 * 1_024

/**
 * Returns the usage up to which a full store accepts the changes that help to empty it, such as delivering stream
 * entries to a consumer. Those changes need space too, but may use only this headroom above the quota.
 */
export function usageMaxOf(store: Store): number {
  const { quotaBytes } = settingsOf(store)
  return quotaBytes === 0 ? Infinity : headroomEndOf(quotaBytes) - RESERVED_BYTES
}

/** Returns the usage from which a store with this quota refuses even the transactions that use the headroom. */
export function headroomEndOf(quotaBytes: number): number {
  return quotaBytes + Math.floor(quotaBytes / 16) + HEADROOM_BYTES_MIN + RESERVED_BYTES
}

/**
 * Refuses an update that exceeds the quota. In a session, a retry of a command that was applied earlier still gets its
 * original answer. For a new command, the session records the refusal, so that a delayed duplicate cannot take effect
 * after space was freed.
 */
export function refuseOverQuota(store: Store, atMs: number, update: Update): Answer {
  store.apply(atMs, { kind: 'nothing' }) // advances the time, which removes expired keys
  const refusal = refused('out of memory')
  return update.kind === 'inSession' ? store.sessions.perform(store.nowMs, update, () => refusal) : refusal
}
