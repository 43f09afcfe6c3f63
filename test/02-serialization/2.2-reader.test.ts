import { describe, expect, test } from 'vitest'
import { Reader } from '#serialization/reader'
import { traced } from '../harness/traced.ts'
import { hex } from './fixtures/hex.ts'
import { expectMalformed, input } from './fixtures/input.ts'

/** A byte array whose `slice` returns a view, like Node's `Buffer`. */
class NodeLikeBuffer extends Uint8Array<ArrayBuffer> {
  override slice(start?: number, end?: number): Uint8Array<ArrayBuffer> {
    return this.subarray(start, end)
  }
}

describe('a byte', () => {
  test('is read, and the position advances', () => {
    const reader = traced('reader', Reader, input('07 ff'))
    expect(reader.u8(), 'u8 must return the byte at the current position, and then advance by one').toBe(0x07)
    expect(reader.at, 'u8 must return the byte at the current position, and then advance by one').toBe(1)
    expect(reader.u8(), 'u8 must return the byte at the current position, and then advance by one').toBe(0xff)
    expect(reader.remaining, 'u8 must return the byte at the current position, and then advance by one').toBe(0)
  })

  test('is not read past the end', () => {
    const reader = traced('reader', Reader, input('07 ff 01'), 1, 2)
    reader.u8()
    const { offset } = expectMalformed(
      () => reader.u8(),
      'no byte at or after the reader’s `end` may be read, even if the buffer continues',
    )
    expect(offset, 'the error must have the offset at which the read would start').toBe(2)
  })
})

/** Numbers and their little-endian IEEE 754 encodings. */
const doubles: readonly (readonly [string, string, number])[] = [
  ['0', '00 00 00 00 00 00 00 00', 0],
  ['-0', '00 00 00 00 00 00 00 80', -0],
  ['1.5', '00 00 00 00 00 00 f8 3f', 1.5],
  ['0.1', '9a 99 99 99 99 99 b9 3f', 0.1],
  ['-2', '00 00 00 00 00 00 00 c0', -2],
  ['the smallest positive number', '01 00 00 00 00 00 00 00', Number.MIN_VALUE],
  ['the largest number', 'ff ff ff ff ff ff ef 7f', Number.MAX_VALUE],
  ['infinity', '00 00 00 00 00 00 f0 7f', Infinity],
  ['negative infinity', '00 00 00 00 00 00 f0 ff', -Infinity],
  ['NaN', '00 00 00 00 00 00 f8 7f', Number.NaN],
  ['another NaN', '01 00 00 00 00 00 f0 ff', Number.NaN],
]

describe('an eight-byte float', () => {
  test.each(doubles)('%s is read from %s', (name, bytes, value) => {
    const reader = traced('reader', Reader, input(`99 ${bytes} 99`), 1)
    expect(
      reader.f64(),
      `${name}: read all 64 bits without rounding, little-endian, and account for the view's byteOffset`,
    ).toBe(value)
    expect(reader.at, 'f64() must advance by eight bytes').toBe(9)
  })

  test('is read at the reader’s current position', () => {
    const reader = traced('reader', Reader, input('00 00 00 00 00 00 f8 3f 2a 00 00 00 00 00 00 00 c0'))
    expect([reader.f64(), reader.u8(), reader.f64()], 'f64 must read at the current position on every call').toEqual([
      1.5, 42, -2,
    ])
  })

  test('is read from the right input when several share a buffer', () => {
    const received = input('00 00 00 00 00 00 f8 3f 00 00 00 00 00 00 00 c0')
    const [first, second] = [new Reader(received.subarray(0, 8)), new Reader(received.subarray(8))]
    expect([first.f64(), second.f64()], 'each reader needs its own DataView').toEqual([1.5, -2])
  })

  test('is read from a Node Buffer, whose slice is a view', () => {
    const received = new Uint8Array(24).fill(0x55)
    received.set(input('00 00 00 00 00 00 f8 3f'), 8)
    const reader = traced('reader', Reader, new NodeLikeBuffer(received.buffer, 8, 8))
    expect(reader.f64(), 'Buffer.slice() does not copy, so its byteOffset is not 0').toBe(1.5)
  })

  test('is rejected if fewer than eight bytes remain', () => {
    for (let count = 0; count < 8; count++) {
      const reader = traced('reader', Reader, input('00'.repeat(20)), 3, 3 + count)
      const { offset } = expectMalformed(() => reader.f64(), `only ${count} bytes remain, and a float takes eight`)
      expect(offset, 'the error must have the offset at which the read would start').toBe(3)
    }
  })
})

describe('take', () => {
  test('returns the next bytes and advances past them', () => {
    const reader = traced('reader', Reader, input('00 01 02 03 04 05'), 1)
    expect(
      hex(reader.take(3)),
      'take must return `count` bytes from the current position and advance past them. The input may be a view with its own byteOffset',
    ).toBe('01 02 03')
    expect(hex(reader.take(0)), 'take(0) returns no bytes').toBe('nothing')
    expect(
      hex(reader.take(2)),
      'take must return `count` bytes from the current position and advance past them. The input may be a view with its own byteOffset',
    ).toBe('04 05')
    expect(
      reader.at,
      'take must return `count` bytes from the current position and advance past them. The input may be a view with its own byteOffset',
    ).toBe(6)
  })

  test('returns a view of the input, not a copy', () => {
    const bytes = input('00 01 02 03')
    const taken = traced('reader', Reader, bytes, 1).take(2)
    expect(taken.buffer === bytes.buffer, 'the result must share the input’s buffer').toBe(true)
    bytes[1] = 0xee
    expect(hex(taken), 'a view must reflect later writes to the input').toBe('ee 02')
  })

  test('throws if too few bytes remain', () => {
    const bytes = input('00 01 02 03 04 05 06 07')
    for (const count of [4, 5, 8, 2 ** 32, Number.MAX_SAFE_INTEGER]) {
      const { offset } = expectMalformed(
        () => traced('reader', Reader, bytes, 2, 5).take(count),
        `only 3 bytes remain, not ${count}`,
      )
      expect(offset, 'the error must have the offset at which the read would start').toBe(2)
    }
    expect(hex(traced('reader', Reader, bytes, 2, 5).take(3)), 'take must accept exactly the remaining bytes').toBe(
      '02 03 04',
    )
  })
})
