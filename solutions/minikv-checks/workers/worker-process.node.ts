/** A worker process, as `checkStep` sees it. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { relative, sep } from 'node:path'
import { createInterface } from 'node:readline'
import type { SceneJob, SceneLine } from '#minikv-checks/demo/scene-job'
import type { DirectJob, Job } from '#minikv-checks/harness/job'
import type { Manifest } from '#minikv-checks/harness/manifest'
import { wrap } from '#minikv-checks/harness/story'
import type { Played, PlayJob } from '#minikv-checks/playground/play-job'
import type { Failure, Place } from '#minikv-checks/report'
import { CANCEL, jsonLine, type Listed, type Position, type WorkerMessage } from '#minikv-checks/workers/messages'

const FRAMES_MAX = 3
const STDERR_LENGTH_MAX = 4_000
/**
 * A larger young generation halves the time of the checks that move megabytes. The workers keep all cores busy, so
 * threads for the garbage collector would only add work. Each simulated process has its own copy of the program's classes,
 * so V8 optimizes the same functions repeatedly, and deep inlining costs more than it saves.
 */
const NODE_FLAGS = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--single-threaded-gc',
  '--max-old-space-size=2048',
  '--max-inlined-bytecode-size-cumulative=100',
]
/** A program in an endless loop keeps its worker from reading `CANCEL`. */
const CANCEL_MS_MAX = 500
/** A worker that a program has left with a larger heap is not used for another program. */
const KEPT_HEAP_BYTES_MAX = 2 ** 29

/** The events of a job before its result. */
interface JobListeners {
  /** Gets the URL at which a debugger can attach. */
  readonly onWaiting?: (url: string) => void
  /** Called when a scenario has failed, before the worker shrinks its run. */
  readonly onShrinking?: () => void
}

export class WorkerProcess {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string>
  readonly #closed: Promise<unknown>
  #stderr = ''
  #ready: Promise<WorkerMessage | undefined> | undefined
  #job: Promise<unknown> | undefined
  #heapBytes = 0
  #output: string | undefined

  /** `cwd` is an empty folder. The simulated disks take its place. */
  constructor(file: string, cwd: string) {
    const { NODE_OPTIONS: _, NODE_USE_ENV_PROXY: _proxy, ...env } = process.env // the simulation has no proxy
    this.#child = spawn(process.execPath, [...NODE_FLAGS, file], { cwd, env, windowsHide: true })
    this.#closed = new Promise((resolve) => this.#child.on('close', resolve).on('error', resolve))
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
    this.#child.stdin.on('error', () => {}) // the missing message reports it
    this.#child.stderr.on('data', (chunk) => {
      this.#stderr = `${this.#stderr}${chunk}`.slice(0, STDERR_LENGTH_MAX)
    })
  }

  /** Resolves with all checks of all steps, once the worker has started. */
  async list(): Promise<readonly Listed[]> {
    this.#ready ??= this.#next()
    const message = await this.#ready
    if (message?.kind !== 'ready') throw new Error(`the process that runs the checks did not start: ${this.#stderr}`)
    return message.checks
  }

  /** Resolves with the job's failure, if it has one. */
  run(job: Job | DirectJob, listeners: JobListeners = {}): Promise<Failure | undefined> {
    const result = this.#run(job, listeners).finally(() => {
      this.#job = undefined
    })
    this.#job = result.catch(() => {})
    return result
  }

  /** Cancels the job in progress, if there is one. Ends the worker if it can't take another. */
  async cancel(): Promise<void> {
    if (this.#job !== undefined) {
      this.#child.stdin.write(`${CANCEL}\n`)
      await this.#ready // a worker that is still starting is in no loop, and other callers may be waiting for it
      const timer = setTimeout(() => this.#child.kill('SIGKILL'), CANCEL_MS_MAX)
      await this.#job
      clearTimeout(timer)
    }
    if (this.#heapBytes > KEPT_HEAP_BYTES_MAX) await this.end()
  }

  async #run(job: Job | DirectJob, { onWaiting, onShrinking }: JobListeners): Promise<Failure | undefined> {
    this.#stderr = ''
    this.#output = undefined
    this.#child.stdin.write(jsonLine(job))
    await this.#ready // two readers at once could take each other's messages
    let message = await this.#next()
    for (; message?.kind === 'waiting' || message?.kind === 'shrinking'; message = await this.#next()) {
      if (message.kind === 'shrinking') onShrinking?.()
      else if (message.url !== undefined) onWaiting?.(message.url)
      else
        throw new Error(
          `cannot listen for a debugger on 127.0.0.1:${job.inspect?.port}; choose another port with --inspect-port`,
        )
    }
    if (message?.kind === 'loop') await this.end()
    if (message?.kind === 'done') this.#heapBytes = message.heapBytes
    return message?.kind === 'done' ? message.failure : this.#describeEnd(message, job)
  }

  /** Resolves with a run of the playground. */
  async play(job: PlayJob): Promise<Played> {
    this.#child.stdin.write(jsonLine(job))
    const message = await this.#next()
    return message?.kind === 'played' ? message.played : { failure: this.#describeEnd(message, job) }
  }

  /** Plays a demo's scenes, and resolves with the failure that has stopped them, if one has. */
  async narrate(job: SceneJob, onLine: (line: SceneLine) => void): Promise<Failure | undefined> {
    this.#child.stdin.write(jsonLine(job))
    let message = await this.#next()
    for (; message?.kind === 'narrated'; message = await this.#next()) onLine(message.line)
    return message?.kind === 'done' ? message.failure : this.#describeEnd(message, job)
  }

  /** The debugging output of the latest job. */
  get output(): string | undefined {
    return this.#output
  }

  get isRunning(): boolean {
    return !this.#child.killed && this.#child.exitCode === null && this.#child.signalCode === null
  }

  #describeEnd(message: WorkerMessage | undefined, job: Pick<Job, 'file'>): Failure {
    if (message?.kind === 'loop')
      return describeLoop(
        message.seed,
        message.stack.flatMap((each) => placeOf(each, job.file)),
      )
    const reason = /out of memory|invalid size/i.test(this.#stderr)
      ? 'The program ran out of memory. Look for a loop that keeps adding to an array or a buffer.'
      : `The process that runs the checks ended unexpectedly.\n${this.#stderr.trim()}`
    return { text: wrap(reason).slice(0, 14).join('\n') }
  }

  async end(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#closed
  }

  async #next(): Promise<WorkerMessage | undefined> {
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (!line.value.startsWith('{"kind":')) continue
      const message: WorkerMessage = JSON.parse(line.value)
      if (message.kind === 'printed' || message.kind === 'done') this.#output = message.output
      if (message.kind !== 'printed') return message
    }
    await this.#closed
    return undefined
  }
}

function placeOf({ file, line, column }: Position, manifest: string): readonly Place[] {
  const { folder, modules }: Manifest = JSON.parse(readFileSync(manifest, 'utf8'))
  const map = modules[file]?.map
  const entry = map === undefined ? {} : new SourceMap(JSON.parse(map)).findEntry(line, column)
  if (!('originalLine' in entry)) return []
  return [{ file: relative(folder, file).replaceAll(sep, '/'), line: Number(entry.originalLine) + 1 }]
}

function describeLoop(seed: number, places: readonly Place[]): Failure {
  const text = [
    'The program is in an endless loop: it kept computing, and never waited for input, a timer or the disk.',
    ...[...new Set(places.map(({ file, line }) => `    at ${file}:${line}`))].slice(0, FRAMES_MAX),
    'An await does not help if its promise is already resolved.',
  ]
  return { text: wrap(text.join('\n')).join('\n'), seed, ...(places[0] && { place: places[0] }) }
}
