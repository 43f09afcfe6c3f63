/**
 * How many bytes a store counts against its quota: the lengths of all keys and values, plus a fixed overhead for each.
 * The sizes decide which writes are refused, so changing them would change the result of replaying a log (see `quota`).
 */
import type { Query, StepAnswer } from '#key-value-service/operation'
import { BOUNDED_VERSION } from '#key-value-service/store/update-budget'

/** The overhead of a key: its revisions, its hash slot and its position in the sorted index. */
export const KEY_OVERHEAD_BYTES = 64

/** The additional overhead of a key with a TTL. */
export const EXPIRY_OVERHEAD_BYTES = 128

/** The additional overhead of a key whose value has a type, such as a stream. */
export const TYPED_VALUE_OVERHEAD_BYTES = 1_024

/** A query that only the replica sends. It has no encoding, so it reaches neither the log nor the network. */
export interface UsageQuery {
  readonly kind: 'usage'
  /** Whether to include `ValueType.bookkeepingOf`. */
  readonly withBookkeeping?: boolean
  /** Restricts the query to one key, without the overhead of its TTL. */
  readonly key?: Uint8Array
}

interface QueryableStore {
  readonly commandVersion?: number
  query(query: Query): StepAnswer
}

const USAGE_QUERY: UsageQuery = { kind: 'usage', withBookkeeping: true }
const OLD_USAGE_QUERY: UsageQuery = { kind: 'usage', withBookkeeping: false }

/**
 * Returns the store's usage, including expired keys that it has not removed yet.
 *
 * This is a query and not a property because every reader's `Store` forwards queries to `executeQuery`. A `Store` that
 * a reader wrote before the quota existed would lack a new property, but it does handle a new query. Such a store
 * therefore enforces the quota too, and replays a log to the same state as the reference solution.
 */
export function usedBytesOf(store: QueryableStore): number {
  return queryUsage(store, (store.commandVersion ?? 1) >= BOUNDED_VERSION ? USAGE_QUERY : OLD_USAGE_QUERY)
}

/** Returns the usage of one key and its value, or 0 if the key is missing. */
export function usedBytesOfKey(store: QueryableStore, key: Uint8Array): number {
  return queryUsage(store, { kind: 'usage', key })
}

function queryUsage(store: QueryableStore, query: UsageQuery): number {
  const answer = store.query(query as unknown as Query) // `answerTo` accepts it, although `Store.query` does not say so
  return answer.kind === 'number' ? Number(answer.number) : 0
}
