import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { type Backoff, decorrelatedJitter, equalJitter, exponential, fullJitter } from '#resilience/backoff'
import { show, showOnFailure } from '../harness/input.ts'

const LIMITS = { baseMs: 50, capMs: 2_000 }

/** Draws `count` delays for the same failure history, and returns them in ascending order. */
function draws(backoff: Backoff, { failures = 3, lastMs = 100, count = 1_000 } = {}): number[] {
  showOnFailure(
    () => `Input: ${count} draws of ${backoff.name}(${show(LIMITS)}, ${show({ failures, lastMs })}, random)`,
  )
  const random = new Random(7)
  const waits = Array.from({ length: count }, () => backoff(LIMITS, { failures, lastMs }, random))
  return waits.toSorted((a, b) => a - b)
}

test('the delay doubles with each failure and never exceeds the cap', () => {
  const waits = [1, 2, 3, 4, 5, 6, 7, 8].map((failures) => exponential(LIMITS, { failures }))
  expect(
    waits,
    'the delay must be baseMs (50) after the first failure, and double with each further one, up to capMs (2,000)',
  ).toEqual([50, 100, 200, 400, 800, 1_600, 2_000, 2_000])
})

test.each([
  ['exponential', exponential],
  ['full jitter', fullJitter],
  ['equal jitter', equalJitter],
  ['decorrelated jitter', decorrelatedJitter],
])('%s: the delay stays between 0 and the cap after any number of failures', (_, backoff: Backoff) => {
  const random = new Random(7)
  let lastMs = LIMITS.baseMs
  for (let failures = 1; failures <= 10_000; failures++) {
    lastMs = backoff(LIMITS, { failures, lastMs }, random)
    if (!(lastMs >= 0 && lastMs <= LIMITS.capMs))
      expect.fail(
        `every delay must be between 0 and capMs, but it is ${lastMs} ms after ${failures} failures. Note that a bit shift overflows at 32 bits, and ** does not`,
      )
  }
})

describe('jitter', () => {
  /** The exponential delay before it reaches the cap, and long afterwards. */
  const DELAYS = [
    { failures: 3, delayMs: 200 },
    { failures: 12, delayMs: LIMITS.capMs },
  ]

  test('full jitter is uniform between 0 and the exponential delay', () => {
    for (const { failures, delayMs } of DELAYS) {
      const waits = draws(fullJitter, { failures })
      const rule = `full jitter must be uniform between 0 and the exponential delay, which is ${delayMs} ms here`
      expect(waits.at(-1), `${rule} (the longest delay)`).toBeLessThanOrEqual(delayMs)
      expect(waits[100], `${rule} (a tenth of the delays should be below ${0.1 * delayMs} ms)`).toBeLessThan(
        0.15 * delayMs,
      )
      expect(waits[900], `${rule} (a tenth of the delays should be above ${0.9 * delayMs} ms)`).toBeGreaterThan(
        0.85 * delayMs,
      )
    }
  })

  test('equal jitter is at least half of the exponential delay', () => {
    for (const { failures, delayMs } of DELAYS) {
      const waits = draws(equalJitter, { failures })
      const halfMs = delayMs / 2
      const rule = `equal jitter must be uniform between half of the exponential delay and all of it, which is ${delayMs} ms here`
      expect(waits[0], `${rule} (the shortest delay)`).toBeGreaterThanOrEqual(halfMs)
      expect(waits.at(-1), `${rule} (the longest delay)`).toBeLessThanOrEqual(delayMs)
      expect(waits[100], `${rule} (a tenth of the delays should be below ${halfMs + 0.1 * halfMs} ms)`).toBeLessThan(
        halfMs + 0.15 * halfMs,
      )
      expect(waits[900], `${rule} (a tenth of the delays should be above ${halfMs + 0.9 * halfMs} ms)`).toBeGreaterThan(
        halfMs + 0.85 * halfMs,
      )
    }
  })

  test('decorrelated jitter is between the base and three times the previous delay', () => {
    const waits = draws(decorrelatedJitter, { lastMs: 100 })
    expect(
      waits[0],
      'decorrelated jitter must be uniform between baseMs and three times the previous delay (the base is 50 ms)',
    ).toBeGreaterThanOrEqual(50)
    expect(
      waits.at(-1),
      'decorrelated jitter must be uniform between baseMs and three times the previous delay (the previous delay was 100 ms)',
    ).toBeLessThanOrEqual(300)
    expect(
      waits[100],
      'decorrelated jitter must be uniform between baseMs and three times the previous delay (a tenth of the delays should be below 75 ms)',
    ).toBeLessThan(90)
    expect(
      waits[900],
      'decorrelated jitter must be uniform between baseMs and three times the previous delay (a tenth of the delays should be above 275 ms)',
    ).toBeGreaterThan(260)
  })
})
