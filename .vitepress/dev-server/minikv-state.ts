/** The reader's minikv and the results of its checks under `npm start`. Client and server share this module. */
import type { Place } from '#minikv-checks/report'
import type { Backup } from '../../chapters/commands/minikv/backups/backups.ts'
import type { StepResult } from '../../chapters/commands/minikv/progress/results.ts'

/** A step's latest results, and whether they are for the code that is in the folder now. */
export type ShownResult = Omit<StepResult, 'files'> & { readonly isCurrent: boolean }

/** The server always sends the whole state. */
export interface MinikvState {
  readonly results: Readonly<Record<string, ShownResult>>
  /** The step whose checks are running. */
  readonly running: string | undefined
  /** Set for a reader who writes the core. */
  readonly core?: CoreState | undefined
  /** For an untouched program, the checkpoint at which its reader can begin to write the core. */
  readonly beginsAt?: string | undefined
  /** The checkpoints whose tasks `next` would solve on its way to a later one. */
  readonly skippable?: readonly string[] | undefined
  /** The programs that the reader can resume, newest first. */
  readonly backups?: readonly Backup[] | undefined
  /** The checkpoints for which a backup has the reader's own answer, and the present program doesn't. */
  readonly backedUpTasks?: readonly string[] | undefined
  /** Why the reader's checkpoint is unknown, or why the last save was not checked. */
  readonly problem?: string | undefined
}

/** Where a reader who writes the core is. File names are relative to the program's folder. */
export interface CoreState {
  readonly checkpoint: string
  readonly tasks: readonly CurrentTask[]
  /** The reader's files, which a page may save. Those of the latest tasks come first. */
  readonly own: readonly string[]
  /** Those of `own` whose code differs from ours. */
  readonly unlikeOurs: readonly string[]
  /** The fingerprint of each file of the program. */
  readonly fingerprints: Readonly<Record<string, string>>
  /** The first syntax error in the reader's files. A save starts no run while there is one. */
  readonly syntaxError: (Place & { readonly message: string }) | undefined
  /** Whether an update of the book has changed a given file. */
  readonly isOutdated: boolean
  /** A sentence that names the given files that differ from what was supplied, if any do. */
  readonly changedFiles: string | undefined
}

/** A task of the reader's checkpoint. */
export interface CurrentTask {
  readonly file: string
  readonly goal: string
  /** The first function to write. */
  readonly name: string
  /** The reader's file as it was when the task began, or an empty text if that is unknown. */
  readonly startText: string
  /** Whether the file still has that text. */
  readonly isUntouched: boolean
}

export const minikvEvents = {
  /** Server to page: a `MinikvState`. */
  state: 'quorum:minikv-state',
  /** Page to server, without a payload: requests the state. */
  ask: 'quorum:minikv-ask',
} as const

/**
 * What a page's buttons do. `next` goes to a step, `start` replaces the program first, and `solve` is rejected unless
 * the reader is at that step. `resume` takes a backup's name in place of a step.
 */
export const MINIKV_COMMANDS = ['check', 'next', 'solve', 'start', 'resume'] as const

export type MinikvCommand = (typeof MINIKV_COMMANDS)[number]

/** The server's answer to a command. */
export interface Outcome {
  readonly isDone: boolean
  readonly text: string
  /** Whether the checks found another version of the program than the server's, and so recorded no verdict. */
  readonly hasMissedSave?: boolean
}

/**
 * A POST to this URL, with `STEP/COMMAND` appended, runs that command. `STEP` alone runs its checks, and
 * `STEP/solve/FILE` solves only that file.
 *
 * The response is a text for the reader, which may be empty. Its status is 409 if a command that changes files was
 * rejected.
 */
export const minikvAddress = '/@minikv/'
