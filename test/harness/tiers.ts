/** A test file's folder decides which command runs it. */

/** The tests of `npm test`, of `npm run test:book`, of `npm run test:integration`, and the browser tests. */
export type Tier = 'fast' | 'book' | 'integration' | 'browser'

/** Returns the tier of a test file, given its path from the root. */
export function tierOf(file: string): Tier {
  if (file.startsWith('test/site/')) return 'browser'
  if (file.includes('/integration/')) return 'integration'
  return /^test\/(?:tooling|figures|challenges)\/|\/book\//.test(file) ? 'book' : 'fast'
}
