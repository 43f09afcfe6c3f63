import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { encodeFrame, Frames, FrameTooLong, frameHeader } from '#networking/framing'
import { showOnFailure } from '../harness/input.ts'
import { returned } from '../harness/observe.ts'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'
import { allSplits, cutInto, joined } from './fixtures/all-splits.ts'

const text = (words: string) => new TextEncoder().encode(words)
const words = (frames: readonly Uint8Array[]) => frames.map((frame) => new TextDecoder().decode(frame))

describe('a frame', () => {
  test("is the payload's length as four little-endian bytes, followed by the payload", () => {
    expect(
      [...encodeFrame(text('quorum'))],
      'a frame must be the payload’s length as four little-endian bytes, followed by the payload',
    ).toEqual([6, 0, 0, 0, ...text('quorum')])
    expect([...frameHeader(0x0102_0304)], 'frameHeader(0x01020304)').toEqual([4, 3, 2, 1])
    expect([...frameHeader(0xffff_fffe)], 'frameHeader(0xfffffffe)').toEqual([0xfe, 0xff, 0xff, 0xff])
  })
})

describe('messages on a stream', () => {
  const message = fc.uint8Array({ maxLength: 50 })
  const lengths = fc
    .array(fc.nat({ max: 40 }), { minLength: 1, maxLength: 8 })
    .filter((all) => all.some((each) => each > 0))

  test('are the same in one chunk, byte by byte, and split at any offset', () => {
    const stream = joined([text('one'), text(''), text('three'), text('')].map(encodeFrame))
    for (const [name, chunks] of allSplits(stream)) {
      const frames = traced('frames', Frames, { frameBytesMax: 9 })
      const arrived = chunks.flatMap((chunk) => [...frames.push(chunk)])
      expect(
        words(arrived),
        `push must return every frame that a chunk completes, even an empty one at its very end, and keep a partial header or payload for the next chunk (${name})`,
      ).toEqual(['one', '', 'three', ''])
    }
  })

  test('round-trip for any chunk lengths', () =>
    checkProperty(fc.tuple(fc.array(message, { maxLength: 8 }), lengths), 200, async ([messages, cuts], story) => {
      story.record(`send messages of ${messages.map(({ length }) => length)} bytes, in chunks of ${cuts}`)
      const frames = new Frames({ frameBytesMax: 300 })
      const arrived = [...cutInto(joined(messages.map(encodeFrame)), cuts)].flatMap((chunk) => frames.push(chunk))
      expect(arrived, 'each payload must be returned once, unchanged').toEqual(messages)
      expect(
        frames.isWithinFrame,
        'a completed frame must reset the decoder’s state, so that isWithinFrame is false',
      ).toBe(false)
    }))

  test('may be large', () => {
    const payload = new Uint8Array(1_000_000).fill(7)
    showOnFailure(() => 'Input: a payload of 1,000,000 bytes, whose frame arrives in two chunks')
    const rule =
      'a large payload must be framed and decoded too. Note that spreading its bytes into a call exceeds the argument limit'
    const frame = returned(() => encodeFrame(payload), rule)
    const frames = new Frames({ frameBytesMax: payload.length })
    const arrived = [...cutInto(frame, [600_000])].flatMap((chunk) => returned(() => frames.push(chunk), rule))
    expect(
      arrived.map(({ length }) => length),
      'each payload must be returned once, and whole (the lengths)',
    ).toEqual([payload.length])
    expect(
      arrived[0]?.findIndex((byte) => byte !== 7),
      'the payload must be returned unchanged (the first offset that differs)',
    ).toBe(-1)
  })

  test('are returned as soon as their last byte arrives', () => {
    const frames = traced('frames', Frames, { frameBytesMax: 9 })
    const stream = joined([text('one'), text(''), text('three')].map(encodeFrame))
    const seen = Array.from(stream, (byte) => words(frames.push(Uint8Array.of(byte))).join())
    expect(
      seen.map((each, index) => (each === '' ? '' : `${index}: ${each}`)).filter(Boolean),
      "the frames 'one', '' and 'three' arrive byte by byte, and each is due at the offset of its last byte",
    ).toEqual(['6: one', '19: three'])
  })

  test('are not overwritten by later messages', () => {
    const frames = traced('frames', Frames, { frameBytesMax: 9 })
    const [first, second] = [text('first'), text('second')].map((each) => joined([...cutInto(encodeFrame(each), [7])]))
    const kept = [first, second].flatMap((each = text('')) =>
      [...cutInto(each, [6])].flatMap((chunk) => frames.push(chunk)),
    )
    expect(words(kept), 'both payloads were kept while more chunks arrived, so they must not share a buffer').toEqual([
      'first',
      'second',
    ])
  })

  test('are not copied when they arrive in one chunk', () => {
    const chunk = encodeFrame(text('whole'))
    const [payload] = new Frames({ frameBytesMax: 5 }).push(chunk)
    expect(payload?.buffer === chunk.buffer, 'the payload must be a view of the chunk, not a copy').toBe(true)
  })

  test('that are cut off by the end of the stream can be distinguished from a clean end', () => {
    const frames = traced('frames', Frames, { frameBytesMax: 5 })
    expect(frames.isWithinFrame, 'isWithinFrame, before any byte').toBe(false)
    frames.push(encodeFrame(text('whole')).subarray(0, 2))
    expect(
      frames.isWithinFrame,
      'the bytes of an incomplete frame must be recorded, so that isWithinFrame is true',
    ).toBe(true)
    frames.push(encodeFrame(text('whole')).subarray(2, 8))
    expect(
      frames.isWithinFrame,
      'the bytes of an incomplete frame must be recorded, so that isWithinFrame is true',
    ).toBe(true)
    frames.push(encodeFrame(text('whole')).subarray(8))
    expect(
      frames.isWithinFrame,
      'a completed frame must reset the decoder’s state, so that isWithinFrame is false',
    ).toBe(false)
  })
})

describe('a frame that is too long', () => {
  test('is rejected from its header alone, with its length and the limit', () => {
    const frames = traced('frames', Frames, { frameBytesMax: 1_000 })
    expect(
      frames.push(frameHeader(1_001).subarray(0, 3)),
      'the length must not be used before all four bytes of the header have arrived',
    ).toEqual([])
    const refused = expect.objectContaining({ name: 'FrameTooLong', length: 1_001, frameBytesMax: 1_000 })
    expect(
      () => frames.push(frameHeader(1_001).subarray(3)),
      'push must throw FrameTooLong, with the length and the limit, as soon as a complete little-endian header declares more than the limit',
    ).toThrow(refused)
    expect(
      () => frames.push(encodeFrame(text('whole'))),
      'every later push must throw too, because the start of the next frame is unknown',
    ).toThrow(FrameTooLong)
    const longest = traced('longest', Frames, { frameBytesMax: 1_000 })
    expect(
      () => longest.push(frameHeader(0xffff_ffff)),
      'the length is unsigned, so 2^32 - 1 must exceed the limit. `<<` and `|` give signed results, which `>>> 0` makes unsigned',
    ).toThrow(FrameTooLong)
  })

  test('is rejected with its exact length, whichever bit of the header is set', () => {
    for (let bit = 0; bit < 32; bit++) {
      const push = () => new Frames({ frameBytesMax: 0 }).push(frameHeader(2 ** bit))
      const rule = `the header declares 2^${bit} bytes, and all 32 bits belong to the unsigned length`
      expect(push, rule).toThrow(expect.objectContaining({ name: 'FrameTooLong', length: 2 ** bit }))
    }
  })

  test('exceeds the limit by at least one byte', () => {
    const longest = new Uint8Array(1_000).fill(7)
    expect(
      new Frames({ frameBytesMax: 1_000 }).push(encodeFrame(longest)),
      'a payload of exactly frameBytesMax bytes must be accepted',
    ).toEqual([longest])
    expect(
      () => new Frames({ frameBytesMax: 999 }).push(encodeFrame(longest)),
      'a payload above frameBytesMax must be rejected, even if it arrives whole',
    ).toThrow('1000 bytes')
  })
})

describe('the cost of a frame', () => {
  test('does not grow with the number of its chunks', () => {
    const length = 300_000 // copying the whole payload for each chunk would copy 45 GB
    const frames = new Frames({ frameBytesMax: length })
    frames.push(frameHeader(length))
    const chunk = Uint8Array.of(7)
    for (let sent = 1; sent < length; sent++) frames.push(chunk)
    const [payload] = frames.push(chunk)
    expect(payload?.length, 'a payload that arrives byte by byte must be returned whole, with its last byte').toBe(
      length,
    )
    expect(
      payload?.findIndex((byte) => byte !== 7),
      'each part must be stored at its own offset in the payload (the first offset that differs)',
    ).toBe(-1)
  })

  test('depends on the bytes received, not on the length in its header', () => {
    const promised = 2 ** 30
    const before = process.memoryUsage().arrayBuffers
    const frames = traced('frames', Frames, { frameBytesMax: promised })
    frames.push(frameHeader(promised))
    frames.push(Uint8Array.of(7))
    expect(
      process.memoryUsage().arrayBuffers - before,
      'the bytes allocated must depend on what has arrived, and not on the 1 GiB that the header declares',
    ).toBeLessThan(promised)
  })
})
