/** The messages between a challenge's page and the worker that runs its levels. */
import type { LevelProgress } from '#challenges/harness/level'
import type { Failure } from '#challenges/harness/report'
import type { Figures } from '#challenges/harness/settings'
import type { Fetched } from '../checks/downloads.ts'
import type { Texts } from '../checks/messages.ts'

/** A solution to a challenge: the reader's, or a reference design. */
export interface Solution {
  readonly challenge: string
  /** The file that exports `start`. */
  readonly path: string
  /** That file, and the files that it imports by relative path. */
  readonly texts: Texts
  /** Whether a failed run is stored for the replay page. */
  readonly keepsReplays: boolean
}

/** The first message to the worker. Each later message is the number of a level to run. */
export interface Setup extends Solution, Fetched {}

/** The verdict on a level. */
export interface LevelOutcome {
  /** Undefined if the level is passed. `replay` is the run's name for the replay page, if the browser stored it. */
  readonly failure: (Omit<Failure, 'replay'> & { readonly replay: string | undefined }) | undefined
  /** Absent if the solution broke a rule other than the budget, because an incorrect solution can be very cheap. */
  readonly figures: Figures | undefined
  /** The runs, requests and faults that the verdict rests on. */
  readonly tried?: readonly string[]
  readonly runs: number
  readonly simulatedMs: number
  readonly durationMs: number
}

/** A message from the worker. A `problem` means that the solution could not be loaded or run. */
export type LevelMessage =
  | { readonly kind: 'started' }
  | { readonly kind: 'progress'; readonly progress: LevelProgress }
  | { readonly kind: 'outcome'; readonly outcome: LevelOutcome }
  | { readonly kind: 'problem'; readonly text: string }
