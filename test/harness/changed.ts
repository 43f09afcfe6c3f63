/** Finds the files that differ from a commit, and the tests that they affect, for `npm test -- --changed`. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { filesBelow } from '../../chapters/commands/files.ts'
import { ImportGraph } from './import-graph.ts'

/** A change to one of these files affects every test. */
const GLOBAL_FILES = ['package-lock.json', 'vitest.config.ts']

/** This test reads the whole project, so every change affects it. */
const LINT_TEST = 'test/tooling/lint.test.ts'

/** Returns the changed, new and deleted files, relative to the root. */
export function changedFiles(root: string, revision = 'HEAD'): readonly string[] {
  const git = (...args: readonly string[]) => {
    const output = execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })
    return output.split('\0').filter((path) => path !== '')
  }
  try {
    const changed = git('diff', '--name-only', '--no-renames', '--relative', '-z', revision, '--')
    return [...changed, ...git('ls-files', '--others', '--exclude-standard', '-z')].sort()
  } catch (error) {
    throw new Error(`git can't compare the files with ${revision}`, { cause: error })
  }
}

/** Returns all test files that need no browser, relative to the root. */
export function testFiles(root: string): readonly string[] {
  return filesBelow(join(root, 'test'), '.test.ts')
    .map((file) => `test/${file}`)
    .filter((file) => !file.startsWith('test/site/'))
}

/** Returns the test files that depend on one of the changed files, and the lint test. */
export function testsReachedBy(root: string, changed: readonly string[]): readonly string[] {
  const tests = testFiles(root)
  if (changed.some((file) => GLOBAL_FILES.includes(file))) return tests
  const graph = new ImportGraph(root)
  const present = new Set(changed.filter((file) => existsSync(join(root, file))))
  return tests.filter((test) => test === LINT_TEST || graph.from(test).some((file) => present.has(file)))
}
