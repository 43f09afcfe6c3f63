/** The messages between the page and the worker that runs checks. */
import type { Heartbeat } from '../../../chapters/commands/exercise-runner/messages.ts'
import type { CheckReport, CheckResult } from '../../../chapters/commands/exercise-runner/report.ts'
import type { CheckAssets, Pack } from './check-assets.ts'

/** The texts of the reader's files, by path relative to the book's root. */
export type Texts = ReadonlyMap<string, string>

/** The first message to the worker, which tells it to prepare these checks. */
export interface Preparation {
  readonly material: CheckAssets
  readonly packs: readonly Pack[]
  /** The current texts. A second message with the final `Texts` starts the run. */
  readonly mine: Texts
}

/**
 * A message from the worker: console output, a check's result, or the final report. A `sign` says what the worker is
 * doing. A `pulse` is sent several times a second unless the thread is blocked.
 */
export type WorkerMessage =
  | { readonly kind: 'pulse' }
  | { readonly kind: 'sign'; readonly sign: Heartbeat }
  | { readonly kind: 'printed'; readonly check: string | undefined; readonly text: string }
  | { readonly kind: 'result'; readonly result: CheckResult }
  | { readonly kind: 'report'; readonly report: CheckReport }
