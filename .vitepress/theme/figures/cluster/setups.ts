/**
 * The inputs of the cluster simulation. A run is a pure function from a `Setup` and a list of `Input`s to a trace. Both
 * are plain data, so that they can be sent to a worker and encoded in a link.
 */
import type { ServerId } from '#raft/core/messages'
import type { TimedAction } from '../inputs.ts'

export interface Setup {
  readonly seed: number
  /** From `SERVERS_MIN` to `SERVERS_MAX`. */
  readonly servers: number
  /** The percentage of messages that are lost. */
  readonly lossPercent: number
  /** The ID of the planted mistake to enable. See `mistakes`. */
  readonly mistake: string | undefined
}

/** A fault or request that is injected into a running cluster. */
export type Action =
  | { readonly kind: 'crash' | 'restart'; readonly server: ServerId }
  /** Partitions these servers from the others, in both directions. Replaces any earlier partition. */
  | { readonly kind: 'partition'; readonly servers: readonly ServerId[] }
  /** Cuts all links to this server. The messages that it sends still arrive. */
  | { readonly kind: 'deafen'; readonly server: ServerId }
  | { readonly kind: 'repair' }
  /** Restarts all servers with `stability` enabled, so that they keep a leader that can reach a majority. */
  | { readonly kind: 'stabilize' }
  /** A client sends a command to this server or, by default, to the leader with the highest term. */
  | { readonly kind: 'command'; readonly server?: ServerId }
  /** Once there is a leader, a client starts to write at a fixed interval. See `writes`. */
  | { readonly kind: 'load' }
  /** Makes a server start an election before its timeout expires. */
  | { readonly kind: 'campaign'; readonly server: ServerId }
  /** Drops a message in flight. `message` is its ID in the trace. */
  | { readonly kind: 'lose'; readonly from: ServerId; readonly to: ServerId; readonly message: number }
  /** Asks the leader with the highest term to make these servers the only voters. */
  | { readonly kind: 'members'; readonly servers: readonly ServerId[] }

export type Input = TimedAction<Action>

/** Everything that determines a run. */
export interface RunSpec {
  readonly setup: Setup
  readonly inputs: readonly Input[]
}

export const SERVERS_MIN = 3
export const SERVERS_MAX = 7
export const LOSS_PERCENT_MAX = 40
/** The duration of a run. */
export const RUN_MS = 5_000

/** Returns the server names, in their order on the circle. */
export function serverNames(count: number): readonly ServerId[] {
  return [...'abcdefg'].slice(0, count)
}
