/**
 * The folders of a reader who writes minikv's core, as each release made them. They come from the git history, so no
 * rename in today's files can reach them.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sharedBuild } from '../harness/shared-builds.ts'
import { extractRelease, sharedRelease } from './checkout.ts'

/** Runs in the release, with its own commands. */
const WALK = `
import { appendFileSync, cpSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { next } from './chapters/commands/minikv/core/next.ts'
import { solve } from './chapters/commands/minikv/core/solve.ts'
import { CHECKPOINTS } from './chapters/commands/minikv/steps.ts'

const START_PATHS = ['./chapters/commands/minikv/backups/start.ts', './chapters/commands/minikv/start.ts']
const { startAt } = await import(START_PATHS.find(existsSync))

const STATE = ['chapters/minikv', '.progress.json']
const keep = (state, id, paths = STATE) => {
  for (const path of paths.filter(existsSync)) cpSync(path, join(process.argv[2], state, id, path), { recursive: true })
}
const ids = process.argv.slice(3)
for (const checkpoint of CHECKPOINTS.filter(({ id }) => ids.includes(id))) {
  for (const path of STATE) rmSync(path, { recursive: true, force: true })
  startAt(process.cwd(), checkpoint)
  keep('started', checkpoint.id)
  await next(process.cwd())
  keep('begun', checkpoint.id)
  if (tasksOf(checkpoint.id).length > 0) solve(process.cwd())
  keep('solved', checkpoint.id)
}
appendFileSync('chapters/minikv/channel.ts', 'void "mine"')
mkdirSync('.data/minikv', { recursive: true })
appendFileSync('.data/minikv/log', 'keys')
startAt(process.cwd(), CHECKPOINTS[0])
keep('left', ids.at(-1), [...STATE, 'chapters/minikv.mine-backup', '.data/minikv'])
`

/**
 * Returns a folder with `started/ID`, `begun/ID` and `solved/ID` for each of `ids`: the reader's part of the book after
 * `start`, `next` and `solve`. In `left/ID`, the reader has added to the last of those programs, stored data, and gone
 * back to the starter. `other-core/` has the release's second set of answers. No test may change these files.
 */
export function releasedReaders(commit: string, ids: readonly string[]): string | undefined {
  if (sharedRelease(commit) === undefined) return undefined
  const selection = createHash('sha256').update(ids.join()).digest('hex')
  return sharedBuild(`readers-${commit}-${selection}`, (folder) => {
    const release = extractRelease(commit, ['docs', 'test/minikv/other-core']) as string // the commit exists, as checked above
    try {
      writeFileSync(join(release, 'walk.ts'), WALK)
      execFileSync(process.execPath, ['--import', 'tsx', 'walk.ts', folder, ...ids], { cwd: release })
      cpSync(join(release, 'test/minikv/other-core'), join(folder, 'other-core'), { recursive: true })
    } finally {
      rmSync(release, { recursive: true })
    }
  })
}
