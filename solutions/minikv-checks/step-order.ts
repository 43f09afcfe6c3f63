/** Orders the IDs of steps and checkpoints. As strings, `5b.10` would come before `5b.2`. */
import { type Id, STEP_IDS, type StepId } from '#minikv-checks/steps'

/** Any string, except a literal that names no step or checkpoint. So the compiler finds a mistyped ID. */
type Known<T extends string> = string extends T ? T : T extends Id ? T : Id

/**
 * Compares two IDs by their order in the book, for `sort`. A step comes before its own checkpoints. It goes by the form
 * of an ID, because an exported project may name a step of a later version. Any other form causes a `RangeError`.
 */
export function compareIds(id: string, other: string): number {
  const [one, two] = [partsOf(id), partsOf(other)]
  return one.stage - two.stage || one.letter - two.letter || one.checkpoint - two.checkpoint
}

/** Whether a step or checkpoint comes before another. */
export function isBefore<T extends string>(id: string, other: Known<T>): boolean {
  return compareIds(id, other) < 0
}

/** Whether a program at `id` has reached `other`. A step includes its checkpoints, and begins with the first of them. */
export function hasReached<T extends string>(id: string, other: Known<T>): boolean {
  return compareIds(id, other) >= 0 || other.startsWith(`${id}.`)
}

/** Returns the step of a checkpoint, or the step itself. Throws a `RangeError` if there is no such step. */
export function stepOf(id: string): StepId {
  return STEP_IDS.find((step) => step === id.split('.')[0]) ?? reject(id)
}

/** Returns the number of the stage to which a step or checkpoint belongs. */
export function stageOf(id: string): number {
  return partsOf(id).stage
}

function partsOf(id: string): { readonly stage: number; readonly letter: number; readonly checkpoint: number } {
  const [, stage, letter = '', checkpoint = 0] = /^(\d+)([a-z])(?:\.(\d+))?$/.exec(id) ?? reject(id)
  return { stage: Number(stage), letter: letter.charCodeAt(0), checkpoint: Number(checkpoint) }
}

function reject(id: string): never {
  throw new RangeError(`minikv has no step "${id}"; its steps are ${STEP_IDS.join(', ')}`)
}

/** Returns what a message calls this ID: `checkpoint 1b.1`, or `step 2b`. */
export function labelOf(id: string): string {
  return `${id.includes('.') ? 'checkpoint' : 'step'} ${id}`
}

/** Like `labelOf`, for the beginning of a sentence. */
export function capitalLabelOf(id: string): string {
  return labelOf(id).replace(/^./, (letter) => letter.toUpperCase())
}
