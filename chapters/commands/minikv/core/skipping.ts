/** Decides which tasks arrive solved: those that `next ID` skips, and those that a release adds behind the reader. */

import { join } from 'node:path'
import { hasReached } from '#minikv-checks/step-order'
import type { Task } from '#minikv-checks/tasks/task'
import { TASKS, tasksOf, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { type Step, spanOf } from '../find-step.ts'
import { MINE, readSources } from '../folder.ts'
import { isSameCode } from '../progress/bare-code.ts'
import { type Position, tasksIn } from '../progress/position.ts'
import { CHECKPOINTS } from '../steps.ts'
import { programAfter, programBefore, versionsOf } from '../versions/program.ts'
import type { ChangeSet } from './change-set.ts'
import { keyOfTask } from './ownership.ts'
import { stubOf, withStubs } from './stub.ts'

/** Returns the checkpoints, from the position on, whose tasks `next ID` would solve on its way. */
export function skippableFrom(root: string, position: Position): readonly Step[] {
  const files = readSources(join(root, MINE))
  const canSkip = (checkpoint: Step, file: string) => {
    const found = files.get(file)
    if (checkpoint === position.checkpoint && isSameCode(found, programAfter(root, checkpoint.id).get(file)))
      return false
    return found === undefined || isOurCode(root, file, found)
  }
  return CHECKPOINTS.slice(spanOf(position.checkpoint).first).filter((checkpoint) => {
    const tasks = tasksOf(checkpoint.id)
    const isNewHere = checkpoint === position.checkpoint && tasks.some((task) => !tasksIn(position).includes(task))
    return tasks.length > 0 && !isNewHere && tasks.every((task) => task.isSkippable && canSkip(checkpoint, task.file))
  })
}

/**
 * Returns our code for a reader's file, if `from.solved` promises a solution that may not have been written yet.
 * Throws if a file that the reader has added is in the way of a later release's task.
 */
export function owedSolution(
  root: string,
  changes: ChangeSet,
  from: Position,
  checkpoint: Step,
  file: string,
): string | undefined {
  const tasks = tasksUpTo(checkpoint.id).filter((task) => task.file === file && (task.since || task.isSkippable))
  const [first] = tasks
  if (first === undefined) return undefined
  const isArriving = !tasksIn(from).includes(first)
  if (!isArriving && from.checkpoint === checkpoint && !from.isIncomplete) return undefined
  const found = changes.textOf(file)
  if (found !== undefined && !isOurCode(root, file, found)) {
    // A checkout of an earlier commit may leave the reader's answer to a later task in the folder.
    const isAnswer = !hasReached<string>(from.checkpoint.id, first.checkpoint) && declares(found, first.names[0])
    if (!isArriving || isAnswer) return undefined
    throw new Error(
      `The task of ${first.checkpoint} needs the name ${MINE}/${file}, so nothing was changed. Rename yours first.`,
    )
  }
  const isSolved = (task: Task) => from.solved.includes(keyOfTask(task))
  const last = tasks.findLast((task) => task.checkpoint !== checkpoint.id || isSolved(task))
  return last && isSolved(last) ? programAfter(root, last.checkpoint).get(file) : undefined
}

/** Whether the text is one of our versions of the file, or of its stub. By default, comments and format don't count. */
export function isOurCode(
  root: string,
  file: string,
  text: string,
  isSame: (a: string, b: string) => boolean = isSameCode,
): boolean {
  if (versionsOf(root, file).some((ours) => isSame(ours, text))) return true
  const unwritten = TASKS.filter((task) => task.file === file && text.includes(`TODO ${task.checkpoint}:`))
  return unwritten.some(({ checkpoint, names }) => {
    const ours = programAfter(root, checkpoint).get(file) ?? ''
    const before = programBefore(root, checkpoint).get(file)
    const stubs = [stubOf(file, ours), ...(before === undefined ? [] : [withStubs(file, before, ours, names)])]
    return stubs.some((stub) => isSame(stub, text))
  })
}

function declares(text: string, name: string): boolean {
  return new RegExp(String.raw`\bexport\b.*\b${name.replace(/\..*/, '')}\b`).test(text)
}
