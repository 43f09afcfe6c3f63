/**
 * A process on a simulated host: everything between one start of the host and its next crash.
 *
 * `AsyncLocalStorage` follows the process through promises and callbacks. The modules in `intercept/` ask it which process is
 * running, and leave Node's behaviour unchanged if none is.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import type { Server } from 'node:net'
import { constants } from 'node:os'
import type { CancelTimer, Clock } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import type { Random } from '#message-passing/random'
import type { Address, Connection, ConnectionHandler, Listener } from '#networking/transport'
import type { BlindSpotWatcher } from '#sim/blind-spots'

/** The process whose code is running. */
export const currentProcess = new AsyncLocalStorage<HostProcess | undefined>()

/** Calls `task` with the real clock, network and randomness. */
export function outsideHosts<T>(task: () => T): T {
  return currentProcess.run(undefined, task)
}

/** The wall-clock time at which every run starts: 2030-01-01T00:00:00Z. */
export const EPOCH_MS = Date.UTC(2030, 0, 1)

/** What a running process can use. */
export interface OperatingSystem {
  readonly clock: Clock
  readonly blindSpots?: BlindSpotWatcher
  /** Like `clock.now()`, but with the host's clock skew. */
  wallClockMs(): number
  /** The IP address of a host name or alias. Undefined if the simulation has no such host. */
  lookUp(name: string): string | undefined
  /** Opens a connection to a name or IP address. Rejects with an error that has Node's `code` for the cause. */
  connect(address: Address, isTls: boolean, onConnection: ConnectionHandler): Promise<Connection>
  listen(port: number, onConnection: ConnectionHandler): Promise<Listener>
  /** Records console output. */
  log(text: string): void
  /** Fails the run. */
  fail(error: unknown): void
  /** Stops simulated time while `isPending` returns true, because the process waits for something real. */
  waitFor(what: string, isPending: () => boolean, done?: Promise<void>): void
  /** Stops simulated time until the process acts again, because it seems to be loading a module. */
  waitForImport(): void
  /** Records that the process used something that is not simulated. `isProgram` marks other code that it runs. */
  suspect(what: string, isProgram?: boolean): void
}

/** A function of `node:fs`. `method` is the name of its callback form. */
export interface FileCall {
  readonly method: string
  readonly style: 'sync' | 'callback' | 'promise'
}

/** A process's own view of the file system. */
export interface FileSystem {
  /** Handles a call of `node:fs`, or passes it on to `real`. */
  call(call: FileCall, args: readonly unknown[], real: (...args: unknown[]) => unknown): unknown
  /** Returns a file's text if `require` and `import` must use that in place of the real file, which need not exist. */
  changedText?(path: string): string | undefined
}

export class HostProcess {
  readonly name: string
  readonly random: Random
  /** The time of day at which `nowMs` was 0. Like `performance.timeOrigin`, it ignores later jumps of the clock. */
  readonly originMs: number
  /** Called when the process ends. They release resources, and must not run the application's code. */
  readonly cleanups = new Set<() => void>()
  /** The process's own copies of objects that Node shares, such as the global HTTP agent, by the shared object. */
  readonly copies = new Map<object, unknown>()
  /** The servers that have listened in this process. */
  readonly servers = new Set<Server>()
  /** Whether the process has set a timer or used a socket since it last began to load a module. */
  hasActed = false
  /** The listeners that the program has added with `process.on`. */
  readonly events = new EventEmitter().setMaxListeners(0)
  /** Called when the program exits, or a signal ends it. It must end the process, or fail the run. */
  onExit = (code: number): void => this.#os?.fail(new Error(`${this.name} called process.exit(${code})`))
  /** Called for an exception or a rejection that the program doesn't handle. */
  onError = (error: unknown): void => this.#os?.fail(error)
  /** Called for an exception or a rejection that a `process.on` handler is about to receive. */
  onHandled = (_error: unknown): void => {}
  /** Receives what the program writes to standard output (1) and standard error (2), instead of the timeline. */
  onOutput: ((descriptor: 1 | 2, chunk: string | Uint8Array) => void) | undefined
  /** For each timer and socket, whether it keeps the process alive. */
  readonly handles = new Set<() => boolean>()
  /** For each new timer that is still on Node's own list, the function that takes it off. */
  readonly listedTimers = new Set<() => void>()
  /** Whether the process exits when no handle keeps it alive, as a program does. A test's function just stays idle. */
  exitsWhenIdle = false
  /** How many servers keep the process alive. While one does, there is no need to look at the other handles. */
  listeners = 0
  /** Whether `os.connect` also gets the connections to Unix sockets, with port 0. Otherwise they fail. */
  hasUnixSockets = false
  /** Only a program of `sim.process` has one. It outlasts the process, so that a late callback can't reach the real disk. */
  files: FileSystem | undefined
  /** Whether the end of the process closes its real files and kills its children. */
  releasesResources = false
  #isIdleCheckDue = false
  #isExiting = false
  #os: OperatingSystem | undefined
  #endedMs = 0
  #lastId = 0

  constructor(name: string, random: Random, os: OperatingSystem) {
    this.name = name
    this.random = random
    this.#os = os
    this.originMs = this.wallMs - Math.floor(this.nowMs)
  }

  /** Undefined once the process has ended, so that a stray reference to the process doesn't keep its run in memory. */
  get os(): OperatingSystem | undefined {
    return this.#os
  }

  /** Milliseconds since the run began. */
  get nowMs(): number {
    return this.#os?.clock.now() ?? this.#endedMs
  }

  /** The time of day, in milliseconds since 1970. */
  get wallMs(): number {
    return EPOCH_MS + Math.floor(this.#os?.wallClockMs() ?? this.nowMs)
  }

  /** Returns 1, 2, 3 and so on. */
  nextId(): number {
    return ++this.#lastId
  }

  /** Runs `task` in this process, unless the process has ended. */
  run(task: () => void): void {
    try {
      if (this.#os !== undefined) currentProcess.run(this, task)
    } catch (error) {
      this.uncaught(error)
    }
  }

  /**
   * Runs `task` as Node runs a timer or an I/O callback: its `process.nextTick` callbacks precede its promises. The simulator's
   * own events run in a microtask, where the order is the reverse.
   */
  dispatch(task: () => void): void {
    process.nextTick(() => this.run(task))
    this.checkIdle()
  }

  /** Once the current event has settled, emits `beforeExit` if the process has nothing left to wait for, and then exits. */
  checkIdle(hasWarned = false): void {
    if (!this.exitsWhenIdle || this.listeners > 0 || this.#isIdleCheckDue) return
    this.#isIdleCheckDue = true
    this.#os?.clock.schedule(0, () => {
      this.#isIdleCheckDue = false
      if (this.listeners > 0) return
      for (const isActive of this.handles) if (isActive()) return
      if (hasWarned) return this.exit()
      this.checkIdle(true)
      this.dispatch(() => this.events.emit('beforeExit', this.#exitCode))
    })
  }

  get #exitCode(): number {
    return Object(this.copies.get(process)).exitCode ?? 0
  }

  /** Passes an error to the program's handlers, as Node does, or to `onError` if there is none. */
  uncaught(error: unknown, rejected?: unknown): void {
    if (this.#os === undefined || this.#isExiting) return
    const origin = rejected === undefined ? 'uncaughtException' : 'unhandledRejection'
    const event = [origin, 'uncaughtException'].find((each) => this.events.listenerCount(each) > 0)
    try {
      currentProcess.run(this, () => {
        if (event !== 'unhandledRejection') this.events.emit('uncaughtExceptionMonitor', error, origin)
        if (event === undefined) throw error
        this.#os?.log(`${origin}: ${errorMessage(error)}`)
        this.onHandled(error)
        this.events.emit(event, error, event === 'unhandledRejection' ? rejected : origin)
      })
    } catch (unhandled) {
      if (event === 'unhandledRejection') this.uncaught(unhandled)
      else if (!this.#isExiting) this.onError(unhandled)
    }
  }

  /** Delivers a signal, once the host is not paused. Without a handler, the signal ends the process. */
  signal(name: NodeJS.Signals): void {
    const number = constants.signals[name]
    this.exitsWhenIdle ||= name === 'SIGTERM'
    this.schedule(0, () => this.events.emit(name, name, number) || this.onExit(128 + number))
  }

  /** Runs the program's `exit` handlers, and then `onExit`. */
  exit(code: number = this.#exitCode): void {
    if (this.#os === undefined || this.#isExiting) return
    this.#isExiting = true
    this.run(() => this.events.emit('exit', code))
    this.onExit(Number(code))
  }

  /** Runs `task` in this process after a delay, unless the process has ended by then. `isActive` is the timer's handle. */
  schedule(delayMs: number, task: () => void, isActive = () => true): CancelTimer {
    this.hasActed = true
    if (this.#os === undefined) return () => {}
    this.handles.add(isActive)
    const cancel = this.#os.clock.schedule(delayMs, () => {
      this.handles.delete(isActive)
      this.dispatch(task)
    })
    return () => {
      this.handles.delete(isActive)
      cancel()
    }
  }

  /** Returns the process's own copy of a shared object, and creates it on first use. */
  copyOf<T>(shared: object, create: () => T): T {
    if (!this.copies.has(shared)) this.copies.set(shared, create())
    return this.copies.get(shared) as T // `create` made it
  }

  /** Ends the process. None of its timers or sockets calls it again. */
  end(): void {
    this.#endedMs = this.nowMs
    this.#os = undefined
    for (const cleanUp of this.cleanups) cleanUp()
    this.cleanups.clear()
    this.copies.clear()
    this.servers.clear()
    this.handles.clear()
    this.events.removeAllListeners()
    this.onExit = this.onError = this.onHandled = () => {}
  }
}
