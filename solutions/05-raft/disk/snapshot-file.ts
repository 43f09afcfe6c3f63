/**
 * The snapshot file format: a sequence of records, as in a log. The first record identifies the last entry that the
 * snapshot covers. The remaining records are chunks of state in the state machine's own format.
 */
import { Configuration } from '#raft/core/configuration'
import type { LogStart } from '#raft/core/state'
import type { Draft, Snapshot } from '#raft/disk/snapshot-storage'
import { compile } from '#serialization/compile/compile'
import { encodeRecord, HEADER_BYTES, PAYLOAD_BYTES_MAX, recordAt } from '#serialization/record'
import { struct, u32, u53 } from '#serialization/schema'

/**
 * The header record. Version 2 adds the configuration, and is written only once the membership has changed. A release
 * without membership changes does not know version 2. It therefore rejects such a snapshot instead of ignoring the
 * configuration. This release reads only versions 1 and 2.
 */
const Head = compile(struct({ version: u32, index: u53, term: u53 }))
const HeadWithMembers = compile(struct({ version: u32, index: u53, term: u53, configuration: Configuration }))
const VERSION = 1
const VERSION_WITH_MEMBERS = 2

/** The default read size. */
const READ_BYTES = 1_024 * 1_024

/** The maximum record size, which exceeds `READ_BYTES`. */
const RECORD_BYTES_MAX = HEADER_BYTES + PAYLOAD_BYTES_MAX

/** A snapshot cannot be decoded. */
export class SnapshotCorrupt extends Error {
  override readonly name = 'SnapshotCorrupt'
  readonly code = 'SNAPSHOT_CORRUPT'
  readonly offset: number

  constructor(offset: number, reason: string) {
    super(`the snapshot is damaged at ${offset}: ${reason}`)
    this.offset = offset
  }
}

/** Writes and finishes a snapshot. Each chunk must fit in one record. */
export async function writeSnapshot(
  draft: Draft,
  pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<void> {
  await draft.append(encodeRecord(headOf(draft.start)))
  for await (const chunk of pieces) await draft.append(encodeRecord(chunk))
  await draft.finish()
}

/** Yields the chunks of a snapshot's state in order. Throws `SnapshotCorrupt` or the disk's error. */
export async function* readChunks(snapshot: Pick<Snapshot, 'length' | 'read'>): AsyncGenerator<Uint8Array, void> {
  let isHead = true
  for await (const payload of payloadsOf(snapshot)) {
    if (isHead) decodeStart(payload)
    else yield payload
    isHead = false
  }
}

/** Reads a snapshot's header, which identifies the last entry that the snapshot covers. */
export async function startOf(snapshot: Pick<Snapshot, 'length' | 'read'>): Promise<LogStart> {
  for await (const payload of payloadsOf(snapshot)) return decodeStart(payload)
  throw new SnapshotCorrupt(0, 'it is empty')
}

function headOf({ index, term, configuration }: LogStart): Uint8Array {
  if (configuration === undefined) return Head.encode({ version: VERSION, index, term })
  return HeadWithMembers.encode({ version: VERSION_WITH_MEMBERS, index, term, configuration })
}

function decodeStart(payload: Uint8Array): LogStart {
  const withMembers = HeadWithMembers.decode(payload)
  if (withMembers.ok && withMembers.value.version === VERSION_WITH_MEMBERS) {
    const { index, term, configuration } = withMembers.value
    return { index, term, configuration }
  }
  const head = Head.decode(payload)
  if (!head.ok) throw new SnapshotCorrupt(0, 'its header cannot be decoded')
  const { version, index, term } = head.value
  if (version !== VERSION) {
    throw new SnapshotCorrupt(0, `its format version is ${version}, but this release reads ${VERSION}`)
  }
  return { index, term }
}

/**
 * Yields each record's payload. A read from the file may end in the middle of a record. The next read then starts at
 * the beginning of that record, so no buffers need to be concatenated.
 */
async function* payloadsOf(snapshot: Pick<Snapshot, 'length' | 'read'>): AsyncGenerator<Uint8Array, void> {
  let bytesMax = READ_BYTES
  for (let at = 0; at < snapshot.length;) {
    const bytes = await snapshot.read(at, bytesMax)
    let end = 0
    for (let record = recordAt(bytes, 0); record !== undefined; record = recordAt(bytes, end)) {
      yield record.payload
      end = record.offset + HEADER_BYTES + record.payload.length
    }
    const isAll = at + bytes.length >= snapshot.length || bytesMax === RECORD_BYTES_MAX
    if (end === 0 && isAll) throw new SnapshotCorrupt(at, 'no complete record at this offset')
    bytesMax = end === 0 ? RECORD_BYTES_MAX : READ_BYTES
    at += end
  }
}
