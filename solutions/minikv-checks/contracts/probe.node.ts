/** What a direct check works with. It remembers the current call, which a failure then describes. */
import { inspect } from 'node:util'
import type { ShownLog } from '#minikv-checks/contracts/log-table'
import { debugOutput } from '#minikv-checks/harness/debug-output.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { describeThrown } from '#minikv-checks/harness/output-recorder.node'
import type { Life } from '#minikv-checks/harness/program.node'

/** A function delays the formatting until a case has failed. */
export type Text = string | (() => string)

/** What has become of a promise so far. */
export interface Watched<T> {
  state: 'pending' | 'resolved' | 'rejected'
  value?: T
  error?: unknown
}

/** How a report shows the result of a missing `return`. */
export const NOTHING = 'nothing (undefined)'

const EVENTS_SHOWN_MAX = 10
/** Longer than the usual timeouts. A check has time for three of these. */
const STALL_MS = 125_000
const STALL_EVENTS_MAX = 2_500
const HOUR_MS = 3_600_000

export class Probe {
  readonly lab: Lab
  readonly life: Life
  /** The reader's checkpoint. */
  readonly position: string
  /** The function that is being checked. */
  name: string | undefined
  /** The functions of the task's file that have run in the current case. */
  calls = new Set<string>()
  /** The length of the recording when the current case began. */
  recordingStart = 0
  /** The latest exception or rejection of the current case. */
  error: unknown
  /** Whether `attempt` has caught `error`. The case then fails, even if all of its demands hold. */
  hasThrown = false
  /** Returns the logs that a report of the current case draws. */
  logs: (() => readonly ShownLog[]) | undefined
  #stopWaiting: (() => void) | undefined
  #input: Text = ''
  #events: Text[] = []

  constructor(lab: Lab, life: Life, position: string) {
    this.lab = lab
    this.life = life
    this.position = position
  }

  get input(): string {
    return textOf(this.#input)
  }

  get result(): string {
    const shown = this.#events.slice(-EVENTS_SHOWN_MAX).map(textOf)
    return [...(shown.length < this.#events.length ? ['…'] : []), ...shown].join('; ')
  }

  /** Imports one of the program's files. */
  load<Module>(file: string): Promise<Module> {
    return Object(this.life.host.copies.get(process)).minikvImport(file)
  }

  /** Begins a case. */
  begin(name: string, input: Text): void {
    this.end()
    debugOutput.beginSection('case')
    this.error = undefined
    this.logs = undefined
    this.name = name
    this.calls.clear()
    this.recordingStart = this.lab.world.recording.length
    this.#input = input
    this.#events = []
  }

  /** Adds to the result of the current case, unless an exception has ended it. */
  note(event: Text): void {
    if (!this.hasThrown) this.#events.push(event)
  }

  /** Ends the current case. Throws an exception that no demand has reported. */
  end(): void {
    if (this.hasThrown) throw this.error
  }

  /** Makes a synchronous call. After an exception, it returns undefined, so that a demand can say what was expected. */
  attempt<T>(run: () => T): T | undefined {
    this.end()
    try {
      return run()
    } catch (error) {
      this.noteThrown(error)
      this.hasThrown = true
      return undefined
    }
  }

  /** Adds an exception to the result, unless it is there already. */
  noteThrown(error: unknown): void {
    if (error === undefined || error !== this.error) this.note(() => `it threw ${describeThrown(error)}`)
    this.error = error
  }

  /** Begins a case that consists of one `attempt`, and returns its value. */
  call<T>(name: string, input: Text, run: () => T, format: (value: T) => string = show): T | undefined {
    this.begin(name, input)
    const value = this.attempt(run)
    this.note(() => `it returned ${value === undefined ? NOTHING : format(value)}`)
    return value
  }

  /** Makes an asynchronous call, and notes how it ends. An exception counts as a rejection. */
  watch<T>(run: () => Promise<T>, subject = 'it'): Watched<T> & { readonly done: Promise<void> } {
    const watched: Watched<T> = { state: 'pending' }
    const events = this.#events
    const noteInOwnCase = (event: Text) => events === this.#events && this.note(event)
    const done = (async () => run())().then(
      (value) => {
        Object.assign(watched, { state: 'resolved', value })
        noteInOwnCase(() => `${subject} resolved${value === undefined ? '' : ` to ${show(value)}`}`)
      },
      (error) => {
        Object.assign(watched, { state: 'rejected', error })
        this.error = error
        noteInOwnCase(`${subject} rejected with ${describeThrown(error)}`)
      },
    )
    return Object.assign(watched, { done })
  }

  /** Like `watch`, and waits for the end. A promise that never settles is returned as pending, and fails the check. */
  async outcome<T>(run: () => Promise<T>): Promise<Watched<T>> {
    const watched = this.watch(run)
    await new Promise<void>((resolve) => {
      this.#stopWaiting = resolve
      void watched.done.then(resolve)
    })
    return watched
  }

  /** Ends the wait of `outcome`, so that a demand can say what was expected. */
  stopWaiting(): void {
    this.life.host.schedule(0, () => this.#stopWaiting?.())
  }

  /** Waits in simulated time. With 0, all pending microtasks run. */
  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.life.host.schedule(durationMs, resolve))
  }

  /** Waits, and then sets the system clock an hour ahead. Timers and `performance.now()` are unaffected. */
  async jumpClockAfter(delayMs: number): Promise<void> {
    await this.sleep(delayMs)
    this.lab.world.jump(this.life.host.name, HOUR_MS)
  }

  /** Waits for two minutes, to expose a timeout. It ends early if the code polls, because each event costs real time. */
  stall(): Promise<void> {
    return new Promise((resolve) => {
      let events = 0
      const finish = () => {
        stopCounting()
        resolve()
      }
      const stopCounting = this.lab.afterEachEvent(() => {
        if (++events === STALL_EVENTS_MAX) this.life.host.schedule(0, finish)
      })
      this.life.host.schedule(STALL_MS, finish)
    })
  }
}

/** Formats a value on one line. */
export function show(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 3, maxArrayLength: 8, maxStringLength: 60 })
}

/** Formats a text that may have been delayed. */
export function textOf(text: Text): string {
  return typeof text === 'string' ? text : text()
}
