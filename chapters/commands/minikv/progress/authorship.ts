/** Tells the tasks that the reader wrote from those that have our solution. */
import { join } from 'node:path'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import type { Progress } from '../../progress-record.ts'
import { isPlumbing, keyOfTask } from '../core/ownership.ts'
import { findStep, recordOf } from '../find-step.ts'
import { MINE, readSources } from '../folder.ts'
import type { Step } from '../steps.ts'
import { programAfter } from '../versions/program.ts'
import { isSameCode } from './bare-code.ts'
import { isCore, type Position, tasksIn, withSolved } from './position.ts'

/** Whether a checkpoint has no task, or one that the reader didn't write. */
export function isSupplied({ solved }: Position, checkpoint: Step): boolean {
  return isPlumbing(checkpoint) || tasksOf(checkpoint.id).some((task) => solved.includes(keyOfTask(task)))
}

/** A position that the reader has recreated lists no files and no tasks, so only the records say which tasks were given. */
export function withRecordedOrigins(position: Position, progress: Progress): Position {
  if (!isCore(position) || Object.keys(position.given).length > 0) return position
  const given = tasksIn(position).filter(({ checkpoint }) => recordOf(progress, findStep(checkpoint))?.isGiven)
  return withSolved(position, given)
}

/** Returns the position as it is once the folder has passed: a current task whose code is no longer ours is written. */
export function withOwnAnswers(root: string, position: Position): Position {
  const { checkpoint, solved } = position
  const taken = tasksIn(position).filter(
    (task) => task.checkpoint === checkpoint.id && solved.includes(keyOfTask(task)),
  )
  if (taken.length === 0) return position
  const [mine, ours] = [readSources(join(root, MINE)), programAfter(root, checkpoint.id)]
  const rewritten = taken.filter(({ file }) => !isSameCode(mine.get(file) ?? '', ours.get(file) ?? '')).map(keyOfTask)
  return { ...position, solved: solved.filter((key) => !rewritten.includes(key)) }
}
