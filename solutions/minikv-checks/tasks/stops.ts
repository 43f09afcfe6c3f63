/** Where a reader who writes the core stops. The site loads this module, so it doesn't import the tasks' texts. */
import { compareIds } from '#minikv-checks/step-order'
import { HEADINGS, type Id } from '#minikv-checks/steps'

/**
 * The checkpoints without a task that `next ID` and *Begin* pass through. The list leaves out those whose page has an
 * experiment on that very program.
 */
const PASSED_THROUGH: readonly string[] = [
  ...(['1a.1', '1a.2', '1a.3', '3a.4', '3b.1', '4a.2', '5a.1', '5a.2', '5b.2'] as const),
  ...(['7a.1', '7a.3', '7a.4', '7a.6', '7b.3', '7c.3', '7d.1', '7d.2'] as const),
] satisfies readonly Id[]

/** Whether the checkpoint has a task, is optional, or supplies the program for an experiment. */
export function isStop(checkpoint: string): boolean {
  return !PASSED_THROUGH.includes(checkpoint)
}

/** Returns the first stop after a checkpoint, or `undefined` after the last. */
export function nextStop(checkpoint: string): string | undefined {
  const checkpoints = HEADINGS.filter(({ id }, at) => !HEADINGS[at + 1]?.id.startsWith(`${id}.`))
  return checkpoints.find(({ id }) => compareIds(id, checkpoint) > 0 && isStop(id))?.id
}
