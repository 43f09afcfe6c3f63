/** The sources of the releases, taken from the git history, so that tests can compare them with the current code. */
import { execFileSync, spawnSync } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { sharedBuild } from '../harness/shared-builds.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const root = join(import.meta.dirname, '../..')

/** Like `extractRelease` with the pages and their programs, but all tests share the folder, and none may delete it. */
export function sharedRelease(commit: string): string | undefined {
  if (!hasCommit(commit)) return undefined
  return sharedBuild(commit, (folder) => extractInto(folder, commit, ['README.md', 'docs', 'test/*/programs/*']))
}

/**
 * Extracts a release's commands, reference code and `more` paths into a temporary folder that shares the installed
 * packages. Returns `undefined` in a copy of the book that lacks the commit, such as a shallow clone. Under CI, that is
 * an error.
 */
export function extractRelease(commit: string, more: readonly string[] = []): string | undefined {
  if (!hasCommit(commit)) return undefined
  const folder = temporaryFolder('release')
  extractInto(folder, commit, more)
  return folder
}

function hasCommit(commit: string): boolean {
  const { status, error, stderr } = spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root })
  if (status === 0 || process.env.CI === undefined) return status === 0
  throw new Error(`cannot read release ${commit} from git: ${error ?? stderr}`)
}

function extractInto(folder: string, commit: string, more: readonly string[]): void {
  const paths = ['package.json', 'tsconfig.json', 'solutions', 'chapters', ...more]
  const input = execFileSync('git', ['archive', commit, ...paths], { cwd: root, maxBuffer: 2 ** 28 })
  execFileSync('tar', ['-x', '-C', folder], { input })
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction')
}
