/** Turns a failed run of `quorum/sim` into a check's error, which lists as many steps of its picture as a report has room for. */
import { readJsonLines } from '#message-passing/simulation/trace'
import type { Violation } from '#sim/failure'
import { clip, formatDuration, formatTime } from '../../.vitepress/theme/sequence/labels.ts'
import { sequenceOf, takesEffectAt } from '../../.vitepress/theme/sequence/sequence.ts'
import { SLOW_MS, type Step } from '../../.vitepress/theme/sequence/steps.ts'
import type { FailureParts } from '../../chapters/commands/exercise-runner/failure-parts.ts'
import { Conflict } from './incident-client.ts'
import { copyComparison } from './input.ts'

const UNCAUGHT = 'the process crashed, because no catch and no "error" listener handled this error'
/** An input is shown even on a small screen, and a figure only if it fits. */
const STEPS_MAX = { input: 10, figure: 20 } as const
/** The last steps come before the earlier disturbances. */
const LAST_STEPS = 8
const TIME_COLUMNS = 10
const FATES = { prompt: '', slow: 'arrives later', lost: 'lost', pending: 'on its way' } as const

/** Returns the error. `lines` is the run's replay file, and `replay` the name under which the check has saved it. */
export function errorOf({ kind, rule, seen, cause }: Violation, lines: string | undefined, replay?: string): Error {
  const isAssertion = cause instanceof Error && cause.name === 'AssertionError'
  const reason = isAssertion ? cause.message : kind === 'exception' ? `${UNCAUGHT}: ${seen}` : undefined
  const part = reason === undefined ? 'figure' : 'input'
  const steps =
    lines === undefined ? [] : listSteps(lines, STEPS_MAX[part], cause instanceof Conflict ? cause.atMs : NaN)
  const events = steps.length > 0 ? ['The events:', ...steps].join('\n') : ''
  const verdict = reason === undefined ? { message: rule, actual: seen } : { message: reason }
  const failureParts: FailureParts = { ...verdict, [part]: events, ...(replay !== undefined && { replay }) }
  const error = new Error(`${reason ?? `expected that ${rule}: ${seen}`}\n\n${events}`.trimEnd())
  if (cause instanceof Error && !(cause instanceof Conflict) && cause.stack !== undefined) error.stack = cause.stack
  copyComparison(cause, error)
  return Object.assign(error, { failureParts })
}

/** Returns a line for each step and each gap. The steps at `conflictMs`, which the run's end contradicts, have priority. */
function listSteps(replay: string, stepsMax: number, conflictMs: number): readonly string[] {
  const read = readJsonLines(replay)
  if (!read.ok) throw new Error(`the run's replay is invalid: ${read.problem}`)
  const { steps } = sequenceOf(read.header, read.events, 'failure')
  const isConflict = (step: Step) => takesEffectAt(step, conflictMs)
  const newestFirst = steps.toReversed()
  const byImportance = new Set([
    ...newestFirst.filter(isConflict).slice(0, stepsMax - LAST_STEPS),
    ...newestFirst.slice(0, LAST_STEPS),
    ...newestFirst.filter(isDisturbance).flatMap((step) => withCauseAndEffect(step, steps)),
    ...newestFirst,
  ])
  const shown = new Set([...byImportance].slice(0, stepsMax))
  let omitted = 0
  return steps.flatMap((step, at) => {
    // A remark about a single step would take as much room as that step.
    const isAlone = omitted === 0 && shown.has(steps[at + 1] ?? step)
    if (!shown.has(step) && !isAlone) {
      omitted++
      return []
    }
    const gap = omitted > 0 ? [`${'…'.padStart(TIME_COLUMNS)}  ${omitted} more events`] : []
    omitted = 0
    return [...gap, lineOf(step)]
  })
}

function isDisturbance(step: Step): boolean {
  if (step.kind === 'send') return step.fate === 'lost'
  if (step.kind === 'arrival') return step.tookMs > SLOW_MS || step.crossed !== undefined
  return step.kind === 'process' || step.kind === 'fault'
}

/** Adds a late message's departure and the state that it changes, and the last step before a process ends. */
function withCauseAndEffect(step: Step, steps: readonly Step[]): readonly Step[] {
  if (step.kind === 'process' && !step.isUp) return [step, steps[steps.indexOf(step) - 1] ?? step]
  if (step.kind !== 'arrival') return [step]
  return [step, ...steps.filter(({ id, kind, atMs }) => id === step.sent || (kind === 'state' && atMs === step.atMs))]
}

function lineOf(step: Step): string {
  const time = (step.kind === 'fold' ? '…' : formatTime(step.atMs)).padStart(TIME_COLUMNS)
  const notes = step.kind === 'send' ? [FATES[step.fate], step.times && `×${step.times}`] : []
  if (step.kind === 'arrival') notes.push(`took ${formatDuration(step.tookMs)}`)
  const note = notes.filter(Boolean).join(', ')
  return `${time}  ${clip(step.name)}${note && `  [${note}]`}`
}
