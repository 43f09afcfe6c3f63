/**
 * Runs the checks of an exercise on the reader's files, and returns a report.
 *
 * The checks run in a child process, which is reused across runs. A watchdog kills the process if its heartbeats stop,
 * and the next run starts a new one. The reader's code therefore cannot hang or crash the calling program.
 */

import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'
import { AwakeTimer } from '#sim/awake-time.node'
import type { Exercise } from '../contents/exercises.ts'
import { isLinked } from '../files/root.ts'
import { fingerprintsIn } from '../progress/work-files.ts'
import { crashedReport, emptyReport, endedReport, type SeenRun } from './aborted-run.ts'
import { ConsoleOutput } from './console-output.ts'
import {
  type CheckMessage,
  type CheckRequest,
  type Heartbeat,
  IDLE_MS_MAX,
  type RunOptions,
  type Substitutes,
  type TimeLimits,
  WORK_MS_MAX,
} from './messages.ts'
import { findEncodingWarning, findFileError, readExercise } from './preflight.ts'
import type { CheckReport, CheckResult } from './report.ts'

export type { CheckReport, CheckResult } from './report.ts'

/** The limits of a `CheckRunner`. */
export interface CheckRunnerOptions {
  /** The limits for checks on the reference (default: the same as on the reader's files). */
  readonly limits?: Partial<TimeLimits>
  /** The program that runs the checks, relative to the root (default: `child.mjs`). */
  readonly program?: string
  /** Called with the inspector's URL when a run with `inspectPort` is waiting for a debugger. */
  readonly onWaitingForDebugger?: (url: string) => void
}

/** How long the process may send no message at all. It sends pulses even while a check is in an infinite loop. */
const silenceMsMax = 60_000
/** The number of consecutive pulses for which the process may use almost no CPU time. */
const idlePulsesMax = 240
const pulseGapMsMin = 50
const idleWorkMsMax = 10
/** Loading and compiling files before the first check may use this multiple of the watchdog's CPU time. */
const loadingFactor = 4
/** The extra CPU time before the process is killed, so that a check that still yields times out by itself. */
const graceMs = 1_000
const stderrCharactersMax = 4_000

/** Runs checks in a child process, one run at a time. */
export class CheckRunner {
  readonly #root: string
  readonly #limits: TimeLimits
  readonly #program: string
  readonly #onWaitingForDebugger: CheckRunnerOptions['onWaitingForDebugger']
  #child: ChildProcess | undefined
  /** Settles when the last queued run has finished. */
  #last: Promise<unknown> = Promise.resolve()

  /** `root` is the folder of package.json. */
  constructor(root: string, options: CheckRunnerOptions = {}) {
    this.#root = root
    this.#limits = { idleMsMax: IDLE_MS_MAX, workMsMax: WORK_MS_MAX, ...options.limits }
    this.#program = options.program ?? 'chapters/commands/exercise-runner/child.mjs'
    this.#onWaitingForDebugger = options.onWaitingForDebugger
  }

  /** Starts the child process ahead of time, so that the first run is faster. */
  prepare(): void {
    this.#start()
  }

  /** Runs the checks once, after any run in progress. Never rejects: errors are part of the report. */
  check(exercise: Exercise, options: RunOptions = {}): Promise<CheckReport> {
    return this.#enqueue(() => this.#checkReader(exercise, options))
  }

  /** Runs the checks on the reference, with some of its files replaced in memory. */
  checkReference(exercise: Exercise, substitutes: Substitutes, options: RunOptions = {}): Promise<CheckReport> {
    const side = { of: 'reference', substitutes, limits: this.#limits } as const
    return this.#enqueue(() => this.#run({ ...options, exercise, side }))
  }

  /** Kills the child process, which also ends a run in progress. */
  async close(): Promise<void> {
    this.#kill()
    await this.#last
    this.#kill()
  }

  #enqueue(run: () => Promise<CheckReport>): Promise<CheckReport> {
    const report = this.#last.then(run)
    this.#last = report
    return report
  }

  /** Reads each file once, and both fingerprints and runs that text, because the reader may save at any moment. */
  async #checkReader(exercise: Exercise, options: RunOptions): Promise<CheckReport> {
    const startedMs = performance.now()
    const files = exercise.modules.map(({ mine }) => mine)
    const contents = readExercise(this.#root, exercise)
    const substitutes = Object.fromEntries(
      [...contents].flatMap(([file, bytes]) => (bytes ? [[file, `${bytes}`]] : [])),
    )
    const texts = Object.fromEntries(files.map((file) => [file, substitutes[file] ?? '']))
    const checked = { ...fingerprintsIn(contents, files), texts }
    const fileError = findFileError(this.#root, exercise, contents)
    if (fileError !== undefined) return { ...emptyReport(exercise, startedMs), ...checked, problem: fileError }
    const report = { ...(await this.#run({ ...options, exercise, side: { of: 'reader', substitutes } })), ...checked }
    const warning = report.state === 'passed' ? undefined : findEncodingWarning(exercise, contents)
    if (warning === undefined) return report
    return { ...report, problem: report.problem === undefined ? warning : `${warning}\n\n${report.problem}` }
  }

  #run(request: CheckRequest): Promise<CheckReport> {
    return new Run(request).on(this.#start(), () => this.#kill())
  }

  /** Returns the running child process, or starts one. It must not inherit this process's import conditions. */
  #start(): ChildProcess {
    if (this.#child?.connected && this.#child.exitCode === null) return this.#child
    const child = fork(join(this.#root, this.#program), [this.#root], {
      cwd: this.#root,
      execArgv: isLinked ? process.execArgv : [],
      env: { ...process.env, NODE_ENV: 'test', NODE_OPTIONS: '', VITEST: '' },
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    child.on('message', (message: CheckMessage) => {
      if (message.kind === 'waiting for debugger') this.#onWaitingForDebugger?.(message.url)
    })
    child.unref()
    child.channel?.unref()
    this.#child = child
    return child
  }

  #kill(): void {
    this.#child?.kill('SIGKILL')
    this.#child = undefined
  }
}

/** One run. It follows the child's messages until the child reports, exits or times out. */
class Run {
  readonly #request: CheckRequest
  readonly #watchdogMs: number
  readonly #startedMs = performance.now()
  readonly #results = new Map<string, CheckResult>()
  /** A copy of the console output, for a run that never sends its report. */
  readonly #printed = new ConsoleOutput()
  #heartbeat: Heartbeat | undefined
  /** The child's CPU time at the first pulse after the last heartbeat, and at the latest pulse. */
  #workMsBefore: number | undefined
  #workMs = 0
  #idlePulseCount = 0
  #pulseAtMs = 0
  #stderr = ''

  constructor(request: CheckRequest) {
    this.#request = request
    this.#watchdogMs = (request.side.of === 'reader' ? WORK_MS_MAX : request.side.limits.workMsMax) + graceMs
  }

  on(child: ChildProcess, end: () => void): Promise<CheckReport> {
    return new Promise((resolve) => {
      const isDebugged = this.#request.inspectPort !== undefined // a debugger may pause the run
      const watchdog = new AwakeTimer(isDebugged ? Infinity : silenceMsMax, () => abort())
      const onMessage = (message: CheckMessage) => {
        watchdog.reset()
        if (message.kind === 'report') finish(message.report)
        else if (message.kind === 'sign' || message.kind === 'result') this.#onProgress(message)
        else if (message.kind === 'printed') this.#printed.add(message.check, message.text)
        else if (message.kind === 'pulse' && this.#isStuck(message.workMs)) abort()
      }
      const onExit = () => finish(this.#withOutput(this.#crashed()))
      const onStderr = (chunk: Buffer) => {
        this.#stderr = (this.#stderr + chunk.toString()).slice(-stderrCharactersMax)
      }
      const finish = (report: CheckReport) => {
        watchdog.stop()
        child.off('message', onMessage).off('exit', onExit)
        child.stderr?.off('data', onStderr)
        resolve(report)
      }
      const abort = () => {
        if (isDebugged) return
        finish(this.#withOutput(this.#timedOut()))
        end()
      }
      child.on('message', onMessage).on('exit', onExit)
      child.stderr?.on('data', onStderr)
      child.send(this.#request)
    })
  }

  /** Whether the child has computed, or been idle, for too long since its last heartbeat. */
  #isStuck(workMs: number): boolean {
    // Pulses queue up while this process is blocked. Counted one by one, those from before the run would look idle.
    if (performance.now() - this.#pulseAtMs < pulseGapMsMin) return false
    this.#pulseAtMs = performance.now()
    this.#workMsBefore ??= workMs
    this.#idlePulseCount = workMs - this.#workMs < idleWorkMsMax ? this.#idlePulseCount + 1 : 0
    this.#workMs = workMs
    const isLoading = this.#heartbeat === undefined || this.#heartbeat.doing === 'loading'
    const workMsMax = this.#watchdogMs * (isLoading ? loadingFactor : 1)
    return workMs - this.#workMsBefore > workMsMax || this.#idlePulseCount > idlePulsesMax
  }

  #onProgress(message: Extract<CheckMessage, { readonly kind: 'sign' | 'result' }>): void {
    this.#workMsBefore = undefined
    this.#idlePulseCount = 0
    if (message.kind === 'result') this.#results.set(message.result.name, message.result)
    else this.#onHeartbeat(message.sign)
  }

  #onHeartbeat(sign: Heartbeat): void {
    this.#heartbeat = sign
    if (sign.doing !== 'between checks' || this.#results.has(sign.check)) return
    const state = sign.passed ? 'passed' : 'failed'
    this.#results.set(sign.check, { name: sign.check, state }) // the full result follows
  }

  #timedOut(): CheckReport {
    const isIdle = this.#idlePulseCount > idlePulsesMax
    return endedReport(this.#seen(), { afterMs: this.#watchdogMs, isIdle })
  }

  #crashed(): CheckReport {
    return crashedReport(
      this.#seen(),
      `the process that runs the checks exited unexpectedly\n${this.#stderr}`.trimEnd(),
    )
  }

  #withOutput(report: CheckReport): CheckReport {
    return { ...report, printed: this.#printed.list(report.checks) }
  }

  #seen(): SeenRun {
    const { exercise } = this.#request
    return { exercise, startedMs: this.#startedMs, checks: [...this.#results.values()], sign: this.#heartbeat }
  }
}
