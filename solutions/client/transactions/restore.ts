/**
 * Makes a restored namespace consistent. Releases before 0.3.0 back up their shards one after another, so a transaction
 * that commits in the meantime can be in one shard's snapshot and missing from another's.
 *
 * Each write names the next key of its transaction, in a ring, so a scan can find such a torn transaction. The repair
 * undoes the earliest torn one and all later commits. All of them happened after the backup had begun.
 *
 * A restore gives the key `origin` a new revision. The key `checked` holds the revision for which the scan was done,
 * and no transaction begins while the two differ.
 */

import { QuorumError } from '#client/quorum-error'
import { explained, type Namespace, UPDATE_ATTEMPTS_MAX } from '#client/transactions/namespace'
import { newestTimestampOf, type StoredRecord, storedChange } from '#client/transactions/record-format'
import type { RecordSettings } from '#client/transactions/snapshot-records'
import { hasCode } from '#client/translate-error'
import { TransactionAborted } from '#transactions/errors'
import { commitLock } from '#transactions/records'

/** The commits to undo. A range without commits has `fromTs` above `toTs`. */
interface Repair {
  readonly fromTs: number
  readonly toTs: number
}

/** The value of `checked`. It has a repair until all records reflect it, so that any client can finish the repair. */
interface Checked {
  readonly origin: number
  readonly repair?: Repair
}

/** All records without their values, and the commit timestamp of each transaction that has left a version. */
interface Survey {
  readonly records: ReadonlyMap<string, StoredRecord>
  readonly commits: ReadonlyMap<number, number>
}

/** Creates the keys that reveal a restore, if they are missing. */
export async function markOrigin(namespace: Namespace): Promise<void> {
  if ((await namespace.get('checked')) !== undefined) return
  const origin = (await namespace.set('origin', '', 0)) ?? (await namespace.get('origin'))?.revision
  await namespace.set('checked', JSON.stringify({ origin }), 0)
}

/** Resolves when the namespace is consistent. Writes records only if it was restored from a backup that isn't. */
export async function repairAfterRestore(namespace: Namespace, settings: RecordSettings): Promise<void> {
  for (let attempt = 0; attempt < UPDATE_ATTEMPTS_MAX; attempt++) {
    const [entry, origin] = await Promise.all([namespace.get('checked'), namespace.get('origin')])
    if (entry === undefined || origin === undefined) return
    const checked = parseChecked(entry.key, entry.value)
    const isScanned = checked.origin === origin.revision
    if (isScanned && checked.repair === undefined) return
    const survey = await surveyOf(namespace)
    const found = findRepair(survey, await namespace.horizon(), settings.retentionMs)
    if ((await namespace.get('checked'))?.revision !== entry.revision) continue // records may have changed meanwhile
    const fromTs = Math.min(found.fromTs, checked.repair?.fromTs ?? Infinity)
    const repair = (isScanned && checked.repair) || { fromTs, toTs: found.toTs }
    const damaged = [...survey.records].filter(([, each]) => repaired(each, repair, survey, settings) !== each)
    requireHistory(namespace, damaged, repair)
    const mark = (revision: number, state: Checked) => namespace.set('checked', JSON.stringify(state), revision)
    try {
      const revision = isScanned ? entry.revision : await mark(entry.revision, { origin: origin.revision, repair })
      if (revision === undefined) continue
      for (const [key] of damaged) await rewrite(namespace, key, (each) => repaired(each, repair, survey, settings))
      await mark(revision, { origin: origin.revision })
    } catch (error) {
      if (!hasCode(error, 'QUOTA_EXCEEDED', 'PERMISSION_DENIED')) throw error
      if (damaged.length === 0) return
      throw explained(error, 'The restored backup holds parts of transactions, which a client must first undo')
    }
  }
  throw new TransactionAborted(`too much contention on ${namespace.prefix}checked; retry later`)
}

function parseChecked(key: string, text: string): Checked {
  if (/^\{"origin":\d+(,"repair":\{"fromTs":\d+,"toTs":\d+\})?\}$/.test(text)) return JSON.parse(text)
  const problem = `${key} holds ${JSON.stringify(text.slice(0, 40))}, which this client did not write`
  throw new QuorumError('FAILED_PRECONDITION', `${problem}; delete the key, or upgrade the client`)
}

async function surveyOf(namespace: Namespace): Promise<Survey> {
  const [records, commits] = [new Map<string, StoredRecord>(), new Map<number, number>()]
  for await (const [key, { record }] of namespace.loadAll()) {
    const versions = record.history.versions.map((version) => ({ ...version, value: null }))
    const lock = record.lock && { ...record.lock, value: null }
    records.set(key, { ...record, lock, history: { ...record.history, versions } })
    for (const { startTs, commitTs } of versions) commits.set(startTs, commitTs)
  }
  return { records, commits }
}

/**
 * A missing record proves nothing if it may have been removed: if the commit is before the horizon, or was already
 * older than the retention when the backup was taken.
 */
function findRepair({ records, commits }: Survey, horizonTs: number | undefined, retentionMs: number): Repair {
  let [toTs, lastMs] = [0, 0]
  for (const record of records.values()) {
    toTs = Math.max(toTs, newestTimestampOf(record))
    lastMs = Math.max(lastMs, record.atMs)
  }
  let fromTs = toTs + 1
  for (const { history, lock, atMs: changedAtMs } of records.values()) {
    for (const { startTs, next, atMs } of [...history.versions, ...(lock ? [{ ...lock, atMs: changedAtMs }] : [])]) {
      const commitTs = commits.get(startTs)
      if (next === undefined || commitTs === undefined) continue
      const mayBeRemoved = commitTs <= (horizonTs ?? Infinity) || atMs < lastMs - retentionMs
      if (lacksWrite(records.get(next), startTs, commitTs, mayBeRemoved)) fromTs = Math.min(fromTs, commitTs)
    }
  }
  return { fromTs, toTs }
}

/** Returns whether the record was captured before the transaction locked it. */
function lacksWrite(record: StoredRecord | undefined, startTs: number, commitTs: number, mayBeRemoved: boolean) {
  if (record !== undefined && (record.lock?.startTs === startTs || newestTimestampOf(record) >= commitTs)) return false
  return (record !== undefined && record.history.versions.length > 0) || !mayBeRemoved
}

/** Undoes the commits in the range. Commits a lock whose primary was captured too early to show the commit. */
function repaired(record: StoredRecord, repair: Repair, { commits }: Survey, settings: RecordSettings): StoredRecord {
  const isKept = ({ commitTs }: { readonly commitTs: number }) => commitTs < repair.fromTs || commitTs > repair.toTs
  const { history, decisions, lock } = record
  if (!history.versions.every(isKept) || !decisions.every(isKept)) {
    const versions = history.versions.filter(isKept)
    return { ...record, history: { ...history, versions }, decisions: decisions.filter(isKept) }
  }
  const commitTs = lock === null ? undefined : commits.get(lock.startTs)
  if (lock === null || commitTs === undefined || commitTs >= repair.fromTs) return record
  return storedChange(record, commitLock(record, lock.startTs, commitTs), settings.wallClockMs(), settings)
}

function requireHistory(namespace: Namespace, damaged: readonly (readonly [string, StoredRecord])[], repair: Repair) {
  const [key] = damaged.find(([, { history }]) => history.horizonTs >= repair.fromTs) ?? []
  if (key === undefined) return
  throw new QuorumError(
    'FAILED_PRECONDITION',
    `the restored backup holds parts of transactions, and ${JSON.stringify(key)} has too few old versions to undo ` +
      `them. Restore a backup that was taken without load, or delete ${namespace.prefix}checked to use the data as it is`,
  )
}

async function rewrite(namespace: Namespace, key: string, change: (record: StoredRecord) => StoredRecord) {
  for (let attempt = 0; attempt < UPDATE_ATTEMPTS_MAX; attempt++) {
    const { record, revision } = await namespace.load(key)
    const changed = change(record)
    if (changed === record || (await namespace.save(key, revision, changed)) !== undefined) return
  }
  throw new TransactionAborted(`too much contention on ${JSON.stringify(key)}; retry later`)
}
