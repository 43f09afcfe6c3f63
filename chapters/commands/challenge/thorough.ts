/** `--thorough` tries new seeds and searches on all cores, until one fails or the time is up. */

import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { THOROUGH_SEED_MIN } from '#challenges/harness/plan'
import { counted } from '#challenges/harness/workload'
import { awakeNowMs } from '#sim/awake-time.node'
import { root } from '../files/root.ts'
import { ProgressLine } from './output.ts'

/** The code that a command has loaded. It is a worker's first message. */
export interface Solution {
  /** The challenge's name. */
  readonly name: string
  readonly path: string
  /** The texts of that file and of its imports, by absolute path. */
  readonly texts: Record<string, string>
}

/** Starts a process that runs jobs on the solution. Its first reply says that it is ready. */
export function startWorker(solution: Solution, stderr: 'inherit' | 'ignore'): ChildProcess {
  const worker = fork(join(root, 'chapters/commands/challenge/thorough-worker.ts'), {
    stdio: ['ignore', 'ignore', stderr, 'ipc'],
  })
  worker.send(solution)
  return worker
}

/** One seed or one search, as a worker receives it. The worker replies with the result if it passed, or with false. */
export type Job = { readonly level: number } & (
  | { readonly seed: number; readonly search?: undefined }
  | { readonly search: number; readonly seed?: undefined }
)

/**
 * Takes the levels in turn, and returns the job that failed, if any did, and a summary of what it has tried. The
 * `searched` levels also get searches, which together take as much time as the seeds.
 */
export async function searchSeeds(
  solution: Solution,
  { levels, searched }: Readonly<Record<'levels' | 'searched', readonly number[]>>,
  durationMs: number,
): Promise<{ readonly failed: Job | undefined; readonly summary: string }> {
  const firstSeed = randomInt(THOROUGH_SEED_MIN, 2 ** 31)
  const startMs = awakeNowMs()
  const progress = new ProgressLine()
  const passed = new Map(levels.map((level) => [level, { seeds: 0, searches: 0 }]))
  const started = { seeds: 0, searches: 0 }
  const spentMs = { seeds: 0, searches: 0 }
  let failed: Job | undefined
  const nextJob = (): Job | undefined => {
    const share = (awakeNowMs() - startMs) / durationMs
    if (failed !== undefined || (share >= 1 && started.seeds >= levels.length)) return undefined
    progress.show(`${counted(started.seeds, 'new seed')} tried`, Math.min(1, share))
    const isSearch = searched.length > 0 && started.seeds >= levels.length && spentMs.searches < spentMs.seeds
    const [list, index] = isSearch ? [searched, started.searches++] : [levels, started.seeds++]
    const [level = 1, number] = [list[index % list.length], firstSeed + Math.floor(index / list.length)]
    return isSearch ? { level, search: number } : { level, seed: number }
  }
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = startWorker(solution, 'inherit')
      let job: Job | undefined
      let sentMs = 0
      worker.on('message', (isPassed) => {
        const kind = job?.search === undefined ? 'seeds' : 'searches'
        const counts = job && passed.get(job.level)
        if (counts !== undefined) spentMs[kind] += awakeNowMs() - sentMs
        if (counts !== undefined && isPassed) counts[kind] += 1
        else failed ??= job
        sentMs = awakeNowMs()
        job = nextJob()
        if (job === undefined) worker.disconnect()
        else worker.send(job)
      })
      worker.on('error', reject)
      worker.on('exit', (code, signal) => {
        if (code === 1 && job !== undefined)
          failed ??= job // an endless loop, which the repetition will report
        else if (code !== 0) reject(new Error(`a worker of --thorough ended with ${signal ?? `exit code ${code}`}`))
        resolve()
      })
    })
  const cores = availableParallelism()
  await Promise.all(Array.from({ length: cores }, work))
  progress.clear()
  const title = `New seeds, from ${firstSeed} on, for ${Math.round((awakeNowMs() - startMs) / 1_000)} s on ${counted(cores, 'core')}:`
  const lines = [...passed].map(([level, { seeds, searches }]) => {
    const counts = searched.includes(level)
      ? `${counted(seeds, 'seed')} and ${searches} search${searches === 1 ? '' : 'es'}`
      : seeds
    const job = failed?.search === undefined ? `seed ${failed?.seed}` : `search ${failed.search}`
    return `    level ${level}: ${counts} passed${failed?.level === level ? `, and ${job} failed` : ''}`
  })
  return { failed, summary: ['', title, ...lines].join('\n') }
}
