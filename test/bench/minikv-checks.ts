/** Times minikv's checks as a reader runs them: the watcher after a save, and the whole command. */
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { startAt } from '../../chapters/commands/minikv/backups/start.ts'
import { type Files, MINE, writeFiles } from '../../chapters/commands/minikv/folder.ts'
import type { Step } from '../../chapters/commands/minikv/steps.ts'
import { programAfter } from '../../chapters/commands/minikv/versions/program.ts'
import type { Measured } from './measure.ts'

/** Node's arguments for `npm run minikv`. */
export const COMMAND = ['chapters/commands/launch.mjs', 'chapters/commands/minikv.ts']
const PARTS = ['package.json', 'tsconfig.json', 'chapters', 'solutions']
/** How long the reader takes between a result and the next save. */
export const TYPING_MS = 3_000
const ARCHIVE_BYTES_MAX = 2 ** 28
/** Linux counts CPU time in these. */
const TICKS_PER_SECOND = 100

/** Returns the seconds from the save that completes a checkpoint until the watcher says that its own checks pass. */
export async function secondsAfterSave(root: string, checkpoint: Step): Promise<number> {
  const copy = copyAt(root, checkpoint)
  return secondsInWatcher(copy, programAfter(root, checkpoint.id)).finally(() => rmSync(copy, { recursive: true }))
}

/** Starts the watcher in a copy of the book, saves `finished` after its first run, and times the pass. */
export async function secondsInWatcher(copy: string, finished: Files): Promise<number> {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined }
  const watcher = spawn(process.execPath, COMMAND, { cwd: copy, env, stdio: ['ignore', 'pipe', 'inherit'] })
  const closed = once(watcher, 'close')
  let savedMs: number | undefined
  try {
    for await (const line of createInterface({ input: watcher.stdout })) {
      if (savedMs !== undefined && line.startsWith('✗')) throw new Error(`our code fails: ${line}`)
      if (savedMs !== undefined && /^(?:The checks of \w+|Step|Checkpoint) \S+ pass/.test(line))
        return (performance.now() - savedMs) / 1_000
      // The reader types as soon as the failure appears, so the save may have to cancel the earlier checks.
      if (savedMs !== undefined || !/^(?:rerun:|Save a file)/.test(line)) continue
      await sleep(TYPING_MS)
      writeFiles(join(copy, MINE), finished)
      savedMs = performance.now()
    }
    throw new Error('the watcher exited without a result')
  } finally {
    watcher.kill()
    await closed
  }
}

/** Returns the seconds that the book in `root` takes to check a step, and all before it, on its own finished program. */
export async function secondsToCheck(root: string, step: string): Promise<Measured> {
  const [startMs, cpuBefore] = [performance.now(), childrenCpuSeconds()]
  await promisify(execFile)(process.execPath, [...COMMAND, 'check', step, 'ours'], { cwd: root })
  const cpu = childrenCpuSeconds() - cpuBefore
  return { figure: (performance.now() - startMs) / 1_000, besides: Number.isNaN(cpu) ? {} : { 'CPU s': cpu } }
}

/** Returns a folder with the commands and the checks of a commit, which lasts until this process exits. */
export function checkOut(root: string, commit: string): string {
  const options = { cwd: root, maxBuffer: ARCHIVE_BYTES_MAX }
  const tar = execFileSync('git', ['archive', '--end-of-options', commit, ...PARTS], options)
  const copy = emptyCopy(root)
  process.once('exit', () => rmSync(copy, { recursive: true }))
  execFileSync('tar', ['-x', '-C', copy], { input: tar })
  return copy
}

/** Returns a temporary copy of the book after `npm run minikv start`. The caller deletes it. */
export function copyAt(root: string, checkpoint: Step): string {
  const copy = emptyCopy(root)
  for (const part of PARTS) cpSync(join(root, part), join(copy, part), { recursive: true })
  startAt(copy, checkpoint)
  return copy
}

function emptyCopy(root: string): string {
  const copy = mkdtempSync(join(tmpdir(), 'minikv-bench-'))
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'), 'junction')
  return copy
}

/** Returns the CPU time of all children that have exited, or `NaN` outside Linux. */
function childrenCpuSeconds(): number {
  if (!existsSync('/proc/self/stat')) return Number.NaN
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ').slice(13, 15) ?? []
  return (Number(user) + Number(system)) / TICKS_PER_SECOND
}
