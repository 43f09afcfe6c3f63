/** Keeps one of the checks' workers warm, and has it execute the playground's runs, one at a time. */

import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Compiled, compileProgram } from '#minikv-checks/harness/compile.node'
import { ProgramFiles } from '#minikv-checks/harness/program-files.node'
import type { Played, PlayJob } from '#minikv-checks/playground/play-job'
import type { Snapshot } from '#minikv-checks/report'
import { WORKER_FILE, writeWorkers } from '#minikv-checks/workers/bundle.node'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'
import { AwakeTimer } from '#sim/awake-time.node'

/** A worker never unloads a program, so it is replaced after this many. */
const PROGRAMS_MAX = 100
/** The real time that a run may take. The watchdog finds an endless loop much sooner, but not a run that is only slow. */
const RUN_MS_MAX = 30_000
/** How long a withdrawn run may continue. Most end sooner, which saves the start of a new worker. */
const WITHDRAWN_MS_MAX = 1_000
const SCRATCH = /^minikv-playground-(\d+)-/

/** A version of a program. */
export interface Source {
  /** Differs whenever the files do. */
  readonly fingerprint: string
  /** The texts of that fingerprint, if the files may change. */
  readonly snapshot?: Snapshot
  /** Returns the folder that has the files. It may write them into `unused`, which doesn't exist yet. */
  folder(unused: string): string
}

/** What to run on a program. */
export type Play = Pick<PlayJob, 'request' | 'repeat'>

export class Playground {
  readonly #runMsMax: number
  readonly #programs = new Map<string, Compiled & { readonly folder: string }>()
  #scratch: string | undefined
  #hasWorkerFile = false
  #worker: WorkerProcess | undefined
  #queue: Promise<unknown> = Promise.resolve()
  #compilations = 0
  #isClosed = false

  constructor(runMsMax: number = RUN_MS_MAX) {
    this.#runMsMax = runMsMax
  }

  /** Waits for the earlier runs. If `signal` aborts, this one is skipped or stopped, and the promise rejects. */
  run(source: () => Source, play: Play, signal?: AbortSignal): Promise<Played> {
    const played = this.#queue.then(() => {
      signal?.throwIfAborted()
      return this.#run(source(), play, signal)
    })
    this.#queue = played.catch(() => {})
    return played
  }

  /** Ends the worker, and deletes its files. Runs that haven't finished reject. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#endWorker()
    await this.#queue
    if (this.#scratch !== undefined) remove(this.#scratch)
  }

  async #run(source: Source, play: Play, signal: AbortSignal | undefined): Promise<Played> {
    this.#requireOpen()
    this.#scratch ??= createScratch()
    if (this.#programs.size >= PROGRAMS_MAX) {
      await this.#endWorker()
      this.#programs.clear()
      remove(join(this.#scratch, 'programs'))
    }
    const program = await this.#compile(source, this.#scratch)
    if ('failure' in program) return { failure: program.failure }
    const worker = await this.#startWorker(this.#scratch)
    signal?.throwIfAborted()
    let isLate = false
    const timer = new AwakeTimer(this.#runMsMax, () => {
      isLate = true
      void worker.end()
    })
    let withdrawal: NodeJS.Timeout | undefined
    const withdraw = () => {
      withdrawal = setTimeout(() => void worker.end(), WITHDRAWN_MS_MAX)
    }
    signal?.addEventListener('abort', withdraw)
    const played = await worker.play({ ...play, file: program.file, folder: program.folder })
    signal?.removeEventListener('abort', withdraw)
    clearTimeout(withdrawal)
    timer.stop()
    if (played.run === undefined || isLate) await this.#endWorker()
    this.#requireOpen()
    signal?.throwIfAborted()
    const text = `The run was stopped after ${this.#runMsMax / 1_000} s of real time. Look for work that is repeated in every turn.`
    return isLate ? { failure: { text } } : played
  }

  /** A failure is not kept, because its cause may be a file that the fingerprint doesn't cover. */
  async #compile(source: Source, scratch: string): Promise<Compiled & { readonly folder: string }> {
    const known = this.#programs.get(source.fingerprint)
    if (known !== undefined) return known
    const base = join(scratch, 'programs', String(++this.#compilations))
    const folder = source.folder(join(base, 'source'))
    const files = new ProgramFiles(folder, source.snapshot)
    const program = { ...(await compileProgram(files, 'main.ts', join(base, 'compiled'))), folder }
    if (!('failure' in program)) this.#programs.set(source.fingerprint, program)
    return program
  }

  async #startWorker(scratch: string): Promise<WorkerProcess> {
    if (this.#worker?.isRunning) return this.#worker
    if (!this.#hasWorkerFile) await writeWorkers(scratch)
    this.#hasWorkerFile = true
    this.#requireOpen()
    mkdirSync(join(scratch, 'data'), { recursive: true })
    const worker = new WorkerProcess(join(scratch, WORKER_FILE), join(scratch, 'data'))
    this.#worker = worker
    await worker.list()
    return worker
  }

  async #endWorker(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    await worker?.end()
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new Error('the playground is closed')
  }
}

/** Ctrl+C ends a server before it can delete its folder, so this also deletes the folders of processes that are gone. */
function createScratch(): string {
  for (const name of readdirSync(tmpdir())) {
    const [, pid] = SCRATCH.exec(name) ?? []
    if (pid !== undefined && !exists(Number(pid))) remove(join(tmpdir(), name))
  }
  return realpathSync(mkdtempSync(join(tmpdir(), `minikv-playground-${process.pid}-`)))
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return Object(error).code !== 'ESRCH'
  }
}

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  } catch {
    // It belongs to another user, or is in use. The system empties its temporary folder at some point.
  }
}
