/** Tells the reader if their program is at another checkpoint than the one that a playground's text describes. */
import type { RunResult } from '#minikv-checks/playground/protocol'
import { hasReached } from '#minikv-checks/step-order'
import type { Id } from '#minikv-checks/steps'

/** The playgrounds that show a flaw or a limit, each with the checkpoint that removes it. */
const CHANGED_BY: Readonly<Record<string, string>> = {
  '5a.6': '5a.7',
  '5b.2': '5b.3',
  '5b.5': '5b.6',
  '6a.1': '7c.3',
  '7c.3': '7c.4',
} satisfies Partial<Record<Id, Id>>

/** Whether the reader's program has yet to pass this step or checkpoint. */
function isUnfinished(step: string, { unfinished }: RunResult): boolean {
  return unfinished !== undefined && hasReached(step, unfinished)
}

/** Returns the checkpoint that has to pass before a run of this step may be confirmed in green. */
export function awaitedCheckpoint(step: string, result: RunResult): string | undefined {
  return result.unconfirmed ?? (isUnfinished(step, result) ? step : undefined)
}

/** `step` is a step or a checkpoint. */
export function progressNoteOf(step: string, result: RunResult): string | undefined {
  const { program, unfinished, unconfirmed, run } = result
  if (program !== 'mine') return undefined
  if (isUnfinished(step, result)) {
    const place = unfinished === step ? '' : `is at ${unfinished}, and `
    return `Your program ${place}hasn’t passed the checks of ${step} yet. Until it does, this run may not go as the text says.`
  }
  const hasGoneWrong = run !== undefined && run.flags.length > 0
  if (hasGoneWrong && unconfirmed !== undefined && !hasReached(step, unconfirmed))
    return `Your program is at ${unconfirmed}, and hasn’t passed its checks yet. That can break this earlier run too.`
  const later = CHANGED_BY[step]
  if (later === undefined || isUnfinished(later, result)) return undefined
  return `The text describes the code of ${step}. Your program has passed ${later}, which changes this run.`
}
