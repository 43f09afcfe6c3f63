/** The worker processes of one run of the checks, and the temporary folder that they use. */
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { WORKER_FILE, writeWorkers } from '#minikv-checks/harness/compile.node'
import type { Listed } from '#minikv-checks/harness/messages'
import { WorkerProcess } from '#minikv-checks/harness/worker-process.node'

const WORKERS_MAX = 4

/** They start at once, so a watcher can have them ready before the next save. The owner must call `end`. */
export class Workers {
  readonly scratch: string = realpathSync(mkdtempSync(join(tmpdir(), 'minikv-')))
  /** It is complete once `listed` has resolved. */
  readonly processes: WorkerProcess[] = []
  /** All checks of all steps. */
  readonly listed: Promise<readonly Listed[]>
  #hasEnded = false

  constructor(count: number = Math.min(WORKERS_MAX, availableParallelism())) {
    this.listed = this.#start(count)
    this.listed.catch(() => {}) // the caller that awaits this promise gets the error
  }

  /** Kills the processes, and deletes the folder. It may be called more than once. */
  async end(): Promise<void> {
    await this.kill()
    await this.listed.catch(() => {})
    rmSync(this.scratch, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Kills the processes. */
  async kill(): Promise<void> {
    this.#hasEnded = true
    await Promise.all(this.processes.map((worker) => worker.end()))
  }

  async #start(count: number): Promise<readonly Listed[]> {
    const bundled = fileURLToPath(new URL(WORKER_FILE, import.meta.url)) // a bundle of this module has it next to itself
    const file = existsSync(bundled) ? bundled : join(this.scratch, WORKER_FILE)
    if (file !== bundled) await writeWorkers(this.scratch)
    if (this.#hasEnded) throw new Error('the workers were ended before they started')
    const cwd = join(this.scratch, 'data')
    mkdirSync(cwd)
    this.processes.push(...Array.from({ length: count }, () => new WorkerProcess(file, cwd)))
    const [listed = []] = await Promise.all(this.processes.map((worker) => worker.list()))
    return listed
  }
}
