/** Tells the reader that a check is about code that they don't have yet. */
import { labelOf } from '#minikv-checks/step-order'
import { readPosition } from './core/position.ts'
import { type Step, spanOf } from './find-step.ts'
import { isUnstarted } from './passes.ts'

/** Returns the note for a check beyond the reader's position, or `undefined` for any other. */
export function noteIfUnreached(root: string, step: Step): string | undefined {
  const current = readPosition(root)?.checkpoint
  if (current === undefined) {
    if (spanOf(step).last === 0 || !isUnstarted(root)) return undefined
    return `You have not begun minikv, so ${labelOf(step.id)} can't pass yet.\nTo begin, run npm run minikv next`
  }
  if (spanOf(step).last <= spanOf(current).last) return undefined
  const goal = `${spanOf(step).first <= spanOf(current).last ? 'the end of ' : ''}${labelOf(step.id)}`
  return `You are at ${labelOf(current.id)}, and have not reached ${goal}.\nExpect it to fail until npm run minikv next takes you there.`
}
