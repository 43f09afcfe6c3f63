import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Reader } from '#serialization/reader'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { hex } from './fixtures/hex.ts'
import { expectMalformed, input } from './fixtures/input.ts'

/** Returns the text in quotes, with invisible characters escaped. */
function shown(text: string): string {
  return JSON.stringify(text).replace(
    /\p{Mark}|\ufeff/gu,
    (hidden) => `\\u${hidden.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

describe('a length', () => {
  test('is returned if that many bytes remain', () => {
    const reader = traced('reader', Reader, input('ff 03 aa bb cc dd'), 1)
    expect(reader.length(), 'length must read and return a varint').toBe(3)
    expect(reader.at, 'length() must advance past the prefix only, not past the part').toBe(2)
    expect(new Reader(input('02 aa bb')).length(), 'a length may equal the number of remaining bytes').toBe(2)
    expect(new Reader(input('00')).length(), 'the input may end with an empty part').toBe(0)
    expect(new Reader(input(`80 01${'aa'.repeat(128)}`)).length(), 'length must read and return a varint').toBe(128)
  })

  test('is rejected at the offset of the prefix if fewer bytes remain', () => {
    const lies = ['04 aa bb cc', '01', '7f', 'ff ff ff ff 0f aa', 'ff ff ff ff ff ff ff 0f aa bb']
    for (const lie of lies) {
      const reader = traced('reader', Reader, input(`99 99 ${lie}`), 2)
      const { offset } = expectMalformed(
        () => reader.length(),
        `${lie}: compare the length with the bytes that remain after the prefix`,
      )
      expect(offset, 'the error must have the offset of the length prefix, from before it was read').toBe(2)
    }
  })

  test('is checked against the reader’s end, not the end of the buffer', () => {
    const reader = traced('reader', Reader, input('03 aa bb cc dd ee'), 0, 3)
    expect(
      expectMalformed(
        () => reader.length(),
        'a length must fit before the reader’s `end`, even if the buffer continues',
      ).offset,
      'the error must have the offset of the length prefix, from before it was read',
    ).toBe(0)
  })

  test('of four billion bytes is rejected before anything is allocated', () => {
    for (const read of ['prefixed', 'string'] as const) {
      const claim = () => new Reader(input('ff ff ff ff 0f'))[read]()
      expect(
        expectMalformed(claim, `${read}() must reject the length`).offset,
        'the error must have the offset of the length prefix, from before it was read',
      ).toBe(0)
    }
  })
})

describe('a bounds error', () => {
  const refused: readonly (readonly [string, string, (reader: Reader) => unknown, string])[] = [
    ['length() of 99 with 2 bytes left', '63 aa bb', (reader) => reader.length(), '99'],
    ['f64() with 5 bytes left', 'aa aa aa aa aa', (reader) => reader.f64(), '5'],
    ['take(7000) with 3 bytes left', 'aa bb cc', (reader) => reader.take(7_000), '3'],
    ['part(7000) with 3 bytes left', 'aa bb cc', (reader) => reader.part(7_000), '3'],
  ]
  test.each(refused)('reports the actual number in `found`: %s', (name, bytes, read, number) => {
    const { found } = expectMalformed(() => read(new Reader(input(bytes))), name)
    const rule = '`found` must contain the length that was read, or the number of remaining bytes'
    expect(found, rule).toContain(number)
  })
})

describe('a part', () => {
  test('uses the input’s offsets, and has its own end', () => {
    const reader = traced('reader', Reader, input('00 01 02 03 04 05'), 1)
    const part = reader.part(3)
    const { at, end, remaining } = part
    expect(
      { at, end, remaining },
      'a part must read the same input, from the current position to that position plus `count`',
    ).toEqual({ at: 1, end: 4, remaining: 3 })
    expect(
      [part.u8(), part.u8(), part.u8()],
      'a part must read the same input, from the current position to that position plus `count`',
    ).toEqual([1, 2, 3])
    expect(expectMalformed(() => part.u8(), 'the part has ended').offset, 'offsets must refer to the whole input').toBe(
      4,
    )
  })

  test('is a view of the input, not a copy', () => {
    const bytes = input('00 01 02 03 04 05')
    const taken = traced('reader', Reader, bytes, 1).part(4).take(2)
    expect(taken.buffer === bytes.buffer, 'a part must share the input’s bytes, with its own position and end').toBe(
      true,
    )
  })

  test('is skipped by its parent reader, however much of it is read', () => {
    const reader = traced('reader', Reader, input('00 01 02 03 04 05'))
    const part = reader.part(4)
    part.u8()
    expect(
      reader.at,
      'part must advance its parent past the whole part at once, and the two positions are then independent',
    ).toBe(4)
    expect(
      reader.u8(),
      'part must advance its parent past the whole part at once, and the two positions are then independent',
    ).toBe(4)
    expect(part.u8(), 'the part must continue at its own position').toBe(1)
  })

  test('cannot read past its end', () => {
    const reads: readonly (readonly [string, string, (part: Reader) => unknown])[] = [
      ['a byte', '', (part) => part.u8()],
      ['a varint', '80', (part) => part.varint()],
      ['a 64-bit varint', '80', (part) => part.varint64()],
      ['an eight-byte float', '01 02 03', (part) => part.f64()],
      ['bytes', '01 02', (part) => part.take(3)],
      ['a length', '02 01', (part) => part.length()],
      ['length-prefixed bytes', '02 01', (part) => part.prefixed()],
      ['a string', '02 61', (part) => part.string()],
      ['a nested part', '01', (part) => part.part(2)],
    ]
    for (const [name, bytes, read] of reads) {
      const length = input(bytes).length
      const part = traced('part', Reader, input(`99 ${bytes} 01 01 01 01 01 01 01 01 01`), 1).part(length)
      const { offset } = expectMalformed(
        () => read(part),
        `${name} must not extend past the end of the part, at ${1 + length}`,
      )
      expect(offset, `the error for ${name} must have the offset at which it starts`).toBe(1)
    }
  })

  test('is rejected if too few bytes remain', () => {
    const reader = traced('reader', Reader, input('00 01 02 03 04'), 2, 4)
    expect(
      expectMalformed(() => reader.part(3), 'only 2 bytes remain').offset,
      'the error must have the offset at which the read would start',
    ).toBe(2)
    const rest = traced('rest', Reader, input('00 01 02 03 04'), 2, 4).part(2)
    expect(rest.remaining, 'a part may take all remaining bytes').toBe(2)
  })

  test('has the right end at any nesting depth', () =>
    checkProperty(fc.array(fc.nat(9), { maxLength: 6 }), 200, async (counts, story) => {
      let part = new Reader(input('07'.repeat(20)))
      for (const count of counts) {
        const outer = part
        story.record(`part(${count}) of a reader with ${outer.remaining} bytes left`)
        if (count > outer.remaining) {
          expectMalformed(() => outer.part(count), `only ${outer.remaining} bytes remain, not ${count}`)
          continue
        }
        part = outer.part(count)
        expect(part.remaining, 'a part must have exactly `count` bytes, at any depth').toBe(count)
      }
      const left = part.remaining
      expect(part.take(left).length, 'all remaining bytes must be readable').toBe(left)
      expect(expectMalformed(() => part.u8(), 'the part has ended').offset, 'the error must be at the part’s end').toBe(
        part.end,
      )
    }))
})

describe('a string', () => {
  const texts: readonly (readonly [string, string, string])[] = [
    ['no characters', '00', ''],
    ['ASCII', '03 41 64 61', 'Ada'],
    ['ï in two bytes', '06 6e 61 c3 af 76 65', 'naïve'],
    ['€ in three bytes', '03 e2 82 ac', '€'],
    ['an emoji in four bytes', '04 f0 9f a6 89', '🦉'],
    ['U+FEFF, which many decoders drop as a byte order mark', '04 ef bb bf 61', '\u{feff}a'],
    ['the NUL character', '01 00', '\0'],
    ['a literal U+FFFD', '03 ef bf bd', '\ufffd'],
    ['e with a combining accent', '03 65 cc 81', 'e\u0301'],
  ]
  const rules: Readonly<Record<string, string>> = {
    '04 ef bb bf 61': 'a leading U+FEFF must be preserved, which readUtf8 does and a default TextDecoder does not',
    '03 ef bf bd': 'U+FFFD is a valid character. Validate the bytes, not the decoded string',
    '03 65 cc 81': 'the string must not be normalized',
  }
  test.each(texts)('of %s is read from %s', (_name, bytes, text) => {
    const reader = traced('reader', Reader, input(`99 ${bytes} 99`), 1)
    expect(
      shown(reader.string()),
      rules[bytes] ?? 'a string must be decoded as UTF-8, from as many bytes as its length prefix says',
    ).toBe(shown(text))
    expect(reader.remaining, 'string() must advance exactly past the string’s bytes').toBe(1)
  })

  const long = '61'.repeat(100)
  const broken: readonly (readonly [string, string, number])[] = [
    ['an invalid lead byte', '03 61 ff 61', 2],
    ['a stray continuation byte', '02 61 80', 2],
    ['an overlong two-byte sequence', '02 c1 bf', 1],
    ['an overlong three-byte sequence', '04 61 e0 9f bf', 2],
    ['a lone surrogate', '05 61 62 ed a0 80', 3],
    ['a character beyond U+10FFFF', '04 f4 90 80 80', 1],
    ['a truncated character', '03 61 e2 82', 2],
    ['a character that extends past the end of the string', '02 61 e2 82 ac', 2],
    ['an invalid byte after a hundred valid ones', `65 ${long} ff`, 101],
  ]
  test.each(broken)('with %s is rejected', (_name, bytes, at) => {
    const reader = traced('reader', Reader, input(`99 ${bytes}`), 1)
    const { offset } = expectMalformed(
      () => reader.string(),
      'invalid UTF-8 must be rejected, not repaired. Use readUtf8',
    )
    expect(offset, 'the offset must be that of the first invalid sequence').toBe(1 + at)
  })

  test('is not affected by later writes to the input', () => {
    const bytes = input('03 41 64 61')
    const text = traced('reader', Reader, bytes).string()
    bytes.fill(0x58)
    expect(text, 'the string must not change').toBe('Ada')
    expect(hex(bytes), 'the input was overwritten').toBe('58 58 58 58')
  })
})
