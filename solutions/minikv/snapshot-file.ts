/**
 * The start of a log file that has a snapshot. A header says how many records the
 * snapshot has, because a file that ends among them must not pass for a torn append.
 */
import { encodeRecord } from './record.ts'

/** Encoding a batch blocks the event loop, so every request may wait that long. */
const BATCH_BYTES = 16 * 1024

type Header = { snapshotRecords: number }

/** Encodes one batch at a time, so that other work can run between the writes. */
export function* encodeSnapshot(records: unknown[]): Iterable<Buffer> {
  const header: Header = { snapshotRecords: records.length }
  let batch = [encodeRecord(header)]
  let bytes = 0
  for (const record of records) {
    const encoded = encodeRecord(record)
    batch.push(encoded)
    bytes += encoded.length
    if (bytes >= BATCH_BYTES) {
      yield Buffer.concat(batch)
      batch = []
      bytes = 0
    }
  }
  yield Buffer.concat(batch)
}

/** Returns a file's records without the header. Throws if the snapshot is cut short. */
export function removeHeader<T>(records: T[]): T[] {
  // The first record may be anything, but only a header has this field.
  const expected = (records[0] as Partial<Header> | undefined)?.snapshotRecords
  if (expected === undefined) return records // the first record is no header
  const found = records.length - 1
  if (found < expected)
    throw new Error(`the snapshot ends after ${found} of its ${expected} records`)
  return records.slice(1)
}
