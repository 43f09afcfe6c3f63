/** One start of a node as an operating system process, with everything that it starts in turn. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'

/** What to run, and where its output goes. */
export interface NodeProcessOptions {
  /** A shell command. */
  readonly command: string
  readonly cwd: string
  readonly dataDirectory: string
  onLine(line: string): void
  onStderr(text: string): void
  /** Called if the process misbehaves or ends before it is killed. */
  onProblem(rule: string, seen: string): void
}

const LINE_CHARACTERS_MAX = 16 * 1024 * 1024
const UNREAD_BYTES_MAX = 64 * 1024 * 1024
/** Enough for an error's message above a long stack trace. */
const STDERR_CHARACTERS_MAX = 16_000
/** After an exit, the last output may still be in the pipes. */
const LAST_OUTPUT_MS = 100
const IS_WINDOWS = process.platform === 'win32'
/** Kills the process group when descriptor 3 closes, which happens even if the harness itself is killed. */
const KILL_WITH_HARNESS = '(cat <&3; kill -9 0) >/dev/null 2>&1 &\nexec 3<&-\n'

/** A running node. */
export class NodeProcess {
  readonly #child: ChildProcess
  readonly #options: NodeProcessOptions
  #partialLine = ''
  #stderr = ''
  #isKilled = false

  constructor(options: NodeProcessOptions) {
    const { command, cwd, dataDirectory, onProblem } = options
    this.#options = options
    // On Windows, the command runs in cmd.exe, and nothing ends it if the harness is killed.
    const child = spawn(IS_WINDOWS ? command : KILL_WITH_HARNESS + command, {
      cwd,
      shell: true,
      detached: !IS_WINDOWS,
      env: { ...process.env, CHALLENGE_DATA_DIR: dataDirectory },
      stdio: ['pipe', 'pipe', 'pipe', IS_WINDOWS ? 'ignore' : 'pipe'],
    })
    this.#child = child
    child.stdin?.on('error', () => {}) // the exit is reported instead
    child.stdout?.setEncoding('utf8').on('data', (text: string) => this.#read(text))
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_CHARACTERS_MAX)
      options.onStderr(text)
    })
    child.on('error', (error) => onProblem('a node keeps running', `could not be started: ${error.message}`))
    child.on('exit', (code, signal) => {
      const seen = signal === null ? `exited with code ${code}` : `was ended by ${signal}`
      setTimeout(() => this.#isKilled || onProblem('a node keeps running', seen), LAST_OUTPUT_MS).unref()
    })
  }

  /** The end of the standard error. */
  get stderr(): string {
    return this.#stderr
  }

  /** Output that no newline has followed yet. */
  get partialLine(): string {
    return this.#partialLine
  }

  write(line: string): void {
    const { stdin } = this.#child
    // Some line readers, such as Node's, would split the JSON at these characters.
    stdin?.write(`${line.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`)
    if ((stdin?.writableLength ?? 0) <= UNREAD_BYTES_MAX) return
    this.#options.onProblem('a node reads its messages', `left more than ${UNREAD_BYTES_MAX} bytes of its input unread`)
  }

  /** Stops or resumes reading the output. A process that writes faster than the harness routes then has to wait. */
  setReading(isReading: boolean): void {
    if (isReading) this.#child.stdout?.resume()
    else this.#child.stdout?.pause()
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    const { pid } = this.#child
    if (pid === undefined || this.#isKilled) return
    try {
      if (!IS_WINDOWS) process.kill(-pid, signal)
      else if (signal === 'SIGKILL') spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' }) // Windows has no process groups
    } catch {
      // the whole group has already exited
    }
  }

  kill(): void {
    this.signal('SIGKILL')
    this.#isKilled = true
    for (const stream of this.#child.stdio) stream?.destroy()
  }

  #read(text: string): void {
    const lines = text.split('\n')
    lines[0] = this.#partialLine + lines[0]
    this.#partialLine = lines.pop() ?? ''
    for (const line of lines) if (line.trim() !== '') this.#options.onLine(line.replace(/^\uFEFF/, ''))
    if (this.#partialLine.length <= LINE_CHARACTERS_MAX) return
    this.#options.onProblem(
      'each message ends with a newline',
      `wrote more than ${LINE_CHARACTERS_MAX} characters without one`,
    )
    this.kill()
  }
}
