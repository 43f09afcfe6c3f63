import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { unzigzag, writeVarint64, zigzag } from '#serialization/varint'
import { checkProperty } from '../harness/property.ts'

/** The first five pairs are from the table in the Protocol Buffers documentation. */
const folds: readonly (readonly [bigint, bigint])[] = [
  [0n, 0n],
  [-1n, 1n],
  [1n, 2n],
  [-2n, 3n],
  [2_147_483_647n, 4_294_967_294n],
  [-2_147_483_648n, 4_294_967_295n],
  [2n ** 63n - 1n, 2n ** 64n - 2n],
  [-(2n ** 63n), 2n ** 64n - 1n],
]

/** Generates signed 64-bit integers, with small magnitudes as likely as large ones. */
const signed = fc
  .tuple(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), fc.integer({ min: 1, max: 64 }))
  .map(([bits, count]) => BigInt.asIntN(count, bits))

describe('zigzag', () => {
  test.each(folds)('maps %s to %s', (value, folded) => {
    expect(zigzag(value), 'zigzag must map n to 2n if n is not negative, and otherwise to -2n - 1').toBe(folded)
  })

  test.each(folds)('unzigzag recovers %s from %s', (value, folded) => {
    expect(unzigzag(folded), 'unzigzag must map an even n to n / 2, and an odd n to -(n + 1) / 2').toBe(value)
  })

  test.each([2n ** 63n, -(2n ** 63n) - 1n])('rejects %s with an error that names it', (value) => {
    const fold = () => zigzag(value)
    expect(fold, `${value} is not a signed 64-bit integer, so throw a RangeError`).toThrow(RangeError)
    expect(fold, 'the error must include the rejected number').toThrow(String(value))
  })

  test('keeps small magnitudes short, whatever their sign', () => {
    for (const [value, length] of [
      [-1n, 1],
      [1n, 1],
      [-64n, 1],
      [63n, 1],
      [-65n, 2],
      [64n, 2],
    ] as const) {
      const folded = zigzag(value)
      const rule = `zigzag(${value}n) is ${folded}n, and only -64 to 63 fit in one byte. Its length as a varint`
      expect(writeVarint64(new Uint8Array(16), 0, folded), rule).toBe(length)
    }
  })

  test('unzigzag inverts zigzag for any number', () =>
    checkProperty(signed, 500, async (value, story) => {
      const folded = zigzag(value)
      story.record(`zigzag(${value}) returns ${folded}`)
      const unfolded = unzigzag(folded)
      story.record(`unzigzag(${folded}) returns ${unfolded}`)
      expect(unfolded, 'the round trip must return the original number').toBe(value)
    }))

  test('preserves the order of magnitudes', () =>
    checkProperty(fc.tuple(signed, signed), 500, async ([a, b], story) => {
      const [foldedA, foldedB] = [zigzag(a), zigzag(b)]
      story.record(`zigzag(${a}) returns ${foldedA}, and zigzag(${b}) returns ${foldedB}`)
      const distance = (value: bigint) => (value < 0n ? -value : value)
      if (distance(a) < distance(b))
        expect(foldedA, 'the number closer to 0 must map to the smaller result').toBeLessThan(foldedB)
      expect(foldedA >= 0n && foldedA < 2n ** 64n, 'the result must be an unsigned 64-bit integer').toBe(true)
    }))
})
