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

/** Returns a `node_modules` with the packages that a reader of this release has. All tests share it. */
export function packagesOf(commit: string): string {
  const folder = sharedBuild(`packages-${commit}`, (draft) => {
    unpack(draft, commit, ['package.json', 'package-lock.json', '.npmrc', 'chapters/commands/lesson-packages'])
    const own = Object.entries(process.env).filter(([name]) => name !== 'npm_config_allow_scripts') // npm ci rejects it
    const NODE_EXTRA_CA_CERTS = process.env.DOWNLOAD_CA_CERTS ?? process.env.NODE_EXTRA_CA_CERTS // .ci/run renames it
    const env = { ...Object.fromEntries(own), NODE_EXTRA_CA_CERTS }
    const args = ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline']
    execFileSync('npm', args, { cwd: draft, env, stdio: 'pipe' })
  })
  return join(folder, 'node_modules')
}

function hasCommit(commit: string): boolean {
  const { status, error, stderr } = spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root })
  if (status === 0 || process.env.CI === undefined) return status === 0
  throw new Error(`cannot read release ${commit} from git: ${error ?? stderr}`)
}

function extractInto(folder: string, commit: string, more: readonly string[]): void {
  unpack(folder, commit, ['package.json', 'tsconfig.json', 'solutions', 'chapters', ...more])
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction')
}

function unpack(folder: string, commit: string, paths: readonly string[]): void {
  const input = execFileSync('git', ['archive', commit, ...paths], { cwd: root, maxBuffer: 2 ** 28 })
  execFileSync('tar', ['-x', '-C', folder], { input })
}
