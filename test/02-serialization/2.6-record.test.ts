import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { crc32c } from '#serialization/checksum'
import {
  encodeRecord,
  HEADER_BYTES,
  type LogEnd,
  PAYLOAD_BYTES_MAX,
  readRecords,
  recordAt,
} from '#serialization/record'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { fromHex, hex } from './fixtures/hex.ts'
import {
  boundariesOf,
  fileOf,
  filled,
  flipped,
  formatLog,
  headerOf,
  joined,
  summaryOf,
  zeros,
} from './fixtures/log-file.ts'

/** Records and their encodings, produced by an independent implementation. */
const known: readonly (readonly [string, string, string])[] = [
  ['an empty payload', '', '00000000 00000000 8ab2288c'],
  ['the payload 61', '61', '01000000 3043d0c1 0a42e9dc 61'],
  ['the payload 71756f72756d', '71756f72756d', '06000000 6a33dd3e b6869316 71756f72756d'],
]
const knownFile = fromHex(known.map(([, , record]) => record).join(''))

/** Returns the human-readable reason for a torn or corrupt end. */
function reasonOf(end: LogEnd): string {
  return end.kind === 'clean' ? '' : end.reason
}

describe('a record', () => {
  test.each(known)('with %s has the layout shown at the top of record.ts', (_name, payload, record) => {
    const rule =
      'the layout is length, payload checksum, checksum of those 8 bytes, and payload, with little-endian numbers'
    expect(hex(encodeRecord(fromHex(payload))), rule).toBe(hex(fromHex(record)))
  })

  test('is not affected by later changes to the payload', () => {
    const payload = filled(3)
    const record = encodeRecord(payload)
    payload.fill(9)
    expect(hex(record.subarray(HEADER_BYTES)), 'the record must contain a copy of the payload').toBe('01 02 03')
  })

  test('is not overwritten by the next record', () => {
    const record = encodeRecord(filled(3))
    const seen = hex(record)
    encodeRecord(Uint8Array.of(9, 9, 9))
    expect(hex(record), 'each call must return a newly allocated array').toBe(seen)
  })

  test('holds up to PAYLOAD_BYTES_MAX bytes, and a larger payload is rejected with its size', () => {
    const largest = new Uint8Array(PAYLOAD_BYTES_MAX)
    const read = recordAt(encodeRecord(largest), 0)
    expect(read?.payload.length, 'the largest allowed payload must be readable').toBe(PAYLOAD_BYTES_MAX)
    const tooLarge = new Uint8Array(PAYLOAD_BYTES_MAX + 1)
    const rule = 'a payload that could not be read back must be rejected when it is written'
    expect(() => encodeRecord(tooLarge), rule).toThrow(RangeError)
    expect(() => encodeRecord(tooLarge), 'the error must include the payload’s size').toThrow(
      `${PAYLOAD_BYTES_MAX + 1}`,
    )
  })
})

describe('recordAt', () => {
  test('returns a complete record', () => {
    showOnFailure(() => `Input: recordAt(file, 25), where the file is ${hex(knownFile)}`)
    const record = recordAt(knownFile, 25)
    expect(
      record?.offset,
      'recordAt must return a record whose checksums match, with the offset of its header, even if it ends exactly where the file does',
    ).toBe(25)
    expect(
      hex(record?.payload ?? new Uint8Array(0)),
      'the payload must start after the header, and have the length that the header gives',
    ).toBe('71 75 6f 72 75 6d')
  })

  test('returns undefined where no header starts', () => {
    for (const offset of [1, 11, 13, 24, 26, knownFile.length - 1, knownFile.length]) {
      expect(
        recordAt(knownFile, offset),
        `recordAt must return undefined if the header is incomplete or its checksum is wrong, as at offset ${offset}`,
      ).toBeUndefined()
    }
  })

  test('returns undefined for a wrong checksum or a truncated record', () => {
    const cases = {
      'the payload is 61': '01000000 3043d0c1 0a42e9dc 61',
      'the payload is ab 9b e0 9b, whose checksum is 0 like that of an empty payload':
        '04000000 00000000 e73035ad ab9be09b',
    }
    for (const [what, bytes] of Object.entries(cases)) {
      const record = fromHex(bytes)
      for (let length = 0; length < record.length; length++) {
        const rule = `${what}: only ${length} of the record's ${record.length} bytes are present`
        expect(
          recordAt(record.subarray(0, length), 0),
          `recordAt must return undefined unless the header and the payload are both complete (${rule})`,
        ).toBeUndefined()
      }
      for (let bit = 0; bit < record.length * 8; bit++) {
        const rule = `${what}: bit ${bit & 7} of byte ${bit >>> 3} of its record was flipped`
        expect(
          recordAt(flipped(record, bit), 0),
          `recordAt must verify both checksums: the header’s, in bytes 0 to 11, and the payload’s (${rule})`,
        ).toBeUndefined()
      }
    }
  })
})

describe('an intact file', () => {
  test('is read to its last record, and has a clean end', () => {
    const rule = 'every record must be read, even an empty one, and a file that ends after a record must be clean'
    expect(formatLog(readRecords(knownFile)), rule).toBe('0: nothing, 12: 61, 25: 71 75 6f 72 75 6d; clean at 43')
    expect(formatLog(readRecords(new Uint8Array(0))), 'an empty file must have a clean end').toBe(
      'no records; clean at 0',
    )
  })

  test('is read from the offset `from`', () => {
    const file = joined(Uint8Array.of(7, 7, 7), knownFile)
    expect(formatLog(readRecords(file, 3)), 'offsets are relative to the start of the file').toBe(
      '3: nothing, 15: 61, 28: 71 75 6f 72 75 6d; clean at 46',
    )
    expect(() => readRecords(file, 47), '`from` is past the end of the file').toThrow(RangeError)
    for (const from of [-5, 0.5, Number.NaN]) {
      expect(() => readRecords(file, from), `${from} is not a valid offset`).toThrow(RangeError)
    }
  })

  test('returns any sequence of payloads in order', () =>
    checkProperty(fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 8 }), 200, async (payloads, story) => {
      story.record(`these payloads are written: ${payloads.map(hex).join(', ') || 'none'}`)
      const boundaries = boundariesOf(payloads)
      const each = payloads.map((payload, index) => `${boundaries[index]}: ${hex(payload)}`)
      const expected = `${each.join(', ') || 'no records'}; clean at ${boundaries.at(-1)}`
      expect(formatLog(readRecords(fileOf(...payloads))), 'the records must match the payloads').toBe(expected)
    }))

  test('may be a view of a larger buffer, and payloads are views of the file', () => {
    const large = joined(Uint8Array.of(1, 2, 3), knownFile, Uint8Array.of(4))
    const file = large.subarray(3, 3 + knownFile.length)
    const { records } = readRecords(file)
    const rule = 'a DataView is relative to the buffer, so add the file’s byteOffset'
    expect(
      records.map(({ payload }) => hex(payload)),
      rule,
    ).toEqual(['nothing', '61', '71 75 6f 72 75 6d'])
    for (const { payload } of records) expect(payload.buffer, 'a payload must be a view, not a copy').toBe(large.buffer)
  })
})

describe('a truncated file', () => {
  const payloads = [filled(7), filled(0), filled(20), filled(1)]
  const written = () => fileOf(...payloads)
  const boundaries = boundariesOf(payloads)

  test('returns the complete records, and reports the truncated one as torn', () => {
    const file = written()
    for (let length = 0; length <= file.length; length++) {
      const whole = boundaries.findLastIndex((boundary) => boundary <= length)
      const offset = boundaries[whole] ?? 0
      const rule = `only ${length} of ${file.length} bytes are present, and a record starts at ${offset}`
      expect(
        summaryOf(file.subarray(0, length)),
        `a file that ends inside a header or a payload must be torn at that record’s start, and one that ends between records clean (${rule})`,
      ).toBe(`${whole} records, ${offset === length ? 'clean' : 'torn'} at ${offset}`)
    }
  })

  test('can be truncated at the torn offset and appended to', () => {
    const file = written()
    const torn = file.subarray(0, file.length - 5)
    const { end } = readRecords(torn)
    const repaired = joined(torn.subarray(0, end.offset), encodeRecord(filled(4)))
    expect(formatLog(readRecords(repaired)), 'the torn record must leave no trace').toBe(
      `0: ${hex(filled(7))}, 19: nothing, 31: ${hex(filled(20))}, 63: 01 02 03 04; clean at 79`,
    )
  })

  test('reports why it is torn', () => {
    const { end } = readRecords(written().subarray(0, 5))
    expect(end.kind, 'a file that ends inside a header must be torn').toBe('torn')
    expect(reasonOf(end), `the reason is “${reasonOf(end)}”, but it must describe what is missing`).toMatch(/\w/)
  })
})

/** Flips a bit, and expects its record to be reported as corrupt and the earlier records to be returned. */
function expectCorrupt(file: Uint8Array, bit: number, payloads: readonly Uint8Array[]): void {
  const boundaries = boundariesOf(payloads)
  const before = boundaries.findLastIndex((boundary) => boundary <= bit >>> 3)
  const seen = summaryOf(flipped(file, bit))
  const expected = `${before} records, corrupt at ${boundaries[before]}`
  if (seen === expected) return
  const reserved = file.length - (boundaries.at(-1) ?? 0)
  const behind = ', as preallocated space. Only the record’s own sectors can indicate a torn write'
  const where = `bit ${bit & 7} of byte ${bit >>> 3} was flipped, and ${reserved} zeros follow the records`
  const rule = 'A wrong checksum must be reported as corrupt unless one of the record’s sectors is all zeros'
  expect(seen, `${where}${reserved > 0 ? behind : ''}. ${rule}`).toBe(expected)
}

describe('a file with a flipped bit', () => {
  const cases: readonly (readonly [string, readonly Uint8Array[]])[] = [
    ['small records', [filled(7), filled(0), filled(30), filled(1)]],
    ['an empty record at the end', [filled(2), filled(0)]],
    ['a record that fills a sector', [filled(500)]],
    ['a last record of several sectors', [filled(20), filled(1_500)]],
  ]
  test.each(cases)(
    'for any bit, with %s: the damaged record is corrupt, and earlier records are returned',
    (_name, payloads) => {
      const file = fileOf(...payloads)
      for (let bit = 0; bit < file.length * 8; bit++) expectCorrupt(file, bit, payloads)
    },
  )

  test.each(cases)('in any byte, with %s and preallocated space: the damaged record is corrupt', (_name, payloads) => {
    const written = fileOf(...payloads)
    const file = joined(written, zeros(600))
    for (let byte = 0; byte < written.length; byte++) expectCorrupt(file, byte * 8 + (byte % 8), payloads)
  })

  test('in a length is not mistaken for a truncated record', () => {
    const file = fileOf(filled(7), filled(3))
    for (let bit = 0; bit < 32; bit++) {
      const { end } = readRecords(flipped(file, bit))
      const rule = `bit ${bit} of the first length was flipped. Verify the header's checksum before you use the length`
      expect(`${end.kind} at ${end.offset}`, rule).toBe('corrupt at 0')
    }
  })

  test('reports why it is corrupt', () => {
    const { end } = readRecords(flipped(fileOf(filled(7)), 3))
    expect(end.kind, 'a wrong checksum without an all-zero sector must be corrupt').toBe('corrupt')
    expect(reasonOf(end), `the reason is “${reasonOf(end)}”, but it must describe what is wrong`).toMatch(/\w/)
  })
})

describe('a length in a valid header', () => {
  test('is torn if it extends past the end of the file but is within the limit', () => {
    for (const length of [1, 1_000, PAYLOAD_BYTES_MAX]) {
      const file = joined(fileOf(filled(2)), headerOf(length, 0x1234))
      expect(
        formatLog(readRecords(file)),
        `a record whose length is within the limit but extends past the file must be torn (the header is valid, and ${length} bytes should follow)`,
      ).toBe('0: 01 02; torn at 14')
    }
  })

  test.each([PAYLOAD_BYTES_MAX + 1, 0xffffffff])('is corrupt if it is %d, which exceeds the limit', (length) => {
    const { end } = readRecords(joined(fileOf(filled(2)), headerOf(length, 0x1234)))
    expect(
      `${end.kind} at ${end.offset}`,
      'a valid header whose unsigned length exceeds PAYLOAD_BYTES_MAX must be corrupt, even if the file ends early',
    ).toBe('corrupt at 14')
    const rule = `the reason is “${reasonOf(end)}”, but it must include the length ${length}`
    expect(reasonOf(end), rule).toContain(String(length))
  })

  test('is corrupt above the limit, even if the record is complete and both checksums match', () => {
    const payload = filled(PAYLOAD_BYTES_MAX + 1)
    const file = joined(headerOf(payload.length, crc32c(payload)), payload)
    const rule = `no payload may exceed ${PAYLOAD_BYTES_MAX} bytes, so recordAt must check the limit too`
    expect(recordAt(file, 0)?.payload.length, rule).toBeUndefined()
    expect(formatLog(readRecords(file)), rule).toBe('no records; corrupt at 0')
  })
})
