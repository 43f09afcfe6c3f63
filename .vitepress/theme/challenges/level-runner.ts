/** Runs a solution's levels in a worker, so that an endless loop cannot freeze the page or its editor. */
import { addressOf } from 'virtual:exercise-checks'
import type { LevelProgress } from '#challenges/harness/level'
import type { Designs } from '../../challenges.ts'
import { designsAsset, HARNESS_ASSET } from '../checks/check-assets.ts'
import { Downloads } from '../checks/downloads.ts'
import { SilenceTimer } from '../checks/silence.ts'
import type { LevelMessage, LevelOutcome, Setup, Solution } from './messages.ts'

/** How long the nodes may compute before simulated time has to advance. */
const SILENCE_MS_MAX = 5_000
/** How long the book's code may take between two runs, to check a history or to store a replay. */
const CHECK_MS_MAX = 60_000
/** How long the worker may take to start, which includes downloading its script. */
const LOAD_MS_MAX = 60_000

/** One cache per page, so that all runs share its downloads. */
const downloads = new Downloads()

/** Downloads a challenge's reference designs. */
export function fetchDesigns(challenge: string): Promise<Designs> {
  return downloads.file(new URL(addressOf(designsAsset(challenge)), location.href))
}

/** Downloads what a solution needs and starts its worker. Aborting the signal terminates the worker. */
export async function openRunner(solution: Solution, signal: AbortSignal): Promise<LevelRunner> {
  const fetched = await downloads.checks(HARNESS_ASSET, solution.texts)
  signal.throwIfAborted()
  return new LevelRunner({ ...solution, ...fetched }, signal)
}

/** A worker with one solution in it. It runs one level at a time. */
export class LevelRunner {
  readonly #worker = new Worker(new URL('./levels.worker.ts', import.meta.url), { type: 'module' })
  readonly #signal: AbortSignal

  constructor(setup: Setup, signal: AbortSignal) {
    this.#signal = signal
    this.#worker.postMessage(setup)
    signal.addEventListener('abort', () => this.close(), { once: true })
  }

  /** Rejects if the solution can't be loaded, if it never returns, or if the run is aborted. */
  async run(level: number, onProgress: (progress: LevelProgress) => void = () => {}): Promise<LevelOutcome> {
    this.#signal.throwIfAborted()
    const ended = new AbortController()
    let silence: SilenceTimer | undefined
    let hasStarted = false
    let limitMs = LOAD_MS_MAX
    try {
      return await new Promise((resolve, reject) => {
        silence = new SilenceTimer(
          () => limitMs,
          () => reject(new Error(hasStarted ? endlessLoop(level) : 'the worker that runs the levels did not start')),
        )
        this.#worker.onmessage = ({ data: message }: MessageEvent<LevelMessage>) => {
          silence?.reset()
          hasStarted = true
          limitMs = message.kind === 'progress' && message.progress.isChecking ? CHECK_MS_MAX : SILENCE_MS_MAX
          if (message.kind === 'progress') onProgress(message.progress)
          else if (message.kind === 'outcome') resolve(message.outcome)
          else if (message.kind === 'problem') reject(new Error(message.text))
        }
        this.#worker.onerror = ({ message }) =>
          reject(
            message === undefined
              ? new TypeError('the worker that runs the levels could not be downloaded')
              : new Error(`the worker that runs the levels crashed: ${message}`),
          )
        this.#signal.addEventListener('abort', () => reject(this.#signal.reason), { signal: ended.signal })
        this.#worker.postMessage(level)
      })
    } finally {
      silence?.stop()
      ended.abort()
    }
  }

  close(): void {
    this.#worker.terminate()
  }
}

function endlessLoop(level: number): string {
  return `Level ${level} was stopped: your code ran for ${SILENCE_MS_MAX / 1_000} s without letting simulated time advance.
Look for an endless loop. A loop that waits for something must await node.sleep or node.rpc, because time only advances while every node waits.`
}
