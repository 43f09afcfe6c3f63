import { expect, test } from 'vitest'
import { FailureDetector } from '#networking/failure-detector'

test.each([
  [{ intervalMs: 0 }, 'intervalMs'],
  [{ intervalMs: Number.NaN }, 'intervalMs'],
  [{ intervalMs: 100, deviationMsMin: 0 }, 'deviationMsMin'],
  [{ intervalMs: 100, outageMs: Infinity }, 'outageMs'],
  [{ intervalMs: 100, windowSize: 1 }, 'windowSize'],
])('a detector with %j is rejected, with the name of the option', (options, name) => {
  expect(() => new FailureDetector(0, options)).toThrow(name)
})
