/**
 * What a trace can carry for the replay page. All additions are optional fields, so a file with them has the same
 * format version as one without.
 */
import { errorMessage } from '#message-passing/error-message'
import type { TraceEvent } from '#message-passing/simulation/trace'

/** The `host` of a note that concerns the whole run. */
export const NO_HOST = ''

/** The status of one key on a disk. It doesn't depend on earlier entries, so a replay may omit those. */
export interface DiskEntry {
  readonly key: string
  /** What a read returns. Undefined if the key doesn't exist. */
  readonly value?: string | undefined
  /** Present while a write to the key is not synced, with the value that a crash may bring back. */
  readonly unsynced?: { readonly durable?: string | undefined } | undefined
}

/** An event of a replay. */
export type ReplayEvent = TraceEvent & {
  /** The line of the failure report that cites this event. */
  readonly cited?: string
  /** For a reply that is sent, its own text, and the short form of its request. */
  readonly reply?: { readonly text: string; readonly to: string }
  /** Whether the report blames this event. The replay then opens at it. */
  readonly isCause?: boolean
  /** What a note is about, unless it is a line of the host's log. A `gap` stands for omitted events. */
  readonly topic?: 'write' | 'sync' | 'fault' | 'gap'
  /** The keys of the host's disk whose status this event changed. */
  readonly disk?: readonly DiskEntry[]
}

const FAULTS = new Set(['crash', 'restart', 'pause', 'resume', 'cut', 'repair', 'hold', 'release', 'drift', 'jump'])

/** Whether an event starts or ends a fault. */
export function isFault({ kind, topic }: ReplayEvent): boolean {
  return FAULTS.has(kind) || topic === 'fault'
}

const TEXT_CHARACTERS_MAX = 2_000

/** Removes the middle of a long text. The end stays, because that is where a list grows. */
export function abridge(text: string, charactersMax: number = TEXT_CHARACTERS_MAX): string {
  if (text.length <= charactersMax) return text
  return `${text.slice(0, charactersMax / 2)}…${text.slice(1 - charactersMax / 2)}`
}

/** Stands for the items that a snapshot omits, as the first item of a list or as a key. */
export const OMITTED = '…'
/** A snapshot has the last items of each collection. `values` bounds each of its top-level fields. */
const SNAPSHOT_MAX = { items: 200, values: 2_000, depth: 8 } as const

/** Returns a function that calls `inspect`, and passes a JSON snapshot of the result to `record` if it has changed. */
export function watchState(inspect: () => unknown, record: (state: unknown) => void): () => void {
  let last: string | undefined
  return () => {
    let state: unknown
    try {
      state = snapshot(inspect(), [], { values: SNAPSHOT_MAX.values })
    } catch (error) {
      state = { 'inspect threw': errorMessage(error) }
    }
    const json = JSON.stringify(state)
    if (json !== last && json !== undefined) record(state)
    last = json
  }
}

function snapshot(value: unknown, parents: readonly object[], budget: { values: number }): unknown {
  budget.values -= 1
  if (value === undefined) return parents.length === 0 ? undefined : null
  if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return value
  if (typeof value === 'function') return '(function)'
  if (typeof value !== 'object' || value instanceof Error) return abridge(String(value))
  if (value instanceof Promise) return '(promise)'
  if (Object.prototype.toString.call(value) === '[object Date]') return JSON.parse(JSON.stringify(value))
  if (parents.includes(value)) return '(circular)'
  if (parents.length >= SNAPSHOT_MAX.depth || budget.values < 0) return OMITTED
  const path = [...parents, value]
  const copy = (each: unknown): unknown =>
    snapshot(each, path, parents.length === 0 ? { values: SNAPSHOT_MAX.values } : budget)
  if (Array.isArray(value) || value instanceof Set || value instanceof Uint8Array) {
    const items: unknown[] = [...value]
    return [...(items.length > SNAPSHOT_MAX.items ? [OMITTED] : []), ...items.slice(-SNAPSHOT_MAX.items).map(copy)]
  }
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value)
  const nameOf = (key: unknown): string => (typeof key === 'object' ? JSON.stringify(copy(key)) : String(key))
  return Object.fromEntries([
    ...(entries.length > SNAPSHOT_MAX.items ? [[OMITTED, OMITTED]] : []),
    ...entries.slice(-SNAPSHOT_MAX.items).map(([key, each]) => [nameOf(key), copy(each)]),
  ])
}
