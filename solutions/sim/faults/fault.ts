/** A random fault: as it was planned, and as it happened. */
import type { FaultKind } from '#sim/api'
import type { Flow } from '#sim/recording'

/** The hosts of a run, by role. */
export interface Topology {
  readonly servers: readonly string[]
  /** The servers that `sim.process` has added. */
  readonly processes: readonly string[]
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
}

/** What a fault does to its host, its message or the network. */
export type Effect =
  /** With `isSilent`, the machine loses power, so its peers get no reset. */
  | { readonly kind: 'crash'; readonly isSilent: boolean }
  | { readonly kind: 'partition'; readonly others: readonly string[] }
  /** If the fault follows a message, it delays only that message's connection, for the fault's whole length. */
  | { readonly kind: 'delay'; readonly byMsMax: number }
  | { readonly kind: 'skew'; readonly byMs: number }
  | { readonly kind: 'pause' | 'reset' | 'lost-reply' | 'split' | 'half-open' | 'deploy' }

/** The event that starts a fault, and the host that the fault hits. */
export type Trigger =
  | { readonly event: 'clients start' | 'clients finish'; readonly host: string }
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
}

/** The commands with which a Redis client sets up a connection. */
const HANDSHAKE = /^(?:HELLO|CLIENT|INFO|COMMAND|AUTH) /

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

/** Identifies the messages of one type between hosts of the same roles. Undefined for messages that no fault is aimed at. */
export function messageKey(type: string, { from, to }: Flow, topology: Topology): string | undefined {
  const roles = [from, to].map((host) =>
    (['clients', 'processes', 'servers', 'nodes'] as const).find((role) => topology[role].includes(host)),
  )
  const isSpared = roles.includes(undefined) || roles.every((role) => role === 'clients') || HANDSHAKE.test(type)
  return isSpared ? undefined : `${roles.join(' to ')}: ${type}`
}
