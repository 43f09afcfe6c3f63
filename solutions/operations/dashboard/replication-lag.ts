/**
 * Measures replication lag from polled reports.
 *
 * Nodes report at slightly different moments, and a follower learns of a commit only with the leader's next message.
 * Under load, the indexes in one poll therefore differ even if every replica is healthy. So a node's applied index is
 * compared with what had been committed `GRACE_MS` earlier.
 */

import type { ReplicaStatus } from '#key-value-service/service'
import type { Report } from '#operations/dashboard/report'

/** How long a node may take to apply a committed entry before the entry counts as lag. */
const GRACE_MS = 1_000

/** The highest commit index that any node reported in one poll, by shard. */
interface CommitSample {
  readonly atMs: number
  readonly indexes: ReadonlyMap<number, number>
}

export class ReplicationLag {
  /** The samples of the last `GRACE_MS`, oldest first. */
  #recent: readonly CommitSample[] = []
  /** The newest sample that is at least `GRACE_MS` old. */
  #baseline: CommitSample | undefined

  /** Records the reports of one poll. */
  record(atMs: number, reports: readonly Report[]): void {
    const indexes = new Map<number, number>()
    for (const { shard, commitIndex } of reports.flatMap(logsOf))
      indexes.set(shard, Math.max(commitIndex, indexes.get(shard) ?? 0))
    const samples = [...this.#recent.filter((sample) => sample.atMs <= atMs), { atMs, indexes }] // the clock may go back
    this.#baseline = samples.findLast((sample) => sample.atMs <= atMs - GRACE_MS) ?? this.#baseline
    this.#recent = samples.filter((sample) => sample.atMs > atMs - GRACE_MS)
  }

  /** Returns the number of entries by which a node lags, summed over its shards, or `undefined` if that is unknown. */
  of(report: Report): number | undefined {
    const committed = this.#baseline?.indexes
    if (committed === undefined) return undefined
    return logsOf(report).reduce(
      (sum, { shard, appliedIndex }) => sum + Math.max(0, (committed.get(shard) ?? 0) - appliedIndex),
      0,
    )
  }
}

/** Returns the logs that hold clients' keys. */
function logsOf(report: Report): readonly ReplicaStatus[] {
  return report.replicas ?? [{ ...report, shard: 0 }]
}
