/**
 * Turns the entries of a backup into transactions. Guards ensure that a restore never overwrites a key that a client
 * wrote, except the announcement of a slow transaction.
 */

import { isUtf8 } from 'node:buffer'
import { sessionHeader } from '#key-value-service/http/session-header'
import { quoteText } from '#key-value-service/log-record'
import { KEY_OVERHEAD_BYTES } from '#key-value-service/store/usage'
import { AdminRequestError, type NodeStatus } from '#operations/admin/admin-client.node'
import type { ClusterRequests } from '#operations/admin/cluster-requests.node'
import {
  type BackupEntry,
  type BackupPart,
  type BackupSummary,
  isAnnouncement,
  usageOf,
} from '#operations/backup/backup-contents.node'
import { toBase64 } from '#serialization/json/base64'
import { shardOf, slotOf } from '#streams-and-shards/sharding/slots'

/**
 * Returns how many pieces of a key's value the cluster already has. A plain value is a single piece. A typed value such
 * as a stream is written as a series of changes.
 */
export type PiecesDone = (key: Uint8Array) => number

/** What a restore has to write. */
export interface RestoreInput {
  readonly summary: BackupSummary
  /** Reads the backup from its start. */
  parts(): AsyncIterable<BackupPart>
  /** Set if an earlier restore was interrupted. */
  readonly piecesDone?: PiecesDone | undefined
}

/** The writes of a restore. */
export interface WritePlan {
  /** Whether one transaction writes everything, so that an interruption cannot leave a partial restore. */
  readonly isAtomic: boolean
  write(session: RestoreSession, onWritten: OnWritten): Promise<void>
}

/** Called after each transaction, with the number of keys that it added. */
type OnWritten = (count: number) => void

type Batch = readonly BackupEntry[]

/**
 * The maximum number of keys and bytes in one request. Each key adds a guard and up to two steps to the transaction. An
 * entry that exceeds the byte limit by itself is sent in its own request.
 */
const BATCH_KEYS_MAX = 300
const BATCH_BYTES_MAX = 256 * 1_024

/**
 * How many transactions run concurrently in a cluster with several shards, where each key needs its own transaction.
 */
const CONCURRENCY = 64

/** Returns the error text for a key that a client wrote during the restore. */
export function conflict(keys: string): string {
  return `another client wrote ${keys} during the restore; delete what it wrote, or use an empty cluster`
}

const KEY_SHOWN_MAX = 100

/** Returns the start of a key, quoted and escaped for a terminal. A key that is not UTF-8 gets escapes such as `\xff`. */
export function showKey(key: Uint8Array): string {
  const start = key.subarray(0, KEY_SHOWN_MAX)
  const quoted = isUtf8(key)
    ? quoteText(new TextDecoder('utf-8', { ignoreBOM: true }).decode(start, { stream: true })) // omits a split character
    : `"${Array.from(start, showByte).join('')}"`
  return key.length > start.length ? `${quoted}… (${key.length} bytes)` : quoted
}

function showByte(byte: number): string {
  const character = String.fromCharCode(byte)
  return /[ -~]/.test(character) ? character.replace(/["\\]/, '\\$&') : `\\x${byte.toString(16).padStart(2, '0')}`
}

/**
 * Groups a backup's entries into transactions that a cluster with this status accepts.
 *
 * The store that was backed up may have been above its quota, for three reasons. The restore gets there in the same ways:
 *
 * - Some writes may use the headroom. All writes of a restore do.
 * - The last accepted write can have any size. So each shard gets its largest batch last.
 * - Even a full store accepts TTLs. So if space is short, they are set after all values are written.
 */
export function planWrites(cluster: ClusterRequests, input: RestoreInput, status: NodeStatus): WritePlan {
  const { shards = 1, transactionMax, quotaBytes = Infinity } = status
  const { summary, parts, piecesDone = () => 0 } = input
  const keysMax = shards > 1 ? 1 : Math.min(BATCH_KEYS_MAX, (transactionMax?.keys ?? Infinity) - 1) // the session counts as one key
  const defersExpiry = summary.expiryBytes > 0 && 2 * summary.usedBytes >= shards * quotaBytes
  const endsWithExpiry = defersExpiry || (summary.expiryBytes > 0 && input.piecesDone !== undefined)
  const payloadBytes = summary.usedBytes - summary.expiryBytes - summary.keys * KEY_OVERHEAD_BYTES
  // With several shards, even a single key can need several writes: each shard gets a copy of the users.
  const isOneBatch = shards === 1 && (summary.keys <= 1 || (summary.keys <= keysMax && payloadBytes <= BATCH_BYTES_MAX))

  const write: WritePlan['write'] = async (first, onWritten) => {
    const more = Array.from({ length: shards === 1 ? 0 : CONCURRENCY - 1 }, () => new RestoreSession(cluster))
    const sessions = [first, ...more]
    const setValues = async (session: RestoreSession, batch: Batch) => {
      const steps = batch.flatMap((entry) => [
        { kind: 'set', keyBase64: toBase64(entry.key), valueBase64: toBase64(entry.value) },
        ...(defersExpiry ? [] : expirySteps(entry)),
      ])
      await session.transact(
        batch.filter((entry) => !isAnnouncement(entry)).map(({ key }) => ({ keyBase64: toBase64(key), exists: false })),
        steps,
      )
      onWritten(batch.length)
    }
    const isMissing = ({ key, typed }: BackupEntry) => {
      const isDone = typed === undefined && piecesDone(key) > 0
      if (isDone) onWritten(1)
      return typed === undefined && !isDone
    }
    const largest = new Map<number, Batch>()
    await writeBatches(sessions, holdingBack(largest, shards, batchesOf(parts(), keysMax, isMissing)), setValues)
    if (summary.firstTyped !== undefined) await writeTyped(first, { parts, piecesDone, defersExpiry }, onWritten)
    await writeBatches(sessions, largest.values(), setValues)
    if (!endsWithExpiry) return
    const expiring = batchesOf(parts(), keysMax, ({ expiresAtMs }) => expiresAtMs !== undefined)
    await writeBatches(sessions, expiring, (session, batch) => session.transact([], batch.flatMap(expirySteps)))
  }
  return { isAtomic: isOneBatch && summary.firstTyped === undefined && !endsWithExpiry, write }
}

async function* batchesOf(
  parts: AsyncIterable<BackupPart>,
  keysMax: number,
  isWanted: (entry: BackupEntry) => boolean,
): AsyncGenerator<Batch, void> {
  let batch: BackupEntry[] = []
  let bytes = 0
  for await (const part of parts) {
    for (const entry of part.kind === 'entries' ? part.entries.filter(isWanted) : []) {
      const length = entry.key.length + entry.value.length
      if (batch.length > 0 && (batch.length >= keysMax || bytes + length > BATCH_BYTES_MAX)) {
        yield batch
        batch = []
        bytes = 0
      }
      batch.push(entry)
      bytes += length
    }
  }
  if (batch.length > 0) yield batch
}

/** Yields all batches but the largest of each shard, which it leaves in `largest`. */
async function* holdingBack(
  largest: Map<number, Batch>,
  shards: number,
  batches: AsyncIterable<Batch>,
): AsyncGenerator<Batch, void> {
  const sizeOf = (batch: Batch) => batch.reduce((bytes, entry) => bytes + usageOf(entry), 0)
  for await (const batch of batches) {
    const shard = batch[0] === undefined ? 0 : shardOf(slotOf(batch[0].key), shards)
    const held = largest.get(shard)
    const isLarger = held === undefined || sizeOf(batch) > sizeOf(held)
    if (isLarger) largest.set(shard, batch)
    if (held !== undefined) yield isLarger ? held : batch
  }
}

/**
 * Writes the batches, one at a time per session. After a failure, starts no more batches, and waits for the batches
 * that are in flight.
 */
async function writeBatches(
  sessions: readonly RestoreSession[],
  batches: AsyncIterator<Batch> | Iterator<Batch>,
  write: (session: RestoreSession, batch: Batch) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = []
  const drain = async (session: RestoreSession) => {
    for (let next = await batches.next(); !next.done && errors.length === 0; next = await batches.next())
      await write(session, next.value)
  }
  await Promise.all(sessions.map((session) => drain(session).catch((error: unknown) => errors.push(error))))
  if (errors.length > 0) throw errors[0]
}

/** Writes the typed values. A value may be too large for one request, so each of its changes is a separate request. */
async function writeTyped(
  session: RestoreSession,
  input: Pick<RestoreInput, 'parts'> & { readonly piecesDone: PiecesDone; readonly defersExpiry: boolean },
  onWritten: OnWritten,
): Promise<void> {
  for await (const part of input.parts()) {
    if (part.kind === 'entries') {
      for (const entry of input.defersExpiry ? [] : part.entries)
        if (entry.typed !== undefined && entry.expiresAtMs !== undefined) await session.transact([], expirySteps(entry))
      continue
    }
    const { key, type, change, index } = part
    const keyBase64 = toBase64(key)
    const step = { kind: 'other', keyBase64, type, changeBase64: toBase64(change) }
    if (index >= input.piecesDone(key)) await session.transact([{ keyBase64, exists: index > 0 }], [step])
    onWritten(index === 0 ? 1 : 0)
  }
}

/** Returns the steps that set a key's expiry time. If that time has passed, the store deletes the key at once. */
function expirySteps({ key, expiresAtMs: atMs }: BackupEntry): readonly object[] {
  return atMs === undefined ? [] : [{ kind: 'expire', keyBase64: toBase64(key), atMs }]
}

interface TransactionResponse {
  readonly held: boolean
  readonly answers: readonly ({ readonly refused?: string } | null)[]
}

/** Sends transactions one at a time in a session, so that a retry after a crash takes effect only once. */
export class RestoreSession {
  readonly #cluster: ClusterRequests
  #id: number | undefined
  #serial = 0

  constructor(cluster: ClusterRequests) {
    this.#cluster = cluster
  }

  /** Throws `AdminRequestError` unless all guards hold and the store accepts every step. */
  async transact(guards: readonly object[], steps: readonly object[]): Promise<void> {
    this.#id ??= (await this.#cluster.post<{ readonly session: number }>('/sessions', {})).session
    this.#serial += 1
    const session = sessionHeader({ session: this.#id, serial: this.#serial, firstOpen: this.#serial })
    const { held, answers } = await this.#cluster.post<TransactionResponse>(
      '/transactions',
      { guards, steps },
      { session, headroom: 'true' },
    )
    const refusal = answers.find((answer) => answer?.refused !== undefined)?.refused
    if (refusal === 'unknown type')
      throw new AdminRequestError('the cluster runs a release that does not support all value types in the backup')
    if (refusal !== undefined) throw new AdminRequestError(`the store rejected a write (${refusal})`)
    if (!held) throw new AdminRequestError(conflict('keys that are in the backup'))
  }
}
