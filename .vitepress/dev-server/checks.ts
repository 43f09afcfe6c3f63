/**
 * Schedules check runs. Saving a file runs its exercise's checks, and saves during a run are coalesced into one more
 * run.
 *
 * Only `saved` and `recheck` start a run. A page can only read `state`.
 */

import type { Exercise } from '../../chapters/commands/contents/exercises.ts'
import type { CheckReport } from '../../chapters/commands/exercise-runner/report.ts'
import type { Progress, StoreOptions } from '../../chapters/commands/progress/progress.ts'
import { initialLiveState, type LiveState } from './state.ts'

/** The dependencies of `LiveChecks`. */
export interface LiveChecksDependencies {
  check(exercise: Exercise): Promise<CheckReport>
  readProgress(warn: (warning: string) => void): Progress
  recordProgress(report: CheckReport, warn: (warning: string) => void, options: StoreOptions): void
  /** Called with the new state after each change. */
  publish(state: LiveState): void
}

export class LiveChecks {
  readonly #dependencies: LiveChecksDependencies
  readonly #waiting = new Set<Exercise>()
  /** The exercises to recheck when no saved one is waiting, each with whether the reader worked on it last. */
  readonly #unchecked = new Map<Exercise, boolean>()
  #running: Promise<void> | undefined
  #state: LiveState = initialLiveState

  constructor(dependencies: LiveChecksDependencies) {
    this.#dependencies = dependencies
    this.#state = this.#withProgress(initialLiveState)
  }

  get state(): LiveState {
    return this.#state
  }

  /** Runs the exercise's checks, because one of its files was saved. */
  saved(exercise: Exercise): void {
    this.#waiting.add(exercise)
    this.#unchecked.delete(exercise)
    for (const other of this.#unchecked.keys()) this.#unchecked.set(other, false)
    this.#change({ running: [...new Set([...this.#state.running, exercise.number])] })
    this.#running ??= this.#runWaiting()
  }

  /** Runs the checks of exercises that may not be the reader's present work. A save does not wait for all of them. */
  recheck(exercises: readonly Exercise[], latest: Exercise | undefined): void {
    if (exercises.length === 0) return
    for (const exercise of exercises) this.#unchecked.set(exercise, exercise === latest)
    this.#change({ running: [...new Set([...this.#state.running, ...exercises.map(({ number }) => number)])] })
    this.#running ??= this.#runWaiting()
  }

  /** Reloads the progress file after another process, such as `npm run check`, has changed it. */
  progressChanged(): void {
    this.#state = this.#withProgress(this.#state)
    this.#dependencies.publish(this.#state)
  }

  /** Resolves when no run is active or queued. */
  async idle(): Promise<void> {
    await this.#running
  }

  async #runWaiting(): Promise<void> {
    const next = () => first(this.#waiting) ?? first(this.#unchecked.keys())
    for (let exercise = next(); exercise !== undefined; exercise = next()) {
      const isLatest = this.#unchecked.get(exercise) ?? true
      this.#waiting.delete(exercise)
      this.#unchecked.delete(exercise)
      this.#finished(exercise, await this.#dependencies.check(exercise), { isLatest })
    }
    this.#running = undefined
  }

  #finished(exercise: Exercise, report: CheckReport, options: StoreOptions): void {
    const warnings: string[] = []
    this.#dependencies.recordProgress(report, (warning) => warnings.push(warning), options)
    const again = this.#waiting.has(exercise) || this.#unchecked.has(exercise)
    const running = this.#state.running.filter((number) => again || number !== exercise.number)
    const { warning: _old, ...state } = this.#withProgress(this.#state)
    this.#state = { ...state, reports: { ...state.reports, [exercise.number]: report }, running }
    this.#change(warnings.length === 0 ? {} : { warning: warnings.join('\n') })
  }

  #withProgress(state: LiveState): LiveState {
    const warnings: string[] = []
    const progress = this.#dependencies.readProgress((warning) => warnings.push(warning))
    return warnings.length === 0 ? { ...state, progress } : { ...state, progress, warning: warnings.join('\n') }
  }

  #change(change: Partial<LiveState>): void {
    this.#state = { ...this.#state, ...change }
    this.#dependencies.publish(this.#state)
  }
}

function first<T>(items: Iterable<T>): T | undefined {
  for (const item of items) return item
  return undefined
}
