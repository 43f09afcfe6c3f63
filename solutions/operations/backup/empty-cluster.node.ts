/**
 * Decides whether a cluster is empty enough to receive a backup.
 *
 * A client writes two kinds of key in the background: the announcement of a slow transaction, and the timer of a saga's
 * lease. Such a write can race with the `FLUSHALL` that precedes a restore. Both keys expire, so a restore waits for that.
 */
import { sleep } from '#message-passing/clock'
import type { ClusterRequests } from '#operations/admin/cluster-requests.node'

/** The keys of `slow-transactions.ts` and `saga-timers.ts` in chapter 11. */
const BACKGROUND_KEY = /running:[\da-f-]{36}$|^saga-lease:|^saga:.*\0lease:/s

/** A little longer than the longest TTL of those keys. */
const WAIT_MS_MAX = 35_000

const POLL_MS = 100

/** How many keys are examined before a wait. */
const KEYS_MAX = 100

interface ListedKey {
  /** Absent if the key is not text. */
  readonly key?: string
  readonly expiresAtMs?: number
}

/** Returns whether the cluster has keys. While all of them were written in the background, waits for them to go. */
export async function hasLastingKeys(cluster: ClusterRequests): Promise<boolean> {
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

function isBackgroundKey({ key = '', expiresAtMs }: ListedKey): boolean {
  return expiresAtMs !== undefined && BACKGROUND_KEY.test(key)
}
