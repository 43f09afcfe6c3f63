/** The steps of minikv and their checkpoints as lists, for the commands and the site. */
import { stageOf, stepOf } from '#minikv-checks/step-order'
import { HEADINGS, pageOf } from '#minikv-checks/steps'

/** A step, or a checkpoint within one. */
export interface Step {
  /** Such as `5b`, or `5b.2`. */
  readonly id: string
  /** The ID of the whole step. */
  readonly stepId: string
  readonly stage: number
  readonly title: string
  /** The page on which it begins, below `docs/` and without an extension: `'05-raft/minikv'`. */
  readonly page: string
}

const ALL: readonly Step[] = HEADINGS.map(({ id, title }) => ({
  id,
  stepId: stepOf(id),
  stage: stageOf(id),
  title,
  page: pageOf(id),
}))

/** The whole steps, in order. */
export const STEPS: readonly Step[] = ALL.filter(({ id, stepId }) => id === stepId)

/** What the reader passes one at a time, in order: everything but the steps that are divided. */
export const CHECKPOINTS: readonly Step[] = ALL.filter(({ id }, at) => ALL[at + 1]?.stepId !== id)
