import { describe, expect, test } from 'vitest'
import { Writer } from '#serialization/writer'
import { traced } from '../harness/traced.ts'
import { hex } from './fixtures/hex.ts'
import { differenceOf } from './fixtures/input.ts'
import { finished, pattern, writerWithRoom } from './fixtures/writer-with-room.ts'

describe('a part whose length is not known in advance', () => {
  const lengths: readonly (readonly [number, string])[] = [
    [0, '00'],
    [1, '01'],
    [127, '7f'],
    [128, '80 01'],
    [16_383, 'ff 7f'],
    [16_384, '80 80 01'],
    [100_000, 'a0 8d 06'],
    [2_097_152, '80 80 80 01'],
  ]
  test.each(lengths)('of %d bytes gets the length prefix %s', (length, prefix) => {
    const writer = traced('writer', Writer)
    writer.u8(0xaa)
    const mark = writer.beginPart()
    writer.raw(pattern(length))
    writer.endPart(mark)
    writer.u8(0xbb)
    const message = writer.finish()
    const from = 1 + prefix.split(' ').length
    expect(
      hex(message.subarray(0, from)),
      'endPart must write the part’s length, without the prefix itself, as a varint directly in front of the part',
    ).toBe(`aa ${prefix}`)
    const part = message.subarray(from, from + length)
    expect(
      differenceOf(part, pattern(length)),
      'if the prefix needs more than one byte, the part must be moved intact to make room before the prefix is written',
    ).toBe('nowhere')
    expect(
      hex(message.subarray(from + length)),
      'the position must end up directly after the part, even if the part was moved',
    ).toBe('bb')
  })

  test('can contain nested parts', () => {
    const writer = traced('writer', Writer)
    const outer = writer.beginPart()
    writer.u8(1)
    const inner = writer.beginPart()
    writer.u8(2)
    writer.endPart(inner)
    const empty = writer.beginPart()
    writer.endPart(empty)
    writer.endPart(outer)
    expect(
      hex(writer.finish()),
      'each part must get its length from its own mark, including the prefixes of nested parts',
    ).toBe('04 01 01 02 00')
  })

  test('can contain a nested part that had to move', () => {
    const writer = traced('writer', Writer)
    const outer = writer.beginPart()
    writer.u8(0xcc)
    const inner = writer.beginPart()
    writer.raw(pattern(200))
    writer.endPart(inner)
    writer.u8(0xdd)
    writer.endPart(outer)
    const message = writer.finish()
    expect(
      hex(message.subarray(0, 5)),
      'each part must get its length from its own mark, including the prefixes of nested parts',
    ).toBe('cc 01 cc c8 01')
    expect(
      differenceOf(message.subarray(5, 205), pattern(200)),
      'if the prefix needs more than one byte, the part must be moved intact to make room before the prefix is written',
    ).toBe('nowhere')
    expect(
      hex(message.subarray(205)),
      'the position must end up directly after the part, even if the part was moved',
    ).toBe('dd')
  })

  test('gets its length prefix in every message, not only the first', () => {
    const writer = traced('writer', Writer)
    for (let n = 0; n < 3; n++) {
      const rule = `message ${n}: a mark is an offset from the start of the message`
      const message = finished(writer, rule, () => {
        const mark = writer.beginPart()
        writer.raw(pattern(3))
        writer.endPart(mark)
      })
      expect(hex(message), rule).toBe('03 01 02 03')
    }
  })

  test('can start in one chunk and end in another', () => {
    const rule = 'the message moved to a new chunk, so the mark must be an offset from the start of the message'
    const message = finished(writerWithRoom(10), rule, (writer) => {
      writer.u8(0xaa)
      const mark = writer.beginPart()
      writer.raw(pattern(200))
      writer.endPart(mark)
    })
    expect(hex(message.subarray(0, 5)), rule).toBe('aa c8 01 01 02')
    expect(differenceOf(message.subarray(3), pattern(200)), `the part must be intact: ${rule}`).toBe('nowhere')
  })

  test('gets room for a longer prefix when it ends at the end of a chunk', () => {
    for (let room = 129; room < 140; room++) {
      const rule = `with ${room} bytes left in the chunk: reserve room first. That may move the message, so compute the part's position afterwards`
      const message = finished(writerWithRoom(room), rule, (writer) => {
        const mark = writer.beginPart()
        writer.raw(pattern(128))
        writer.endPart(mark)
      })
      expect(hex(message.subarray(0, 2)), `the prefix takes two bytes; ${rule}`).toBe('80 01')
      expect(differenceOf(message.subarray(2), pattern(128)), `the part must be intact; ${rule}`).toBe('nowhere')
    }
  })
})
