/** Decides which files `npm run reset 1b.2` and the watcher's key `x` restore. */
import { capitalLabelOf, labelOf } from '#minikv-checks/step-order'
import type { Step } from '../find-step.ts'
import { currentTasks } from '../progress/own-files.ts'
import { requireState } from '../progress/passes.ts'
import { isCore, POSITION } from '../progress/position.ts'
import { requirePosition } from './begin.ts'

/** Returns the files of the checkpoint's tasks, for `restore`. Throws an error that says why if it can't begin again. */
export function filesToRestore(root: string, { id }: Step): readonly string[] {
  const state = requireState(root)
  const refusal = (reason: string, advice: string) => new Error(`${reason}, so nothing was changed.\n${advice}`)
  const start = `To back up your program, and get ours from before ${labelOf(id)}, run npm run minikv start ${id}`
  if (state.kind === 'own-design') throw refusal('Your minikv is of your own design, and has no tasks', start)
  if (state.position === undefined)
    throw refusal('You have no task yet', 'To get your first one, run npm run minikv next')
  const position = requirePosition(root, state)
  const current = position.checkpoint.id
  if (id !== current && id === position.checkpoint.stepId)
    throw refusal(`${capitalLabelOf(id)} has several checkpoints`, `To begin yours again, run npm run reset ${current}`)
  if (id !== current) throw refusal(`You are at ${labelOf(current)}, not at ${labelOf(id)}`, start)
  if (!isCore(position)) throw refusal(`${capitalLabelOf(id)} is yours to design`, start)
  const files = currentTasks(position).map(({ file }) => file)
  if (files.length === 0) throw refusal(`${capitalLabelOf(id)} has no task`, 'To continue, run npm run minikv next')
  const unknown = files.find((file) => position.atStart[file] === undefined)
  if (unknown !== undefined) throw refusal(`${POSITION} doesn't have the first text of ${unknown}`, start)
  return files
}
