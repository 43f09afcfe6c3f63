/** Lists what a run of CI does after the fast and book tiers. A job is a test file, or a stage that runs as a whole. */
import { existsSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { filesOfSuite, type Suite } from '../harness/suites.ts'
import { tierOf } from '../harness/tiers.ts'

/** This test needs Firefox and WebKit. */
const OTHER_BROWSERS = 'test/site/other-browsers.test.ts'

/** The stages with exhaustive work, each with the path that selects it. */
const EXHAUSTIVE_STAGES = {
  'planted mistakes': 'test/mutants',
  alternatives: 'test/alternatives',
  'TypeScript 6': 'test/tsconfig.json',
}

/** Returns a suite's jobs. For the exhaustive tests, `paths` selects folders and files. */
export function jobsOfSuite(root: string, suite: Suite, paths: readonly string[] = []): readonly string[] {
  const files = filesOfSuite(root, suite, allTestFiles(root)).filter(
    (file) => suite === 'all' || file !== OTHER_BROWSERS,
  )
  if (suite !== 'exhaustive') {
    const slow = files.filter((file) => ['integration', 'browser'].includes(tierOf(file)))
    return [...slow, 'planted mistakes', 'alternatives', ...(suite === 'all' ? ['TypeScript 6'] : []), 'torture']
  }
  const selected = (paths.length === 0 ? ['test'] : paths).flatMap((path) => {
    if (!existsSync(resolve(root, path)))
      throw new Error(`"${path}" does not exist; give a path from the project's root`)
    const isBelow = (file: string) => !relative(resolve(root, path), join(root, file)).startsWith('..')
    const stages = Object.entries(EXHAUSTIVE_STAGES).flatMap(([stage, place]) => (isBelow(place) ? [stage] : []))
    const jobs = [...files.filter(isBelow), ...stages]
    if (jobs.length === 0) throw new Error(`"${path}" has no exhaustive tests`)
    return jobs
  })
  return [...new Set(selected)]
}

/** Returns the number of test files that the gate doesn't load. */
export function countExhaustiveFiles(root: string): number {
  const files = allTestFiles(root)
  return files.length - filesOfSuite(root, 'gate', files).length
}

function allTestFiles(root: string): readonly string[] {
  return filesBelow(join(root, 'test'), '.test.ts').map((file) => `test/${file}`)
}
