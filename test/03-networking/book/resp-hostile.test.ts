import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { CommandReader } from '#networking/resp/command-reader'
import { ReplyReader } from '#networking/resp/reply-reader'
import { checkProperty } from '../../harness/property.ts'
import { commandLimits, cut, inBytes, readCommands, readReplies, replyLimits } from '../fixtures/resp-read.ts'

/** Fragments of the protocol, to be combined in mostly meaningless ways. */
const fragment = fc.oneof(
  fc.constantFrom('*', '$', '%', '~', '=', '+', '-', ':', ',', '#', '_', '\r\n', '\n', '\r', '"', "'", ' '),
  fc.constantFrom('0', '1', '2', '3', '-1', '9999', '99999999999999999999', '007', 'x', '?'),
  fc.constantFrom(
    '*2\r\n',
    '*1\r\n',
    '$3\r\nGET\r\n',
    '$1\r\na\r\n',
    '$0\r\n\r\n',
    '%1\r\n',
    '+OK\r\n',
    ':1\r\n',
    'PING\r\n',
  ),
  fc.string({ maxLength: 4, unit: 'binary-ascii' }),
)
const stream = fc.array(fragment, { maxLength: 14 }).map((fragments) => fragments.join(''))
const lengths = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 4 })

describe('for any input', () => {
  test.each([
    ['command', readCommands],
    ['reply', readReplies],
  ] as const)('a %s reader decodes or rejects it, with the same result in one chunk as in many', (_, read) =>
    checkProperty(fc.tuple(stream, lengths), 1_000, async ([text, chunkLengths], story) => {
      story.record(`${JSON.stringify(text)} in chunks of ${chunkLengths}`)
      const bytes = inBytes(text)
      expect(read(cut(bytes, chunkLengths))).toEqual(read([bytes]))
    }),
  )
})

describe('memory', () => {
  /** Many readers are created at once, so that the memory of each is measurable. */
  const READERS = 100

  test.each([
    ['a long string', 'command', '*2\r\n$3\r\nSET\r\n$100000000\r\nabc'],
    ['many strings', 'command', '*100000000\r\n$3\r\nSET\r\n'],
    ['a long string', 'reply', '$100000000\r\nabc'],
    ['many items', 'reply', '*100000000\r\n:1\r\n'],
  ])('is not allocated for %s that a %s only announces', (_, kind, text) => {
    const greatest = {
      argumentsMax: 1e9,
      argumentBytesMax: 1e9,
      commandBytesMax: 1e9,
      itemsMax: 1e9,
      replyBytesMax: 1e9,
    }
    const before = process.memoryUsage()
    const readers = Array.from({ length: READERS }, () => {
      const limits = { ...commandLimits, ...replyLimits, ...greatest }
      const reader = kind === 'command' ? new CommandReader(limits) : new ReplyReader(limits)
      reader.push(inBytes(text))
      expect(reader.next()).toBe(undefined)
      return reader
    })
    const after = process.memoryUsage()
    expect(readers.length).toBe(READERS)
    expect(after.arrayBuffers - before.arrayBuffers, 'bytes allocated in buffers').toBeLessThan(READERS * 10_000)
    expect(after.heapUsed - before.heapUsed, 'bytes allocated on the heap').toBeLessThan(READERS * 200_000)
  })

  test('and time grow linearly for a value that arrives byte by byte', () => {
    const length = 2 ** 20
    const reader = new CommandReader({ ...commandLimits, argumentBytesMax: length, commandBytesMax: 2 * length })
    const before = process.memoryUsage().arrayBuffers
    reader.push(inBytes(`*2\r\n$4\r\nECHO\r\n$${length}\r\n`))
    expect(reader.next()).toBe(undefined)
    const chunk = Uint8Array.of(120)
    for (let sent = 0; sent < length; sent++) {
      reader.push(chunk)
      reader.next() // a reader that rescans its buffer each time would time out here
    }
    expect(process.memoryUsage().arrayBuffers - before, 'expected at most a few times the bytes received').toBeLessThan(
      4 * length,
    )
    reader.push(inBytes('\r\n'))
    expect(reader.next()?.[1]?.length).toBe(length)
  })
})
