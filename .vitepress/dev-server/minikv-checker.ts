/** The process that runs minikv's commands for the pages, as the dev server sees it. It stays warm between saves. */
import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { jsonLine } from '#minikv-checks/workers/messages'
import type { MinikvCommand, Outcome } from './minikv-state.ts'

const STDERR_LENGTH_MAX = 2_000

/** A line of the process's input. Each one cancels the checks in progress, and `cancel` does nothing else. */
export type CheckerRequest = ({ readonly command: MinikvCommand } & Operands) | 'cancel'

/** What a command works on. */
export interface Operands {
  /** A checkpoint's ID, or for `resume` a backup's name. */
  readonly step: string
  /** Limits `solve` to one file. */
  readonly file?: string | undefined
  /** The fingerprint of the version that `check` is for, if the server checks every save. */
  readonly files?: string | undefined
}

/** A line of its output. Each command has one `Outcome`, in order. `results` means that it has saved some. */
export type CheckerMessage = Outcome | 'results'

export class Checker {
  readonly #root: string
  readonly #onResults: () => void
  readonly #waiting: ((outcome: Outcome) => void)[] = []
  #child: ChildProcess | undefined

  constructor(root: string, onResults: () => void) {
    this.#root = root
    this.#onResults = onResults
  }

  /** Starts the process, unless it is running. */
  start(): void {
    if (this.#child !== undefined) return
    const args = [join(this.#root, 'chapters/commands/launch.mjs'), '.vitepress/dev-server/minikv-commands.ts']
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined }
    const child = spawn(process.execPath, args, { cwd: this.#root, env, windowsHide: true })
    this.#child = child
    let stderr = ''
    child.stderr.setEncoding('utf8').on('data', (text) => {
      stderr = `${stderr}${text}`.slice(-STDERR_LENGTH_MAX)
    })
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (!line.startsWith('{"message":')) return // what the commands print for a terminal
      const message: CheckerMessage = JSON.parse(line).message
      if (message === 'results') this.#onResults()
      else this.#waiting.shift()?.(message)
    })
    child.stdin.on('error', () => {}) // `close` reports it
    child.on('error', (error) => {
      stderr = error.message
    })
    child.on('close', () => {
      this.#child = undefined
      const text = `The process that runs the checks ended unexpectedly. Run the checks to restart it. ${stderr}`.trim()
      for (const resolve of this.#waiting.splice(0)) resolve({ isDone: false, text })
    })
  }

  /** Runs a command in place of any checks that are running. It never rejects. */
  run(command: MinikvCommand, operands: Operands): Promise<Outcome> {
    this.start()
    this.#send({ command, ...operands })
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  cancel(): void {
    this.#send('cancel')
  }

  /** The process ends with its input, even if the server is killed. */
  close(): void {
    this.#child?.stdin?.end()
  }

  #send(request: CheckerRequest): void {
    this.#child?.stdin?.write(jsonLine(request))
  }
}
