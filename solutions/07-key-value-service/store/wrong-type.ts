/**
 * Keeps a typed value, such as a hash, from being taken for a string. The store holds a summary as the value of such a
 * key, and before `TYPE_CHECK_VERSION`, a condition compared that summary.
 */
import {
  type Answer,
  type Guard,
  type LogOperation,
  type Revision,
  refused,
  type StepAnswer,
  type Transaction,
  type TransactionAnswer,
} from '#key-value-service/operation'
import { someStep } from '#key-value-service/store/steps'

/** The first command version that refuses to compare a typed value with a string. */
export const TYPE_CHECK_VERSION = 12

const WRONG_TYPE = refused('wrong type')

/** Whether a guard or a step of the update compares a key's value. */
export function comparesValue(update: LogOperation): boolean {
  const write = update.kind === 'inSession' ? update.write : update
  const guarded = write.kind === 'batch' ? [write, ...write.transactions] : write.kind === 'transaction' ? [write] : []
  return (
    guarded.some(({ guards }) => guards.some(isValueGuard)) ||
    someStep(write, (step) => step.kind === 'set' && step.condition?.kind === 'equal')
  )
}

/** Whether a guard compares its key's value. */
export function isValueGuard({ condition }: Guard): boolean {
  return condition.kind === 'equal'
}

/**
 * Returns the result of a transaction that runs no step, because a guard compares a typed value. It has a refusal for
 * each step of `otherwise`, and one more for the guard. A plain refusal can't be used, because the result of a batch,
 * which snapshots store, contains only results of transactions.
 */
export function refuseGuard({ otherwise }: Transaction, revision: Revision): TransactionAnswer {
  return { kind: 'transaction', isHeld: false, answers: [...otherwise.map(() => WRONG_TYPE), WRONG_TYPE], revision }
}

/** Whether `refuseGuard` returned this result for the transaction. */
export function isGuardRefused({ otherwise }: Transaction, { isHeld, answers }: TransactionAnswer): boolean {
  return !isHeld && answers[otherwise.length]?.kind === 'refused'
}

/** Returns a refusal for the entry of a typed value, and any other result unchanged. */
export function refuseTypedEntry(answer: StepAnswer): StepAnswer {
  return answer.kind === 'entry' && answer.entry?.type !== undefined ? WRONG_TYPE : answer
}

/**
 * Applies `refuseTypedEntry` to each step of a result that a session saves. A snapshot stores a saved entry without its
 * type, so a retry would otherwise receive the summary as a string.
 */
export function refuseTypedEntries(answer: Answer): Answer {
  const inSteps = (each: TransactionAnswer) => ({ ...each, answers: each.answers.map(refuseTypedEntry) })
  if (answer.kind === 'batch') return { ...answer, answers: answer.answers.map(inSteps) }
  return answer.kind === 'transaction' ? inSteps(answer) : answer
}
