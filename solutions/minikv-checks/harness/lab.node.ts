/** What a check works with during one run: the hosts, the clients, the faults and the verdict. */
import { History } from '#key-value-service/checker/history'
import type { Call } from '#minikv-checks/harness/call'
import { Client, type ClientOptions } from '#minikv-checks/harness/client.node'
import { debugOutput } from '#minikv-checks/harness/debug-output.node'
import { firstViolation } from '#minikv-checks/harness/first-violation'
import { programLoader } from '#minikv-checks/harness/load.node'
import { isDataCommand, isRequired, matches } from '#minikv-checks/harness/model'
import { OutputRecorder } from '#minikv-checks/harness/output-recorder.node'
import { Program } from '#minikv-checks/harness/program.node'
import { type Command, errorCode, isUnanswered, showCommand, showReply } from '#minikv-checks/harness/reply'
import { Broken, type Topic } from '#minikv-checks/harness/story'
import type { Sim } from '#sim/api'
import type { FaultInjector } from '#sim/faults/injector'
import type { Entry } from '#sim/recording'
import type { World } from '#sim/world.node'

/** The host on which a check runs. */
export const CLIENT_HOST = 'client'
/** How long a program may take to start listening. */
const START_MS_MAX = 5_000

export class Lab {
  /** For `partition`, `heal`, `pause`, `resume`, `reset`, `skew` and `nowMs`. */
  readonly sim: Sim
  /** The inside of the simulator, for faults that `sim` doesn't offer. */
  readonly world: World
  readonly injector: FaultInjector
  /** The data commands of all clients. */
  readonly history = new History<Command, string>()
  /** Every command of every client. */
  readonly calls: Call[] = []
  /** The step or checkpoint of the check. Raft's rules of later checkpoints don't end the run. */
  checkpoint: string | undefined
  /** See `aimsAt`. */
  requiresAims = false
  /** What the check has built on this lab, such as a cluster. The report describes them. */
  readonly parts: object[] = []
  readonly keysOfNotes = new Map<Entry, string>()
  readonly #programs: ReadonlyMap<string, Program>
  readonly #output: OutputRecorder
  /** For each result in the history, the length of the recording with its note. */
  readonly #resultPositions: number[] = []
  readonly #observers = new Set<() => void>()

  /** `file` is a result of `compileProgram`. */
  constructor(sim: Sim, world: World, injector: FaultInjector, hosts: readonly string[], file: string) {
    this.sim = sim
    this.world = world
    this.injector = injector
    const manifest = programLoader.load(file)
    const output = new OutputRecorder(world, manifest)
    this.#programs = new Map(hosts.map((name) => [name, new Program(this, name, manifest.entry, output)]))
    world.startProgram = (host, start) => this.program(host.name).onBoot(host, start)
    this.#output = output
    sim.always('the observers run', () => {
      for (const observe of this.#observers) observe()
    })
  }

  /** Returns the program on a host. By default, that is the first host. */
  program(name?: string): Program {
    const program = name === undefined ? this.#programs.values().next().value : this.#programs.get(name)
    if (program === undefined) throw new RangeError(`the check has no host named ${name}`)
    return program
  }

  /** Counts what is printed on the check's host as the program's output, because a check may call its exports there. */
  adoptOutput(): void {
    const client = this.world.process(CLIENT_HOST)
    if (client === undefined || !this.#output.hasGivenPrompt) return
    debugOutput.attach(client)
    client.onOutput = (_, chunk) => this.#output.debug(this.program().name, chunk)
  }

  /** Opens a connection. Commands may be sent at once. If the host refuses it, they get no reply, and have no effect. */
  connect(host: string = this.program().name, options: ClientOptions = {}): Client {
    return new Client(this, host, this.program(host).port, options)
  }

  /** Waits until the program accepts connections, and fails if it doesn't. */
  async listening(host: string = this.program().name): Promise<void> {
    if (await this.until(() => this.program(host).isListening, START_MS_MAX)) return
    const seen = `${host} was started with --port ${this.program(host).port}, and was not listening ${START_MS_MAX / 1_000} s later.`
    this.failAbout('responding', 'with --port, the program accepts connections', seen)
  }

  /** Ends the run. `promise` is a clause without details of this run, and `seen` consists of sentences. */
  fail(promise: string, seen: string, key?: string): never {
    const broken = new Broken(promise, seen, { key })
    this.record(broken)
    throw broken
  }

  /** Like `fail`, and says what the promise is about. */
  failAbout(topic: Topic, promise: string, seen: string): never {
    const broken = new Broken(promise, seen, { topic })
    this.record(broken)
    throw broken
  }

  /** Ends the run after the current event, without an exception. */
  record(broken: Broken): void {
    this.world.violation ??= { kind: 'invariant', rule: broken.promise, seen: broken.message, cause: broken }
  }

  /** Fails unless `reply` is the expected one. Only the first word of an error is compared. */
  expect(promise: string, command: Command, reply: string, expected: string, advice = ''): void {
    if (matches(reply, expected)) return
    const wanted = errorCode(expected) === undefined ? showReply(expected) : `${expected} …`
    const isAlike = showReply(reply) === wanted ? ' The bytes differ further on.' : ''
    this.fail(
      promise,
      `${showCommand(command)} returned ${showReply(reply)}, but should return ${wanted}.${isAlike}${advice}`,
    )
  }

  /**
   * Names the state without which a scenario proves little. Another design may never get there, so a miss fails the run
   * only with `requiresAims`, which the tests of our own program set.
   */
  aimsAt(state: string, isReached: boolean): void {
    if (this.requiresAims && !isReached) this.fail('a scenario reaches the state at which it aims', `Missed: ${state}.`)
  }

  /** Adds a line to the story. If the line is about one key, a failure about another key leaves it out. */
  note(text: string, key?: string): void {
    const entry: Entry = { atMs: this.world.nowMs, kind: 'note', host: CLIENT_HOST, text }
    this.world.recording.push(entry)
    if (key !== undefined) this.keysOfNotes.set(entry, key)
  }

  /** Adds a fault to the story. */
  noteFault(text: string): void {
    this.world.recording.push({ atMs: this.world.nowMs, kind: 'fault', text, events: [] })
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.world.process(CLIENT_HOST)?.schedule(durationMs, resolve))
  }

  /** Calls `observe` after every event, until the returned function is called. */
  afterEachEvent(observe: () => void): () => void {
    this.#observers.add(observe)
    return () => void this.#observers.delete(observe)
  }

  /** Resolves with true in the instant in which `condition` first holds, or with false after `timeoutMs`. */
  async until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    if (condition()) return true
    return new Promise((resolve) => {
      const finish = (hasHeld: boolean) => {
        stop()
        cancel?.()
        resolve(this.sleep(0).then(() => hasHeld))
      }
      const stop = this.afterEachEvent(() => condition() && finish(true))
      const cancel = this.world.process(CLIENT_HOST)?.schedule(timeoutMs, () => finish(false))
    })
  }

  /** From now on, TCP cuts each write in two, and merges the parts with their neighbours. */
  splitWrites(): void {
    this.world.tcp.isSplitting = true
    this.noteFault('TCP splits and merges writes')
  }

  /** Adds a command to the history. Call the result with the reply, or without one if the command was never sent. */
  begin(client: string, command: Command): (reply?: string) => void {
    if (!isDataCommand(command)) return () => {}
    const complete = this.history.begin(client, command)
    return (reply) => {
      const code = reply === undefined ? 'NOTDONE' : errorCode(reply)
      const isUnknown = reply !== undefined && (code === 'UNCERTAIN' || isUnanswered(reply))
      const isUnsupported = code === 'ERR' && !isRequired(command, this.checkpoint)
      if (reply === undefined || code === 'NOTDONE' || isUnsupported || (isUnknown && command[0] === 'GET'))
        complete({ kind: 'not done' })
      else if (!isUnknown) {
        complete({ kind: 'done', output: reply })
        this.#resultPositions.push(this.world.recording.length + 1)
      }
    }
  }

  /** Fails unless the history so far is linearizable, with every `NOTDONE` having had no effect. */
  requireLinearizable(promise: string): void {
    const violation = firstViolation(this.history.operations)
    if (violation === undefined) return
    const { key, command, seen, earlierResults } = violation
    const broken = new Broken(promise, seen, { key, command, storyLength: this.#resultPositions[earlierResults] })
    this.record(broken)
    throw broken
  }
}
