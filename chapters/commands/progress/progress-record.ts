/** The records that make up the reader's progress. This module does no I/O. */

export interface ExerciseProgress {
  readonly state: 'passed' | 'failed'
  /** How many checks passed, and how many didn't. */
  readonly passed: number
  readonly failed: number
  /** The fingerprint of the files that were checked. Records written by older versions lack it. */
  readonly files?: string
  /** The fingerprint of the reader's own modules that those files import, if there are any. */
  readonly helpers?: string
  /** For minikv: the version of the book whose checks ran. Records from before 0.7.0 lack it. */
  readonly release?: string
  /** For minikv: whether the book supplied this checkpoint's code. Records from before 0.8.0 lack it. */
  readonly isGiven?: boolean
  /** For minikv, since 0.10.0: the file that a failure blames. Without one, it blames the whole program. */
  readonly blamedFile?: string | undefined
  /** The fingerprint of the blamed code, without its comments and format. */
  readonly blamedCode?: string
  /** For minikv, since 0.10.0: such a fingerprint of the reader's own answer when it last passed the task. */
  readonly ownPass?: string | undefined
  /** For a challenge, whose checks are its levels: the numbers of those that passed. */
  readonly levels?: readonly number[]
}

/** Identifies the code that a run has checked. */
export type Fingerprints = Pick<ExerciseProgress, 'files' | 'helpers'>

/** The last outcome of everything that was checked, by exercise number or challenge name. The latest run comes last. */
export type Progress = Readonly<Record<string, ExerciseProgress>>

/** Removes the records with the keys `replaced`, and adds `records` as the latest. */
export function withLatest(
  progress: Progress,
  records: Progress,
  replaced: readonly string[] = Object.keys(records),
): Progress {
  return { ...Object.fromEntries(Object.entries(progress).filter(([key]) => !replaced.includes(key))), ...records }
}

/** Whether a parsed value has only valid records. */
export function isProgress(value: unknown): value is Progress {
  return isObject(value) && Object.values(value).every(isOutcome)
}

function isOutcome(value: unknown): value is ExerciseProgress {
  if (!isObject(value) || !isCount(value.passed) || !isCount(value.failed)) return false
  return value.state === 'passed' || value.state === 'failed'
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0
}
