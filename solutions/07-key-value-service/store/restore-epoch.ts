/**
 * Chooses a cluster's first session ID and first revision, so that numbers issued by an earlier cluster are never valid
 * in this one.
 *
 * A cluster may replace one whose disks were lost, while clients keep using their old session IDs, entity tags and
 * watch positions. These numbers are therefore seeded from the leader's timestamp on the log entry that first needs
 * them. A later cluster thus starts at a higher number. An earlier cluster could reach that number only if its counter
 * grew faster than the seed grows with time. (For such a collision in etcd, see
 * https://github.com/etcd-io/etcd/issues/16028.)
 */
import type { Answer, Revision } from '#key-value-service/operation'
import { SESSION_MS, type SessionId } from '#key-value-service/session'
import { Store } from '#key-value-service/store'
import { configure, settingsOf } from '#key-value-service/store/settings'
import type { ValueTypes } from '#key-value-service/store/value-type'

/** The marker key, which exists only while a restore is incomplete. */
export const RESTORE_MARKER = 'quorum:restore'

/** The first command version in which session IDs are seeded from the time of the first session. */
const EPOCHS_VERSION = 6

/**
 * How many session IDs and how many revisions are reserved for each millisecond of the timestamp. The rate for session
 * IDs is lower because they must fit into 15 digits (see `http/session-header`).
 */
const SESSIONS_PER_MS = 100
const REVISIONS_PER_MS = 1_000

const SESSION_MAX = 10 ** 15

/** The minimum gap between a backup's revision and that of the restored cluster, even if clocks are wrong. */
const REVISION_GAP = 10 ** 9

/** The highest revision at which a cluster may start. It leaves another 2^52 revisions for later changes. */
export const FIRST_REVISION_MAX: Revision = 2 ** 52

/** Call before opening a session. Ensures that the store's first session gets an ID that no other cluster issued. */
export function seedSessionIds({ sessions, commandVersion = 1 }: Store, atMs: number): void {
  if (sessions.lastId > 0 || commandVersion < EPOCHS_VERSION) return
  sessions.restore(firstSession(atMs), [])
}

/** Opens a session with an ID that another store issued, unless the session already exists here. */
export function joinSession(store: Store, atMs: number, id: SessionId): Answer {
  store.apply(atMs, { kind: 'countRevisions' }) // also advances the store's time
  const { sessions, nowMs } = store
  const begun = { id, expiresAtMs: nowMs + SESSION_MS, firstOpen: 1, answers: new Map() }
  if (sessions.find(id) === undefined) sessions.restore(Math.max(sessions.lastId, id), [begun])
  return { kind: 'number', number: id }
}

/**
 * Returns the value at which the session ID counter starts, for a store that opens its first session at `atMs`. That
 * session gets the next ID after this value.
 */
export function firstSession(atMs: number): SessionId {
  return (atMs * SESSIONS_PER_MS) % SESSION_MAX
}

/**
 * Returns a new store into which a backup can be restored. `above` is the backup's revision. The new store replaces
 * `store` and has no sessions. It starts at a revision that neither this cluster nor the backed-up cluster has reached.
 * Returns `undefined` if `store` is not empty.
 */
export function resetForRestore(store: Store, atMs: number, above: Revision, types?: ValueTypes): Store | undefined {
  store.apply(atMs, { kind: 'nothing' }) // advances the time, so that expired keys do not count
  const found = store.query({ kind: 'keys', prefix: new Uint8Array(0), from: undefined, limit: 1 })
  if (found.kind !== 'keys' || found.keys.length > 0) return undefined
  const begun = new Store(types)
  begun.add(store.nowMs, revisionAbove(Math.max(above, store.revision), atMs), [])
  begun.sessions.restore(Math.max(store.sessions.lastId, firstSession(atMs)), [])
  begun.commandVersion = store.commandVersion
  configure(begun, settingsOf(store))
  return begun
}

/** Returns the first revision of a restored cluster. `highest` is the highest revision that either cluster reached. */
export function revisionAbove(highest: Revision, atMs: number): Revision {
  return Math.max(highest + REVISION_GAP, Math.min(atMs * REVISIONS_PER_MS, FIRST_REVISION_MAX))
}
