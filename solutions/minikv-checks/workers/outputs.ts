/** Chooses, of what a reader's code printed in the jobs of one `checkStep`, the output for each check's report. */
import type { Failure } from '#minikv-checks/report'
import type { Listed } from '#minikv-checks/workers/messages'

type TaskName = NonNullable<Failure['task']>

export class Outputs {
  /** A direct check runs once, but may explain the failure of any other check. */
  readonly #direct = new Map<string, { readonly text: string | undefined; readonly hasFailed: boolean }>()

  addDirect(task: TaskName, text: string | undefined, hasFailed: boolean): void {
    this.#direct.set(keyOf(task), { text, hasFailed })
  }

  /** `ofRun` is the output of a scenario's own job. A report has one run's output: if possible, that for its input. */
  of(check: Listed, ofRun: string | undefined, failure: Failure | undefined): string | undefined {
    const task = failure?.task ?? check.direct
    const direct = task && this.#direct.get(keyOf(task))
    if (check.direct !== undefined) return direct?.text
    if (!direct?.hasFailed) return ofRun
    return direct.text ?? (ofRun && `[in a separate run of the whole program]\n${ofRun}`)
  }
}

function keyOf({ checkpoint, file }: TaskName): string {
  return `${checkpoint} ${file}`
}
