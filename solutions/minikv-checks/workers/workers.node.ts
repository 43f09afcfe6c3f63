/** The worker processes that run the checks, and the temporary folder that they use. */
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { WORKER_FILE, writeWorkers } from '#minikv-checks/workers/bundle.node'
import type { Listed } from '#minikv-checks/workers/messages'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'

const WORKERS_MAX = 4

/**
 * They start at once. A worker runs the checks about twice as fast once V8 has optimized the simulator, so a watcher
 * keeps its workers from one save to the next. The owner must call `end`.
 */
export class Workers {
  readonly scratch: string = realpathSync(mkdtempSync(join(tmpdir(), 'minikv-')))
  /** It is complete once `ready` has resolved. */
  readonly processes: WorkerProcess[] = []
  readonly #count: number
  #started: Promise<readonly Listed[]>
  #hasEnded = false

  constructor(count: number = Math.min(WORKERS_MAX, availableParallelism())) {
    this.#count = count
    this.#started = this.#start()
    this.#started.catch(() => {}) // `ready` tries again, and reports the error
  }

  /** Replaces the workers that have ended, and resolves with all checks of all steps once every worker has started. */
  ready(): Promise<readonly Listed[]> {
    const start = () => this.#start()
    this.#started = this.#started.then(start, start)
    return this.#started
  }

  /** Cancels the jobs in progress. */
  async cancel(): Promise<void> {
    await Promise.all(this.processes.map((worker) => worker.cancel()))
  }

  /** Kills the processes, and deletes the folder. It may be called more than once. */
  async end(): Promise<void> {
    await this.kill()
    await this.#started.catch(() => {})
    rmSync(this.scratch, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Kills the processes. */
  async kill(): Promise<void> {
    this.#hasEnded = true
    await Promise.all(this.processes.map((worker) => worker.end()))
  }

  /** Starts the workers that are missing. */
  async #start(): Promise<readonly Listed[]> {
    // A cleaner of temporary files may delete the folder under a watcher, along with the workers' directory.
    if (!existsSync(this.scratch)) await Promise.all(this.processes.map((worker) => worker.end()))
    if (!this.#hasEnded) mkdirSync(this.scratch, { recursive: true })
    const bundled = fileURLToPath(new URL(WORKER_FILE, import.meta.url)) // a bundle of this module has it next to itself
    const file = existsSync(bundled) ? bundled : join(this.scratch, WORKER_FILE)
    if (!existsSync(file) && !this.#hasEnded) await writeWorkers(this.scratch)
    if (this.#hasEnded) throw new Error('the workers were ended before they started')
    const cwd = join(this.scratch, 'data')
    mkdirSync(cwd, { recursive: true })
    for (let at = 0; at < this.#count; at++)
      if (!this.processes[at]?.isRunning) this.processes[at] = new WorkerProcess(file, cwd)
    const [listed = []] = await Promise.all(this.processes.map((worker) => worker.list()))
    return listed
  }
}
