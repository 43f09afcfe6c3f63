/** Assigns each test file to the command that runs it. */

/** The tiers of `npm test`, `npm run test:book` and `npm run test:integration`. */
export type Tier = 'fast' | 'book' | 'integration'

const EXERCISE_CHECK = /^test\/\d\d-[^/]+\/\d+\.\d+-/

/** This test is slow, but can't move to an `integration/` folder: a page prints its path. */
const SCENARIOS = 'test/07-key-value-service/scenarios.test.ts'

/** Returns the tier of a test file, given its path from the root. */
export function tierOf(file: string): Tier {
  if (EXERCISE_CHECK.test(file) || file.startsWith('test/smoke/')) return 'fast'
  return file.includes('/integration/') || file === SCENARIOS ? 'integration' : 'book'
}
