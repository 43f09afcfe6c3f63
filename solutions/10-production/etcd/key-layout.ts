/**
 * The key layout in etcd. Client keys and sessions have different prefixes, so they cannot collide. The code that talks
 * to etcd may prepend the cluster's name to all of them.
 */
import type { SessionId } from '#key-value-service/session'
import { fromBinaryString } from '#key-value-service/store/binary-string'

const KEYS = fromBinaryString('k/')

/** What the layout adds to the length of a client's key. */
export const KEY_PREFIX_BYTES: number = KEYS.length

/** The key that stores the ID of the most recently opened session. */
export const LAST_SESSION: Uint8Array = fromBinaryString('last session')

/** Returns the etcd key for a client's key or prefix. */
export function etcdKeyOf(key: Uint8Array): Uint8Array {
  const etcdKey = new Uint8Array(KEYS.length + key.length)
  etcdKey.set(KEYS)
  etcdKey.set(key, KEYS.length)
  return etcdKey
}

/** Returns the client's key for an etcd key, or `undefined` if it is an internal key. */
export function userKeyOf(etcdKey: Uint8Array): Uint8Array | undefined {
  return KEYS.every((byte, at) => etcdKey[at] === byte) ? etcdKey.subarray(KEYS.length) : undefined
}

/** Returns the etcd key of a session. */
export function sessionKey(id: SessionId): Uint8Array {
  return fromBinaryString(`s/${id}`)
}

/**
 * Returns the first key after all keys with this prefix. It always exists, because every etcd key starts with a letter.
 */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  const end = prefix.slice(0, prefix.findLastIndex((byte) => byte < 0xff) + 1)
  end[end.length - 1] = (end.at(-1) ?? 0) + 1
  return end
}
