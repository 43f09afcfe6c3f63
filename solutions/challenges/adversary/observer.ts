/**
 * Interprets the traffic of a protocol that it doesn't know. It sees who sends which type of message to whom, and
 * whether the sender has unsynced writes.
 */
import type { Body } from '#challenges/node'

/** A message that a node has just sent. */
export interface Observation {
  readonly from: string
  readonly to: string
  readonly type: string
  readonly audience: 'node' | 'service' | 'client'
  readonly isError: boolean
  readonly hasUnsyncedWrites: boolean
  /** The sender has not sent this type of message lately, as with a vote. */
  readonly isRare: boolean
  /**
   * Above 0 if the message completes a new type of broadcast. It is 1 after a silence, as when a node campaigns, and
   * counts up if other types follow at once, as when the node wins.
   */
  readonly phase: number
  /** The receiver's phase, if with this message a majority has answered that phase. Otherwise 0. */
  readonly quorumOfPhase: number
}

/** A type of message is rare, and a broadcast is new, after this time without one. */
const LATELY_MS = 200
/** The busiest sender is chosen from this many messages for each node. */
const WINDOW_PER_NODE = 6

/** Follows the messages of one run. */
export class Observer {
  readonly #nodes: readonly string[]
  readonly #services: readonly string[]
  /** By sender and type: when it was last sent to nodes, and how often at that instant. */
  readonly #sent = new Map<string, { readonly atMs: number; readonly count: number }>()
  readonly #broadcasts = new Map<string, { type: string; atMs: number; phase: number; answered: Set<string> }>()
  readonly #senders: string[] = []

  constructor(nodes: readonly string[], services: readonly string[]) {
    this.#nodes = nodes
    this.#services = services
  }

  /** The node that has sent the most of the recent internal messages, which is the leader if there is one. */
  get busiest(): string | undefined {
    const count = (node: string): number => this.#senders.filter((each) => each === node).length
    return [...new Set(this.#senders)].sort((left, right) => count(right) - count(left))[0]
  }

  observe(nowMs: number, from: string, to: string, body: Body, hasUnsyncedWrites: boolean): Observation {
    const audience = this.#nodes.includes(to) ? 'node' : this.#services.includes(to) ? 'service' : 'client'
    const type = typeOf(body)
    const key = `${from} ${audience} ${type}`
    const last = this.#sent.get(key)
    const count = last?.atMs === nowMs ? last.count + 1 : 1
    this.#sent.set(key, { atMs: nowMs, count })
    if (audience !== 'client' && this.#senders.push(from) > WINDOW_PER_NODE * this.#nodes.length) this.#senders.shift()
    const isBroadcast = audience === 'node' && body.in_reply_to === undefined && count === this.#nodes.length - 1
    return {
      from,
      to,
      type,
      audience,
      isError: body.type === 'error',
      hasUnsyncedWrites,
      isRare: last === undefined || nowMs - last.atMs > LATELY_MS,
      phase: isBroadcast ? this.#newPhase(nowMs, from, type) : 0,
      quorumOfPhase: this.#countAnswer(from, to, type),
    }
  }

  #newPhase(nowMs: number, from: string, type: string): number {
    const last = this.#broadcasts.get(from)
    const isRecent = last !== undefined && nowMs - last.atMs <= LATELY_MS
    if (isRecent && last.type === type) {
      last.atMs = nowMs
      return 0
    }
    const phase = isRecent ? last.phase + 1 : 1
    this.#broadcasts.set(from, { type, atMs: nowMs, phase, answered: new Set([from]) })
    return phase
  }

  #countAnswer(from: string, to: string, type: string): number {
    const asked = this.#broadcasts.get(to)
    if (asked === undefined || asked.type === type || asked.answered.has(from)) return 0
    return asked.answered.add(from).size === (this.#nodes.length >> 1) + 1 ? asked.phase : 0
  }
}

/** Some designs wrap all messages in one type, as in `{ type: 'raft', message: { kind: 'vote' } }`. */
function typeOf(body: Body): string {
  for (const value of Object.values(body)) {
    if (typeof value !== 'object' || value === null) continue
    const inner = 'kind' in value ? value.kind : 'type' in value ? value.type : undefined
    if (typeof inner === 'string') return `${body.type} ${inner}`
  }
  return typeof body.kind === 'string' ? `${body.type} ${body.kind}` : body.type
}
