/** The workers that try planted mistakes. Each worker owns processes that run checks, and keeps one CPU core busy. */
import { join } from 'node:path'
import type { Substitutes } from '../../chapters/commands/exercise-runner/messages.ts'
import type { CheckReport } from '../../chapters/commands/exercise-runner/report.ts'
import { CheckRunner } from '../../chapters/commands/exercise-runner/runner.ts'
import type { Exercise } from '../../chapters/commands/exercises.ts'
import { TemporaryClone } from './temporary-clone.ts'

const root = join(import.meta.dirname, '../..')

/** The limits for a check's idle time, and for the CPU time between two heartbeats. */
const TIMEOUTS = {
  /** Short limits, because many mistakes make checks hang. */
  quick: { checkMs: 1_000, watchdogMs: 5_000 },
  /** Long limits, for the tests of a whole chapter and for busy machines. */
  patient: { checkMs: 10_000, watchdogMs: 40_000 },
}

/** The name of a set of time limits. */
export type TimeoutProfile = keyof typeof TIMEOUTS

/** Owns one process for each timeout profile. Only one of them runs at a time. */
export class MutantWorker {
  readonly #runners = {
    quick: new CheckRunner(root, TIMEOUTS.quick),
    patient: new CheckRunner(root, TIMEOUTS.patient),
  }
  readonly #referenceProblems = new Map<string, Promise<string | undefined>>()
  #reader: { readonly clone: TemporaryClone; readonly runner: CheckRunner } | undefined

  /** Runs these test files on the reference, with some of its files replaced in memory. */
  check(
    profile: TimeoutProfile,
    exercise: Exercise,
    checks: readonly string[],
    substitutes: Substitutes,
  ): Promise<CheckReport> {
    return this.#runners[profile].checkReference({ ...exercise, checks }, substitutes)
  }

  /** Returns why the unmodified reference fails this file, in which case a failure proves nothing. Cached per file. */
  whyReferenceFails(profile: TimeoutProfile, exercise: Exercise, file: string): Promise<string | undefined> {
    const key = `${profile} ${file}`
    const result = this.#referenceProblems.get(key) ?? this.#tryReference(profile, exercise, file)
    this.#referenceProblems.set(key, result)
    return result
  }

  async #tryReference(profile: TimeoutProfile, exercise: Exercise, file: string): Promise<string | undefined> {
    const { state, checks, problem } = await this.check(profile, exercise, [file], {})
    const failed = checks.find((check) => check.state === 'failed')
    return state === 'passed' ? undefined : (problem ?? failed?.name ?? state)
  }

  /** A temporary copy of the book in which this worker edits the reader's files, and the runner for it. */
  get reader(): { readonly clone: TemporaryClone; readonly runner: CheckRunner } {
    if (this.#reader === undefined) {
      const clone = new TemporaryClone({ without: ['docs'] })
      this.#reader = { clone, runner: new CheckRunner(clone.root, { watchdogMs: 20_000 }) }
    }
    return this.#reader
  }

  async close(): Promise<void> {
    const runners = [...Object.values(this.#runners), this.#reader?.runner]
    await Promise.all(runners.map((runner) => runner?.close()))
    this.#reader?.clone[Symbol.dispose]()
  }
}

/** Distributes the work across the lanes, one item at a time each, and reports the results in the order of `work`. */
export async function runOnWorkers<L, W, R>(
  lanes: readonly L[],
  work: readonly W[],
  perform: (lane: L, item: W) => Promise<R>,
  onResult: (result: R) => void = () => {},
): Promise<void> {
  const results = new Map<number, R>()
  let [taken, reported] = [0, 0]
  const drive = async (lane: L) => {
    for (let item = work[taken]; item !== undefined; item = work[taken]) {
      const place = taken++
      results.set(place, await perform(lane, item))
      for (let next = results.get(reported); next !== undefined; next = results.get(reported)) {
        results.delete(reported++)
        onResult(next)
      }
    }
  }
  await Promise.all(lanes.map(drive))
}
