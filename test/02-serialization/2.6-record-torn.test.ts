import { describe, expect, test } from 'vitest'
import { encodeRecord, HEADER_BYTES, PAYLOAD_BYTES_MAX, SECTOR_BYTES } from '#serialization/record'
import { showOnFailure } from '../harness/input.ts'
import { fileOf, filled, flipped, headerOf, joined, summaryOf, zeroed, zeros } from './fixtures/log-file.ts'

describe('a file that ends in zeros', () => {
  test('is torn where the zeros start, because that space was preallocated but never written', () => {
    const file = fileOf(filled(7), filled(20))
    for (const length of [1, HEADER_BYTES, 100, 10_000]) {
      const rule = `a wrong checksum must be torn if a sector is all zeros from the record’s start to its own end or the file’s (two records and ${length} zeros)`
      expect(summaryOf(joined(file, zeros(length))), rule).toBe(`2 records, torn at ${file.length}`)
    }
    expect(summaryOf(zeros(4_096)), 'a file of zeros was never written, so it must be torn at 0').toBe(
      '0 records, torn at 0',
    )
  })

  test('keeps a preceding empty record, whose header is not all zeros', () => {
    const file = fileOf(filled(7), filled(0))
    expect(summaryOf(joined(file, zeros(600))), 'the checksum of eight zero bytes is not zero').toBe(
      `2 records, torn at ${file.length}`,
    )
  })

  test('is torn at a record of which only the first sectors were written', () => {
    const synced = fileOf(filled(100))
    const file = joined(synced, encodeRecord(filled(1_400)), zeros(2_000))
    for (const sectors of [1, 2]) {
      const rule = `${sectors} of 3 sectors were written, and the rest reads as zeros`
      const crashed = zeroed(file, sectors * SECTOR_BYTES, file.length)
      expect(
        summaryOf(crashed),
        `a last record with a wrong checksum must be torn if any sector that it overlaps is all zeros from the record’s start on (${rule})`,
      ).toBe(`1 records, torn at ${synced.length}`)
    }
  })
})

describe('a sector-aligned record with a flipped bit', () => {
  test.each([0, 1, 2])('is corrupt if it starts at the start of sector %d', (sector) => {
    const start = sector * SECTOR_BYTES
    const before = sector === 0 ? zeros(0) : fileOf(filled(start - HEADER_BYTES))
    const damaged = flipped(joined(before, encodeRecord(filled(600))), 8 * (start + 300))
    const rule = `the sector that starts at ${start} ends at ${start + SECTOR_BYTES}. An empty range is not an unwritten sector`
    expect(summaryOf(damaged), rule).toBe(`${before.length > 0 ? 1 : 0} records, corrupt at ${start}`)
  })

  test('is corrupt if it ends at a sector boundary, whether or not zeros follow', () => {
    const damaged = flipped(fileOf(filled(500)), 8 * 50)
    const rule = 'the record spans 0 to 512, so it does not overlap the next sector'
    expect(summaryOf(damaged), rule).toBe('0 records, corrupt at 0')
    expect(summaryOf(joined(damaged, zeros(2_000))), rule).toBe('0 records, corrupt at 0')
  })
})

describe('a record with a flipped bit and few bytes in one sector', () => {
  test.each([1, 2, 3])('is corrupt with %d bytes in its first sector', (inFirst) => {
    const start = SECTOR_BYTES - inFirst
    const file = fileOf(filled(start - HEADER_BYTES), filled(100))
    const rule = `bytes ${start} to 511 hold part of its non-zero length, so sector 0 was written`
    expect(summaryOf(flipped(file, 8 * 600)), rule).toBe(`1 records, corrupt at ${start}`)
  })

  test.each([1, 2, 3])('is corrupt with %d bytes in its last sector', (inLast) => {
    const file = fileOf(filled(500 - HEADER_BYTES), filled(SECTOR_BYTES + inLast))
    const rule = `the file ends ${inLast} bytes into sector 2. Those bytes are not zeros, so the sector was written`
    expect(summaryOf(flipped(file, 8 * 600)), rule).toBe('1 records, corrupt at 500')
  })
})

describe('a last record that contains zeros', () => {
  const start = HEADER_BYTES + 100
  const written = () => fileOf(filled(100), filled(1_400))

  test('is corrupt unless the zeros fill a whole sector, because sectors are written atomically', () => {
    const file = written()
    const rule = 'only part of the sector is zeros, so it was written and damaged later'
    const corrupt = `1 records, corrupt at ${start}`
    const shifted = zeroed(file, start + SECTOR_BYTES, start + 2 * SECTOR_BYTES)
    expect(summaryOf(shifted), `${rule}: sectors are counted from the start of the file, not of the record`).toBe(
      corrupt,
    )
    expect(summaryOf(zeroed(file, SECTOR_BYTES, 2 * SECTOR_BYTES - 1)), `${rule}: one non-zero byte remains`).toBe(
      corrupt,
    )
    expect(summaryOf(zeroed(file, start, start + HEADER_BYTES)), `${rule}: only the header is zeros`).toBe(corrupt)
    expect(summaryOf(zeroed(file, start, SECTOR_BYTES - 1)), `${rule}: the last byte of the first sector remains`).toBe(
      corrupt,
    )
  })

  test.each([0, 1, 2])('is torn if sector %d was not written', (sector) => {
    const file = written()
    const from = Math.max(sector * SECTOR_BYTES, start)
    const crashed = zeroed(file, from, Math.min((sector + 1) * SECTOR_BYTES, file.length))
    const rule = 'a last record with a wrong checksum must be torn if its bytes in any one sector are all zeros'
    expect(summaryOf(crashed), rule).toBe(`1 records, torn at ${start}`)
  })

  test('is torn if its header spans two sectors and one was not written', () => {
    for (const inFirst of [1, 4, 8, 11]) {
      const start = SECTOR_BYTES - inFirst
      const before = fileOf(filled(start - HEADER_BYTES))
      const record = encodeRecord(filled(100))
      const rule = `${inFirst} bytes of the header are in one sector, ${HEADER_BYTES - inFirst} in the next`
      const lostFirst = zeroed(joined(before, record), start, SECTOR_BYTES)
      const lostSecond = zeroed(joined(before, record), SECTOR_BYTES, start + record.length)
      expect(
        summaryOf(lostFirst),
        `a last record with a wrong checksum must be torn if any sector that it overlaps is all zeros from the record’s start on (${rule}, and the first was not written)`,
      ).toBe(`1 records, torn at ${start}`)
      expect(
        summaryOf(lostSecond),
        `a last record with a wrong checksum must be torn if any sector that it overlaps is all zeros from the record’s start on (${rule}, and the second was not written)`,
      ).toBe(`1 records, torn at ${start}`)
    }
  })
})

describe('a file that is a view of a larger buffer', () => {
  test.each([0, 7])('is classified by its own bytes, when the bytes before it are all %d', (byte) => {
    const file = fileOf(filled(100), filled(1_400))
    const viewed = (bytes: Uint8Array) => joined(zeros(2_048).fill(byte), bytes).subarray(2_048)
    const rule = 'sectors are counted from the file’s byteOffset, which subarray accounts for'
    expect(summaryOf(viewed(flipped(file, 8 * 300))), `a bit was flipped: ${rule}`).toBe('1 records, corrupt at 112')
    const crashed = viewed(zeroed(file, SECTOR_BYTES, 2 * SECTOR_BYTES))
    expect(summaryOf(crashed), `sector 1 was not written: ${rule}`).toBe('1 records, torn at 112')
  })
})

describe('a zeroed sector followed by a record', () => {
  const [first, second, third] = [filled(100), filled(1_400), filled(30)]
  const written = () => fileOf(first, second, third)
  const start = HEADER_BYTES + first.length

  test.each([0, 1, 2])('is corrupt: sector %d of the middle record', (sector) => {
    const from = Math.max(sector * SECTOR_BYTES, start)
    const to = Math.min((sector + 1) * SECTOR_BYTES, start + HEADER_BYTES + second.length)
    showOnFailure(() => `Input: payloads of 100, 1,400 and 30 bytes, and zeros from offset ${from} to ${to}`)
    const rule =
      'a zeroed sector must be corrupt if a valid header follows anywhere after it, because its record was once complete'
    expect(summaryOf(zeroed(written(), from, to)), rule).toBe(`1 records, corrupt at ${start}`)
  })

  test('is corrupt even if preallocated space follows', () => {
    const damaged = zeroed(joined(written(), zeros(5_000)), start, SECTOR_BYTES)
    const rule = 'the header is lost, so search for another header after it'
    expect(summaryOf(damaged), rule).toBe(`1 records, corrupt at ${start}`)
  })
})

describe('a zeroed sector followed by other damage', () => {
  test('is corrupt if it covers the next header but a third record follows', () => {
    const damaged = zeroed(fileOf(filled(1_200), filled(500), filled(100)), 1_024, 1_536)
    const rule = 'records started at 0, 1212 and 1724, and sector 2 is zeros. Search every offset, not only 1212'
    expect(summaryOf(damaged), rule).toBe('0 records, corrupt at 0')
  })

  test('is corrupt if the following record is incomplete', () => {
    const file = zeroed(fileOf(filled(2_000), filled(50)), SECTOR_BYTES, 2 * SECTOR_BYTES)
    const rule = 'the second record is torn, but its header proves that the first was already on disk'
    expect(summaryOf(file.subarray(0, file.length - 3)), rule).toBe('0 records, corrupt at 0')
  })
})

describe('a payload', () => {
  test('that contains a record is not searched if its own header is valid', () => {
    const nested = joined(filled(40), encodeRecord(filled(700)), filled(700))
    const file = fileOf(nested)
    const rule =
      'the header is valid, so the record ends at 1464. Search for the next record from there, not inside the payload'
    expect(summaryOf(zeroed(file, 1_024, file.length)), rule).toBe('0 records, torn at 0')
  })

  test('that contains a header with a forbidden length does not prove that its record was on disk', () => {
    const file = fileOf(joined(filled(600), headerOf(PAYLOAD_BYTES_MAX + 1, 7), filled(100)))
    const rule =
      'sector 0 was not written, and the bytes at 612 are not a valid header because their length is too large'
    expect(summaryOf(zeroed(file, 0, SECTOR_BYTES)), rule).toBe('0 records, torn at 0')
  })
})

/** Start offsets for a record with a 1,100-byte payload, whose header then spans one or two sectors. */
const starts = [512, 513, 700, 1_011, 1_012, 1_013, 1_016, 1_020, 1_023]

describe('a power cut during a write', () => {
  test.each(starts)(
    'at offset %d is never corruption, whichever sectors were written and wherever the file ends',
    (start) => {
      const synced = fileOf(filled(100), filled(start - 100 - 2 * HEADER_BYTES))
      const written = joined(synced, encodeRecord(filled(1_100)))
      const first = Math.floor(start / SECTOR_BYTES)
      const sectors = Math.ceil(written.length / SECTOR_BYTES) - first
      for (let subset = 0; subset < 2 ** sectors; subset++) {
        const crashed = joined(written, zeros(700))
        for (let sector = 0; sector < sectors; sector++) {
          if (subset & (1 << sector)) continue
          const from = (first + sector) * SECTOR_BYTES
          crashed.fill(0, Math.max(from, start), Math.min(from + SECTOR_BYTES, written.length))
        }
        expectSurvival(crashed, start, written.length, subset === 2 ** sectors - 1)
      }
    },
  )
})

/** For various file lengths, expects the two synced records, and the third only if it was written completely. */
function expectSurvival(crashed: Uint8Array, start: number, end: number, allWritten: boolean): void {
  for (const length of [
    start,
    start + 1,
    start + 11,
    start + 12,
    start + 13,
    start + 600,
    end - 1,
    end,
    end + 1,
    end + 700,
  ]) {
    const isWhole = allWritten && length >= end
    const offset = isWhole ? end : start
    const expected = `${isWhole ? 3 : 2} records, ${length === offset ? 'clean' : 'torn'} at ${offset}`
    const seen = summaryOf(crashed.subarray(0, length))
    if (seen === expected) continue
    const bytes = Array.from(crashed.subarray(start, length))
    const written = `${bytes.filter((byte) => byte !== 0).length} of its 1,112 bytes were written`
    const where = `the file is ${length} bytes long, the last record starts at ${start}, and ${written}`
    expect(seen, `${where}. A crash may lose only the record that was being written`).toBe(expected)
  }
}
