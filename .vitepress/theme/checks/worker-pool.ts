/**
 * Downloads an exercise's checks once, and keeps a worker ready for the next run. The worker starts early, and loads
 * everything except the final texts while the reader types.
 */
import type { Checked } from '../../../chapters/commands/exercise-runner/failure.ts'
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import { namesIn } from './check-assets.ts'
import { Downloads } from './downloads.ts'
import type { Preparation, Texts } from './messages.ts'
import { WorkerRun } from './worker-run.ts'

/** A worker that is being prepared for a run. */
interface PreparedWorker {
  /** Identifies the preparation: the exercise, and the modules that the reader's files import. */
  readonly key: string
  readonly opened: Promise<{ readonly worker: Worker; readonly exercise: Checked }>
}

export class WorkerPool {
  readonly #downloads = new Downloads()
  #next: PreparedWorker | undefined

  /** Prepares a worker, so that the next run of these checks starts immediately. */
  prepare(exercise: string, mine: Texts): void {
    const key = [exercise, ...namesIn(mine)].join(' ')
    if (this.#next?.key === key) return
    this.#next?.opened.then(({ worker }) => worker.terminate()).catch(() => {})
    const prepared: PreparedWorker = { key, opened: this.#open(exercise, mine) }
    this.#next = prepared
    prepared.opened.catch(() => {
      if (this.#next === prepared) this.#next = undefined // the next call retries
    })
  }

  async check(exercise: string, mine: Texts, signal?: AbortSignal): Promise<CheckReport> {
    signal?.throwIfAborted()
    this.prepare(exercise, mine)
    const prepared = this.#next
    this.#next = undefined
    if (prepared === undefined) throw new Error('no worker was prepared')
    const { worker, exercise: checked } = await prepared.opened
    if (signal?.aborted) worker.terminate()
    signal?.throwIfAborted()
    return new WorkerRun(checked, worker).on(mine, signal).finally(() => {
      if (this.#next === undefined) this.prepare(exercise, mine)
    })
  }

  async #open(exercise: string, mine: Texts): Promise<{ readonly worker: Worker; readonly exercise: Checked }> {
    const worker = openWorker() // its script downloads in parallel with the checks
    try {
      const { material, packs } = await this.#downloads.checks(exercise, mine)
      worker.postMessage({ material, packs, mine } satisfies Preparation)
      return { worker, exercise: material.exercise }
    } catch (error) {
      worker.terminate()
      throw error
    }
  }
}

function openWorker(): Worker {
  return new Worker(new URL('./checks.worker.ts', import.meta.url), { type: 'module' })
}
