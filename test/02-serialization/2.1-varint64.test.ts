import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { readVarint64, type Source, VARINT_BYTES_MAX, writeVarint64 } from '#serialization/varint'
import { checkProperty } from '../harness/property.ts'
import { hex } from './fixtures/hex.ts'
import {
  endlessSource,
  expectMalformed,
  expectRejectedWhenTruncated,
  sourceOf,
  unsignedIntegers,
} from './fixtures/input.ts'
import { largeForms, oversizedForms, paddedForms, safeForms } from './fixtures/varint-forms.ts'

/** Returns the bytes that `writeVarint64` writes for `value`, up to the offset that it returns, in hex. */
function written(value: bigint): string {
  const bytes = new Uint8Array(16)
  return hex(bytes.subarray(0, writeVarint64(bytes, 0, value)))
}

describe('writeVarint64', () => {
  test.each(largeForms)('%s as %s', (name, bytes, value) => {
    expect(written(value), `${name}: write the lowest group first. Number(value) is inexact from 2^53 on`).toBe(bytes)
  })

  test('writes the same bytes as writeVarint for safe integers', () => {
    for (const [name, bytes, value] of safeForms)
      expect(
        written(value),
        `writeVarint64 must write ${name} in seven-bit groups, lowest first, with the continuation bit in every byte but the last`,
      ).toBe(bytes)
  })

  test('does not modify the surrounding bytes', () => {
    const bytes = new Uint8Array(24).fill(0xaa)
    expect(
      writeVarint64(bytes, 5, 2n ** 64n - 1n),
      '2^64 - 1 takes ten bytes from offset 5: return the offset after the varint',
    ).toBe(5 + VARINT_BYTES_MAX)
    expect(hex(bytes.subarray(0, 5)), 'writing must change only the varint’s own bytes, from offset `at` on').toBe(
      'aa aa aa aa aa',
    )
    expect(hex(bytes.subarray(15, 20)), 'writing must change only the varint’s own bytes, from offset `at` on').toBe(
      'aa aa aa aa aa',
    )
  })

  test.each([-1n, 2n ** 64n, -(2n ** 63n) - 1n])('rejects %s with an error that names it', (value) => {
    const bytes = new Uint8Array(16).fill(0xaa)
    const write = () => writeVarint64(bytes, 3, value)
    expect(write, `${value} is not an unsigned 64-bit integer, so throw a RangeError`).toThrow(RangeError)
    expect(write, 'the error must include every digit of the rejected number').toThrow(String(value))
    expect(hex(bytes), 'nothing may be written: validate the number first').toBe(hex(new Uint8Array(16).fill(0xaa)))
  })
})

describe('readVarint64', () => {
  test.each(largeForms)('reads %s from %s', (name, bytes, value) => {
    const source = sourceOf(`00 00 ${bytes} ff`, 2)
    expect(readVarint64(source), `${name}: the lowest group comes first, and a number holds only 53 bits exactly`).toBe(
      value,
    )
    expect(source.at, 'source.at must be the offset after the varint’s last byte').toBe(source.end - 1)
  })

  test('reads the same values as readVarint for safe integers', () => {
    for (const [name, bytes, value] of safeForms)
      expect(
        readVarint64(sourceOf(bytes)),
        `readVarint64 must add up the low seven bits of each byte, lowest group first (${name})`,
      ).toBe(value)
  })

  test('rejects a varint that is truncated after any number of bytes', () => {
    for (const [name, bytes] of [...safeForms, ...largeForms]) expectRejectedWhenTruncated(name, bytes, readVarint64)
  })

  test('does not read past source.end', () => {
    const source = sourceOf('00 80 80 01 01', 1, 3)
    const { offset } = expectMalformed(
      () => readVarint64(source),
      'no byte at or after source.end may be read, because it belongs to another message',
    )
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(1)
  })

  test('rejects a varint with more than 64 bits', () => {
    for (const [name, bytes] of oversizedForms) {
      const rule = `${name}: a varint has at most ten bytes, and the tenth can only be 01`
      expect(
        expectMalformed(() => readVarint64(sourceOf(`00 ${bytes}`, 1)), rule).offset,
        'the error must have the offset at which the varint starts, and not the one at which reading stopped',
      ).toBe(1)
    }
  })

  test('examines at most ten bytes, even if a million continuation bytes follow', () => {
    const { offset } = expectMalformed(() => readVarint64(endlessSource(3)), 'a varint has at most ten bytes')
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(3)
  })

  test('rejects a padded varint', () => {
    for (const [name, bytes] of paddedForms) {
      const rule = `${name}: a trailing 00 is padding, and each number has only one encoding`
      expect(
        expectMalformed(() => readVarint64(sourceOf(`00 ${bytes}`, 1)), rule).offset,
        'the error must have the offset at which the varint starts, and not the one at which reading stopped',
      ).toBe(1)
    }
  })
})

describe('for any 64-bit input', () => {
  test('reading returns the number that was written', () =>
    checkProperty(unsignedIntegers(64), 500, async (value, story) => {
      const bytes = new Uint8Array(16)
      const end = writeVarint64(bytes, 0, value)
      const source: Source = { bytes, at: 0, end }
      story.record(`writeVarint64 wrote ${value} as ${hex(bytes.subarray(0, end))}`)
      const read = readVarint64(source)
      story.record(`readVarint64 returned ${read} and moved to ${source.at}`)
      expect(read, 'the number read must equal the number written').toBe(value)
      expect(source.at, 'reading must stop at the offset where writing stopped').toBe(end)
      expect(end, 'a varint takes one byte per seven bits, and at least one byte').toBe(
        Math.ceil(value.toString(2).length / 7),
      )
    }))

  test('accepted bytes are exactly the encoding of the number that was read', () => {
    const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0x81, 0xff))
    return checkProperty(fc.array(byte, { minLength: 1, maxLength: 12 }), 1_000, async (bytes, story) => {
      const source = { bytes: Uint8Array.from(bytes), at: 0, end: bytes.length }
      story.record(`the input is ${hex(source.bytes)}`)
      let value = 0n
      try {
        value = readVarint64(source)
      } catch {
        return (
          expectMalformed(() => readVarint64({ ...source, at: 0 }), 'invalid input may throw only Malformed') &&
          undefined
        )
      }
      story.record(`readVarint64 read ${value} from ${hex(source.bytes)}, and moved to ${source.at}`)
      story.record(`writeVarint64 writes ${value} as ${written(value)}`)
      expect(hex(source.bytes.subarray(0, source.at)), 'each number must have only one encoding').toBe(written(value))
    })
  })
})
