import { describe, expect, test } from 'vitest'
import { CHUNK_SIZE, Writer } from '#serialization/writer'
import { traced } from '../harness/traced.ts'
import { hex } from './fixtures/hex.ts'

/** Returns the message that `write` produces in a new writer, in hex. */
function messageOf(write: (writer: Writer) => void): string {
  const writer = new Writer()
  write(writer)
  return hex(writer.finish())
}

describe('a message', () => {
  test('contains what was written, in order', () => {
    const message = messageOf((writer) => {
      writer.u8(7)
      writer.varint(300)
      writer.raw(Uint8Array.of(1, 2, 3))
      writer.varint64(2n ** 63n)
      writer.prefixed(Uint8Array.of(9, 9))
    })
    expect(
      message,
      'u8(7), varint(300), raw(01 02 03), varint64(2^63) and prefixed(09 09) must follow one another',
    ).toBe('07 ac 02 01 02 03 80 80 80 80 80 80 80 80 80 01 02 09 09')
  })

  test('contains a view’s own bytes, not the start of its buffer', () => {
    const received = Uint8Array.of(1, 2, 3, 4, 5, 6)
    const message = messageOf((writer) => {
      writer.raw(received.subarray(2, 4))
      writer.prefixed(received.subarray(4))
    })
    expect(
      message,
      'raw(03 04) and prefixed(05 06) got views of one array. bytes.buffer is the whole buffer, so copy from the view',
    ).toBe('03 04 02 05 06')
  })

  test('may be empty', () => {
    const writer = traced('writer', Writer)
    expect(hex(writer.finish()), 'finish must return exactly the bytes written since the previous finish').toBe(
      'nothing',
    )
    writer.u8(1)
    writer.finish()
    expect(hex(writer.finish()), 'finish must return exactly the bytes written since the previous finish').toBe(
      'nothing',
    )
  })

  test('reports its length', () => {
    const writer = traced('writer', Writer)
    writer.raw(new Uint8Array(300))
    expect(writer.length, 'raw must advance the position by the number of bytes').toBe(300)
    writer.u8(1)
    expect(writer.finish().length, 'finish must return exactly the bytes written since the previous finish').toBe(301)
    expect(writer.length, 'finish must start the next message where this one ends').toBe(0)
  })

  test('contains nothing from the previous message', () => {
    const writer = traced('writer', Writer)
    writer.raw(Uint8Array.of(1, 2, 3))
    writer.finish()
    writer.u8(4)
    expect(hex(writer.finish()), 'bytes written after finish() belong to a new message').toBe('04')
  })

  test('contains nothing from an abandoned message', () => {
    const writer = traced('writer', Writer)
    writer.raw(Uint8Array.of(1, 2))
    const first = writer.finish()
    writer.raw(new Uint8Array(CHUNK_SIZE).fill(0xbb))
    writer.abandon()
    writer.u8(3)
    expect(hex(writer.finish()), 'abandoned bytes must be discarded').toBe('03')
    expect(hex(first), 'the earlier message must be unchanged').toBe('01 02')
  })
})

describe('an eight-byte float', () => {
  const doubles: readonly (readonly [string, number, string])[] = [
    ['0', 0, '00 00 00 00 00 00 00 00'],
    ['-0', -0, '00 00 00 00 00 00 00 80'],
    ['1.5', 1.5, '00 00 00 00 00 00 f8 3f'],
    ['0.1', 0.1, '9a 99 99 99 99 99 b9 3f'],
    ['the smallest positive number', Number.MIN_VALUE, '01 00 00 00 00 00 00 00'],
    ['the largest number', Number.MAX_VALUE, 'ff ff ff ff ff ff ef 7f'],
    ['infinity', Infinity, '00 00 00 00 00 00 f0 7f'],
    ['negative infinity', -Infinity, '00 00 00 00 00 00 f0 ff'],
    ['NaN', Number.NaN, '00 00 00 00 00 00 f8 7f'],
  ]
  test.each(doubles)('%s is written exactly', (name, value, bytes) => {
    expect(
      messageOf((writer) => writer.f64(value)),
      `${name} must be written unchanged, with its sign, as 64 bits in little-endian order`,
    ).toBe(bytes)
  })

  test('is written at the current position in every message', () => {
    const writer = traced('writer', Writer)
    for (const count of [1, 2, 3]) {
      writer.raw(new Uint8Array(count).fill(0xcc))
      writer.f64(1.5)
      writer.u8(0xdd)
      const bytes = `${'cc '.repeat(count)}00 00 00 00 00 00 f8 3f dd`
      expect(hex(writer.finish()), 'write at the current position, and advance by eight bytes').toBe(bytes)
    }
  })

  test('has the same bytes for every NaN', () => {
    const bits = Uint8Array.of(0x01, 0, 0, 0, 0, 0, 0xf0, 0xff)
    const another = () => new DataView(bits.buffer).getFloat64(0, true)
    const rule = 'NaN has many bit patterns but one encoding, so write Number.NaN for all of them'
    expect(
      messageOf((writer) => writer.f64(another())),
      rule,
    ).toBe('00 00 00 00 00 00 f8 7f')
  })

  test('overwrites all eight bytes when it is NaN', () => {
    const writer = traced('writer', Writer)
    writer.raw(new Uint8Array(8).fill(0xff))
    writer.abandon()
    writer.f64(Number.NaN)
    expect(hex(writer.finish()), 'the abandoned bytes are still in the chunk, so write all eight').toBe(
      '00 00 00 00 00 00 f8 7f',
    )
  })

  test('is written correctly across chunk changes', () => {
    const writer = new Writer()
    for (let n = 0; n < 5_000; n++) writer.f64(n)
    const message = writer.finish()
    const view = new DataView(message.buffer, message.byteOffset, message.length)
    const rule =
      'the numbers 0 to 4,999 were written, and this is the first wrong one. Does the DataView belong to the new chunk, and was the message copied to it?'
    const wrong = Array.from({ length: 5_000 }, (_, n) => n).find((n) => view.getFloat64(8 * n, true) !== n)
    expect(wrong, rule).toBe(undefined)
  })
})

describe('text', () => {
  const counts = 'text.length counts UTF-16 code units, but the length prefix counts bytes'
  const texts: readonly (readonly [string, string, string, string])[] = [
    ['no characters', '', '00', 'an empty string has the length prefix 0'],
    ['ASCII', 'Ada', '03 41 64 61', counts],
    ['ï in two bytes', 'naïve', '06 6e 61 c3 af 76 65', counts],
    ['€ in three bytes', '€', '03 e2 82 ac', counts],
    ['an emoji in four bytes', '🦉', '04 f0 9f a6 89', counts],
    ['U+FEFF', '\u{feff}a', '04 ef bb bf 61', counts],
    ['U+FFFD', '\ufffd', '03 ef bf bd', 'U+FFFD is a valid character'],
    ['e with a combining accent', 'e\u0301', '03 65 cc 81', 'the string must not be normalized'],
  ]
  test.each(texts)('of %s is prefixed with its length in bytes: %j', (_name, text, bytes, rule) => {
    const writer = traced('writer', Writer)
    expect(
      writer.tryString(text),
      `tryString must return true, because ${JSON.stringify(text)} has no lone surrogate`,
    ).toBe(true)
    expect(hex(writer.finish()), rule).toBe(bytes)
    expect(
      messageOf((writer) => writer.string(text)),
      rule,
    ).toBe(bytes)
  })

  test('can have a length prefix of two or three bytes', () => {
    for (const [count, length] of [
      [64, '80 01'],
      [8_192, '80 80 01'],
    ] as const) {
      const writer = traced('writer', Writer)
      writer.string('é'.repeat(count))
      const message = writer.finish()
      const digits = length.split(' ').length
      expect(
        hex(message.subarray(0, digits)),
        `the length prefix must be a varint (${count} copies of é take ${2 * count} bytes)`,
      ).toBe(length)
      expect(new TextDecoder().decode(message.subarray(digits)), 'the string must follow the prefix').toBe(
        'é'.repeat(count),
      )
    }
  })

  test.each([
    ['a high surrogate', '\ud83e'],
    ['a low surrogate', 'a\udd89'],
    ['a reversed pair', '\udd89\ud83e'],
    ['a surrogate after sixty letters', `${'a'.repeat(60)}\ud83e`],
  ])('with a lone surrogate is rejected, and nothing is written: %s', (_name, text) => {
    const writer = traced('writer', Writer)
    writer.u8(1)
    expect(
      writer.tryString(text),
      'tryString must return false for a lone surrogate, for which utf8Length is negative',
    ).toBe(false)
    expect(() => writer.string(text), 'string() must throw when tryString() returns false').toThrow(RangeError)
    writer.u8(2)
    expect(hex(writer.finish()), 'nothing may be written: validate the string first').toBe('01 02')
  })
})
