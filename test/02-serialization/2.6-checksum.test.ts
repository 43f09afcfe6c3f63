import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { crc32c } from '#serialization/checksum'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { fromHex, hex } from './fixtures/hex.ts'
import { flipped } from './fixtures/log-file.ts'

const text = (characters: string) => new TextEncoder().encode(characters)
const digitsOf = (sum: number) => sum.toString(16).padStart(8, '0')
const upwards = Uint8Array.from({ length: 32 }, (_, index) => index)

/** The 32-byte inputs and the read command are the examples in RFC 3720, appendix B.4. */
const published: readonly (readonly [string, Uint8Array, string])[] = [
  ['the text 123456789', text('123456789'), 'e3069283'],
  ['32 bytes of 00', new Uint8Array(32), '8a9136aa'],
  ['32 bytes of ff', new Uint8Array(32).fill(0xff), '62a8ab43'],
  ['the 32 bytes 0 to 31', upwards, '46dd794e'],
  ['the 32 bytes 31 to 0', upwards.toReversed(), '113fdb5c'],
  [
    'an iSCSI read command',
    fromHex(
      `01c00000 00000000 00000000 00000000 14000000 00000400 00000014 00000018 28000000 00000000 02000000 00000000`,
    ),
    'd9963a56',
  ],
  ['the text a', text('a'), 'c1d04330'],
]

describe('the checksum of published examples', () => {
  test.each(published)('%s', (_name, bytes, expected) => {
    const hints: Readonly<Record<string, string>> = {
      // The results of two common mistakes for the input 123456789.
      cbf43926: 'this is CRC-32 with the Ethernet and zip polynomial, but CRC-32C uses the Castagnoli polynomial',
      '1cf96d7c': 'the final complement is missing',
    }
    const rule = 'CRC-32C starts with the complement of `before`, and returns the complement of the remainder'
    const sum = crc32c(bytes)
    expect(sum, 'a checksum is unsigned, so convert it with >>> 0').toBeGreaterThanOrEqual(0)
    expect(digitsOf(sum), hints[digitsOf(sum)] ?? rule).toBe(expected)
  })
})

describe('the checksum of input in pieces', () => {
  test('covers only the view when the bytes are part of a larger buffer', () => {
    const large = text('xx123456789xx')
    expect(digitsOf(crc32c(large.subarray(2, 11))), 'a view starts at its byteOffset').toBe('e3069283')
  })

  test('is 0 for empty input, which leaves a running checksum unchanged', () => {
    expect(crc32c(new Uint8Array(0)), 'the checksum of no bytes is 0').toBe(0)
    expect(digitsOf(crc32c(new Uint8Array(0), 0xe3069283)), 'empty input must return `before`').toBe('e3069283')
  })

  test('equals the checksum of the whole, wherever the input is split', () =>
    checkProperty(fc.tuple(fc.uint8Array({ maxLength: 40 }), fc.nat(40)), 300, async ([bytes, at], story) => {
      const [first, second] = [bytes.slice(0, at), bytes.slice(at)]
      const sum = crc32c(bytes)
      const continued = crc32c(second, crc32c(first))
      story.record(`crc32c(${hex(bytes)}) returns ${digitsOf(sum)}`)
      story.record(`crc32c(${hex(second)}, crc32c(${hex(first)})) returns ${digitsOf(continued)}`)
      expect(digitsOf(continued), 'start with the complement of `before`').toBe(digitsOf(sum))
    }))

  test('is the same when computed one byte at a time', () =>
    checkProperty(fc.uint8Array({ maxLength: 40 }), 200, async (bytes, story) => {
      let sum = 0
      for (const byte of bytes) sum = crc32c(Uint8Array.of(byte), sum)
      story.record(`byte by byte, the checksum of ${hex(bytes)} is ${digitsOf(sum)}`)
      expect(digitsOf(crc32c(bytes)), 'a single call must give the same checksum').toBe(digitsOf(sum))
    }))

  test('is the same for long input, however many bytes follow the last whole word', () => {
    const bytes = Uint8Array.from({ length: 4_200 }, (_, index) => index % 251).subarray(1)
    const lengths = [300, 4_096].flatMap((least) => Array.from({ length: 16 }, (_, more) => least + more))
    const rule = 'a single call must give the same checksum as one call for each byte'
    let [sum, at] = [0, 0]
    for (const length of lengths) {
      for (; at < length; at++) sum = crc32c(bytes.slice(at, at + 1), sum)
      const view = bytes.subarray(0, length)
      showOnFailure(() => `Input: a view of ${length} bytes with a byteOffset of 1, ${show(view)}`)
      expect(digitsOf(crc32c(view)), rule).toBe(digitsOf(sum))
    }
  })
})

describe('the checksum of damaged bytes', () => {
  test('changes for every single-bit error', () => {
    const sum = crc32c(upwards)
    for (let bit = 0; bit < upwards.length * 8; bit++) {
      expect(
        crc32c(flipped(upwards, bit)),
        `every bit of the input must affect the checksum (bit ${bit & 7} of byte ${bit >>> 3} was flipped)`,
      ).not.toBe(sum)
    }
  })

  test('changes for every burst error of up to 32 bits', () =>
    checkProperty(fc.tuple(fc.nat(28), fc.integer({ min: 1, max: 0xffffffff })), 300, async ([at, change], story) => {
      const damaged = upwards.slice()
      const view = new DataView(damaged.buffer)
      view.setUint32(at, (view.getUint32(at) ^ change) >>> 0)
      story.record(`in the bytes 0 to 31, bytes ${at} to ${at + 3} were XORed with ${digitsOf(change)}`)
      expect(crc32c(damaged), 'a burst error must change the remainder').not.toBe(crc32c(upwards))
    }))

  test('reflects the current contents of an array that was modified', () => {
    const bytes = text('023456789')
    const before = crc32c(bytes)
    bytes.set(text('1'))
    expect(digitsOf(before), 'different bytes must have a different checksum').not.toBe('e3069283')
    expect(digitsOf(crc32c(bytes)), 'an array can change, so its checksum must not be cached').toBe('e3069283')
  })

  test('does not modify its input', () => {
    const bytes = text('123456789')
    crc32c(bytes)
    expect(hex(bytes), 'the input must not be modified').toBe('31 32 33 34 35 36 37 38 39')
  })
})
