/**
 * Waits until a cluster is empty, and begins a restore in it.
 *
 * A client writes two kinds of key in the background: the announcement of a slow transaction, and the timer of a saga's
 * lease. Such a write can race with the `FLUSHALL` that precedes a restore. Both keys expire, so a restore waits for that.
 */

import { ANNOUNCEMENT_KEY, SAGA_TIMER_KEY } from '#client/key-formats'
import type { Revision } from '#key-value-service/operation'
import { type Clock, sleep } from '#message-passing/clock'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import type { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { showKey } from '#operations/backup/restore-writes.node'
import { numberOfUsersKey } from '#production/auth/users-keys'

/** A little longer than the TTL of an announcement. A saga's timer is shorter, unless the saga has a longer lease. */
const WAIT_MS_MAX = 35_000

const POLL_MS = 100

/** How many keys are examined before a wait. */
const KEYS_MAX = 100

/** Matches the keys that a worker writes even without events. `groupMetadataKey` builds them. */
const WORKER_KEY = /^([\w-]+):(?:began|lease|worker)\{\1\}:/

const WORKER_REMEDY =
  'restore into a new cluster that runs without --worker, and add the worker afterwards (docs/handbook/disaster-recovery.md)'

/** A key in the response to `GET /keys`. It has `key` if it is text, and `keyBase64` otherwise. */
interface ListedKey {
  readonly key?: string
  readonly keyBase64?: string
  readonly expiresAtMs?: number
}

/**
 * Returns one of the cluster's keys, or `undefined` if it is empty. If it has only background keys, first waits until they
 * expire or are deleted. The key comes from a listing with the caller's credentials, so the caller may read it.
 */
export function findKeyAfterWaiting(cluster: ClusterRequests): Promise<Uint8Array | undefined> {
  return findKey(cluster, startWait(cluster.clock))
}

/**
 * Makes the cluster's revisions continue above the backup's, and returns the new revision. A cluster that listed no keys
 * can still refuse: a background key may have just arrived, and etcd deletes a key some seconds after it has expired.
 */
export async function beginRestore(cluster: ClusterRequests, above: Revision): Promise<Revision> {
  const pause = startWait(cluster.clock)
  for (;;) {
    try {
      return (await cluster.post<{ readonly revision: Revision }>('/restore', { above })).revision
    } catch (error) {
      if (!(error instanceof AdminRequestError && error.status === 412)) throw error
      const key = await findKey(cluster, pause)
      if (key !== undefined) throw new AdminRequestError(`${error.message}. ${describeKey(key)}`, error.status)
      if (!(await pause())) throw error
    }
  }
}

/** Returns the sentences of a refusal that name a key of the cluster, and say what to do about it. */
export function describeKey(key: Uint8Array): string {
  return `It has the key ${showKey(key)}. ${remedyFor(key)}`
}

function remedyFor(key: Uint8Array): string {
  if (numberOfUsersKey(key) !== undefined)
    return 'That key stores the users, and FLUSHALL keeps it, so restore into a new cluster before you add users'
  if (WORKER_KEY.test(Buffer.from(key).toString('latin1'))) return `A worker wrote that key, so ${WORKER_REMEDY}`
  return `If a client wrote that key during or after a FLUSHALL, stop the clients and flush again. If the nodes run a worker, a flush does not help: ${WORKER_REMEDY}`
}

/** Sleeps until the next poll is due. Returns `false` at once if the wait is over. */
type Pause = () => Promise<boolean>

function startWait(clock: Clock): Pause {
  const deadlineMs = clock.now() + WAIT_MS_MAX
  let pauses = 0
  return async () => {
    if (clock.now() >= deadlineMs) return false
    // Only the second pause is reported, because the first can be followed by a refusal.
    if (++pauses === 2) console.error(`waiting up to ${WAIT_MS_MAX / 1000} s for the clients' temporary keys to expire`)
    await sleep(clock, POLL_MS)
    return true
  }
}

async function findKey(cluster: ClusterRequests, pause: Pause): Promise<Uint8Array | undefined> {
  for (let limit = 1; ; limit = KEYS_MAX) {
    const { keys } = await cluster.get<{ readonly keys: readonly ListedKey[] }>(`/keys?limit=${limit}`)
    const found = keys.find((key) => !isBackgroundKey(key)) ?? keys[0]
    if (found === undefined) return undefined
    if (!isBackgroundKey(found) || !(await pause())) return bytesOf(found)
  }
}

function bytesOf({ key, keyBase64 = '' }: ListedKey): Uint8Array {
  return key === undefined ? Buffer.from(keyBase64, 'base64') : Buffer.from(key)
}

function isBackgroundKey({ key = '', expiresAtMs }: ListedKey): boolean {
  return expiresAtMs !== undefined && (ANNOUNCEMENT_KEY.test(key) || SAGA_TIMER_KEY.test(key))
}
