/** The results of minikv's checks under `npm start`. Client and server share this module. */
import type { StepResult } from '../../chapters/commands/minikv/results.ts'

/** The server always sends the whole state. */
export interface MinikvState {
  /** Each step's latest results, and whether they are for the code that is in the folder now. */
  readonly results: Readonly<Record<string, Omit<StepResult, 'files'> & { readonly isCurrent: boolean }>>
  /** The step whose checks a page has started. */
  readonly running: string | undefined
}

export const minikvEvents = {
  /** Server to page: a `MinikvState`. */
  state: 'quorum:minikv-state',
  /** Page to server, without a payload: requests the state. */
  ask: 'quorum:minikv-ask',
} as const

/** A POST to this URL, with a step's ID appended, runs its checks. The response is empty, or says what went wrong. */
export const minikvAddress = '/@minikv/'
