/** Tests the provided part of the compact format: the encoder. */
import { describe, expect, test } from 'vitest'
import { compact } from '#serialization/compact'
import { bytes, type Infer, list, map, string, struct, u32 } from '#serialization/schema'
import { inHex } from '../fixtures/hex.ts'

describe('a compact encoder', () => {
  const Note = struct({ id: u32, text: string, parts: list(bytes) })
  const note: Infer<typeof Note> = { id: 5, text: 'hello', parts: [Uint8Array.of(1, 2), Uint8Array.of(3)] }

  test('rejects a value that does not match the schema, and reports the path', () => {
    const codec = compact(Note)
    const wrong = { ...note, id: -1 }
    expect(() => codec.encode(wrong), 'a u32 cannot be negative').toThrow(expect.objectContaining({ path: 'id' }))
    expect(
      inHex(codec.encode({ ...note, parts: [] })),
      'the next message must contain nothing from the rejected one',
    ).toBe('05 05 68 65 6c 6c 6f 00')
  })

  test('discards a partly written message when a getter throws', () => {
    const codec = compact(Note)
    for (let readsMax = 0; readsMax < 6; readsMax++) {
      let reads = 0
      const flaky: Infer<typeof Note> = {
        ...note,
        get parts() {
          return reads++ < readsMax ? [] : expect.fail('the getter fails')
        },
      }
      try {
        codec.encode(flaky)
      } catch {} // whether it throws depends on how often the encoder reads the getter
      const next = inHex(codec.encode({ ...note, parts: [] }))
      expect(next, `a getter threw on read ${readsMax + 1}, so its message must be discarded`).toBe(
        '05 05 68 65 6c 6c 6f 00',
      )
    }
  })

  test('never changes a message that it has returned', () => {
    const codec = compact(Note)
    const first = codec.encode(note)
    const before = inHex(first)
    codec.encode({ ...note, id: 99, text: 'other' })
    expect(inHex(first), 'the next message overwrote this one').toBe(before)
  })

  test('does not reorder the caller’s map', () => {
    const scores = new Map([
      ['b', 1],
      ['a', 2],
    ])
    compact(map(string, u32)).encode(scores)
    expect([...scores.keys()], 'sort a copy, because the map belongs to the caller').toEqual(['b', 'a'])
  })
})
