/**
 * Waits until a cluster is empty, and begins a restore in it.
 *
 * A client writes two kinds of key in the background: the announcement of a slow transaction, and the timer of a saga's
 * lease. Such a write can race with the `FLUSHALL` that precedes a restore. Both keys expire, so a restore waits for that.
 */
import type { Revision } from '#key-value-service/operation'
import { sleep } from '#message-passing/clock'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import type { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { ANNOUNCEMENT_KEY } from '#operations/backup/backup-contents.node'

/** The keys of `saga-timers.ts` in chapter 11. */
const SAGA_TIMER_KEY = /^saga-lease:|^saga:.*\0lease:/s

/** A little longer than the longest TTL of a background key. */
const WAIT_MS_MAX = 35_000

const POLL_MS = 100

/** How many keys are examined before a wait. */
const KEYS_MAX = 100

interface ListedKey {
  /** Absent if the key is not text. */
  readonly key?: string
  readonly expiresAtMs?: number
}

/** Returns whether the cluster has keys. If it has only background keys, first waits until they expire or are deleted. */
export async function hasKeysAfterWaiting(cluster: ClusterRequests): Promise<boolean> {
  const deadlineMs = cluster.clock.now() + WAIT_MS_MAX
  for (let polls = 0; ; polls++) {
    const path = `/keys?limit=${polls === 0 ? 1 : KEYS_MAX}`
    const { keys } = await cluster.get<{ readonly keys: readonly ListedKey[] }>(path)
    if (keys.length === 0) return false
    if (!keys.every(isBackgroundKey) || cluster.clock.now() >= deadlineMs) return true
    if (polls === 1) console.error(`waiting up to ${WAIT_MS_MAX / 1000} s for the clients' temporary keys to expire`)
    await sleep(cluster.clock, POLL_MS)
  }
}

/**
 * Makes the cluster's revisions continue above the backup's, and returns the new revision. A cluster that listed no keys
 * can still refuse: a background key may have just arrived, and etcd deletes a key some seconds after it has expired.
 */
export async function beginRestore(cluster: ClusterRequests, above: Revision): Promise<Revision> {
  const deadlineMs = cluster.clock.now() + WAIT_MS_MAX
  for (;;) {
    try {
      return (await cluster.post<{ readonly revision: Revision }>('/restore', { above })).revision
    } catch (error) {
      const isNotEmpty = error instanceof AdminRequestError && error.status === 412
      if (!isNotEmpty || cluster.clock.now() >= deadlineMs || (await hasKeysAfterWaiting(cluster))) throw error
    }
    await sleep(cluster.clock, POLL_MS)
  }
}

function isBackgroundKey({ key = '', expiresAtMs }: ListedKey): boolean {
  return expiresAtMs !== undefined && (ANNOUNCEMENT_KEY.test(key) || SAGA_TIMER_KEY.test(key))
}
