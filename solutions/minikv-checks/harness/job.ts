/** What `runJob` is asked to run, and what it saves of a run that failed. */
import type { Task } from '#minikv-checks/tasks/task'

/** A check's seeds are split into jobs of at most this size, which several workers can share. */
export const SEEDS_PER_JOB = 50

/** Some seeds of one check. */
export interface Job {
  /** The check's index in the worker's list, or with `isDemonstration` in `DEMONSTRATIONS`. */
  readonly index: number
  readonly isDemonstration?: boolean
  readonly seeds: readonly number[]
  /** The file with the program's `Manifest`. */
  readonly file: string
  /** The folder of the program's sources. */
  readonly folder: string
  readonly replayFolder: string | undefined
  /** The step or checkpoint that the reader is checking, which may be later than the check's own. */
  readonly target?: string
  readonly skipsShrinking?: boolean | undefined
  readonly skipsRepeating?: boolean | undefined
  readonly requiresAims?: boolean | undefined
  /** Waits for a debugger on this port: before the first run, or before it repeats the run that a failure describes. */
  readonly inspect?: { readonly port: number; readonly runs: 'all' | 'failure' }
}

/** The direct check of one of the reader's tasks. */
export interface DirectJob extends Pick<Job, 'file' | 'folder' | 'inspect'> {
  readonly task: Task
  /** The source of the task's file. */
  readonly text: string
  /** The reader's checkpoint, which decides whether a clause still holds. */
  readonly position: string
}

/** The shrunk run of a check that failed. `step` is the check's checkpoint or step. */
export interface SavedRun {
  readonly step: string
  readonly name: string
  readonly plan: unknown
  readonly simulationSeed: number
  /** Whether the report named a rule of a later checkpoint as the cause. */
  readonly showsRule?: boolean
}
