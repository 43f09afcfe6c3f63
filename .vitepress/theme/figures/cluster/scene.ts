/** A snapshot of a cluster for drawing. It is a pure function of a trace and a time. */
import type { Role } from '#raft/core/state'

export interface ClusterSnapshot {
  readonly atMs: number
  readonly servers: readonly ServerSnapshot[]
  readonly flights: readonly Flight[]
  /** The links that are cut. Each direction is listed separately. */
  readonly cuts: readonly { readonly from: string; readonly to: string }[]
  /** The invariant violation, if one has been detected by this time. */
  readonly broken: { readonly atMs: number; readonly rule: string; readonly seen: string } | undefined
}

export interface ServerSnapshot {
  readonly id: string
  /** If the server is down, the other fields hold its state at the time of the crash. */
  readonly condition: 'up' | 'down' | 'paused'
  readonly role: Role['kind'] | 'unknown'
  readonly term: number
  readonly votedFor: string | undefined
  /** The terms of the last entries in the log, starting at index `firstIndex`. */
  readonly terms: readonly number[]
  readonly firstIndex: number
  /** The indexes of configuration entries, if there are any. */
  readonly lists?: readonly number[]
  readonly commitIndex: number
  /** The last entry that a snapshot has replaced, if the picture should show that. */
  readonly snapshotIndex?: number | undefined
  /** Whether the server is not one of the cluster's members. */
  readonly isOutside?: boolean
  /** Replaces the role's name in the table. */
  readonly roleText?: string | undefined
  /** The remaining fraction of its election timeout, or of a leader's heartbeat interval, from 1 to 0. */
  readonly waitLeft: number
  /** Replaces the description for screen readers, if some of the fields above aren't known. */
  readonly description?: string
}

/** A message in flight. */
export interface Flight {
  readonly id: number
  /** The message's ID in the trace. Duplicates share it. */
  readonly message: number
  readonly from: string
  readonly to: string
  readonly kind: string
  /** The number of log entries that it carries. */
  readonly entries: number
  /** For a response, whether the vote was granted or the append accepted. Undefined for requests. */
  readonly isYes: boolean | undefined
  readonly term: number
  /** Its progress, from 0 to 1. A lost message reaches 0.5, and a message to a crashed server reaches 1. */
  readonly share: number
  /** Whether the message never arrives. It then fades out on the way. */
  readonly isLost: boolean
  /** The opacity of a message that the reader dropped, from 1 to 0. It fades out where it was dropped. */
  readonly left?: number
}
