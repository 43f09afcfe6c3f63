/** Divides the tests into the gate and the exhaustive tests, so that neither loads a file that only the other needs. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const SUITES = ['gate', 'exhaustive', 'all'] as const

export type Suite = (typeof SUITES)[number]

const WHOLE_FILE = /(?:\/\/|\*)\s*@module-tag\s+exhaustive\b/
const SOME_TESTS = /\btags:.*['"]exhaustive['"]/
const RELATIVE_IMPORT = /(?<=\bfrom ')\.[^']+\.ts(?=')/g

export function parseSuite(text: string): Suite {
  const suite = SUITES.find((each) => each === text)
  if (suite === undefined) throw new RangeError(`the suite must be one of ${SUITES.join(', ')}, but is "${text}"`)
  return suite
}

/** Returns the flags with which Vitest skips the tests outside the suite. */
export function flagsOf(suite: Suite): readonly string[] {
  return suite === 'all' ? [] : [`--tagsFilter=${suite === 'gate' ? '!' : ''}exhaustive`]
}

export function isInSuite(suite: Suite, tags: readonly string[] = []): boolean {
  return suite === 'all' || tags.includes('exhaustive') === (suite === 'exhaustive')
}

/** Returns the items of a suite. The gate has the first item of each group, and the others are exhaustive. */
export function itemsOfSuite<T>(suite: Suite, items: readonly T[], groupOf: (item: T) => unknown): readonly T[] {
  const groups = items.map(groupOf)
  return items.filter((_, index) => isInSuite(suite, groups.indexOf(groups[index]) === index ? [] : ['exhaustive']))
}

/** Returns those of the test files that may have a test of the suite. Paths are relative to the root. */
export function filesOfSuite(root: string, suite: Suite, files: readonly string[]): readonly string[] {
  return files.filter((file) => {
    if (WHOLE_FILE.test(readFileSync(join(root, file), 'utf8'))) return suite !== 'gate'
    return suite !== 'exhaustive' || usesTag(join(root, 'test'), join(root, file))
  })
}

/** Whether the file, or a helper in `folder` that it imports, tags a test. */
function usesTag(folder: string, file: string, seen = new Set<string>()): boolean {
  if (seen.has(file) || !file.startsWith(folder) || !existsSync(file)) return false
  seen.add(file)
  const text = readFileSync(file, 'utf8')
  const imports = text.match(RELATIVE_IMPORT) ?? []
  return SOME_TESTS.test(text) || imports.some((path) => usesTag(folder, join(dirname(file), path), seen))
}
