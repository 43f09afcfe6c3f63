/** Finds the files that differ from a commit, and the tests that they affect, for `npm test -- --changed`. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { filesBelow } from '../../chapters/commands/files.ts'
import { ImportGraph } from './import-graph.ts'

/** A change to one of these files affects every test. */
const GLOBAL_FILES = ['package.json', 'package-lock.json', 'tsconfig.json', 'vitest.config.ts']

/** Vitest loads these files, and what they import, before every test. */
const SETUP_FILES = ['random-cases.ts', 'replays.ts', 'sequencer.ts', 'settings.ts'].map(
  (name) => `chapters/commands/exercise-runner/${name}`,
)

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

/**
 * Returns the test files that depend on one of the changed files, and the lint test. A test also depends on everything
 * in the folders that it reads. A `graph` that you pass must know which of the changed files were deleted.
 */
export function testsReachedBy(
  root: string,
  changed: readonly string[],
  graph = new ImportGraph(
    root,
    changed.filter((file) => !existsSync(join(root, file))),
  ),
): readonly string[] {
  const tests = testFiles(root)
  const global = [...GLOBAL_FILES, ...SETUP_FILES.flatMap((file) => graph.from(file))]
  if (changed.some((file) => global.includes(file))) return tests
  const readsChange = (file: string) =>
    changed.includes(file) ||
    graph.foldersReadBy(file).some((folder) => changed.some((each) => each.startsWith(folder)))
  const affected = new Set([...new Set(tests.flatMap((test) => graph.from(test)))].filter(readsChange))
  return tests.filter((test) => test === LINT_TEST || graph.from(test).some((file) => affected.has(file)))
}
