import { deepStrictEqual } from 'node:assert'
import { describe, expect, it } from 'vitest'
import type { Answer, Step } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { fromBinaryString, toBinaryString } from '#key-value-service/store/binary-string'
import { keptAnswerOf } from '#key-value-service/store/session-answers'
import { Random } from '#message-passing/random'

const characterOf = (byte: number) => String.fromCharCode(byte)

describe('a binary string', () => {
  const random = new Random(7)
  const byteOf = (nonAsciiShare: number) =>
    random.chance(nonAsciiShare) ? random.integer(128, 256) : random.integer(0, 128)

  it.each([
    ['ASCII', 0],
    ['any bytes', 0.5],
    ['mostly ASCII', 0.01],
  ])('has one character per byte: %s', (_, nonAsciiShare) => {
    for (let length = 0; length < 600; length++) {
      const bytes = Uint8Array.from({ length }, () => byteOf(nonAsciiShare))
      const text = toBinaryString(bytes)
      expect(text).toBe(Array.from(bytes, characterOf).join(''))
      deepStrictEqual(fromBinaryString(text), bytes) // `toEqual` takes seconds for this many bytes
    }
  })

  it.each([
    ['a byte order mark', [0xef, 0xbb, 0xbf]],
    ['the Unicode replacement character', [0xef, 0xbf, 0xbd]],
    ['a truncated UTF-8 sequence', [0xe2, 0x82]],
    ['bytes that are invalid in UTF-8', [0xff, 0xc0, 0x80]],
  ])('preserves special bytes at the start, middle and end: %s', (_, special) => {
    const letters = Array(30).fill(97)
    for (const bytes of [
      [...special, ...letters],
      [...letters, ...special, ...letters],
      [...letters, ...special],
    ]) {
      expect(toBinaryString(Uint8Array.from(bytes))).toBe(bytes.map(characterOf).join(''))
    }
  })
})

it('a session retains only the bytes of a response, not the buffer around them', () => {
  const store = new Store()
  const key = Uint8Array.of(107)
  store.apply(1, { kind: 'set', key, value: new Uint8Array(100), condition: undefined, expiresAfterMs: undefined })
  const steps: readonly Step[] = [
    { kind: 'get', key },
    { kind: 'values', keys: [key, Uint8Array.of(0)] },
    { kind: 'entry', key },
    { kind: 'range', prefix: key, limit: 1 },
  ]
  const answer = store.apply(2, {
    kind: 'batch',
    guards: [],
    transactions: [{ guards: [], steps, otherwise: [] }],
  })
  const kept = keptAnswerOf(answer)
  expect(kept).toEqual(answer)
  expect(valuesIn(kept).map(({ buffer }) => buffer.byteLength)).toEqual([100, 100, 100, 100])
})

function valuesIn(answer: Answer): readonly Uint8Array[] {
  switch (answer.kind) {
    case 'value':
      return [answer.value]
    case 'values':
      return answer.values.flatMap((value) => value ?? [])
    case 'entry':
      return answer.entry === undefined ? [] : [answer.entry.value]
    case 'range':
      return answer.entries.map(({ value }) => value)
    case 'transaction':
    case 'batch':
      return answer.answers.flatMap(valuesIn)
    default:
      return []
  }
}
