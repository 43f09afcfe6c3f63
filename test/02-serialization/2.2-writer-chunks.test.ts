import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Reader } from '#serialization/reader'
import { VARINT_BYTES_MAX } from '#serialization/varint'
import { CHUNK_SIZE, Writer } from '#serialization/writer'
import { showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { hex } from './fixtures/hex.ts'
import { differenceOf } from './fixtures/input.ts'
import { finished, writerWithRoom } from './fixtures/writer-with-room.ts'

/** A value to write and read back, tagged with the name of the method that does so. */
type Piece =
  | { readonly kind: 'u8' | 'varint' | 'f64'; readonly value: number }
  | { readonly kind: 'varint64'; readonly value: bigint }
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'prefixed'; readonly value: Uint8Array }

const piece: fc.Arbitrary<Piece> = fc.oneof(
  fc.record({ kind: fc.constant('u8' as const), value: fc.nat(255) }),
  fc.record({ kind: fc.constant('varint' as const), value: fc.maxSafeNat() }),
  fc.record({ kind: fc.constant('f64' as const), value: fc.double() }),
  fc.record({ kind: fc.constant('varint64' as const), value: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }) }),
  fc.record({ kind: fc.constant('string' as const), value: fc.string({ unit: 'binary', maxLength: 80 }) }),
  fc.record({ kind: fc.constant('prefixed' as const), value: bytesOf(200) }),
  fc.constant({ kind: 'prefixed' as const, value: new Uint8Array(CHUNK_SIZE - 3).fill(0x77) }),
)

/** Generates arrays of up to `lengthMax` identical bytes. */
function bytesOf(lengthMax: number): fc.Arbitrary<Uint8Array> {
  return fc.tuple(fc.nat(lengthMax), fc.nat(255)).map(([length, byte]) => new Uint8Array(length).fill(byte))
}

function write(writer: Writer, piece: Piece): void {
  switch (piece.kind) {
    case 'varint64':
      return writer.varint64(piece.value)
    case 'string':
      return writer.string(piece.value)
    case 'prefixed':
      return writer.prefixed(piece.value)
    default:
      return writer[piece.kind](piece.value)
  }
}

function formatValue(value: Piece['value']): string {
  if (value instanceof Uint8Array) return hex(value)
  if (typeof value === 'string') return JSON.stringify(value)
  return Object.is(value, -0) ? '-0' : String(value)
}

describe('any sequence of messages', () => {
  test('can be read back after all of them were written', () =>
    checkProperty(fc.array(fc.array(piece, { maxLength: 4 }), { maxLength: 4 }), 60, async (messages, story) => {
      const writer = new Writer()
      const finished = messages.map((pieces) => {
        for (const each of pieces) write(writer, each)
        return writer.finish()
      })
      for (const [index, pieces] of messages.entries()) {
        const reader = new Reader(finished[index] ?? new Uint8Array(0))
        for (const { kind, value } of pieces) {
          story.record(`message ${index}: ${kind} of ${formatValue(value)}`)
          const read = reader[kind]()
          expect(formatValue(read), 'the value read must equal the value written').toBe(formatValue(value))
          if (!(value instanceof Uint8Array) || !(read instanceof Uint8Array)) continue
          expect(differenceOf(read, value), 'first difference between the bytes read and written').toBe('nowhere')
        }
        expect(reader.remaining, `message ${index} must end after its last value`).toBe(0)
      }
    }))
})

describe('a chunk', () => {
  test('is shared by small messages, so most allocate only a view', () => {
    const writer = new Writer()
    const messages = [1, 2, 3].map((byte) => {
      writer.raw(new Uint8Array(100).fill(byte))
      return writer.finish()
    })
    const buffers = new Set(messages.map(({ buffer }) => buffer))
    expect(
      buffers.size,
      'the buffers of three messages of 100 bytes. finish() must return a view, and the next message must start after it',
    ).toBe(1)
  })

  test('belongs to a single writer', () => {
    const writers = [new Writer(), new Writer()]
    const messages = writers.map((writer, index) => {
      writer.raw(new Uint8Array(4).fill(index))
      return writer.finish()
    })
    const rule = 'a finished message was overwritten. Writers must not share a chunk'
    expect(messages.map(hex), rule).toEqual(['00 00 00 00', '01 01 01 01'])
  })

  test('does not grow, however many small messages were written before', () => {
    const writer = new Writer()
    let message = writer.finish()
    for (let n = 0; n < 5_000; n++) {
      writer.raw(new Uint8Array(100))
      message = writer.finish()
    }
    const rule =
      'the size of the chunk after 5,000 messages of 100 bytes. When a chunk is full, copy only the current message, and allocate twice its size or CHUNK_SIZE'
    expect(message.buffer.byteLength, rule).toBe(CHUNK_SIZE)
  })

  test('is never reused, so a finished message never changes', () => {
    const writer = new Writer()
    const messages: Uint8Array[] = []
    for (let n = 0; n < 200; n++) {
      writer.raw(new Uint8Array(500).fill(n))
      messages.push(writer.finish())
    }
    const spoiled = messages.findIndex((message, n) => message.length !== 500 || message.some((byte) => byte !== n))
    expect(
      spoiled,
      'a full chunk must be replaced and never reused, so that no finished message changes (the first of 200 that did)',
    ).toBe(-1)
  })

  test('holds a message of exactly its size, and a longer message moves to a new chunk', () => {
    const large = Uint8Array.from({ length: 1_024 }, (_, index) => index & 0xff)
    for (const length of [CHUNK_SIZE - 1, CHUNK_SIZE, CHUNK_SIZE + 1, 2 * CHUNK_SIZE, 2 * CHUNK_SIZE + 1]) {
      const writer = new Writer()
      while (writer.length + large.length <= length) writer.raw(large)
      while (writer.length < length) writer.u8(writer.length & 0xff)
      const message = writer.finish()
      expect(message.length, 'the message must contain every byte that was written').toBe(length)
      const wrong = message.findIndex((byte, index) => byte !== (index & 0xff))
      expect(
        wrong,
        `a message that outgrows its chunk must be copied to the start of the new one (the first wrong byte of ${length})`,
      ).toBe(-1)
    }
  })

  test('doubles when a message outgrows it, so large messages are rarely copied', () => {
    const sizes = new Set<number>()
    for (let count = 4; count <= 128; count += 4) {
      const writer = new Writer()
      for (let n = 0; n < count; n++) writer.raw(new Uint8Array(4_096))
      sizes.add(writer.finish().buffer.byteLength)
    }
    const rule = `a message used ${sizes.size} chunks while growing to 512 KiB. Chunk sizes must grow geometrically`
    expect(sizes.size, rule).toBeLessThanOrEqual(12) // doubling needs 6
  })
})

describe('a new chunk', () => {
  const half = CHUNK_SIZE / 2
  const sizes: readonly (readonly [string, readonly number[], number])[] = [
    ['CHUNK_SIZE for one byte', [1], CHUNK_SIZE],
    ['CHUNK_SIZE for half a chunk', [half], CHUNK_SIZE],
    ['double for a message of CHUNK_SIZE bytes', [CHUNK_SIZE], 2 * CHUNK_SIZE],
    ['double for a message of 500,000 bytes', [500_000], 1_000_000],
    ['double the written and the requested bytes together', [half, CHUNK_SIZE], 3 * CHUNK_SIZE],
  ]
  test.each(sizes)('has the documented size: %s', (_name, counts, size) => {
    const writer = new Writer()
    showOnFailure(() => `Input: a new writer gets ${counts.join(' and then ')} bytes`)
    for (const count of counts) writer.raw(new Uint8Array(count))
    const rule =
      'allocate Math.max(CHUNK_SIZE, 2 * (written + requested)). Less copies too often, and more wastes memory'
    expect(writer.finish().buffer.byteLength, rule).toBe(size)
  })

  test('has CHUNK_SIZE bytes again after a large message', () => {
    const writer = new Writer()
    writer.raw(new Uint8Array(100_000))
    const large = writer.finish()
    writer.raw(new Uint8Array(large.buffer.byteLength - large.length)) // fill the rest of the chunk
    writer.finish()
    writer.u8(1)
    const rule = 'the size must depend only on the current message, not on the old chunk'
    expect(writer.finish().buffer.byteLength, rule).toBe(CHUNK_SIZE)
  })

  test('is sized by a string’s actual UTF-8 length, not its worst case', () => {
    const writer = new Writer()
    writer.string('a'.repeat(100_000))
    const rule = '100,000 ASCII characters take 100,000 bytes. Reserve what utf8Length returns'
    expect(writer.finish().buffer.byteLength, rule).toBeLessThanOrEqual(2 * (100_000 + VARINT_BYTES_MAX))
  })
})

describe('at the end of a chunk', () => {
  const writes: readonly (readonly [string, string, (writer: Writer) => void])[] = [
    ['an eight-byte float', '00 00 00 00 00 00 f8 3f', (writer) => writer.f64(1.5)],
    ['a byte array', '01 02 03', (writer) => writer.raw(Uint8Array.of(1, 2, 3))],
    ['an empty part', '00', (writer) => writer.endPart(writer.beginPart())],
  ]
  test.each(writes)('%s is written completely, also by a new writer', (name, bytes, write) => {
    for (let room = 0; room < 12; room++) {
      const rule = `${name}, with ${room} bytes left in the chunk: call #reserve first, with the number of bytes needed`
      expect(hex(finished(writerWithRoom(room), rule, write)), rule).toBe(bytes)
    }
    const rule = `${name}, as the first write: a new writer has no room, so call #reserve first`
    expect(hex(finished(new Writer(), rule, write)), rule).toBe(bytes)
  })
})

describe('a string at the end of a chunk', () => {
  const texts: readonly (readonly [string, string, string])[] = [
    ['3 bytes', 'Ada', '03'],
    ['4 bytes', 'Zoë', '04'],
    ['40 bytes', 'a'.repeat(40), '28'],
    ['140 bytes', 'é'.repeat(70), '8c 01'],
  ]
  const textNeeds = 'reserve room for the string, because writes past the end of a Uint8Array are silently ignored'
  test.each(texts)('of %s is written completely, with its length prefix', (_name, text, length) => {
    const utf8 = new TextEncoder().encode(text)
    const rooms = Array.from({ length: utf8.length + 14 }, (_, room) => room)
    for (const room of rooms.filter((room) => room < 4 || room > utf8.length - 4)) {
      const needed = room < utf8.length ? textNeeds : 'reserve room for the length prefix too'
      const rule = `a string of ${utf8.length} bytes, with ${room} left in the chunk: ${needed}`
      const message = finished(writerWithRoom(room), rule, (writer) => writer.tryString(text))
      const digits = length.split(' ').length
      expect(hex(message.subarray(0, digits)), `wrong length prefix; ${rule}`).toBe(length)
      expect(differenceOf(message.subarray(digits), utf8), rule).toBe('nowhere')
    }
  })

  test('is written completely when its length prefix takes three bytes', () => {
    const text = 'a'.repeat(20_000)
    for (let room = 20_000; room < 20_012; room++) {
      const rule = `a string of 20,000 bytes, with ${room} left in the chunk: the prefix takes three bytes, which varint() reserves itself`
      const message = finished(writerWithRoom(room), rule, (writer) => writer.tryString(text))
      expect(hex(message.subarray(0, 3)), `wrong length prefix; ${rule}`).toBe('a0 9c 01')
      expect(differenceOf(message.subarray(3), new TextEncoder().encode(text)), rule).toBe('nowhere')
    }
  })
})
