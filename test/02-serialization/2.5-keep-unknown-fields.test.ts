import { describe, expect, test } from 'vitest'
import {
  EIGHT_BYTES,
  FOUR_BYTES,
  GROUP,
  LENGTH_PREFIXED,
  readTag,
  VARINT,
  type WireType,
} from '#serialization/protobuf/wire'
import { Reader } from '#serialization/reader'
import { skipValue, UnknownFields } from '#serialization/unknown-fields'
import { showOnFailure } from '../harness/input.ts'
import { returned } from '../harness/observe.ts'
import { traced } from '../harness/traced.ts'
import { fromHex, hex } from './fixtures/hex.ts'
import { differenceOf, expectMalformed, input } from './fixtures/input.ts'

const values: readonly (readonly [name: string, wireType: WireType, digits: string])[] = [
  ['a varint of one byte', VARINT, '07'],
  ['a varint of two bytes', VARINT, 'ac 02'],
  ['the largest varint', VARINT, 'ff ff ff ff ff ff ff ff ff 01'],
  ['eight bytes', EIGHT_BYTES, '80 80 80 80 80 80 80 80'],
  ['four bytes', FOUR_BYTES, '80 80 80 80'],
  ['a length of 0', LENGTH_PREFIXED, '00'],
  ['a length and its bytes', LENGTH_PREFIXED, '03 ff ff ff'],
  ['a two-byte length', LENGTH_PREFIXED, `80 01${' 08'.repeat(128)}`],
]

describe('skipValue', () => {
  test.each(values)('%s: advances to the next field', (_, wireType, digits) => {
    const reader = new Reader(input(`${digits} 55`))
    skipValue(reader, wireType)
    expect(
      reader.remaining,
      'skipValue must consume exactly one value of its wire type, including a length prefix and its bytes (the bytes left)',
    ).toBe(1)
  })

  test('a group: skips nothing, because readTag has consumed it', () => {
    const reader = new Reader(input('0b 08 01 0c 10 02')) // a group in field 1, and then field 2
    readTag(reader)
    const rule = 'skipValue must do nothing for a GROUP, because `readTag` has consumed the whole group, 0b to 0c'
    returned(() => skipValue(reader, GROUP), rule)
    expect(reader.remaining, `${rule} (the bytes left)`).toBe(2)
  })

  test.each(values)('%s: is rejected if it is truncated', (name, wireType, digits) => {
    const pairs = digits.split(' ')
    for (let length = 0; length < pairs.length; length++) {
      const reader = new Reader(input(pairs.slice(0, length).join(' ')))
      expectMalformed(
        () => skipValue(reader, wireType),
        `${name} is truncated to ${length} of its ${pairs.length} bytes`,
      )
    }
  })

  test.each(values)('%s: is rejected if it extends past its message', (name, wireType, digits) => {
    const bytes = input(digits)
    const inner = traced('reader', Reader, bytes, 0, bytes.length - 1)
    const rule = `the message ends before the last byte of ${name}, and what follows belongs to another message`
    expectMalformed(() => skipValue(inner, wireType), rule)
  })
})

describe('a skipped varint', () => {
  test.each([
    ['padded', '80 00'],
    ['padded with many zeros', '87 80 80 80 80 80 80 80 80 00'],
    ['larger than 64 bits', 'ff ff ff ff ff ff ff ff ff 02'],
    ['eleven bytes long', 'ff ff ff ff ff ff ff ff ff ff 01'],
  ])('is still rejected if it is %s', (_, digits) => {
    const rule = 'a newer program would reject this varint, so an older one must not forward it'
    const { offset } = expectMalformed(
      () => skipValue(traced('reader', Reader, input(`55 ${digits}`), 1), VARINT),
      rule,
    )
    expect(
      offset,
      'the error must have the offset at which the varint starts, and not the one at which reading stopped',
    ).toBe(1)
  })
})

const linearTimeRule = 'keep must take time proportional to its own field, so do not copy all earlier fields each time'

describe('the unknown fields of a message', () => {
  test('are undefined if there are none', () => {
    expect(new UnknownFields().finish(), 'finish must return undefined if no field was kept').toBe(undefined)
  })

  test.each([
    ['one', '08 96 01'],
    ['one of each wire type', '09 01 02 03 04 05 06 07 08 12 01 61 1d 01 02 03 04 20 01'],
    ['a group, from its start tag to its end tag', '0b 08 01 0c 10 02'],
    ['in their original order, not sorted by number', '18 01 08 02 10 03'],
    ['a repeated field number', '0a 01 61 0a 01 62 0a 00'],
    ['a two-byte tag', '82 01 01 61'],
  ])('are preserved byte for byte, with their tags: %s', (_, digits) => {
    expect(
      hex(kept(input(digits))),
      'keep must preserve each field from its tag at `tagAt` to the end of its value, and finish must join them in order',
    ).toBe(digits)
  })

  test('do not include the known fields between them', () => {
    const reader = new Reader(input('08 01 10 02 18 03'))
    const unknown = new UnknownFields()
    for (const isKnown of [false, true, false]) {
      const tagAt = reader.at
      const { wireType } = readTag(reader)
      if (isKnown) skipValue(reader, wireType)
      else unknown.keep(reader, wireType, tagAt)
    }
    expect(
      hex(unknown.finish() ?? new Uint8Array(0)),
      'only the kept fields may be preserved, and not the known fields between them',
    ).toBe('08 01 18 03')
  })

  test.each(['08 96 01', '08 96 01 12 01 61'])('do not change when the input buffer is reused: %s', (digits) => {
    const received = input(digits)
    const fields = kept(received)
    received.fill(0)
    expect(
      hex(fields),
      'finish must return a copy of the bytes, because a view reflects later writes to the input',
    ).toBe(digits)
  })

  test.each(['08 96 01', '08 96 01 12 01 61'])('do not change when the input is a reused Buffer: %s', (digits) => {
    const received = Buffer.from(input(digits))
    const fields = kept(received)
    received.fill(0)
    expect(hex(fields), 'Buffer.slice() returns a view, so copy into a new array').toBe(digits)
  })

  test('may be large', () => {
    const received = new Uint8Array(1_000_004).fill(0x55)
    received.set(fromHex('0a c0 84 3d')) // field 1, with a million bytes
    const rule = 'an unknown field can be large, and spreading its bytes exceeds the argument limit'
    expect(() => kept(received), rule).not.toThrow()
    expect(differenceOf(kept(received), received), 'the copy must equal the input (the first difference)').toBe(
      'nowhere',
    )
  })

  test('take linear time when many alternate with known fields', () => {
    const pairs = 200_000
    const reader = new Reader(repeated('08 01 10 02', pairs))
    const unknown = new UnknownFields()
    for (let pair = 0; pair < pairs; pair++) {
      keepNext(unknown, reader)
      reader.at += 2
    }
    expect(unknown.finish()?.length, linearTimeRule).toBe(2 * pairs)
  })

  test('take linear time when many are adjacent', () => {
    const pairs = 250_000
    const reader = new Reader(repeated('08 01', pairs))
    const unknown = new UnknownFields()
    for (let pair = 0; pair < pairs; pair++) keepNext(unknown, reader)
    expect(unknown.finish()?.length, linearTimeRule).toBe(2 * pairs)
  })

  test('are separate from those of a nested message', () => {
    const [outer, inner] = [new UnknownFields(), new UnknownFields()]
    keepNext(outer, new Reader(input('08 01')))
    keepNext(inner, new Reader(input('10 02')))
    showOnFailure(() => 'Input: the outer message has the field 08 01, and the nested one has 10 02')
    const rule = 'a nested message is read before the outer one ends, so keep all state in the instance'
    expect(hex(inner.finish() ?? new Uint8Array(0)), rule).toBe('10 02')
    expect(hex(outer.finish() ?? new Uint8Array(0)), rule).toBe('08 01')
  })

  test('use no more memory than their bytes need', () => {
    const fields = kept(input('08 96 01 12 01 61'))
    const rule =
      'a million messages may each hold such an array, so it must not retain a larger buffer, such as the pool that small Node Buffers share'
    expect(fields.buffer.byteLength, rule).toBe(6)
  })

  test('are rejected if one is truncated', () => {
    const rule = 'the message ends inside an unknown field'
    expect(
      expectMalformed(() => kept(input('08 01 12 05 61')), rule).offset,
      'the error must have the offset of the length that exceeds the input',
    ).toBe(3)
  })
})

/** Returns the given bytes repeated `count` times. */
function repeated(digits: string, count: number): Uint8Array {
  const once = fromHex(digits)
  return new Uint8Array(Buffer.alloc(once.length * count, once))
}

/** Treats every field of a message as unknown, and returns the preserved bytes. */
function kept(bytes: Uint8Array): Uint8Array {
  const reader = new Reader(bytes)
  const unknown = new UnknownFields()
  while (reader.remaining > 0) keepNext(unknown, reader)
  return unknown.finish() ?? new Uint8Array(0)
}

function keepNext(unknown: UnknownFields, reader: Reader): void {
  const tagAt = reader.at
  unknown.keep(reader, readTag(reader).wireType, tagAt)
}
