/** How a page gets the runs of minikv's playground. Client and server share this module. */
import type { RunRequest } from '#minikv-checks/playground/protocol'

/**
 * Under `npm start`, a POST of a `RunRequest` to this URL returns a `RunResult`. Any status but 200 comes with
 * `{ problem }`, which is a text for the reader.
 */
export const playgroundAddress = '/@minikv-playground'

/** Server to page, without a payload: the reader's program has changed, or has passed a checkpoint. */
export const playgroundSaved = 'quorum:minikv-saved'

/** Returns where a published site has the `RunResult` of a page's playground. Pass it through `withBase`. */
export function recordingAddress({ step, situation, program }: RunRequest): string {
  return `/minikv-runs/${step}-${situation ?? 'start'}${program === 'before' ? '-before' : ''}.json`
}
