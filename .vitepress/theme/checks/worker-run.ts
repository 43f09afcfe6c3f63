/**
 * Supervises a worker that runs checks, and terminates it when the run ends. A worker in an infinite loop stops sending
 * messages. The report then contains the results so far, and names the check that hung.
 */
import { crashedReport, endedReport, type SeenRun } from '../../../chapters/commands/exercise-runner/aborted-run.ts'
import { ConsoleOutput } from '../../../chapters/commands/exercise-runner/console-output.ts'
import type { Checked } from '../../../chapters/commands/exercise-runner/failure.ts'
import type { Heartbeat } from '../../../chapters/commands/exercise-runner/messages.ts'
import type { CheckReport, CheckResult } from '../../../chapters/commands/exercise-runner/report.ts'
import type { Texts, WorkerMessage } from './messages.ts'
import { SilenceTimer } from './silence.ts'

/** How long a check may compute without yielding to the event loop. */
const silenceMsMax = 8_000
/** How long the worker may take to start, which includes downloading its script. */
const loadMsMax = 60_000

export class WorkerRun {
  readonly #exercise: Checked
  readonly #worker: Worker
  readonly #startedMs = performance.now()
  readonly #results = new Map<string, CheckResult>()
  /** A copy of the worker's console output, for a run that never sends its report. */
  readonly #printed = new ConsoleOutput()
  #sign: Heartbeat | undefined
  #silence: SilenceTimer | undefined

  /** `worker` is ready to run the checks of the exercise. */
  constructor(exercise: Checked, worker: Worker) {
    this.#exercise = exercise
    this.#worker = worker
  }

  /** Runs the checks on these texts. Rejects with the signal's reason when it is aborted first. */
  async on(mine: Texts, signal: AbortSignal | undefined): Promise<CheckReport> {
    const worker = this.#worker
    try {
      return await new Promise((resolve, reject) => {
        worker.onmessage = ({ data: received }: MessageEvent<WorkerMessage>) => this.#onMessage(received, resolve)
        worker.onerror = ({ message }) =>
          resolve(crashedReport(this.#seen(), `the worker that runs the checks crashed\n${message}`))
        signal?.addEventListener('abort', () => reject(signal.reason), { once: true })
        const limitMs = () => (this.#sign === undefined ? loadMsMax : silenceMsMax)
        this.#silence = new SilenceTimer(limitMs, () => resolve(this.#hungReport()))
        worker.postMessage(mine)
      })
    } finally {
      this.#silence?.stop()
      worker.terminate()
    }
  }

  #onMessage(received: WorkerMessage, finish: (report: CheckReport) => void): void {
    this.#silence?.reset()
    if (received.kind === 'report') finish(received.report)
    else if (received.kind === 'result') this.#results.set(received.result.name, received.result)
    else if (received.kind === 'printed') this.#printed.add(received.check, received.text)
    else if (received.kind === 'sign') this.#sign = received.sign
  }

  #hungReport(): CheckReport {
    const report = endedReport(this.#seen(), { afterMs: silenceMsMax, isIdle: false })
    return { ...report, printed: this.#printed.list(report.checks) }
  }

  #seen(): SeenRun {
    return {
      exercise: this.#exercise,
      startedMs: this.#startedMs,
      checks: [...this.#results.values()],
      sign: this.#sign,
    }
  }
}
