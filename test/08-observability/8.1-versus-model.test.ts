/** Edge cases of exercise 8.1, and property tests against a sorted list of the values. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Bucket, boundsThrough, bucketOf, Histogram } from '#observability/histogram'
import { checkProperty, listed } from '../harness/property.ts'
import { boundsShown, histogramOf } from './fixtures/histograms.ts'

const ascending = (values: readonly number[]) => values.toSorted((one, other) => one - other)
const upTo = (count: number) => Array.from({ length: count }, (_, n) => n + 1)

/** The model of a bucket: the nearest bounds on both sides of a value. */
function bucketAround(bounds: readonly number[], value = 0): Bucket {
  return {
    above: bounds.findLast((bound) => bound < value) ?? -Infinity,
    upTo: bounds.find((bound) => bound >= value) ?? Infinity,
  }
}

describe('boundsThrough', () => {
  test('returns a single end unchanged', () => {
    expect(boundsShown([7], 0.5), 'the bounds').toEqual([7])
  })

  test('adds no extra bound if the steps reach an end exactly', () => {
    expect(boundsShown([1, 2, 4], 1), 'each end is exactly 100% above the previous one').toEqual([1, 2, 4])
    expect(boundsShown([1, 16], 1), 'the bounds are 1, 2, 4, 8 and 16').toHaveLength(5)
  })

  test('returns valid bounds for tiny, huge and closely spaced ends', () => {
    const end = fc.tuple(fc.integer({ min: 1, max: 999 }), fc.constantFrom(1e-6, 0.01, 1, 1, 1.0001, 1e6))
    const ends = fc.uniqueArray(
      end.map(([digits, unit]) => Number((digits * unit).toPrecision(8))),
      { minLength: 1, maxLength: 6 },
    )
    return checkProperty(
      fc.tuple(ends, fc.constantFrom(0.02, 0.125, 0.3, 1, 9)),
      100,
      async ([given, error], story) => {
        const ends = ascending(given)
        story.record(`boundsThrough([${listed(ends)}], ${error})`)
        const bounds = boundsThrough([...ends], error)
        expect(listed(ends.filter((end) => !bounds.includes(end))), 'ends that are not exactly a bound').toBe('nothing')
        expect([bounds[0], bounds.at(-1)], 'the first and last bounds must be ends').toEqual([ends[0], ends.at(-1)])
        for (const [n, bound] of bounds.slice(1).entries()) {
          const ratio = bound / (bounds[n] ?? 0)
          if (!(ratio > 1 && ratio < 1 + error + 1e-8)) expect.fail(`the bound ${bound} must not follow ${bounds[n]}`)
        }
        // The tolerance allows one more step where rounding decides whether an end is reached.
        const steps = ends
          .slice(1)
          .map((end, n) => Math.ceil(Math.log(end / (ends[n] ?? 0)) / Math.log1p(error) + 1e-9))
        const enough = steps.reduce((sum, count) => sum + count, 1)
        expect(bounds.length, `${enough} bounds are enough`).toBeLessThanOrEqual(enough)
      },
    )
  })
})

test('bucketOf finds every bucket among 0 to 1,000 bounds, without rounding the value', () => {
  for (const count of [0, 1, 2, 3, 4, 7, 8, 10, 100, 1_000]) {
    const bounds = upTo(count).map((n) => (n - 2) / 10)
    const cases = bounds.flatMap((bound, n) => [[bound - 1e-13, n] as const, [bound, n], [bound + 1e-13, n + 1]])
    for (const [value = 0, expected] of [...cases, [-Infinity, 0], [Infinity, count]]) {
      const found = bucketOf(bounds, value)
      if (found !== expected)
        expect(found, `the bucket of ${value} among ${count} bounds -0.1, 0, 0.1, …`).toBe(expected)
    }
  }
})

test('merge compares every bound exactly, even if a histogram is empty', () => {
  const others = [[0.9, 5, 10], [1, 5.000000001, 10], [1, 5, 11], [1, 510], []]
  for (const bounds of others) {
    for (const [own, other] of [[[3], [3]] as const, [[], [3]], [[3], []]]) {
      const histogram = histogramOf([1, 5, 10], own ?? [])
      const rejected = histogramOf(bounds, other ?? [])
      const before = [Array.from(histogram.counts), histogram.sum]
      expect(() => histogram.merge(rejected), `the bounds 1, 5, 10 and ${listed(bounds)} differ`).toThrow(RangeError)
      expect([Array.from(histogram.counts), histogram.sum], 'a rejected merge must change nothing').toEqual(before)
    }
  }
})

test('quantile is not misled by rounding when a bucket completes the share exactly', () => {
  for (const count of [10, 100]) {
    const histogram = histogramOf(upTo(count), upTo(count))
    for (const rank of upTo(count)) {
      const rule = `${rank} of ${count} values are at most ${rank}. Compare \`found / all\` with the share, ${rank / count}`
      expect(histogram.quantile(rank / count)?.upTo, `\`upTo\` of quantile(${rank / count}). ${rule}`).toBe(rank)
    }
  }
})

test('slowestOf returns undefined for an empty histogram', () => {
  expect(new Histogram([1, 5]).slowestOf(10, 0.5), 'slowestOf(10, 0.5) of an empty histogram').toBeUndefined()
})

test('quantile and slowestOf agree with a sorted list, after any records and merges', () => {
  const bounds = fc.subarray([-5, 0, 0.5, 1, 2, 10, 100])
  const values = fc.array(fc.constantFrom(-7, -5, 0, 0.25, 0.5, 1, 1.5, 9, 10, 50, 1e6), { maxLength: 40, size: 'max' })
  const share = fc.constantFrom(1e-6, 0.001, 0.3, 0.5, 0.9, 0.99, 0.9999, 1)
  const round = fc.record({ values, isMerged: fc.boolean(), share, parts: fc.constantFrom(1, 2, 3, 10, 100, 1_000) })
  return checkProperty(
    fc.tuple(bounds, fc.array(round, { minLength: 1, maxLength: 3 })),
    150,
    async (example, story) => {
      const [bounds, rounds] = example
      story.record(`the bounds are ${listed(bounds)}`)
      const histogram = new Histogram(bounds)
      let all: readonly number[] = []
      for (const { values, isMerged, share, parts } of rounds) {
        story.record(`${isMerged ? 'merge a histogram of' : 'record'} ${listed(values)}`)
        if (isMerged) histogram.merge(histogramOf([...bounds], values))
        else for (const value of values) histogram.observe(value)
        all = ascending([...all, ...values])
        const expected = (parts: number, slack: number) => {
          const value = all.find((_, n) => ((n + 1) / all.length) ** parts >= Math.min(1, share * (1 + slack)))
          return value === undefined ? undefined : bucketAround(bounds, value)
        }
        expect(histogram.quantile(share), `quantile(${share})`).toEqual(expected(1, 0))
        const found = histogram.slowestOf(parts, share)
        const slack = found?.upTo === expected(parts, 1e-9)?.upTo ? 1e-9 : -1e-9 // a root may round either way
        expect(found, `slowestOf(${parts}, ${share})`).toEqual(expected(parts, slack))
        const sum = all.reduce((sum, value) => sum + value, 0)
        expect([histogram.count, histogram.sum], 'the count and the sum').toEqual([all.length, sum])
      }
    },
  )
})
