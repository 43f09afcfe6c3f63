/** A random fault: as it was planned, and as it happened. */
import type { FaultKind } from '#sim/api'
import type { Ending } from '#sim/network/socket'
import type { Flow } from '#sim/recording'

/** The hosts of a run, by role. */
export interface Topology {
  readonly servers: readonly string[]
  /** The servers that `sim.process` has added. */
  readonly processes: readonly string[]
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
}

/** Only the `share` of a message arrives, from 0 for none of it to just under 1. Then its connection has the `ending`. */
export interface Cut {
  readonly share: number
  readonly ending: Ending
}

/** What a fault does to its host, its message or the network. */
export type Effect =
  /** With `isSilent`, the machine loses power, so its peers get no reset. With `losesReply`, the triggering reply never leaves it. */
  | { readonly kind: 'crash'; readonly isSilent: boolean; readonly losesReply?: boolean }
  | { readonly kind: 'reset' | 'lost-reply'; readonly cut?: Cut }
  | { readonly kind: 'partition'; readonly others: readonly string[] }
  /** If the fault follows a message, it delays only that message's connection, for the fault's whole length. */
  | { readonly kind: 'delay'; readonly byMsMax: number }
  | { readonly kind: 'skew'; readonly byMs: number }
  | { readonly kind: 'pause' | 'split' | 'half-open' | 'deploy' }

/** A phase of a run that can start a fault. */
export type Phase = 'servers start' | 'clients start' | 'clients finish'

/** The event that starts a fault, and the host that the fault hits. */
export type Trigger =
  | { readonly event: Phase; readonly host: string }
  | {
      readonly event: 'sent' | 'delivered'
      /** The result of `messageKey`. */
      readonly message: string
      /** Counts the messages with that key, from 1. */
      readonly nth: number
      readonly party: 'from' | 'to'
    }

/** A planned fault. It starts `afterMs` after its trigger. A skew or a split lasts until all faults heal. */
export type Fault = Effect & {
  readonly trigger: Trigger
  readonly afterMs: number
  /** Postpones the start further, to the nth message that the host then sends or is sent. A lost reply counts only replies. */
  readonly afterMessages?: number
  /** The fault is dropped unless it starts within this time after the clients. */
  readonly withinMs?: number
  readonly lengthMs: number
  /** Whether even a correct program needs a keep-alive or a long backoff to expire before it recovers. */
  readonly isSlowToHeal?: boolean
}

/** The commands with which a Redis client sets up a connection. PostgreSQL's handshake has such a type too. */
export const HANDSHAKE = /^(?:HELLO|CLIENT|INFO|COMMAND|AUTH) /

/** A fault that took effect, with the simulator's times. */
export interface Hit {
  readonly kind: FaultKind
  readonly host: string
  readonly atMs: number
  /** Undefined while it lasts. */
  untilMs: number | undefined
  /** What happened, and the words that introduce the time at which it ended, if it has a duration. */
  readonly text: readonly [start: string, until?: string]
  /** Undefined if the test scripted it. */
  planned: Fault | undefined
}

/**
 * Identifies the messages of one type between hosts of the same roles. Undefined for messages that no fault is aimed at. Only
 * harsh faults are aimed at a handshake, and at the messages of the start-up, which are counted separately.
 */
export function messageKey(
  type: string,
  { from, to }: Flow,
  topology: Topology,
  { isHarsh, isStartUp }: { readonly isHarsh: boolean; readonly isStartUp: boolean },
): string | undefined {
  if (!isHarsh && (isStartUp || HANDSHAKE.test(type))) return undefined
  const roles = [from, to].map((host) =>
    (['clients', 'processes', 'servers', 'nodes'] as const).find((role) => topology[role].includes(host)),
  )
  const isSpared = roles.includes(undefined) || roles.every((role) => role === 'clients')
  return isSpared ? undefined : `${isStartUp ? 'at start-up, ' : ''}${roles.join(' to ')}: ${type}`
}
