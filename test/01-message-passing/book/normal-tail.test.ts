import { expect, test } from 'vitest'
import { negativeLogSurvival } from '#message-passing/normal-tail'

/** Tabulated probabilities that a normal value is more than n standard deviations above the mean. */
const TABLE = [
  [-2, 0.97725],
  [-1, 0.84134],
  [0, 0.5],
  [1, 0.15866],
  [2, 0.02275],
  [3, 0.0013499],
  [4, 3.1671e-5],
  [5, 2.8665e-7],
  [6, 9.8659e-10],
  [10, 7.6199e-24],
] as const

test.each(TABLE)('the tail probability at %d standard deviations matches the table', (deviations, part) => {
  expect(negativeLogSurvival(deviations)).toBeCloseTo(-Math.log10(part), 4)
})

test('a probability that underflows still has a finite logarithm', () => {
  expect(negativeLogSurvival(40), 'e^-800 underflows a double').toBeCloseTo(349.437, 3)
  expect(negativeLogSurvival(1e12)).toBeLessThan(Infinity)
  expect(negativeLogSurvival(-1e12)).toBe(0)
})

test('the tail probability never increases with the distance above the mean', () => {
  let last = 0
  for (let step = -500; step <= 1_500; step++) {
    const next = negativeLogSurvival(step / 100)
    if (next < last) expect.fail(`the tail probability increases at ${step / 100} standard deviations`)
    last = next
  }
})
