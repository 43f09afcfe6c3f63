import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { readVarint, type Source, writeVarint } from '#serialization/varint'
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

describe('readVarint', () => {
  test.each(safeForms)('reads %s from %s', (name, bytes, value) => {
    const shifts = value >= 2n ** 31n ? '. << and | work on signed 32-bit integers, so multiply and add instead' : ''
    expect(readVarint(sourceOf(bytes)), `${name}: each byte holds seven bits, lowest group first${shifts}`).toBe(
      Number(value),
    )
  })

  test('advances past each varint, and no further', () => {
    const source = sourceOf('ff ff ac 02 00 80 80 80 80 80 01 7f ff', 2)
    const read = () => ({ value: readVarint(source), at: source.at })
    expect(read(), 'reading must start at source.at, and move it to the offset after the varint’s last byte').toEqual({
      value: 300,
      at: 4,
    })
    expect(read(), 'a single 00 is the number 0, and source.at must advance past a one-byte varint too').toEqual({
      value: 0,
      at: 5,
    })
    expect(read(), '2^35 takes six bytes').toEqual({ value: 2 ** 35, at: 11 })
    expect(read(), 'source.at must be the offset after the varint’s last byte').toEqual({ value: 127, at: 12 })
  })

  test('does not modify the input', () => {
    const source = sourceOf('ac 02')
    readVarint(source)
    expect(hex(source.bytes), 'the input must not be modified').toBe('ac 02')
  })
})

describe('a truncated varint is rejected at its start offset', () => {
  test('after any number of bytes', () => {
    for (const [name, bytes] of safeForms) expectRejectedWhenTruncated(name, bytes, readVarint)
  })

  test('if it extends past source.end, even when the buffer continues', () => {
    const source = sourceOf('00 80 80 01 01', 1, 3)
    const { offset } = expectMalformed(
      () => readVarint(source),
      'no byte at or after source.end may be read, because it belongs to another message',
    )
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(1)
    const empty = sourceOf('00 80 80 01 01', 4, 4)
    expect(
      expectMalformed(() => readVarint(empty), 'not even the first byte may be read at source.end').offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(4)
  })
})

describe('a varint above 2^53 - 1 is rejected at its start offset', () => {
  test.each(largeForms)('%s (%s), with the exact value in the error', (name, bytes, value) => {
    const { offset, found } = expectMalformed(() => readVarint(sourceOf(`00 ${bytes}`, 1)), `${name} is above 2^53 - 1`)
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(1)
    expect(
      found,
      'the error’s `found` must have the exact digits, and a `number` is inexact above 2^53, so the value must be computed as a bigint',
    ).toContain(`${value}`)
  })

  test('however long it is', () => {
    for (const [name, bytes] of oversizedForms) {
      const rule = `${name}: a varint has at most ten bytes, and the tenth can only be 01`
      expect(
        expectMalformed(() => readVarint(sourceOf(`00 ${bytes}`, 1)), rule).offset,
        'the error must have the offset at which the varint starts, and not the one at which reading stopped',
      ).toBe(1)
    }
  })

  test('after at most ten bytes, even if a million continuation bytes follow', () => {
    const { offset } = expectMalformed(() => readVarint(endlessSource(3)), 'a varint has at most ten bytes')
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(3)
  })
})

describe('a padded varint', () => {
  test('is rejected at its start offset, because each number has one encoding', () => {
    for (const [name, bytes] of paddedForms) {
      const rule = `${name} (${bytes}): a trailing 00 is padding, which is not allowed`
      expect(
        expectMalformed(() => readVarint(sourceOf(`00 ${bytes}`, 1)), rule).offset,
        'the error must have the offset at which the varint starts, and not the one at which reading stopped',
      ).toBe(1)
    }
  })
})

describe('for any input', () => {
  test('reading returns the number that was written', () =>
    checkProperty(fc.tuple(unsignedIntegers(53), fc.nat(5)), 500, async ([value, at], story) => {
      const bytes = new Uint8Array(16)
      const end = writeVarint(bytes, at, Number(value))
      const source: Source = { bytes, at, end }
      story.record(`writeVarint wrote ${value} at ${at} as ${hex(bytes.subarray(at, end))}`)
      const read = readVarint(source)
      story.record(`readVarint returned ${read} and moved to ${source.at}`)
      expect(read, 'the number read must equal the number written').toBe(Number(value))
      expect(source.at, 'reading must stop at the offset where writing stopped').toBe(end)
    }))

  test('accepted bytes are exactly the encoding of the number that was read', () => {
    const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0x81, 0xff))
    return checkProperty(fc.array(byte, { minLength: 1, maxLength: 12 }), 1_000, async (bytes, story) => {
      const source = { bytes: Uint8Array.from(bytes), at: 0, end: bytes.length }
      story.record(`the input is ${hex(source.bytes)}`)
      let value = 0
      try {
        value = readVarint(source)
      } catch {
        return (
          expectMalformed(() => readVarint({ ...source, at: 0 }), 'invalid input may throw only Malformed') && undefined
        )
      }
      const again = new Uint8Array(16)
      const end = writeVarint(again, 0, value)
      story.record(`readVarint read ${value} from ${hex(source.bytes)}, and moved to ${source.at}`)
      story.record(`writeVarint writes ${value} as ${hex(again.subarray(0, end))}`)
      expect(hex(source.bytes.subarray(0, source.at)), 'each number must have only one encoding').toBe(
        hex(again.subarray(0, end)),
      )
    })
  })
})
