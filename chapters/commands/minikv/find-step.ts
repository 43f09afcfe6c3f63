/** Looks up minikv's steps. This module does no I/O, so that the site can use it too. */
import type { Progress } from '../progress.ts'
import { STEPS } from './steps.ts'

/** One entry of `STEPS`. */
export type Step = (typeof STEPS)[number]

const CHAPTERS = ['01-message-passing', '02-serialization', '03-networking', '04-actors', '05-raft', '06-resilience']

/** Returns the step with this ID. Throws an error that lists the steps if there is none. */
export function findStep(id: string): Step {
  const step = STEPS.find((each) => each.id === id.toLowerCase())
  if (step !== undefined) return step
  throw new Error(`minikv has no step "${id}"; its steps are ${STEPS.map((each) => each.id).join(', ')}`)
}

/** Returns the following step, or `undefined` after the last. */
export function stepAfter(step: Step): Step | undefined {
  return STEPS[STEPS.indexOf(step) + 1]
}

/** Returns the step's page below `docs/`, without an extension: `'05-raft/minikv'`. */
export function pageOf(step: Step): string {
  return `${CHAPTERS[step.stage - 1]}/minikv`
}

/** Returns the key of the step's record in `.progress.json`: `'minikv-5b'`. */
export function progressKeyOf(step: Step): string {
  return `minikv-${step.id}`
}

/** Returns the step that the records say is next, or `undefined` once the last step has passed. */
export function unfinishedStep(progress: Progress): Step | undefined {
  const furthest = STEPS.findLast((step) => progressKeyOf(step) in progress)
  if (furthest === undefined) return STEPS[0]
  return progress[progressKeyOf(furthest)]?.state === 'passed' ? stepAfter(furthest) : furthest
}
