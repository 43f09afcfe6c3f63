/** A reader works with a release's own commands, and then runs `npm run update` to get the current commit. */
// @module-tag exhaustive

import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { listBackups } from '../../../chapters/commands/minikv/backups/backups.ts'
import { resume } from '../../../chapters/commands/minikv/backups/resume.ts'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { currentStep } from '../../../chapters/commands/minikv/progress/passes.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { readFacts } from '../../../chapters/commands/progress/facts.ts'
import { standingOf } from '../../../chapters/commands/progress/standing.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { CORE_RELEASES } from '../../released/releases.ts'
import { edit, progressOf, readFolder } from '../core-reader.ts'

const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined, INIT_CWD: undefined }
const run = (cwd: string, program: string, ...args: readonly string[]) =>
  execFileSync(program, args, { cwd, env, encoding: 'utf8', stdio: 'pipe' }).trim()

const beginExercise = (root: string) =>
  appendFileSync(join(root, 'chapters/01-message-passing/channel.ts'), 'export const attempt = 1\n')

/** The update writes into `node_modules/.cache`, so the clone gets a link to each package. */
function cloneOf(commit: string): string {
  const root = temporaryFolder('released-update')
  onTestFinished(() => rmSync(root, { recursive: true }))
  run(root, 'git', 'clone', '--quiet', '--shared', '--no-checkout', book, '.')
  run(root, 'git', 'checkout', '--quiet', '-b', 'reader', commit)
  mkdirSync(join(root, 'node_modules'))
  for (const name of readdirSync(join(book, 'node_modules')).filter((each) => each !== '.cache'))
    symlinkSync(join(book, 'node_modules', name), join(root, 'node_modules', name))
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
    npm('update', head)
    expect(run(root, 'git', 'rev-parse', 'HEAD')).toBe(head)
    expect([currentStep(root).id, progressOf(root), readFolder(root)]).toEqual(['1b.2', 'gggww', second])
    expect(standingOf(readFacts(root)).current).toBe('minikv')
    expect(listBackups(root)).toMatchObject([{ hasOwnCode: false }, { checkpoint: '1b.2', written: ['1b.1'] }])
    expect(npm('minikv', 'resume')).toMatch(/resume minikv\.mine-backup$/)

    edit(root, 'channel.ts', (text) => `${text}void 2\n`)
    openTask(root, findStep('2a.2'))
    expect(progressOf(root)).toBe('gggwwgf')
    resume(root, 'minikv.mine-backup')
    expect([progressOf(root), readFolder(root)]).toEqual(['gggwf', first])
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
    expect(standingOf(readFacts(root)).current).toBe('1.1')
    expect(npm('minikv run ours', 'GET seat\nSET seat 13\n')).toContain('12')
    expect(npm('minikv run', 'GET seat\n')).toContain('12')
    resume(root, 'minikv.mine-backup')
    expect(npm('minikv run', 'GET city\n')).toContain('Paris')
    resume(root, 'minikv.mine-backup-2')
    expect(npm('minikv run', 'GET seat\n')).toContain('12')
  },
)
