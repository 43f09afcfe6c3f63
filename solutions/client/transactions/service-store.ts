/**
 * Lets locks, transactions and sagas use the key-value service as their store. The service can have one shard or many,
 * or run on etcd.
 */
import type { BasicClient } from '#client/api'
import type { Store } from '#transactions/store'

/** Returns a store that sends its requests through the client, whose session keeps a retry from being applied twice. */
export function serviceStore(client: BasicClient): Store {
  return {
    get: async (key) => client.get(requireUnicode(key)),
    compareAndSwap: async (key, ifRevision, value) => client.set(requireUnicode(key), value, { ifRevision }),
    increment: async (key) => Number(await client.increment(key)),
  }
}

/**
 * Throws if a key contains an unpaired surrogate. Encoding to UTF-8 replaces every unpaired surrogate with the same
 * character, so two different keys could end up as the same key.
 */
export function requireUnicode(key: string): string {
  if (/\p{Cs}/u.test(key)) throw new RangeError(`a key must be valid Unicode, got ${JSON.stringify(key)}`)
  return key
}
