/** Lists a failed run for the terminal: the steps of its picture, as many as a report has room for. */
import { readJsonLines } from '#message-passing/simulation/trace'
import { clip, formatDuration, formatTime } from '../../.vitepress/theme/sequence/labels.ts'
import { sequenceOf } from '../../.vitepress/theme/sequence/sequence.ts'
import { SLOW_MS, type Step } from '../../.vitepress/theme/sequence/steps.ts'

const STEPS_MAX = 20
/** The last steps come before the earlier disturbances. */
const LAST_STEPS = 8
/** Times that are closer than this are the same, apart from rounding. */
const INSTANT_MS = 0.001
const TIME_COLUMNS = 10
const FATES = { prompt: '', slow: 'arrives later', lost: 'lost', pending: 'on its way' } as const

/** Returns a line for each step and each gap. The steps at `conflictMs`, which the run's end contradicts, are never left out. */
export function listEvents(replay: string, conflictMs = Number.NaN): readonly string[] {
  const read = readJsonLines(replay)
  if (!read.ok) throw new Error(`the run's replay is invalid: ${read.problem}`)
  const { steps } = sequenceOf(read.header, read.events, 'failure')
  const isConflict = (step: Step) =>
    Math.abs((step.kind === 'send' ? (step.arrivedMs ?? step.atMs) : step.atMs) - conflictMs) < INSTANT_MS
  const newestFirst = steps.toReversed()
  const byImportance = new Set([
    ...newestFirst.filter(isConflict).slice(0, STEPS_MAX - LAST_STEPS),
    ...newestFirst.slice(0, LAST_STEPS),
    ...newestFirst.filter(isDisturbance).flatMap((step) => withCauseAndEffect(step, steps)),
    ...newestFirst,
  ])
  const shown = new Set([...byImportance].slice(0, STEPS_MAX))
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
