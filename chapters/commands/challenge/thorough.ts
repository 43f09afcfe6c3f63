/** `--thorough` tries new seeds on all cores, until one fails or the time is up. */
import { fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { THOROUGH_SEED_MIN } from '#challenges/harness/plan'
import { counted } from '#challenges/harness/workload'
import { root } from '../root.ts'
import { ProgressLine } from './output.ts'

/** One run, as a worker receives it. The worker replies with whether the run passed. */
export interface Job {
  readonly level: number
  readonly seed: number
}

/** Searches the levels in turn, and returns the run that failed, if any did, and a summary of what it has tried. */
export async function searchSeeds(
  name: string,
  path: string,
  levels: readonly number[],
  durationMs: number,
): Promise<{ readonly failed: Job | undefined; readonly summary: string }> {
  const firstSeed = randomInt(THOROUGH_SEED_MIN, 2 ** 31)
  const startMs = performance.now()
  const progress = new ProgressLine()
  const passed = new Map(levels.map((level) => [level, 0]))
  let started = 0
  let failed: Job | undefined
  const nextJob = (): Job | undefined => {
    const share = (performance.now() - startMs) / durationMs
    if (failed !== undefined || (share >= 1 && started >= levels.length)) return undefined
    progress.show(`${counted(started, 'new seed')} tried`, Math.min(1, share))
    return { level: levels[started % levels.length] ?? 1, seed: firstSeed + Math.floor(started++ / levels.length) }
  }
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = fork(join(root, 'chapters/commands/challenge/thorough-worker.ts'), [name, path], {
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      })
      let job: Job | undefined
      worker.on('message', (isPassed) => {
        if (job !== undefined && isPassed) passed.set(job.level, (passed.get(job.level) ?? 0) + 1)
        else failed ??= job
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
  const title = `New seeds, from ${firstSeed} on, for ${Math.round((performance.now() - startMs) / 1_000)} s on ${counted(cores, 'core')}:`
  const lines = [...passed].map(
    ([level, count]) =>
      `    level ${level}: ${count} passed${failed?.level === level ? `, and seed ${failed.seed} failed` : ''}`,
  )
  return { failed, summary: ['', title, ...lines].join('\n') }
}
