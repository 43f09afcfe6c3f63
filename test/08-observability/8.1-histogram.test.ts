import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { bucketOf, Histogram } from '#observability/histogram'
import { expectCalls, show, showOnFailure } from '../harness/input.ts'
import { checkProperty, listed } from '../harness/property.ts'
import { boundsShown, histogramOf } from './fixtures/histograms.ts'

const countsOf = (histogram: Histogram) => Array.from(histogram.counts)

describe('boundsThrough', () => {
  const ends = [0.01, 1, 5, 10, 50, 100, 500, 1_000, 5_000]

  test('returns ascending bounds that include every end exactly', () => {
    const bounds = boundsShown(ends, 1 / 8)
    const rule = 'A query for "at most 5" needs the bound 5, not 5.000000000000001'
    for (const end of ends) expect(bounds.includes(end), `${end} is missing. ${rule}`).toBe(true)
    expect([bounds[0], bounds.at(-1)], 'the first and last bounds must be ends').toEqual([0.01, 5_000])
    expect(bounds, 'the bounds must be strictly ascending').toEqual(
      [...new Set(bounds)].sort((one, other) => one - other),
    )
  })

  test('never places two bounds further apart than the relative error', () => {
    for (const error of [1 / 8, 0.5, 1]) {
      const bounds = boundsShown(ends, error)
      for (const [n, bound] of bounds.entries()) {
        const before = bounds[n - 1] ?? bound
        const seen = `${bound} is ${((bound / before - 1) * 100).toFixed(1)}% above the previous bound, ${before}`
        expect(bound / before, `${seen}. An error of ${error} allows at most ${100 * error}%`).toBeLessThan(
          1 + error + 1e-9,
        )
      }
    }
  })

  test('uses as few bounds as the error allows', () => {
    const rule = 'Every extra bound must be exported and stored'
    expect(boundsShown([1, 2, 10], 1), `the bounds are 1, 2, two more, and 10. ${rule}`).toHaveLength(5)
    expect(
      boundsShown([1, 5], 1 / 8),
      `1.125 ** 13 is 4.6 and 1.125 ** 14 is 5.2, so 14 steps are needed. ${rule}`,
    ).toHaveLength(15)
    expect(boundsShown([3, 4], 0.5), '4 is only 33% above 3, so no bound is needed between them').toEqual([3, 4])
  })
})

describe('bucketOf', () => {
  test('puts a value in the bucket that ends at the next bound', () => {
    expectCalls('bucketOf', bucketOf, [
      [[[1, 5], 0], 0],
      [[[1, 5], 0.5], 0],
      [[[1, 5], 1.1], 1],
      [[[1, 5], 4.9], 1],
      [[[1, 5], 5.1], 2],
      [[[1, 5], 1_000], 2],
    ])
  })

  test('puts a value that equals a bound in the bucket that ends there', () => {
    const rule = 'upper bounds are inclusive, like the `le` label in Prometheus'
    expectCalls('bucketOf', bucketOf, [
      [[[1, 5], 1], 0, rule],
      [[[1, 5], 5], 1, rule],
    ])
  })
})

describe('merge', () => {
  test('gives the same result as recording all values in one histogram', () =>
    checkProperty(
      fc.array(fc.array(fc.integer({ min: 0, max: 20 })), { minLength: 1, maxLength: 4 }),
      100,
      async (all, story) => {
        for (const [n, values] of all.entries()) story.record(`server ${n + 1} records ${listed(values)}`)
        const merged = new Histogram([1, 5, 10])
        for (const values of all) merged.merge(histogramOf([1, 5, 10], values))
        const whole = histogramOf([1, 5, 10], all.flat())
        expect(countsOf(merged), 'the counts up to 1, up to 5, up to 10, and above 10').toEqual(countsOf(whole))
        expect(merged.sum, 'the sum of all values').toBe(whole.sum)
      },
    ))

  test('does not modify the other histogram', () => {
    const [one, other] = [histogramOf([1, 5], [3]), histogramOf([1, 5], [4])]
    one.merge(other)
    one.observe(4)
    expect(countsOf(other), 'the counts of this histogram, after another has merged it and then recorded 4').toEqual([
      0, 1, 0,
    ])
  })

  test('rejects a histogram with different bounds', () => {
    const histogram = histogramOf([1, 5], [3])
    for (const bounds of [[1, 10], [1], [1, 5, 10]]) {
      const other = histogramOf(bounds, [3])
      const rule = `the bounds ${bounds.join(', ')} differ from 1, 5, so the counts cannot be added`
      expect(() => histogram.merge(other), rule).toThrow(RangeError)
    }
    expect(
      countsOf(histogram),
      'the counts of a histogram with the bounds 1 and 5 and the value 3 (a rejected merge must change nothing)',
    ).toEqual([0, 1, 0])
  })
})

describe('quantile', () => {
  test('returns a bucket, not an interpolated value', () => {
    const histogram = histogramOf([1, 5, 10], [0.5, 2, 3, 7])
    expect(histogram.quantile(0.5), 'quantile(0.5) (the second of four values is 2)').toEqual({ above: 1, upTo: 5 })
    expect(histogram.quantile(0.99), 'quantile(0.99) (the last of four values is 7)').toEqual({ above: 5, upTo: 10 })
    expect(histogram.quantile(0.25), 'quantile(0.25) (the first bucket has no lower bound)').toEqual({
      above: -Infinity,
      upTo: 1,
    })
    expect(histogramOf([1], [2]).quantile(0.5), 'quantile(0.5) (the last bucket has no upper bound)').toEqual({
      above: 1,
      upTo: Infinity,
    })
  })

  test('never returns an empty bucket', () => {
    const histogram = histogramOf([1, 5, 10, 50], [3, 20])
    expect(histogram.quantile(0.001), 'quantile(0.001) (the smallest value is 3)').toEqual({ above: 1, upTo: 5 })
    expect(histogram.quantile(0.51), 'quantile(0.51) (the next value after 3 is 20)').toEqual({ above: 10, upTo: 50 })
  })

  test('returns undefined for an empty histogram', () => {
    expect(
      new Histogram([1, 5]).quantile(0.99),
      'quantile(0.99) (an empty histogram has no percentiles)',
    ).toBeUndefined()
  })

  test('returns the bucket of the value that sorting would find', () =>
    checkProperty(
      fc.tuple(fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1 }), fc.integer({ min: 1, max: 64 })),
      200,
      async ([values, of64], story) => {
        story.record(`with the bounds 1, 2, 5, 10, 20, 50 and 100, record ${listed(values)}`)
        story.record(`call quantile(${of64} / 64)`)
        const exact = values.toSorted((one, other) => one - other)[Math.ceil((values.length * of64) / 64) - 1] ?? 0
        const found = histogramOf([1, 2, 5, 10, 20, 50, 100], values).quantile(of64 / 64)
        const seen = `the exact value is ${exact}, but the result is ${show(found)}`
        expect(found !== undefined && exact > found.above && exact <= found.upTo, seen).toBe(true)
      },
    ))
})

describe('slowestOf', () => {
  /** Returns a histogram of 99 responses within 5 ms and one slow response. */
  const oneSlow = () => {
    const histogram = histogramOf([5, 1_000], [...Array(99).fill(3), 900])
    showOnFailure(() => 'Input: a histogram with the bounds 5 and 1000, with 99 values of 3 and one of 900')
    return histogram
  }
  const FAST = { above: -Infinity, upTo: 5 }
  const SLOW = { above: 5, upTo: 1_000 }

  test('treats a page as being as slow as its slowest part', () => {
    const histogram = oneSlow()
    expect(histogram.slowestOf(1, 0.5), 'slowestOf(1, 0.5) (with one part, the result equals `quantile`)').toEqual(FAST)
    expect(histogram.slowestOf(10, 0.5), 'slowestOf(10, 0.5) (90% of pages with 10 parts have no slow part)').toEqual(
      FAST,
    )
    expect(histogram.slowestOf(100, 0.5), 'slowestOf(100, 0.5) (63% of pages with 100 parts have a slow part)').toEqual(
      SLOW,
    )
    expect(
      histogram.slowestOf(100, 0.3),
      'slowestOf(100, 0.3) (37% of pages with 100 parts have no slow part)',
    ).toEqual(FAST)
  })

  test('finds that pages are slow more often than their parts', () => {
    const histogram = oneSlow()
    expect(histogram.slowestOf(1, 0.98), 'slowestOf(1, 0.98) (only 1% of responses are slow)').toEqual(FAST)
    expect(histogram.slowestOf(3, 0.98), 'slowestOf(3, 0.98) (3% of pages with three parts are slow)').toEqual(SLOW)
  })
})
