/** What `play` takes and returns. */
import type { Job, SavedRun } from '#minikv-checks/harness/job'
import type { Run, RunRequest } from '#minikv-checks/playground/protocol'
import type { Failure } from '#minikv-checks/report'

/** A run of the playground. */
export interface PlayJob extends Pick<Job, 'file' | 'folder'> {
  readonly request: RunRequest
  readonly repeat?: SavedRun
}

/** A run, the failure that prevented it, or both if the failure ended it early. */
export interface Played {
  readonly run?: Run
  readonly failure?: Failure
}
