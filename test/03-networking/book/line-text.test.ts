/** The line server's provided helpers for tokenizing a line, detaching a string and encoding responses. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ChunkedEncoder } from '#networking/chunked-encoder'
import { detachString, tokenize } from '#networking/tokenize-line'
import { heapBytes } from '../../harness/gc.ts'
import { checkProperty } from '../../harness/property.ts'

test.each<readonly [line: string, words: readonly string[]]>([
  ['GET a', ['GET', 'a']],
  ['', []],
  [' \t ', []],
  ['\tSET  a \t1 ', ['SET', 'a', '1']],
  ['a\u00a0b\rc', ['a\u00a0b\rc']],
])('the words of %j are separated by spaces and tabs', (line, words) => {
  expect(tokenize(line)).toEqual(words)
})

test('any line is split at spaces and tabs', () => {
  const line = fc.string({ unit: fc.constantFrom(' ', ' ', '\t', 'a', 'bc'), maxLength: 8 })
  return checkProperty(line, 2_000, async (text, story) => {
    story.record(`tokenize(${JSON.stringify(text)})`)
    expect(tokenize(text)).toEqual(text.split(/[ \t]/).filter((word) => word !== ''))
  })
})

test('a detached word does not retain the string that it was sliced from', async () => {
  const before = await heapBytes()
  const kept: string[] = []
  for (let n = 0; n < 500; n++) {
    const text = new TextDecoder().decode(new Uint8Array(64_000).fill(97 + (n % 26)))
    kept.push(detachString(text.slice(100, 164)))
  }
  expect((await heapBytes()) - before, 'bytes retained by 500 words of 64 letters, sliced from 32 MB').toBeLessThan(
    8_000_000,
  )
  expect(kept[27]).toBe('b'.repeat(64))
})

describe('an encoder with shared buffers', () => {
  test('returns the bytes of each string, which later strings do not overwrite', () => {
    const texts = fc.array(fc.string({ unit: 'grapheme', maxLength: 30 }), { maxLength: 30 })
    return checkProperty(texts, 200, async (all, story) => {
      story.record(`encode ${JSON.stringify(all)}`)
      const encoder = new ChunkedEncoder()
      const encoded = all.map((text) => encoder.encode(text))
      expect(encoded.map((bytes) => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes))).toEqual(all)
    })
  })

  test('accepts a string of any length, even when its buffer is nearly full', () => {
    const encoder = new ChunkedEncoder()
    const texts = [60_000, 1, 30_000, 500_000, 0, 21_000].map((length) => '€'.repeat(length))
    const encoded = texts.map((text) => encoder.encode(text))
    expect(encoded.map((bytes) => new TextDecoder().decode(bytes) === texts.shift())).toEqual(Array(6).fill(true))
  })
})
