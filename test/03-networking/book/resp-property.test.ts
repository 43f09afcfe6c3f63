import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { errorReply, NULL, type Reply } from '#networking/resp/reply'
import { checkProperty } from '../../harness/property.ts'
import { commandLimits, cut, inBytes, inText, readCommands, readReplies } from '../fixtures/resp-read.ts'
import { written } from '../fixtures/resp-written.ts'

/** Arbitrary bytes, biased toward those that have a meaning in the protocol. */
const bytes = fc
  .array(fc.oneof(fc.constantFrom(10, 13, 32, 34, 36, 39, 42, 48, 49, 92), fc.integer({ min: 0, max: 255 })), {
    maxLength: 12,
  })
  .map((all) => Uint8Array.from(all))
const command = fc.array(bytes.map(inText), { minLength: 1, maxLength: 4 })
const chunkLengths = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 6 })

const scalar: fc.Arbitrary<Reply> = fc.oneof(
  bytes.map((all): Reply => ({ kind: 'bytes', bytes: all })),
  fc.constantFrom('OK', 'PONG', 'Zürich', '').map((text): Reply => ({ kind: 'simple', text })),
  fc.constantFrom('syntax error', '', 'unknown \r\n:1').map((text) => errorReply(text)),
  fc
    .oneof(fc.maxSafeInteger(), fc.constantFrom(2n ** 63n - 1n, -(2n ** 63n)))
    .map((value): Reply => ({ kind: 'integer', value })),
  fc.double().map((value): Reply => ({ kind: 'double', value })),
  fc.boolean().map((value): Reply => ({ kind: 'boolean', value })),
  fc.constant(NULL),
)

const { reply } = fc.letrec<{ reply: Reply }>((tie) => ({
  reply: fc.oneof(
    { depthSize: 'small' },
    scalar,
    fc.array(tie('reply'), { maxLength: 4 }).map((items): Reply => ({ kind: 'array', items })),
    fc
      .array(fc.tuple(tie('reply'), tie('reply')), { maxLength: 3 })
      .map((entries): Reply => ({ kind: 'map', entries })),
  ),
}))

function inArray(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`
}

/** Quotes a word, and escapes every byte except lowercase letters and spaces. */
function inQuotes(word: string): string {
  const escaped = word.replace(/[^ a-z]/g, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`)
  return `"${escaped}"`
}

/** Converts a reply to what a RESP2 client sees. */
function inVersion2(reply: Reply): Reply {
  switch (reply.kind) {
    case 'array':
      return { kind: 'array', items: reply.items.map(inVersion2) }
    case 'map':
      return { kind: 'array', items: reply.entries.flat().map(inVersion2) }
    case 'boolean':
      return { kind: 'integer', value: reply.value ? 1 : 0 }
    case 'double': {
      const text = Object.is(reply.value, -0) ? '-0' : String(reply.value)
      return { kind: 'bytes', bytes: inBytes(text.replace('Infinity', 'inf').replace('NaN', 'nan')) }
    }
    default:
      return reply
  }
}

/** Replaces line breaks in errors, which must never reach a client. */
function inLines(reply: Reply): Reply {
  switch (reply.kind) {
    case 'error':
      return { ...reply, text: reply.text.replace(/[\r\n]/g, ' ') }
    case 'array':
      return { kind: 'array', items: reply.items.map(inLines) }
    case 'map':
      return { kind: 'map', entries: reply.entries.map(([key, value]) => [inLines(key), inLines(value)]) }
    default:
      return reply
  }
}

const limits = { itemsMax: 10_000, replyBytesMax: 10_000, lineBytesMax: 200, depthMax: 20 }

describe('wherever the stream is split', () => {
  test('a command round-trips', () =>
    checkProperty(
      fc.tuple(fc.array(command, { maxLength: 5 }), chunkLengths),
      200,
      async ([commands, lengths], story) => {
        const sent = commands.map(inArray).join('')
        story.record(`send ${JSON.stringify(sent)} in chunks of ${lengths}`)
        expect(readCommands(cut(inBytes(sent), lengths))).toEqual({ read: commands, error: undefined })
      },
    ))

  test('an inline command with quoted words round-trips', () =>
    checkProperty(fc.tuple(command, chunkLengths), 200, async ([words, lengths], story) => {
      const line = words.map(inQuotes).join(' ')
      story.record(`type ${line} in chunks of ${lengths}`)
      expect(readCommands(cut(inBytes(`${line}\n`), lengths), { ...commandLimits, lineBytesMax: 1_000 })).toEqual({
        read: [words],
        error: undefined,
      })
    }))

  test.each([2, 3] as const)('a reply round-trips in RESP%d', (version) =>
    checkProperty(fc.tuple(fc.array(reply, { maxLength: 3 }), chunkLengths), 200, async ([replies, lengths], story) => {
      const sent = written(version, replies)
      story.record(`write ${JSON.stringify(inText(sent))} in chunks of ${lengths}`)
      const expected = replies.map(inLines).map(version === 2 ? inVersion2 : (each) => each)
      expect(readReplies(cut(sent, lengths), limits)).toEqual({ read: expected, error: undefined })
    }),
  )
})
