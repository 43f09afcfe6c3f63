/**
 * The keys that the client writes. Clients of all releases share a store, so these formats can't change. The exercises of
 * chapter 11 use the same prefixes, and `namespace.ts` lists the keys below a namespace's prefix.
 */

/** Returns the key that names a lock's holder. */
export function lockKey(name: string): string {
  return `lock:${name}`
}

/** Returns the key that times the lease of this revision of a lock. */
export function lockTimerKey(name: string, revision: number): string {
  return `${lockKey(name)}\0timer:${revision}`
}

/** Returns the key that says which revision of a lock has had a timer. */
export function lockSightingKey(name: string): string {
  return `${lockKey(name)}\0seen`
}

/** The prefix of every fenced value. */
export const FENCED_PREFIX = 'fenced:'

/** The prefix of every saga's log. */
export const SAGA_PREFIX = 'saga:'

/** A timer's key repeats the saga's ID only up to this length, so that the longest valid ID can have a timer too. */
const ID_LENGTH_MAX = 1_000

/**
 * Returns the key that times a saga's lease. It has the hash slot of the log, so that a saga depends on only one shard.
 *
 * It starts with `saga-lease:`, because clients of release 0.2.0 take every key under `saga:` for a log. But a user may
 * have permission only on the prefix of their sagas, and their timers are beside the log.
 */
export function sagaTimerKey(sagaId: string, timerId: string, isBesideLog: boolean): string {
  const id = isBesideLog || sagaId.length <= ID_LENGTH_MAX ? sagaId : ''
  const tag = id.length > ID_LENGTH_MAX || /[{}]/.test(id) ? '' : `{${SAGA_PREFIX}${id}}`
  return isBesideLog ? `${SAGA_PREFIX}${id}\0lease:${timerId}${tag}` : `saga-lease:${id}:${timerId}${tag}`
}

/** Matches the results of `sagaTimerKey`. */
export const SAGA_TIMER_KEY = /^saga-lease:|^saga:.*\0lease:/s

/** Matches the valid names of a namespace. They have no colon, so that no namespace's keys start with another's prefix. */
export const NAMESPACE = /^[\w.{}-]{1,64}$/

/** Returns the prefix of all keys of a namespace. */
export function namespacePrefix(namespace: string | undefined): string {
  return namespace === undefined ? 'txn:' : `${namespace}:txn:`
}

/** Returns the key with which a client announces its slow transactions. `clientId` is a UUID. */
export function announcementKey(prefix: string, clientId: string): string {
  return `${prefix}running:${clientId}`
}

/**
 * Matches the results of `announcementKey`, in any namespace. A restore overwrites such a key, so this must not match an
 * application's key such as `job:running:UUID`.
 */
export const ANNOUNCEMENT_KEY = /^(?:[\w.{}-]+:)?txn:running:[\da-f-]{36}$/
