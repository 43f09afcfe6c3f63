/**
 * What happened in a run: the bytes on each connection, the faults, and the hosts' notes.
 *
 * Most runs pass, so recording only keeps references to the bytes. `report/timeline` decodes them when they are needed.
 */
import type { TraceEvent } from '#message-passing/simulation/trace'

/** One direction of a connection. */
export interface Flow {
  readonly from: string
  readonly to: string
  /** The opposite direction, if this direction leads from the server to the client. */
  readonly requests: Flow | undefined
}

/** How a host's process has ended, or that it starts again. */
export interface ProcessChange {
  readonly kind: 'kill' | 'power-failure' | 'exit' | 'restart'
  readonly host: string
}

/** One recorded event. */
export type Entry = {
  readonly atMs: number
} /** The first write of an instant has a `type`, from `network/message-type`. */ & (
  | { readonly kind: 'write'; readonly flow: Flow; readonly bytes: Uint8Array; readonly type?: string | undefined }
  | { readonly kind: 'read'; readonly flow: Flow; readonly length: number }
  /** The receiving end is gone, so the unread bytes are lost. */
  | { readonly kind: 'close'; readonly flow: Flow }
  /** `log` is console output, which may have process IDs, so runs are compared without it. A remark names a check or a script's writes. */
  | { readonly kind: 'note' | 'log'; readonly host: string; readonly text: string; readonly isRemark?: true }
  /** `events` draws the fault on the replay page. */
  | {
      readonly kind: 'fault' | 'repair'
      readonly text: string
      readonly events: readonly TraceEvent[]
      readonly change?: ProcessChange
    }
)

/** Whether two runs recorded the same events, byte for byte. */
export function areIdentical(first: readonly Entry[], second: readonly Entry[]): boolean {
  return first.length === second.length && first.every((entry, index) => isSame(entry, second[index]))
}

function isSame(one: Entry, other: Entry | undefined): boolean {
  if (one.atMs !== other?.atMs || one.kind !== other.kind) return false
  if ('text' in one) return 'text' in other && one.text === other.text
  if (!('flow' in other) || one.flow.from !== other.flow.from || one.flow.to !== other.flow.to) return false
  if (one.kind !== 'write' || other.kind !== 'write') return true
  return one.bytes.length === other.bytes.length && one.bytes.every((byte, index) => byte === other.bytes[index])
}
