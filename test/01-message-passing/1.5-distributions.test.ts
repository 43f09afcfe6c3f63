import { describe, expect, test } from 'vitest'
import { exponential, pareto, poisson } from '#message-passing/distributions'
import { Random } from '#message-passing/random'
import {
  type DistributionCase,
  DRAWS,
  drawsOf,
  SEEDS,
  testDistributions,
  testInvalidParameters,
} from './fixtures/distribution-properties.ts'
import { chiSquareShare, distanceRule, distanceShare, hitRule, hitShare } from './fixtures/goodness-of-fit.ts'

/** A generator that always returns the same number, for testing one point of a distribution. */
class FixedRandom extends Random {
  readonly #drawn: number

  constructor(drawn: number) {
    super(0)
    this.#drawn = drawn
  }

  override uniform(): number {
    return this.#drawn
  }
}

/** The smallest and largest numbers that `Random.uniform` can return. */
const EXTREMES = [0, 1 - 2 ** -32]

const distributions: readonly DistributionCase[] = [
  ['exponential with mean 50', () => exponential(50), (x) => 1 - Math.exp(-x / 50), 50, 50],
  ['exponential with mean 0.2', () => exponential(0.2), (x) => 1 - Math.exp(-x / 0.2), 0.2, 0.2],
  ['Pareto from 10 with alpha 5', () => pareto(10, 5), (x) => 1 - (10 / x) ** 5, 12.5, Math.sqrt(500 / 48)],
  ['Pareto from 3 with alpha 1', () => pareto(3, 1), (x) => 1 - 3 / x, Infinity, Infinity],
]

testDistributions(distributions)

describe('inverse transform sampling', () => {
  test('a uniform draw of one half gives the median', () => {
    const middle = new FixedRandom(0.5)
    expect(
      exponential(10)(middle),
      'a sample must be computed from one `random.uniform()` of the given generator, and a draw of 0.5 must give mean · ln 2',
    ).toBeCloseTo(10 * Math.LN2, 9)
    expect(
      pareto(10, 2)(middle),
      'a sample must be computed from one `random.uniform()` of the given generator, and a draw of 0.5 must give least · 2^(1 / alpha)',
    ).toBeCloseTo(10 * Math.SQRT2, 9)
  })

  test.each(EXTREMES)('a uniform draw of %d gives a finite value in range', (drawn) => {
    const random = new FixedRandom(drawn)
    const wait = exponential(10)(random)
    expect(
      Number.isFinite(wait),
      `exponential gave ${wait}: uniform() can return 0 but never 1, so take the logarithm of 1 - uniform()`,
    ).toBe(true)
    expect(wait, 'an exponential sample must not be negative').toBeGreaterThanOrEqual(0)
    const size = pareto(10, 2)(random)
    expect(
      Number.isFinite(size),
      `pareto gave ${size}: uniform() can return 0 but never 1, so compute with 1 - uniform()`,
    ).toBe(true)
    expect(size, 'a Pareto sample must not be below `least`').toBeGreaterThanOrEqual(10)
  })

  test('the exponential distribution is memoryless', () => {
    const waits = drawsOf(exponential(50), 4)
    const left = waits.filter((wait) => wait > 40).map((wait) => wait - 40)
    expect(left.length, 'about 45% of the samples must exceed 40').toBeGreaterThan(1_500)
    const whole = (x: number) => 1 - Math.exp(-x / 50)
    const rule = `the remainder after 40 must have the original distribution: ${distanceRule(left, whole)}`
    expect(distanceShare(left, whole), rule).toBeLessThan(1)
  })

  test('the Pareto distribution is heavy-tailed: one value in 10^alpha exceeds ten times the minimum', () => {
    const far = drawsOf(pareto(1, 1), 5).filter((value) => value > 10).length
    const probability = 0.1
    const rule = hitRule(`${far} of ${DRAWS} values exceeded ten times the minimum`, probability)
    expect(hitShare(far, DRAWS, probability), rule).toBeLessThan(1)
  })
})

describe('event counts', () => {
  test('follow the Poisson distribution', () => {
    const below10 = Array.from({ length: 10 }, (_, count) => poissonProbability(4, count))
    const probabilities = [...below10, below10.reduce((left, probability) => left - probability, 1)]
    for (const seed of SEEDS) {
      const draws = drawsOf(poisson(4), seed)
      const counts = probabilities.map((_, count) => draws.filter((draw) => Math.min(draw, 10) === count).length)
      const seen = `seed ${seed}: the counts 0, 1, 2, … occurred ${counts.join(', ')} times`
      const expected = probabilities.map((probability) => Math.round(probability * DRAWS)).join(', ')
      const rule = `${seen}, but about ${expected} were expected. Chi-square as a multiple of its critical value`
      expect(chiSquareShare(counts, probabilities), rule).toBeLessThan(1)
    }
  })

  test('a mean far below 1 almost always gives 0', () => {
    const some = drawsOf(poisson(0.001), 6).filter((count) => count > 0).length
    expect(some, `${some} of ${DRAWS} intervals had an event; about 5 were expected`).toBeLessThan(40)
  })
})

test('samples come only from the given `Random`, so the same seed gives the same samples', () => {
  for (const [name, make] of distributions) {
    expect(drawsOf(make(), 9), `${name}: the second run differs`).toEqual(drawsOf(make(), 9))
    expect(drawsOf(make(), 9), `${name}: the seed makes no difference`).not.toEqual(drawsOf(make(), 10))
  }
})

testInvalidParameters([
  ['a mean of 0', () => exponential(0), '0'],
  ['a negative mean', () => exponential(-3), '-3'],
  ['a mean of NaN', () => exponential(Number.NaN), 'NaN'],
  ['an infinite mean', () => exponential(Infinity), 'Infinity'],
  ['a minimum of 0', () => pareto(0, 1), '0'],
  ['a negative alpha', () => pareto(1, -2), '-2'],
  ['an alpha of NaN', () => pareto(1, Number.NaN), 'NaN'],
])

function poissonProbability(mean: number, count: number): number {
  let probability = Math.exp(-mean)
  for (let n = 1; n <= count; n++) probability *= mean / n
  return probability
}
