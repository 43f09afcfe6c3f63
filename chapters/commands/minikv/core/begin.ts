/** Decides whether a folder without a position can get one. */
import { join } from 'node:path'
import { capitalLabelOf, isBefore } from '#minikv-checks/step-order'
import { LATEST_TASK_RELEASE, TASK_RELEASES, TASKS, type TaskRelease } from '#minikv-checks/tasks/tasks'
import { readProgress } from '../../progress.ts'
import { findStep, isWritten, recordOf, type Step } from '../find-step.ts'
import { MINE, readSources } from '../folder.ts'
import { currentStep, fingerprintOfMine, isAtStartOf, isUnstarted, unfinishedOfMine } from '../progress/passes.ts'
import { POSITION, type Position, readPosition, repairText, withNewTasksSolved } from '../progress/position.ts'
import { fingerprintsOf } from './given.ts'
import { keyOfTask } from './ownership.ts'
import releasedStarts from './released-starts.json' with { type: 'json' }

/** For each earlier release and checkpoint, the fingerprint of the program that `start` wrote. */
const RELEASED_STARTS: Partial<Record<TaskRelease, Readonly<Record<string, string>>>> = releasedStarts

/** Returns the checkpoint at which `next` would begin, if the folder is the untouched starter or result of `start`. */
export function beginningOf(root: string): Step | undefined {
  if (readPosition(root) !== undefined) return undefined
  const step = currentStep(root)
  return releaseOfStart(root, step) === undefined ? undefined : step
}

function releaseOfStart(root: string, step: Step): TaskRelease | undefined {
  if (isUnstarted(root) || isAtStartOf(root, step)) return LATEST_TASK_RELEASE
  const files = fingerprintOfMine(root)
  return TASK_RELEASES.find((release) => RELEASED_STARTS[release]?.[step.id] === files)
}

/** Returns the position of such a folder, whose checkpoint is yet to be supplied. Throws for any other folder. */
export function firstPosition(root: string): Position {
  const checkpoint = currentStep(root)
  const release = releaseOfStart(root, checkpoint)
  if (release === undefined) throw notWritingTheCore(root)
  const progress = readProgress(root)
  const solved = TASKS.filter(
    (task) => isBefore(task.checkpoint, checkpoint.id) && !isWritten(recordOf(progress, findStep(task.checkpoint))),
  ).map(keyOfTask)
  const given = fingerprintsOf(readSources(join(root, MINE)))
  return withNewTasksSolved({ checkpoint, release, given, solved, atStart: {}, isIncomplete: true })
}

/** Returns the position, or throws an error that says how to get one. */
export function requirePosition(root: string): Position {
  const position = readPosition(root) ?? firstPosition(root)
  if (position.isIncomplete)
    throw new Error(
      `${capitalLabelOf(position.checkpoint.id)} has not been supplied yet. First run npm run minikv next`,
    )
  return position
}

function notWritingTheCore(root: string): Error {
  const id = unfinishedOfMine(root)?.id ?? '1a'
  return new Error(`Nothing was changed. There is no ${POSITION}, so every
file in that folder counts as yours, and ours may not fit them.

If you were writing the core, that hidden file was lost, perhaps in a commit or
a copy. Restore it, or recreate it with this text, using your own checkpoint:
  ${repairText(root)}

To keep writing everything, run npm run minikv

To write only the core from ${id} on, run these commands. The first backs up
your program, and replaces it with ours:
  npm run minikv start ${id}
  npm run minikv next
Do that too if you edited a file between start and next, and then copy your
code from the backup.`)
}
