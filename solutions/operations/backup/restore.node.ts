/**
 * Restores a backup into an empty cluster.
 *
 * A restore takes many transactions, so it can be interrupted. While it is incomplete, the cluster has a marker key with the
 * hash of the backup file. A later run with the same file finds the marker and writes only what is missing.
 */

import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import type { Store, StoreEntry } from '#key-value-service/store'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { usedBytesOf } from '#key-value-service/store/usage'
import { type Clock, sleep } from '#message-passing/clock'
import { AdminRequestError, type NodeStatus } from '#operations/admin/admin-client.node'
import type { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { readBackup } from '#operations/backup/backup-file.node'
import { conflict, type Pending, planWrites, RestoreSession } from '#operations/backup/restore-writes.node'
import { countingBytes, withProgress } from '#operations/cli/progress.node'
import { report } from '#operations/cli/report.node'

/** The marker key, which exists only while a restore is incomplete. */
export const RESTORE_MARKER = 'quorum:restore'

const KEY_SHOWN_MAX = 100

/** How often, and at what interval, a restore checks whether the quota has risen. */
const [QUOTA_POLLS_MAX, QUOTA_POLL_MS] = [30, 100]

/** Restores the file at `path`. Both the file and the cluster are verified before anything is written. */
export async function restoreBackup(cluster: ClusterRequests, path: string): Promise<void> {
  const { store, entries, hash } = await readBackupFile(path, cluster.clock)
  const { keys } = await cluster.get<{ readonly keys: readonly unknown[] }>('/keys?limit=1')
  const status = await cluster.get<NodeStatus>('/cluster')
  const isResumed = keys.length > 0
  if (isResumed) await requireMarker(cluster, hash, status)
  requireQuotaFor(store, isResumed || fits(store, status) ? status : await raiseQuota(cluster, store), path)
  if (status.transactionMax !== undefined) requireFitting(entries, status.transactionMax, path)

  const { pending, revision } = isResumed
    ? await findMissing(cluster, entries)
    : {
        pending: entries.map((entry) => ({ entry, changesDone: 0 })),
        ...(await cluster.post<{ readonly revision: number }>('/restore', { above: store.revision })),
      }
  const { isAtomic, write } = planWrites(cluster, pending, status)
  const hasMarker = isResumed || !isAtomic
  try {
    const session = new RestoreSession(cluster)
    const marker = { key: RESTORE_MARKER }
    if (hasMarker && !isResumed)
      await session.transact([{ ...marker, exists: false }], [{ kind: 'set', ...marker, value: hash }])
    await withProgress(cluster.clock, (show) => {
      let done = entries.length - pending.length
      return write(session, (count) => {
        done += count
        show(`restore: wrote ${done} of ${entries.length} keys (${Math.floor((100 * done) / entries.length)}%)`)
      })
    })
    if (hasMarker) await session.transact([], [{ kind: 'delete', ...marker }])
  } catch (error) {
    if (!(error instanceof AdminRequestError)) throw error
    const state =
      'The cluster may hold only a part of the backup. Keep clients away, and run the command again to resume'
    throw new AdminRequestError(`the restore failed: ${error.message}. ${state}`, error.status)
  }
  report(
    { file: path, keys: entries.length, backupRevision: store.revision, revision, resumed: isResumed },
    ...(isResumed ? ['resumed an interrupted restore'] : []),
    `restored ${entries.length} keys from revision ${store.revision}; the cluster's revisions continue from ${revision}`,
  )
}

async function readBackupFile(path: string, clock: Clock) {
  const hash = createHash('sha256')
  async function* hashed(): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of createReadStream(path)) {
      hash.update(chunk)
      yield chunk
    }
  }
  const store = await withProgress(clock, (show) =>
    readBackup(countingBytes(hashed(), 'restore: verified', show), path),
  )
  const all = store.entries()
  const entries = all.filter(({ key }) => toBinaryString(key) !== RESTORE_MARKER)
  if (entries.length < all.length) console.error(`warning: ${path} was taken during a restore, and may lack keys`)
  return { store, entries, hash: hash.digest('hex') }
}

/** Throws a `UsageError` unless the keys in the cluster come from an interrupted restore of the file with this hash. */
async function requireMarker(cluster: ClusterRequests, hash: string, { transactionMax }: NodeStatus): Promise<void> {
  const steps = [{ kind: 'get', key: RESTORE_MARKER }]
  type Found = { readonly answers: readonly ({ readonly value?: string } | null)[] }
  const [marker] = (await cluster.post<Found>('/transactions', { steps })).answers
  if (marker?.value === hash) return
  if (marker?.value !== undefined) {
    const remedy = 'Run the command with that file, or use an empty cluster'
    throw new UsageError(`the cluster holds an incomplete restore of another file (SHA-256 ${marker.value}). ${remedy}`)
  }
  const empty =
    transactionMax === undefined
      ? ` (start one with ${commandHint('', '--data NEW')})`
      : '; etcd still holds keys from this cluster'
  throw new UsageError(`the cluster already has keys: restore into an empty one${empty}`)
}

/**
 * Compares the cluster with the backup, and returns the entries that still have to be written. Throws if a client has
 * changed a restored key.
 */
async function findMissing(cluster: ClusterRequests, entries: readonly StoreEntry[]) {
  const chunks = cluster.chunks(await cluster.retrying('/backup'))
  const store = await withProgress(cluster.clock, (show) =>
    readBackup(countingBytes(chunks, 'restore: compared', show), 'the state of the cluster'),
  )
  const present = new Map(store.entries().map((entry) => [toBinaryString(entry.key), entry]))
  const pending = entries.flatMap((entry): readonly Pending[] => {
    const found = present.get(toBinaryString(entry.key))
    if (found === undefined) return [{ entry, changesDone: 0 }]
    const [written, wanted] = [partsOf(found), partsOf(entry)]
    const isPrefix = written.every(
      (part, index) => wanted[index] !== undefined && Buffer.compare(part, wanted[index]) === 0,
    )
    if (found.type !== entry.type || !isPrefix) throw new AdminRequestError(conflict(showKey(entry.key)))
    return entry.type === undefined ? [] : [{ entry, changesDone: written.length }]
  })
  return { pending, revision: store.revision }
}

/** The pieces in which a value is restored. A plain value is a single piece. */
function partsOf({ type, value, changes = [] }: StoreEntry): readonly Uint8Array[] {
  return type === undefined ? [value] : [...changes]
}

/** Throws a `UsageError` for an entry that the cluster cannot store. */
function requireFitting(entries: readonly StoreEntry[], { bytes }: { readonly bytes: number }, path: string): void {
  const other = entries.find(({ type }) => type !== undefined)
  if (other !== undefined)
    throw new UsageError(
      `${path} has ${showKey(other.key)}, a ${other.type}, but this cluster supports only plain values`,
    )
  const long = entries.find(({ key, value }) => key.length + value.length > bytes)
  if (long === undefined) return
  throw new UsageError(
    `${path} has ${showKey(long.key)} with ${long.value.length} bytes, but this cluster's limit is ${bytes}`,
  )
}

function showKey(key: Uint8Array): string {
  return JSON.stringify(new TextDecoder().decode(key.subarray(0, KEY_SHOWN_MAX)))
}

/**
 * The fields of `GET /cluster` that describe the quota. `quotaBytes` is absent if the cluster has no quota or runs an
 * older release.
 */
export interface ClusterQuota {
  readonly shards?: number
  /** The quota of one shard. */
  readonly quotaBytes?: number
}

function fits(backup: Store, { shards = 1, quotaBytes = Infinity }: ClusterQuota): boolean {
  return usedBytesOf(backup) < shards * quotaBytes
}

/** Begins the restore, which raises a default quota to that of release 0.2.0, and returns the quota after that. */
async function raiseQuota(cluster: ClusterRequests, backup: Store): Promise<ClusterQuota> {
  // A leader reconsiders its quota when it proposes a write, so the second request makes it notice the first.
  for (let count = 0; count < 2; count++) await cluster.post('/restore', { above: backup.revision })
  for (let polls = 1; ; polls++) {
    const status = await cluster.get<NodeStatus>('/cluster')
    if (fits(backup, status) || polls === QUOTA_POLLS_MAX) return status
    await sleep(cluster.clock, QUOTA_POLL_MS)
  }
}

/**
 * Throws a `UsageError` if the backup cannot fit into the quota. A backup that passes this check can still fill a
 * store, for two reasons. Its keys might be spread unevenly over the shards. Also, this check counts a stream by its
 * encoded size, which is smaller than the stream's size in a store.
 */
export function requireQuotaFor(backup: Store, { shards = 1, quotaBytes }: ClusterQuota, path: string): void {
  const neededBytes = usedBytesOf(backup)
  if (quotaBytes === undefined || neededBytes < shards * quotaBytes) return
  throw new UsageError(
    `${path} needs at least ${neededBytes} bytes, but the cluster's storage quota is ${shards * quotaBytes}; nothing was restored. Restart the nodes with a larger --max-memory`,
  )
}
