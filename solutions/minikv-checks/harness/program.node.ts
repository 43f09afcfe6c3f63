/** The program under test on one simulated host: its starts and ends, its standard streams and its disk. */
import { Readable, Writable } from 'node:stream'
import { errorMessage } from '#message-passing/error-message'
import type { RunContext } from '#minikv-checks/harness/run-context'
import { Broken } from '#minikv-checks/harness/story'
import type { HostDisk } from '#sim/api'
import type { HostProcess } from '#sim/host-process.node'

/** The port on which clients connect. */
export const PORT = 6401
/** The folder of every host's own simulated disk. It is the working directory, so a default folder is simulated too. */
export const DIR: string = process.cwd()
/** The arguments of a server without peers. */
export const SERVER_ARGS: readonly string[] = ['--port', String(PORT), '--dir', DIR, '--host', '0.0.0.0']

const ERROR_LINES_MAX = 2
/** A program that prints more than this is in a loop. */
const OUTPUT_BYTES_MAX = 2 ** 24

/** How a process ended by itself, or by a signal that it doesn't handle. */
export interface Exit {
  readonly code: number
  readonly atMs: number
  /** The exception that it didn't catch. */
  readonly error?: unknown
}

/** One process of the program. */
export interface Life {
  readonly host: HostProcess
  /** Bytes, one in each character. */
  stdout: string
  stderr: string
  exit: Exit | undefined
  /** Writes bytes to standard input, or ends it. */
  input(bytes: string | null): void
}

export class Program {
  readonly name: string
  /** Unless this is set, the run fails if the process ends by itself. Each start resets it. */
  mayExit = false
  /** The promise that an unexpected exit breaks. */
  promiseToRun = 'the program keeps running'
  /** The latest process. */
  life: Life | undefined
  readonly #context: RunContext
  readonly #file: string
  #args: readonly string[] | undefined
  #startFirst: (() => void) | undefined

  constructor(context: RunContext, name: string, file: string) {
    this.name = name
    this.#context = context
    this.#file = file
    context.sim.process(name, file, { disk: DIR, env: { TMPDIR: DIR, TEMP: DIR, HOME: DIR, USERPROFILE: DIR } })
  }

  get disk(): HostDisk {
    return this.#context.sim.disk(this.name)
  }

  get isRunning(): boolean {
    return this.life?.host.os !== undefined
  }

  /** Whether it accepts connections on `PORT`. */
  get isListening(): boolean {
    return this.#context.world.tcp.isListening(this.name, PORT)
  }

  /** How the latest process ended, unless it runs or a fault ended it. */
  get exit(): Exit | undefined {
    return this.life?.exit
  }

  /** Starts a process, by default with the previous arguments. One that still runs is killed first. */
  async start(args: readonly string[] = this.#args ?? SERVER_ARGS): Promise<Life> {
    const [startFirst, previous] = [this.#startFirst, this.life]
    this.#args = args
    this.#startFirst = undefined
    this.mayExit = false
    if (startFirst === undefined) this.#context.sim.restart(this.name)
    else startFirst()
    await this.#context.until(() => this.life !== previous, 1_000)
    if (this.life === undefined) throw new Error(`${this.name} did not start`)
    return this.life
  }

  /** `kill -9`. The disk keeps what was written, and peers get a reset. */
  kill(): void {
    this.#context.sim.crash(this.name)
  }

  /** The disk keeps what was synced. The seed decides about the rest, unless `loseAll` is set. */
  powerFailure(options?: { readonly loseAll?: boolean }): void {
    this.disk.powerFailure(options)
  }

  /** Sends a signal. The process may then exit. */
  signal(name: NodeJS.Signals): void {
    const { world } = this.#context
    world.recording.push({ atMs: world.nowMs, kind: 'fault', text: `${this.name} gets ${name}`, events: [] })
    this.mayExit = true
    this.life?.host.signal(name)
  }

  /** Resolves with the process's end, or with undefined if it still runs after `timeoutMs`. */
  async exited(timeoutMs: number): Promise<Exit | undefined> {
    await this.#context.until(() => !this.isRunning, timeoutMs)
    return this.exit
  }

  /** Says how the latest process ended, with its last words. */
  describeExit(): string {
    const { exit, stderr = '' } = this.life ?? {}
    if (exit === undefined) return `${this.name} is still running.`
    if ('error' in exit) return `${this.name} crashed: ${String(exit.error).split('\n')[0]}`
    const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !/^\s+at /.test(line))
    const words = lines.slice(-ERROR_LINES_MAX).map((line) => Buffer.from(line, 'latin1').toString().trim())
    return [`${this.name} exited with code ${exit.code}${words.length > 0 ? ', and wrote:' : '.'}`, ...words].join('\n')
  }

  /** Ends the run because of how the latest process ended. */
  failWithExit(promise: string, seen = ''): never {
    const broken = new Broken(promise, `${seen} ${this.describeExit()}`.trim(), { cause: this.exit?.error })
    this.#context.record(broken)
    throw broken
  }

  /** Called whenever the host boots. The first boot waits for `start`. */
  onBoot(host: HostProcess, start: () => Promise<unknown>): void {
    const launch = () => {
      void start() // the program's code runs in a microtask
      this.life = this.#attach(host)
    }
    if (this.#args === undefined) this.#startFirst = () => host.schedule(0, launch)
    else launch()
  }

  #attach(host: HostProcess): Life {
    const stdin = new Readable({ read: () => {} })
    const input = (bytes: string | null) =>
      void host.schedule(0, () => stdin.push(bytes === null ? null : Buffer.from(bytes, 'latin1')))
    const life: Life = { host, stdout: '', stderr: '', exit: undefined, input }
    const isRead = () => stdin.readableFlowing === true || stdin.listenerCount('readable') > 0
    host.handles.add(() => isRead() && !stdin.readableEnded && !stdin.destroyed)
    host.onOutput = (descriptor, chunk) => this.#onOutput(life, descriptor, Buffer.from(chunk))
    const output = (fd: 1 | 2) => {
      const stream = new Writable({ write: (chunk, _, done) => done(void host.onOutput?.(fd, chunk)) })
      return Object.assign(stream, { fd })
    }
    const argv = [process.execPath, this.#file, ...(this.#args ?? [])]
    Object.assign(stdin, { fd: 0, ref: () => stdin, unref: () => stdin })
    Object.assign(Object(host.copies.get(process)), { argv, stdin, stdout: output(1), stderr: output(2) })
    host.onExit = (code) => this.#onExit(life, { code, atMs: this.#context.sim.nowMs })
    host.onError = (error) => {
      life.stderr += errorMessage(error)
      this.#onExit(life, { code: 1, atMs: this.#context.sim.nowMs, error })
    }
    return life
  }

  #onOutput(life: Life, descriptor: 1 | 2, bytes: Buffer): void {
    if (life.host.os === undefined || life.stdout.length + life.stderr.length > OUTPUT_BYTES_MAX) return
    life[descriptor === 1 ? 'stdout' : 'stderr'] += bytes.toString('latin1')
    if (descriptor === 2) life.host.os.log(bytes.toString().trimEnd())
  }

  #onExit(life: Life, exit: Exit): void {
    life.exit = exit
    this.#context.injector.exit(this.name, exit.code)
    if (!this.mayExit) this.#context.record(new Broken(this.promiseToRun, this.describeExit(), { cause: exit.error }))
  }
}
