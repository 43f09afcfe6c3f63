import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Lines, LineTooLong } from '#networking/lines'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { allSplits, cutInto } from './fixtures/all-splits.ts'

const bytesOf = (text: string) => new TextEncoder().encode(text)

/** Returns all lines in the chunks, and whether a line was rejected as too long. */
function read(chunks: Iterable<Uint8Array>, lineBytesMax = 1_000): { lines: readonly string[]; isRejected: boolean } {
  const reader = new Lines({ lineBytesMax })
  const lines: string[] = []
  try {
    for (const chunk of chunks) lines.push(...reader.push(chunk))
  } catch (error) {
    if (!(error instanceof LineTooLong)) throw error
    return { lines: [...lines, ...error.linesBefore], isRejected: true }
  }
  return { lines, isRejected: false }
}

describe('lines are the same wherever the stream is split', () => {
  test.each<readonly [name: string, stream: string | readonly number[], lines: readonly string[]]>([
    ['two lines', 'GET colour\nGET size\n', ['GET colour', 'GET size']],
    [
      'lines that end with \\r\\n, and with \\n',
      'GET colour\r\nGET size\nGET x\r\n',
      ['GET colour', 'GET size', 'GET x'],
    ],
    ['empty lines', '\n\na\n\r\n', ['', '', 'a', '']],
    ['a \\r that is not at the end of a line', 'a\rb\n\rc\r\r\n', ['a\rb', '\rc\r']],
    ['an incomplete last line', 'GET colour\nGET si', ['GET colour']],
    ['characters of two, three and four bytes', 'é€😀\nü\n', ['é€😀', 'ü']],
    ['a byte order mark, which is part of its line', '\ufeffa\n\ufeffb\n', ['\ufeffa', '\ufeffb']],
    ['a byte that is invalid in UTF-8', [0x61, 0xff, 0x62, 0x0a, 0x63, 0x0a], ['a\ufffdb', 'c']],
    ['a character that is truncated by a line break', [0x61, 0xe2, 0x82, 0x0a, 0xac, 0x0a], ['a\ufffd', '\ufffd']],
  ])('%s', (_, stream, lines) => {
    const bytes = typeof stream === 'string' ? bytesOf(stream) : Uint8Array.from(stream)
    for (const [name, chunks] of allSplits(bytes)) {
      showOnFailure(() => `Input: ${show(typeof stream === 'string' ? stream : bytes)}, ${name}`)
      expect(
        read(chunks).lines,
        'push must return every complete line, and keep the remaining bytes for the next chunk. A chunk can end inside a character, so decode only whole lines',
      ).toEqual(lines)
    }
  })

  test('any bytes, in chunks of any length', () => {
    const byte = fc.oneof(fc.constantFrom(0x0a, 0x0a, 0x0d, 0xc3, 0xa9, 0xef, 0xbb, 0xbf), fc.nat({ max: 255 }))
    const stream = fc.array(byte, { maxLength: 60 }).map((bytes) => Uint8Array.from(bytes))
    const lengths = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 6 })
    const example = fc.tuple(stream, lengths).filter(([, all]) => all.some((length) => length > 0))
    return checkProperty(example, 500, async ([bytes, all], story) => {
      story.record(`the bytes ${[...bytes]}, in chunks of ${all}`)
      const whole = bytes.subarray(0, bytes.lastIndexOf(0x0a) + 1)
      const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(whole)
      const lines = text.split('\n').slice(0, -1)
      expect(read(cutInto(bytes, all)).lines, 'the lines must be the same as if the bytes had arrived at once').toEqual(
        lines.map((line) => line.replace(/\r$/, '')),
      )
    })
  })
})

describe('a line', () => {
  test('is returned as soon as its line break arrives, and not before', () => {
    const reader = traced('reader', Lines, { lineBytesMax: 100 })
    const seen = Array.from(bytesOf('GET a\r\nGET b\n'), (byte) => reader.push(Uint8Array.of(byte)).length)
    const due = seen.flatMap((count, offset) => Array(count).fill(offset))
    expect(
      due,
      'a line must be returned by the push that brings its line break (the offsets at which lines were returned)',
    ).toEqual([6, 12])
  })

  test('takes linear time even when it arrives byte by byte', () => {
    const length = 300_000 // copying the whole line for each byte would copy 45 GB
    const reader = new Lines({ lineBytesMax: length })
    const chunk = Uint8Array.of(0x61)
    for (let sent = 0; sent < length; sent++) reader.push(chunk)
    const [line] = reader.push(bytesOf('\n'))
    expect(line?.length, 'a line that arrives byte by byte must be returned whole').toBe(length)
  })
})

describe('a line that is too long', () => {
  test('is rejected as soon as its first excess byte arrives', () => {
    const reader = traced('reader', Lines, { lineBytesMax: 5 })
    expect(reader.push(bytesOf('abcde')), 'a line of exactly lineBytesMax bytes must be accepted').toEqual([])
    expect(
      () => reader.push(bytesOf('f')),
      'a line must be rejected as soon as its bytes, including those from earlier chunks, exceed the limit, even without a line break',
    ).toThrow(LineTooLong)
  })

  test.each([
    ['exactly at the limit', 'abcde\nabcde\n', ['abcde', 'abcde'], false],
    ['measured in bytes, not in characters', 'éé\nééé\n', ['éé'], true],
    ['including the \\r before the line break', 'abcd\r\nabcde\r\n', ['abcd'], true],
    ['after other lines', 'a\nb\nabcdef\nc\n', ['a', 'b'], true],
    ['without a line break', 'a\nb\nabcdef', ['a', 'b'], true],
    ['at the start of the stream', 'abcdef\na\n', [], true],
  ])('is detected by its length: %s', (_, stream, lines, isRejected) => {
    for (const [name, chunks] of allSplits(bytesOf(stream))) {
      showOnFailure(() => `Input: ${show(stream)}, ${name}`)
      expect(
        read(chunks, 5),
        'each line may have 5 bytes, not counting its \\n. Buffered bytes count only for a chunk’s first line, and the lines before an overlong one must be kept',
      ).toEqual({ lines, isRejected })
    }
  })

  test('makes every later push throw too', () => {
    const reader = traced('reader', Lines, { lineBytesMax: 5 })
    expect(
      () => reader.push(bytesOf('a\nabcdef')),
      'a line above the limit must be rejected even before its line break arrives',
    ).toThrow(LineTooLong)
    for (const later of ['\n', 'b\n']) {
      const rejection = expect.objectContaining({ name: 'LineTooLong', lineBytesMax: 5, linesBefore: [] })
      expect(() => reader.push(bytesOf(later)), 'the rest of an overlong line is not a new line').toThrow(rejection)
    }
  })

  test('is reported with the limit', () => {
    expect(
      () => new Lines({ lineBytesMax: 5 }).push(bytesOf('abcdef')),
      'a line above the limit must be rejected even before its line break arrives',
    ).toThrow('more than 5 bytes')
  })
})
