/** Logs when a store's quota changes, when the store fills up, and when it has room again. */
import { formatBytes } from '#key-value-service/format-bytes'
import type { LogEvent } from '#key-value-service/log-record'
import { isFull, type StorageStatus } from '#key-value-service/service'
import type { CancelTimer, Clock } from '#message-passing/clock'

/** The usage is sampled, so that a store that hovers around its quota cannot flood the log. */
export const SAMPLE_INTERVAL_MS = 1_000

/** Follows the stores of the node `id` until the returned function is called. For `shortfall`, see `MemoryPlan`. */
export function logQuotaChanges(
  clock: Clock,
  id: string,
  stores: () => readonly StorageStatus[],
  log: LogEvent,
  shortfall: (quotaBytes: number) => number = () => 0,
): CancelTimer {
  let previous: readonly StorageStatus[] = []
  let hasChanged = false
  const sample = () => {
    const current = stores()
    const before = ({ shard }: StorageStatus) =>
      previous.find((each) => each.shard === shard) ?? { usedBytes: 0, quotaBytes: 0 }
    // A move changes the quota of many shards at once, so the shards with the same new quota share a line.
    const changed = current.filter((store) => store.quotaBytes !== before(store).quotaBytes)
    for (const bytes of new Set(changed.map(({ quotaBytes }) => quotaBytes))) {
      const same = changed.filter(({ quotaBytes }) => quotaBytes === bytes)
      log(`the storage quota of ${nameOf(same, id)} is ${bytes === 0 ? 'unlimited' : formatBytes(bytes)}`)
    }
    // The shards change their quotas one by one, so their sum counts only once it has settled.
    const lacking = hasChanged && changed.length === 0 ? shortfall(totalQuotaOf(current)) : 0
    if (lacking > 0) {
      const problem = `${id} needs ${formatBytes(lacking)} more memory for its storage quota, and may run out under load`
      log(`${problem}: add memory, or lower --max-memory`, { level: 'warn' })
    }
    hasChanged = changed.length > 0
    for (const store of current.filter((each) => isFull(each) !== isFull(before(each)))) {
      const name = nameOf([store], id)
      const usage = `${formatBytes(store.usedBytes)} used`
      if (!isFull(store)) log(`${name} has room again (${usage}), and accepts writes`)
      else log(`${name} is full (${usage}), and rejects writes: delete data or raise --max-memory`, { level: 'warn' })
    }
    previous = current
    cancel = clock.schedule(SAMPLE_INTERVAL_MS, sample)
  }
  let cancel = clock.schedule(SAMPLE_INTERVAL_MS, sample)
  return () => cancel()
}

function totalQuotaOf(stores: readonly StorageStatus[]): number {
  return stores.reduce((sum, { quotaBytes }) => sum + quotaBytes, 0)
}

function nameOf(stores: readonly StorageStatus[], id: string): string {
  const shards = stores.flatMap(({ shard }) => shard ?? []).sort((one, other) => one - other)
  if (shards.length === 0) return `the store on ${id}`
  return `${shards.length === 1 ? 'shard' : 'shards'} ${shards.join(', ')} on ${id}`
}
