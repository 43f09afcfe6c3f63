/** Runs the levels' searches on a second core, while the command runs their seeds. */
import { availableParallelism } from 'node:os'
import type { LevelResult } from '#challenges/harness/level'
import { type Job, type Solution, startWorker } from './thorough.ts'

/** The searches of one command. */
export interface BackgroundSearch {
  /** By level. A result is undefined if the search or the process failed, so that the command repeats and explains it. */
  readonly results: ReadonlyMap<number, Promise<LevelResult | undefined>>
  stop(): void
}

/** Starts the searches of these levels, one after another. On a single core, it starts none. */
export function searchInBackground(solution: Solution, levels: readonly number[]): BackgroundSearch {
  if (levels.length === 0 || availableParallelism() < 2) return { results: new Map(), stop: () => {} }
  const worker = startWorker(solution, 'ignore')
  const ended = new Promise<false>((resolve) =>
    worker.on('error', () => resolve(false)).on('exit', () => resolve(false)),
  )
  const nextReply = (): Promise<LevelResult | false> =>
    Promise.race([new Promise<LevelResult | false>((resolve) => worker.once('message', resolve)), ended])
  const results = new Map<number, Promise<LevelResult | undefined>>()
  let previous: Promise<unknown> = nextReply() // says that the worker is ready
  for (const level of levels) {
    const result = previous.then(async () => {
      worker.send({ level, search: 1 } satisfies Job)
      return (await nextReply()) || undefined
    })
    results.set(level, result)
    previous = result
  }
  return { results, stop: () => void worker.kill() }
}
