/** Which demonstrations follow the failure of which task. */
import type { StepReport } from '#minikv-checks/report'
import { isBefore } from '#minikv-checks/step-order'
import type { Id } from '#minikv-checks/steps'

/** The key of a scenario in `scenarios.node.ts`. */
export type DemonstrationId = 'damagedByte' | 'evenSplit' | 'longLog' | 'lateAppend'

/** A short scenario in which a common mistake gives a client a wrong reply. It never decides a verdict. */
export interface Demonstration {
  readonly id: DemonstrationId
  readonly file: string
  /** The checkpoints of the tasks in `file`. From the first on, every correct program must pass the scenario. */
  readonly tasks: readonly [Id, ...Id[]]
  /** From this checkpoint on, the scenario no longer runs. */
  readonly until?: Id
}

/** A task's demonstrations run in this order, until one shows harm. */
export const DEMONSTRATIONS: readonly Demonstration[] = [
  // It uses the prompt, and the playgrounds of later stages show a server.
  { id: 'damagedByte', file: 'record.ts', tasks: ['2b'], until: '3a' },
  { id: 'evenSplit', file: 'commit.ts', tasks: ['5b.3', '5b.8'] },
  { id: 'longLog', file: 'commit.ts', tasks: ['5b.3', '5b.8'] },
  { id: 'lateAppend', file: 'follower.ts', tasks: ['5b.4', '5b.5'] },
]

/** Returns the demonstrations of the task that a report blames. `position` is the reader's checkpoint. */
export function demonstrationsFor(report: StepReport, position: string = report.step): readonly Demonstration[] {
  const { task, isUnwritten } = report.checks.find(({ state }) => state === 'failed')?.failure ?? {}
  if (task === undefined || isUnwritten) return []
  return DEMONSTRATIONS.filter(({ file, tasks, until }) => {
    const isOfTask = file === task.file && tasks.some((id) => id === task.checkpoint)
    return isOfTask && (until === undefined || isBefore(position, until))
  })
}

/** Whether a demonstration may add to this report. */
export function mayShowHarm(report: StepReport): boolean {
  return demonstrationsFor(report).length > 0
}
