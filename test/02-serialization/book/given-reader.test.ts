import { describe, expect, test } from 'vitest'
import { Reader } from '#serialization/reader'
import { input } from '../fixtures/input.ts'

describe('a reader’s range', () => {
  const bytes = input('04 61 62')

  test.each([
    ['ends past the bytes', 0, 4],
    ['ends before it starts', 2, 1],
    ['starts before the bytes', -1, 3],
    ['starts at NaN', Number.NaN, 3],
  ])('is rejected if it %s', (_where, at, end) => {
    expect(() => new Reader(bytes, at, end), `the range ${at} to ${end} is invalid for 3 bytes`).toThrow(RangeError)
  })

  test('may be empty at the end of the bytes', () => {
    expect(new Reader(bytes, 3, 3).remaining, 'an empty range is valid').toBe(0)
  })
})
