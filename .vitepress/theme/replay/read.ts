/**
 * Parses a replay file in slices with the book's `readJsonLines`. It yields to the event loop between slices, so that
 * even 100,000 events don't freeze the page.
 */

import { readJsonLines, type TraceEvent } from '#message-passing/simulation/trace'
import { isRecord } from './changes.ts'

export type Header = Readonly<Record<string, unknown>>

export type ReadEvents =
  | { readonly ok: true; readonly header: Header; readonly events: readonly TraceEvent[] }
  | { readonly ok: false; readonly line: number; readonly problem: string }

/** Hooks that keep the page responsive during parsing. */
export interface Pace {
  /** Yields to the event loop. */
  pause(): Promise<void>
  /** Receives the fraction that has been read, from 0 to 1. */
  progress?(share: number): void
}

const SLICE_CHARS = 128 * 1024

/** The fields that must be strings, by the kind of event. */
const TEXT_FIELDS = new Map<unknown, readonly string[]>([
  ...['crash', 'restart', 'pause', 'resume', 'end', 'drift', 'jump', 'state'].map((kind) => [kind, ['host']] as const),
  ...['send', 'cut', 'repair', 'hold', 'release'].map((kind) => [kind, ['host', 'to']] as const),
  ['receive', ['host', 'from']],
  ['lose', ['host', 'to', 'why']],
  ['note', ['host', 'text']],
  ['broken', ['rule', 'seen']],
])

export async function readEvents(text: string, { pause, progress }: Pace): Promise<ReadEvents> {
  const first = text.slice(0, text.indexOf('\n') + 1)
  const header = parsed(first)
  const opening = readJsonLines(header === undefined ? first || text.slice(0, 80) : slice(header, ''))
  if (!opening.ok || header === undefined) return opening
  const events: TraceEvent[] = []
  for (let start = first.length; start < text.length;) {
    const cutAt = text.indexOf('\n', start + SLICE_CHARS)
    const lines = cutAt < 0 ? text.slice(start) : text.slice(start, cutAt + 1)
    const read = readJsonLines(slice(header, lines))
    if (!read.ok) return { ...read, line: events.length + read.line }
    for (const event of read.events) {
      const problem = problemWith(event)
      if (problem !== undefined) return { ok: false, line: events.length + 2, problem }
      events.push(event)
    }
    start += lines.length
    progress?.(start / text.length)
    await pause()
  }
  if (typeof header.events === 'number' && header.events !== events.length) {
    const problem = `the header declares ${header.events} events, found ${events.length}: the file is truncated`
    return { ok: false, line: events.length + 1, problem }
  }
  return { ok: true, header, events }
}

/** Wraps some lines with a header, so that they can be parsed as a complete file. */
function slice(header: Header, lines: string): string {
  const events = countOf('\n', lines) + (lines === '' || lines.endsWith('\n') ? 0 : 1)
  return `${JSON.stringify({ ...header, events })}\n${lines}`
}

function countOf(letter: string, text: string): number {
  let count = 0
  for (let at = text.indexOf(letter); at >= 0; at = text.indexOf(letter, at + 1)) count += 1
  return count
}

/** Validates the fields that drawing needs and that `readJsonLines` doesn't check. */
function problemWith(event: Header): string | undefined {
  const required = TEXT_FIELDS.get(event.kind)
  if (required === undefined) return `unknown kind of event: ${event.kind}`
  const present = ['to', 'from', 'cited', 'topic'].filter((field) => field in event)
  const wrong = [...required, ...present].find((field) => typeof event[field] !== 'string')
  if (wrong !== undefined) return `the field "${wrong}" of a ${event.kind} event must be a string`
  const { disk = [] } = event
  return Array.isArray(disk) && disk.every(isDiskEntry) ? undefined : 'the field "disk" must list keys and their values'
}

function isDiskEntry(entry: unknown): boolean {
  if (!isRecord(entry)) return false
  const { key, value = '', unsynced = {} } = entry
  return isRecord(unsynced) && [key, value, ...Object.values(unsynced)].every((text) => typeof text === 'string')
}

function parsed(line: string): Header | undefined {
  try {
    const value: unknown = JSON.parse(line)
    return isRecord(value) ? value : undefined
  } catch {
    return undefined
  }
}
