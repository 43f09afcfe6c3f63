/**
 * Records in an append-only log file. The file is read back after a crash, when
 * its end may be missing and any bit may have flipped.
 *
 *   | payload length | payload checksum | header checksum | payload ... |
 *   0                4                  8                 12
 *
 * All three numbers are 32-bit little-endian, and the checksums are CRC-32C.
 * The header checksum covers the first 8 bytes. The header needs its own
 * checksum because a reader has to use the length before it can verify the
 * payload checksum.
 *
 * The format makes three assumptions:
 * - The file is append-only, and each record is flushed with `fsync` before the
 *   next is written.
 * - The disk writes 512-byte sectors atomically, in any order.
 * - Space that was never written reads as zeros.
 */
import { crc32c } from '#serialization/checksum'

/** The size of a record's header. */
export const HEADER_BYTES = 12

/** The largest payload of a record: 8 MiB. */
export const PAYLOAD_BYTES_MAX = 8 * 1_024 * 1_024

/**
 * The smallest unit that a disk writes. Sectors are counted from the start of
 * the file.
 */
export const SECTOR_BYTES = 512

/** A record that was read. */
export interface LogRecord {
  /** The file offset of the record's header. */
  readonly offset: number
  /** A view of the file's bytes. */
  readonly payload: Uint8Array
}

/**
 * How the readable part of a file ends. `offset` is the end of the last valid
 * record, where the next one should be appended.
 */
export type LogEnd =
  /** The file ends at `offset`. */
  | { readonly kind: 'clean'; readonly offset: number }
  /**
   * The bytes from `offset` to the end of the file are a write that a crash
   * interrupted, or are all zeros. Truncate the file at `offset`.
   */
  | { readonly kind: 'torn'; readonly offset: number; readonly reason: string }
  /**
   * The record at `offset` was written completely and damaged later. Do not
   * truncate: the write may have been acknowledged.
   */
  | { readonly kind: 'corrupt'; readonly offset: number; readonly reason: string }

/** The valid records up to the first invalid one, and how the log ends. */
export interface LogContents {
  readonly records: readonly LogRecord[]
  readonly end: LogEnd
}

/**
 * Returns a newly allocated record with this payload, to append to a log.
 * Throws a `RangeError` that includes the length if the payload exceeds
 * `PAYLOAD_BYTES_MAX`.
 *
 * @exercise 2.6b Every encoded record can be read back, and a payload that
 * could not be is rejected here.
 */
export function encodeRecord(payload: Uint8Array): Uint8Array {
  if (payload.length > PAYLOAD_BYTES_MAX) {
    throw new RangeError(`a payload must have at most ${PAYLOAD_BYTES_MAX} bytes, not ${payload.length}`)
  }
  const record = new Uint8Array(HEADER_BYTES + payload.length)
  const view = new DataView(record.buffer)
  view.setUint32(0, payload.length, true)
  view.setUint32(4, crc32c(payload), true)
  view.setUint32(8, crc32c(record.subarray(0, 8)), true)
  record.set(payload, HEADER_BYTES)
  return record
}

/**
 * Reads the records of a log file, starting at offset `from`. Allocates one
 * small object per record, whatever lengths the file claims. Throws a
 * `RangeError` if `from` is not an offset in the file.
 */
export function readRecords(file: Uint8Array, from = 0): LogContents {
  if (!Number.isInteger(from) || from < 0 || from > file.length)
    throw new RangeError(`no record begins at ${from} in a file of ${file.length} bytes`)
  const records: LogRecord[] = []
  let offset = from
  for (;;) {
    const record = recordAt(file, offset)
    if (record === undefined) return { records, end: endAt(file, offset) }
    records.push(record)
    offset += HEADER_BYTES + record.payload.length
  }
}

/**
 * Returns the record at `offset`, a non-negative integer, or `undefined` if it
 * is incomplete or either checksum is wrong. A payload longer than
 * `PAYLOAD_BYTES_MAX` is invalid even if it is complete, because `encodeRecord`
 * cannot have written it.
 *
 * @exercise 2.6d A returned payload is always the one that was written.
 */
export function recordAt(file: Uint8Array, offset: number): LogRecord | undefined {
  const header = headerAt(file, offset)
  if (header === undefined || header.payloadLength > PAYLOAD_BYTES_MAX || header.end > file.length) return undefined
  const payload = file.subarray(offset + HEADER_BYTES, header.end)
  return crc32c(payload) === header.payloadSum ? { offset, payload } : undefined
}

/** A header with a valid checksum. */
interface Header {
  readonly payloadSum: number
  readonly payloadLength: number
  /**
   * The offset at which the record ends according to its header. This may be
   * past the end of the file.
   */
  readonly end: number
}

/**
 * Returns the header at `offset`, or `undefined` if it is incomplete or its
 * checksum is wrong.
 *
 * @exercise 2.6c No field of a header is used unless the header is intact.
 */
function headerAt(file: Uint8Array, offset: number): Header | undefined {
  if (offset + HEADER_BYTES > file.length) return undefined
  const view = new DataView(file.buffer, file.byteOffset + offset, HEADER_BYTES)
  if (crc32c(file.subarray(offset, offset + 8)) !== view.getUint32(8, true)) return undefined
  const payloadLength = view.getUint32(0, true)
  return { payloadLength, payloadSum: view.getUint32(4, true), end: offset + HEADER_BYTES + payloadLength }
}

/**
 * Classifies what follows the last valid record, at `offset`: nothing, a torn
 * write, or corruption.
 *
 * A crash can lose the end of the last record, or some of its sectors. It
 * cannot damage an earlier record, because each record is flushed before the
 * next one is written.
 *
 * A header with a wrong checksum does not show where its record ends, so assume
 * that the record ends after the 12 header bytes. A valid header with a length
 * above `PAYLOAD_BYTES_MAX` is corrupt, and the reason must include that
 * length. Apart from that requirement, you may word the reasons as you like.
 *
 * @exercise 2.6e Damage that a crash during the last write can explain is torn.
 * All other damage is corrupt.
 */
function endAt(file: Uint8Array, offset: number): LogEnd {
  if (offset === file.length) return { kind: 'clean', offset }
  if (offset + HEADER_BYTES > file.length) return { kind: 'torn', offset, reason: 'the file ends within a header' }
  const header = headerAt(file, offset)
  if (header !== undefined && header.payloadLength > PAYLOAD_BYTES_MAX) {
    const reason = `its header declares ${header.payloadLength} bytes, but the limit is ${PAYLOAD_BYTES_MAX}`
    return { kind: 'corrupt', offset, reason }
  }
  const end = header?.end ?? offset + HEADER_BYTES
  if (end > file.length) return { kind: 'torn', offset, reason: `the file ends ${end - file.length} bytes too early` }
  const wrong = `the checksum of its ${header === undefined ? 'header' : 'payload'} is wrong`
  if (!hasUnwrittenSector(file, offset, end)) return { kind: 'corrupt', offset, reason: wrong }
  const later = nextHeader(file, end)
  if (later === undefined) return { kind: 'torn', offset, reason: 'one of its sectors was never written' }
  return { kind: 'corrupt', offset, reason: `${wrong}, and another record begins after it, at ${later}` }
}

/**
 * Returns whether any sector that overlaps the bytes from `offset` to `end` is
 * all zeros. Bytes before `offset` are ignored. Each sector is checked to its
 * end, even past `end`, unless the file ends first. A record from 500 to 1,024
 * overlaps two sectors, and a record from 500 to 1,025 overlaps three.
 *
 * @exercise 2.6f Returns true if the disk may never have written one of these
 * sectors.
 */
function hasUnwrittenSector(file: Uint8Array, offset: number, end: number): boolean {
  for (let at = offset; at < end;) {
    const sectorEnd = at - (at % SECTOR_BYTES) + SECTOR_BYTES
    if (file.subarray(at, sectorEnd).every(isZero)) return true
    at = sectorEnd
  }
  return false
}

/**
 * Returns the offset of the next plausible record at or after `from`: a header
 * with a valid checksum and length. Random bytes look like such a header at
 * only one offset in 2^41.
 */
function nextHeader(file: Uint8Array, from: number): number | undefined {
  const last = file.findLastIndex(isWritten) // no header is all zeros, so none begins after the last byte that isn't
  for (let at = from; at <= last; at++) {
    if (payloadLengthAt(file, at) > PAYLOAD_BYTES_MAX) continue // rules out most offsets without allocating
    if (headerAt(file, at) !== undefined) return at
  }
  return undefined
}

/**
 * Reads the length field of a header that would start at `at`. Bytes past the
 * end of the file count as zeros.
 */
function payloadLengthAt(file: Uint8Array, at: number): number {
  const [first = 0, second = 0, third = 0, fourth = 0] = [file[at], file[at + 1], file[at + 2], file[at + 3]]
  return (first | (second << 8) | (third << 16) | (fourth << 24)) >>> 0
}

function isZero(byte: number): boolean {
  return byte === 0
}

function isWritten(byte: number): boolean {
  return byte !== 0
}
