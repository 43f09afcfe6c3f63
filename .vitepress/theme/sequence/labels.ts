/** The words of a step: those in the picture, and the sentence for a screen reader. */
import { absenceOf, type Step } from './steps.ts'

const TEXT_LENGTH_MAX = 110
/** A longer word may break anywhere. */
export const WORD_LENGTH_MAX = 22
const LONG_WORD_START = new RegExp(`[^\\s\u200B]{${WORD_LENGTH_MAX}}(?=[^\\s\u200B])`, 'gu')
const FATES = { prompt: '', slow: '', lost: '(lost)', pending: '(on its way)' } as const

/** A step's label. `lead` and `note` are set smaller, and `value` in bold. */
export interface Label {
  readonly lead?: string
  readonly text: string
  readonly value?: string
  readonly note?: string
}

/** A host without a lane of its own is named in the label. */
export function labelOf(step: Step, hasLane: boolean): Label {
  switch (step.kind) {
    case 'send': {
      const notes = [step.via, FATES[step.fate], step.times && `×${step.times}`]
      return { text: clip(step.text), note: notes.filter(Boolean).join(' ') }
    }
    case 'arrival':
      return { text: clip(step.text), note: `took ${formatDuration(step.tookMs)}` }
    case 'state':
      return { lead: clip(step.variable), text: clip(step.key), value: clip(step.value ?? absenceOf(step)) }
    case 'log':
      return { lead: hasLane ? 'log' : step.host, text: clip(step.text) }
    case 'process':
      return { text: hasLane ? step.text : step.name }
    default:
      return { text: clip(step.name) }
  }
}

/** Returns the step as a sentence that needs no picture. */
export function sentenceOf(step: Step, isInitial: boolean): string {
  const when = isInitial ? 'At first' : `At ${formatTime(step.atMs)}`
  const { lead, text, value, note } = labelOf(step, true)
  const details = `${text}${note ? `, ${note.replace(/×(\d+)/, 'sent $1 times')}` : ''}`
  if (step.kind === 'send') {
    const verb = step.isReply ? 'replies to' : 'sends to'
    return `${when}, ${step.from} ${verb} ${step.to}: ${details}${step.fate === 'slow' ? '. It arrives later' : ''}`
  }
  if (step.kind === 'arrival') return `${when}, ${step.to} receives from ${step.from}: ${details}`
  if (step.kind === 'state') return `${when}, in ${step.host}, ${`${lead} ${text}`.trim()} is ${value}`
  return step.kind === 'fold' ? text : `${when}, ${clip(step.name)}`
}

/** Cuts a long text, but never inside a number, because the rest would look like another number. */
export function clip(text: string): string {
  if (text.length <= TEXT_LENGTH_MAX) return text
  return `${text.slice(0, TEXT_LENGTH_MAX).replace(/\d{1,40}$|[\uD800-\uDBFF]$/, '')}…`
}

/** Lets a long word wrap at its punctuation, so that a key such as `parcel:1893…` wraps before its ID, and not inside it. `vm-101` stays whole. */
export function breakable(text: string): string {
  const wrapping = text.replace(/\S{18,}/g, (word) => word.replace(/[:/,=](?=\w)/g, '$&\u200B'))
  return wrapping.replace(LONG_WORD_START, '$&\u200B').replace(/-(?=\d)/g, '-\u2060')
}

export function formatTime(atMs: number): string {
  return `${(atMs / 1_000).toFixed(2)} s`
}

export function formatDuration(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.round(durationMs)} ms`
  if (durationMs < 120_000) return `${Number((durationMs / 1_000).toFixed(1))} s`
  if (durationMs < 7_200_000) return `${Math.round(durationMs / 60_000)} minutes`
  return `${Math.round(durationMs / 3_600_000)} hours`
}
