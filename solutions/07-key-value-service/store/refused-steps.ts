/**
 * Detects refused steps in the answer to a transaction.
 *
 * `isHeld` only says that the guards held. The store can still refuse a step, for example a value that is too long, and it
 * applies the other steps anyway. A caller must therefore check the steps before it reports success.
 */
import type { Answer, Refusal } from '#key-value-service/operation'

/**
 * Returns the reason for the first refusal, whether of the whole update or of one step. Returns `undefined` if the
 * store refused nothing.
 */
export function firstRefusal(answer: Answer): Refusal | undefined {
  if (answer.kind === 'refused') return answer.reason
  if (answer.kind !== 'transaction' && answer.kind !== 'batch') return undefined
  for (const part of answer.answers) {
    const reason = firstRefusal(part)
    if (reason !== undefined) return reason
  }
  return undefined
}

/** The store refused a transaction or one of its steps. Other steps may have taken effect. */
export class StepRefused extends Error {
  override readonly name = 'StepRefused'
  readonly code = 'STEP_REFUSED'
  readonly reason: string

  /** `action` completes the phrase "cannot …", for example `save the position`. */
  constructor(action: string, reason: string) {
    super(`cannot ${action}: the store refused the write (${reason})`)
    this.reason = reason
  }
}

/** Returns the answer unchanged, or throws `StepRefused` if the store refused any part of it. */
export function requireNoRefusal<A extends Answer>(answer: A, action: string): A {
  const reason = firstRefusal(answer)
  if (reason !== undefined) throw new StepRefused(action, reason)
  return answer
}
