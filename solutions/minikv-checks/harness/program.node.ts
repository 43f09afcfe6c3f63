/** The program under test on one simulated host: its starts and ends, its standard streams and its disk. */
import { Readable, Writable } from 'node:stream'
import { debugOutput, GIVEN_MESSAGE } from '#minikv-checks/harness/debug-output.node'
import { emitterOf } from '#minikv-checks/harness/exceptions.node'
import { ONLY_SIMULATED, READS_DESCRIPTOR } from '#minikv-checks/harness/limits'
import { describeThrown, type OutputRecorder } from '#minikv-checks/harness/output-recorder.node'
import { OutsideFiles } from '#minikv-checks/harness/outside-files.node'
import type { RunContext } from '#minikv-checks/harness/run-context'
import { withStandardFiles } from '#minikv-checks/harness/standard-files.node'
import { Broken, type Topic } from '#minikv-checks/harness/story'
import type { HostDisk } from '#sim/api'
import type { HostProcess } from '#sim/host-process.node'
import { oneLine } from '#sim/report/message'

/** The port on which clients connect, unless a check chooses another. */
export const PORT = 6401
/** The folder of every host's own simulated disk. It is the working directory, so a default folder is simulated too. */
export const DIR: string = process.cwd()
/** The arguments of a server without peers. */
export const SERVER_ARGS: readonly string[] = serverArgs(PORT)

/** Returns the arguments of a server that listens on a port. */
export function serverArgs(port: number): readonly string[] {
  return ['--port', String(port), '--dir', DIR, '--host', '0.0.0.0']
}

/** How much of each stream a `Life` keeps. */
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
  readonly #entry: string
  readonly #output: OutputRecorder
  readonly #outsideFiles = new OutsideFiles(DIR)
  #args: readonly string[] | undefined
  #startFirst: (() => void) | undefined

  constructor(context: RunContext, name: string, entry: string, output: OutputRecorder) {
    this.name = name
    this.#context = context
    this.#entry = entry
    this.#output = output
    context.sim.process(name, entry, { disk: DIR, env: { TMPDIR: DIR, TEMP: DIR, HOME: DIR, USERPROFILE: DIR } })
  }

  get disk(): HostDisk {
    return this.#context.sim.disk(this.name)
  }

  get isRunning(): boolean {
    return this.life?.host.os !== undefined
  }

  /** The `--port` of its latest start. */
  get port(): number {
    const at = this.#args?.indexOf('--port') ?? -1
    return at < 0 ? PORT : Number(this.#args?.[at + 1])
  }

  /** Whether it accepts connections on its port. */
  get isListening(): boolean {
    return this.#context.world.tcp.isListening(this.name, this.port)
  }

  /** How the latest process ended, unless it runs or a fault ended it. */
  get exit(): Exit | undefined {
    return this.life?.exit
  }

  /**
   * Starts a process, by default with the previous arguments. One that still runs is killed first. A synchronous program
   * has recovered or exited before this resolves, so pass `mayExit`, and arrange any fault for the start, in advance.
   */
  async start(args: readonly string[] = this.#args ?? SERVER_ARGS, { mayExit = false } = {}): Promise<Life> {
    const [startFirst, previous] = [this.#startFirst, this.life]
    this.#args = args
    this.#startFirst = undefined
    this.mayExit = mayExit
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

  /** Says how the latest process ended. Its last output is in the recording. */
  describeExit(): string {
    const { exit } = this
    if (exit === undefined) return `${this.name} is still running.`
    if (!('error' in exit)) return `${this.name} exited with code ${exit.code}.`
    const emitter = emitterOf(exit.error)
    const event =
      emitter === undefined ? '' : `\nThe ${emitter} that emitted this 'error' event has no listener for it.`
    return `${this.name} crashed: ${oneLine(describeThrown(exit.error))}${event}`
  }

  /** Ends the run because of how the latest process ended. */
  failWithExit(promise: string, seen = '', topic?: Topic): never {
    const broken = new Broken(promise, `${seen} ${this.describeExit()}`.trim(), { topic, cause: this.exit?.error })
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
    if (this.#output.hasGivenPrompt) debugOutput.attach(host)
    host.onOutput = (descriptor, chunk) => this.#onWrite(life, descriptor, chunk)
    const output = (fd: 1 | 2) => {
      const stream = new Writable({
        decodeStrings: false,
        write: (chunk, encoding, done) => done(void this.#onWrite(life, fd, Buffer.from(chunk, encoding), encoding)),
      })
      return Object.assign(stream, { fd })
    }
    const argv = [process.execPath, this.#entry, ...(this.#args ?? [])]
    Object.assign(stdin, { fd: 0, ref: () => stdin, unref: () => stdin })
    Object.assign(Object(host.copies.get(process)), { argv, stdin, stdout: output(1), stderr: output(2) })
    host.files &&= withStandardFiles(host, this.#outsideFiles.wrap(host, host.files), () => {
      const broken = new Broken(ONLY_SIMULATED, READS_DESCRIPTOR, { cause: new Error('the place of the read') })
      this.#context.record(broken)
      host.exit(1) // or a program that retries the read would never stop
      throw broken
    })
    host.onExit = (code) => this.#onExit(life, { code, atMs: this.#context.sim.nowMs })
    host.onError = (error) => {
      life.stderr += describeThrown(error)
      this.#output.crash(this.name, error)
      this.#onExit(life, { code: 1, atMs: this.#context.sim.nowMs, error })
    }
    return life
  }

  /** Separates debugging output from the rest. The given prompt's replies are its only writes in Latin-1. */
  #onWrite(life: Life, descriptor: 1 | 2, chunk: string | Uint8Array, encoding?: string): void {
    if (life.host.os === undefined) return
    const isGiven = descriptor === 1 ? encoding === 'latin1' : typeof chunk === 'string' && GIVEN_MESSAGE.test(chunk)
    if (isGiven || !this.#output.hasGivenPrompt) this.#onOutput(life, descriptor, Buffer.from(chunk))
    else {
      this.#output.debug(this.name, chunk)
      if (descriptor === 2 && life.stderr.length <= OUTPUT_BYTES_MAX)
        life.stderr += Buffer.from(chunk).toString('latin1')
    }
  }

  #onOutput(life: Life, descriptor: 1 | 2, bytes: Buffer): void {
    const stream = descriptor === 1 ? 'stdout' : 'stderr'
    // At the prompt, standard output has the replies, which the story already shows.
    const isReply = descriptor === 1 && this.#entry.endsWith('.ts') && !this.#args?.includes('--port')
    if (!isReply) this.#output.print(this.name, bytes)
    if (life[stream].length <= OUTPUT_BYTES_MAX) life[stream] += bytes.toString('latin1')
    else if (isReply)
      this.#context.record(
        new Broken('the program prints one line for each command', 'It printed more than 16 MiB.', {
          topic: 'responding',
        }),
      )
  }

  #onExit(life: Life, exit: Exit): void {
    life.exit = exit
    if (exit.code !== 0) this.#output.fail(this.name)
    this.#context.injector.exit(this.name, exit.code)
    if (!this.mayExit)
      this.#context.record(new Broken(this.promiseToRun, this.describeExit(), { topic: 'running', cause: exit.error }))
  }
}
