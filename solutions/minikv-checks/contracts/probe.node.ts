/** What a direct check works with. It remembers the current call, which a failure then describes. */
import { inspect } from 'node:util'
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

const EVENTS_SHOWN_MAX = 8

export class Probe {
  readonly lab: Lab
  readonly life: Life
  /** The reader's checkpoint. */
  readonly position: string
  /** The function that is being checked. */
  name: string | undefined
  /** The length of the recording when the current case began. */
  recordingStart = 0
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
    debugOutput.beginSection('case')
    this.name = name
    this.recordingStart = this.lab.world.recording.length
    this.#input = input
    this.#events = []
  }

  /** Adds to the result of the current case. */
  note(event: Text): void {
    this.#events.push(event)
  }

  /** Begins a case that consists of one synchronous call, and returns its value. */
  call<T>(name: string, input: Text, run: () => T): T {
    this.begin(name, input)
    const value = run()
    this.note(() => `returned ${show(value)}`)
    return value
  }

  /** Makes an asynchronous call, and notes how it ends. An exception counts as a rejection. */
  watch<T>(run: () => Promise<T>, subject = 'it'): Watched<T> & { readonly done: Promise<void> } {
    const watched: Watched<T> = { state: 'pending' }
    const done = (async () => run())().then(
      (value) => {
        Object.assign(watched, { state: 'resolved', value })
        this.note(() => `${subject} resolved${value === undefined ? '' : ` to ${show(value)}`}`)
      },
      (error) => {
        Object.assign(watched, { state: 'rejected', error })
        this.note(`${subject} rejected with ${describeThrown(error)}`)
      },
    )
    return Object.assign(watched, { done })
  }

  /** Like `watch`, and waits for the end. */
  async outcome<T>(run: () => Promise<T>): Promise<Watched<T>> {
    const watched = this.watch(run)
    await watched.done
    return watched
  }

  /** Waits in simulated time. With 0, all pending microtasks run. */
  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.life.host.schedule(durationMs, resolve))
  }
}

/** Formats a value on one line. */
export function show(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 3, maxArrayLength: 8, maxStringLength: 60 })
}

function textOf(text: Text): string {
  return typeof text === 'string' ? text : text()
}
