/** Decides whether *Begin* can take the reader to a checkpoint, by the rules of `npm run minikv next`. */
import { isBefore } from '#minikv-checks/step-order'
import type { MinikvState } from '../../dev-server/minikv-state.ts'
import { headlineOf } from './headline.ts'

/** Tasks are named by their checkpoints. `unknown` is for a program without a position. */
export type Way =
  | { readonly kind: 'open'; readonly skipped: readonly string[] }
  | { readonly kind: 'ahead'; readonly nextTask: string }
  | { readonly kind: 'behind'; readonly position: string }
  | { readonly kind: 'unknown' }

/** `withTask` lists the checkpoints that have a task. */
export function wayTo(step: string, state: MinikvState, withTask: readonly string[]): Way {
  const { core, beginsAt, skippable = [] } = state
  const position = core?.checkpoint ?? beginsAt
  if (position === undefined) return { kind: 'unknown' }
  if (isBefore(step, position)) return { kind: 'behind', position }
  const isDone = core !== undefined && (core.tasks.length === 0 || headlineOf(position, state).tone === 'passed')
  const open = withTask.filter((id) => isBefore(id, step) && (id === position ? !isDone : isBefore(position, id)))
  const [nextTask] = open
  const isBlocked = nextTask !== undefined && open.some((id) => !skippable.includes(id))
  return isBlocked ? { kind: 'ahead', nextTask } : { kind: 'open', skipped: open }
}

/** Returns the label of the button that begins `step`. It names the tasks that arrive solved. */
export function beginLabel(step: string, skipped: readonly string[]): string {
  if (skipped.length === 0) return `Begin ${step}`
  return `Skip ${skipped.length === 1 ? 'task' : 'tasks'} ${skipped.join(', ')} and begin ${step}`
}
