/** The steps of minikv and their checkpoints as lists, for the commands and the site. */
import { stageOf, stepOf } from '#minikv-checks/step-order'
import { type Heading, STEP_DECLARATIONS, STEP_IDS } from '#minikv-checks/steps'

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

/** Each step's heading, followed by those of its checkpoints. */
const HEADINGS: readonly (Heading & { readonly id: string })[] = STEP_IDS.flatMap((id) => {
  const { checkpoints = [], ...heading } = STEP_DECLARATIONS[id]
  const own = checkpoints.map((each) => (typeof each === 'string' ? { title: each } : each))
  return [{ id, ...heading }, ...own.map((each, at) => ({ id: `${id}.${at + 1}`, ...each }))]
})

const ALL: readonly Step[] = HEADINGS.map(({ id, title }, at) => {
  const page = HEADINGS.slice(0, at + 1).findLast((each) => each.page !== undefined)?.page ?? ''
  return { id, stepId: stepOf(id), stage: stageOf(id), title, page }
})

/** The whole steps, in order. */
export const STEPS: readonly Step[] = ALL.filter(({ id, stepId }) => id === stepId)

/** What the reader passes one at a time, in order: everything but the steps that are divided. */
export const CHECKPOINTS: readonly Step[] = ALL.filter(({ id }, at) => ALL[at + 1]?.stepId !== id)
