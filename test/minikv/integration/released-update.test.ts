/** A reader works with a release's own commands, and then runs `npm run update` to get the current commit. */
// @module-tag exhaustive

import { execFileSync, spawnSync } from 'node:child_process'
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { listBackups } from '../../../chapters/commands/minikv/backups/backups.ts'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { MINE } from '../../../chapters/commands/minikv/folder.ts'
import { currentStep } from '../../../chapters/commands/minikv/progress/passes.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { readFacts, readSnapshot } from '../../../chapters/commands/progress/facts.ts'
import { standingOf } from '../../../chapters/commands/progress/standing.ts'
import { isEdited, readExerciseFiles } from '../../../chapters/commands/progress/work-files.ts'
import { FOLDER_CONFIG, folderConfigFor } from '../../../chapters/commands/self-check/folder-config.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { packagesOf, sharedRelease } from '../../released/checkout.ts'
import { environmentWith, oldNode } from '../../released/old-node.ts'
import { CORE_RELEASES, commitOf } from '../../released/releases.ts'
import { edit, progressOf, readFolder } from '../core-reader.ts'

const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined, INIT_CWD: undefined }
const run = (cwd: string, program: string, ...args: readonly string[]) =>
  execFileSync(program, args, { cwd, env, encoding: 'utf8', stdio: 'pipe' }).trim()

const beginExercise = (root: string) =>
  appendFileSync(join(root, 'chapters/01-message-passing/channel.ts'), 'export const attempt = 1\n')

/** Stands for `npm ci`. The update writes into `node_modules/.cache`, so the clone gets a link to each package. */
function install(root: string, packages: string = join(book, 'node_modules')): void {
  rmSync(join(root, 'node_modules'), { recursive: true, force: true })
  mkdirSync(join(root, 'node_modules'))
  for (const name of readdirSync(packages).filter((each) => each !== '.cache'))
    symlinkSync(join(packages, name), join(root, 'node_modules', name))
}

/** The packages of 0.19.0, the last release for Node 20, also run the releases before it. */
function cloneOf(commit: string): string {
  const root = temporaryFolder('released-update')
  onTestFinished(() => rmSync(root, { recursive: true }))
  run(root, 'git', 'clone', '--quiet', '--shared', '--no-checkout', book, '.')
  run(root, 'git', 'checkout', '--quiet', '-b', 'reader', commit)
  const age = (release: string) => CORE_RELEASES.findIndex((each) => each.commit === release)
  install(root, packagesOf(age(commit) < age(commitOf('0.19.0')) ? commit : commitOf('0.19.0')))
  return root
}

test.for(CORE_RELEASES)(
  'a reader of $version keeps their position, credit and backups',
  { timeout: 600_000 },
  ({ commit }, context) => {
    notOnWindows(context, 'needs a shell to run npm')
    if (sharedRelease(commit) === undefined) context.skip(`the git history lacks release ${commit}`)
    const root = cloneOf(commit)
    const npm = (...args: readonly string[]) => run(root, 'npm', 'run', '--silent', ...args)
    const answer = (id: string) => edit(root, 'channel.ts', () => `${programAfter(book, id).get('channel.ts')}void 1\n`)
    beginExercise(root)
    npm('minikv', 'next', '1b.1')
    answer('1b.1')
    npm('minikv', 'next')
    const first = readFolder(root)
    npm('minikv', 'start', '7a.1') // its backup will have given files that have changed since
    npm('minikv', 'start', '1b.2')
    npm('minikv', 'next')
    answer('1b.2')
    npm('minikv', 'check')
    const second = readFolder(root)

    const head = run(book, 'git', 'rev-parse', 'HEAD')
    const config = { [FOLDER_CONFIG]: folderConfigFor(MINE) }
    npm('update', head)
    install(root)
    expect(run(root, 'git', 'rev-parse', 'HEAD')).toBe(head)
    expect([currentStep(root).id, progressOf(root), readFolder(root)]).toEqual([
      '1b.2',
      'gggww',
      { ...second, ...config },
    ])
    expect(standingOf(readFacts(root)).current).toBe('minikv')
    expect(listBackups(root)).toMatchObject([{ hasOwnCode: false }, { checkpoint: '1b.2', written: ['1b.1'] }])
    expect(npm('minikv', 'resume')).toMatch(/resume minikv\.mine-backup$/)

    edit(root, 'channel.ts', (text) => `${text}void 2\n`)
    openTask(root, findStep('2a.2'))
    expect(progressOf(root)).toBe('gggwwgf')
    resume(root, 'minikv.mine-backup')
    expect([progressOf(root), readFolder(root)]).toEqual(['gggwf', { ...first, ...config }])
  },
)

test.for(CORE_RELEASES)(
  'a reader of $version keeps their keys and their current work',
  { timeout: 600_000 },
  ({ commit }, context) => {
    notOnWindows(context, 'needs a shell to run npm')
    if (sharedRelease(commit) === undefined) context.skip(`the git history lacks release ${commit}`)
    const root = cloneOf(commit)
    const npm = (words: string, input = '') =>
      execFileSync('npm', ['run', '--silent', ...words.split(' ')], {
        cwd: root,
        env,
        input,
        encoding: 'utf8',
        stdio: 'pipe',
      })
    npm('minikv start 3b')
    npm('minikv next') // without a position, a backup of 0.8.0 has no checkpoint, and resuming it counts as going back
    npm('minikv run', 'SET city Paris\n')
    npm('minikv start 3a') // from 0.10.0 on, this moves the key into the backup
    npm('minikv run', 'SET seat 12\n')
    beginExercise(root)

    npm(`update ${run(book, 'git', 'rev-parse', 'HEAD')}`)
    install(root)
    expect(standingOf(readFacts(root)).current).toBe('1.1')
    expect(npm('minikv run ours', 'GET seat\nSET seat 13\n')).toContain('12')
    expect(npm('minikv run', 'GET seat\n')).toContain('12')
    resume(root, 'minikv.mine-backup')
    expect(npm('minikv run', 'GET city\n')).toContain('Paris')
    resume(root, 'minikv.mine-backup-2')
    expect(npm('minikv run', 'GET seat\n')).toContain('12')
  },
)

test.for(['0.19.0', '0.8.0'])(
  'on Node 20, an update from %s names the Node that it needs, and changes nothing',
  { timeout: 600_000 },
  (version, context) => {
    const env = environmentWith(oldNode(context))
    if (sharedRelease(commitOf(version)) === undefined) context.skip(`the git history lacks release ${version}`)
    const root = cloneOf(commitOf(version))
    beginExercise(root)
    const state = () => [run(root, 'git', 'rev-parse', 'HEAD'), run(root, 'git', 'status', '--short', '--ignored')]
    const before = state()
    const args = ['run', '--silent', 'update', run(book, 'git', 'rev-parse', 'HEAD')]
    const { status, stderr } = spawnSync('npm', args, { cwd: root, env, encoding: 'utf8' })
    expect(stderr).toMatch(/^This version of the book needs Node \d+ or later, .* so nothing was changed\.\n$/)
    expect([status, state()]).toEqual([1, before])
  },
)

test('a reader of 0.19.0 gets the install command, and keeps their progress', { timeout: 600_000 }, (context) => {
  notOnWindows(context, 'needs a shell to run npm')
  if (sharedRelease(commitOf('0.19.0')) === undefined) context.skip('the git history lacks release 0.19.0')
  const root = cloneOf(commitOf('0.19.0'))
  const npm = (...args: readonly string[]) => run(root, 'npm', 'run', '--silent', ...args)
  const read = (file: string) => readFileSync(join(root, file), 'utf8')
  const lesson = 'chapters/02-serialization/put-request.ts'
  writeFileSync(join(root, lesson), read('solutions/02-serialization/put-request.ts'))
  npm('check', '2.8')
  npm('minikv', 'start', '7a.1')
  // An editor has saved these stubs. The first has a bigint, and the formatter's latest version would change the others.
  for (const stub of ['02-serialization/varint.ts', '03-networking/lines.ts', '06-resilience/car-park.node.ts'])
    appendFileSync(join(root, 'chapters', stub), '\n')

  npm('update', run(book, 'git', 'rev-parse', 'HEAD'))
  const progress = read('.progress.json')
  for (const words of [['run', 'check', '2.8'], ['start'], ['exec', 'vitest', 'run']])
    expect(() => run(root, 'npm', ...words)).toThrow('npm ci --omit=dev installs the current ones.')
  expect(read('.progress.json')).toBe(progress)

  install(root)
  const edited = readExerciseFiles(root).filter((each) => isEdited(root, each))
  expect(edited.map(({ number }) => number)).toEqual(['2.8'])
  expect(readSnapshot(root).begun).toContainEqual(
    expect.objectContaining({ name: '2.8', change: 'none', outcome: 'passed' }),
  )
  expect(npm('minikv', 'next', '7a.1')).not.toMatch(/edited|saved/)
  npm('check', '2.8')
})
