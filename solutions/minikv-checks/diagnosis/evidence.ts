/** What a failed run has left behind, up to the moment of its failure. */
import type { Operation } from '#key-value-service/checker/history'
import type { Call } from '#minikv-checks/harness/call'
import type { Lesson } from '#minikv-checks/harness/lessons'
import type { Command } from '#minikv-checks/harness/reply'
import type { NodeState, Snapshot } from '#minikv-checks/inspection/node-state'
import { type PeerMessage, peerMessages } from '#minikv-checks/inspection/peer-messages'
import type { Entry } from '#sim/recording'

/** The records of one run. */
export interface Records {
  readonly recording: readonly Entry[]
  readonly endMs: number
  readonly calls: readonly Call[]
  readonly operations: readonly Operation<Command, string>[]
  /** Empty for a single server. A spare host that was never started is left out. */
  readonly nodes: readonly string[]
  /** The members after the changes that were answered with OK. */
  readonly members: readonly string[]
  /** What the nodes published, or else what `INFO` showed. */
  readonly snapshots: readonly Snapshot[]
  /** Whether the published state broke no rule. Undefined if the nodes published none. */
  readonly keepsRules: boolean | undefined
}

/** A fact about a failed run that a correct program rarely shows, and the paragraph that deals with it. */
export interface Finding {
  readonly text: string
  readonly lesson?: Lesson | undefined
  /** The messages that show it. */
  readonly messages?: readonly PeerMessage[]
}

export class Evidence {
  readonly recording: readonly Entry[]
  readonly endMs: number
  /** A command that was answered after the failure has no reply here. */
  readonly calls: readonly Call[]
  readonly operations: Records['operations']
  readonly nodes: readonly string[]
  readonly snapshots: readonly Snapshot[]
  readonly keepsRules: boolean | undefined
  readonly messages: readonly PeerMessage[]
  /** Those that the latest leader counts, if it publishes them. */
  readonly members: readonly string[]
  /** The largest set of working members that can all reach each other. A leader is included until it has left. */
  readonly group: readonly string[]
  /** When the last fault began or ended. */
  readonly calmMs: number
  readonly #conditions = new Map<string, 'down' | 'paused'>()
  readonly #cuts = new Set<string>()

  /** `length` is that of the recording at the failure. */
  constructor(records: Records, length = Infinity, endMs = records.recording[length - 1]?.atMs ?? records.endMs) {
    this.recording = records.recording.slice(0, length)
    this.endMs = endMs
    this.calls = records.calls
      .filter((call) => call.sentPosition < length)
      .map((call) => ((call.reply?.position ?? 0) < length ? call : { ...call, reply: undefined }))
    this.operations = records.operations
    this.nodes = records.nodes
    this.keepsRules = records.keepsRules
    this.snapshots = records.snapshots.filter(({ position, atMs }) => position <= length && atMs <= endMs)
    this.messages = peerMessages(this.recording, this.nodes)
    this.calmMs = this.recording.findLast((entry) => 'events' in entry)?.atMs ?? 0
    for (const event of this.recording.flatMap((entry) => ('events' in entry ? entry.events : []))) {
      if (event.kind === 'cut') this.#cuts.add(`${event.host} ${event.to}`)
      if (event.kind === 'repair') this.#cuts.delete(`${event.host} ${event.to}`)
      if (event.kind === 'crash') this.#conditions.set(event.host, 'down')
      if (event.kind === 'pause' && !this.#conditions.has(event.host)) this.#conditions.set(event.host, 'paused')
      if (event.kind === 'restart' || (event.kind === 'resume' && this.#conditions.get(event.host) === 'paused'))
        this.#conditions.delete(event.host)
    }
    const led = this.snapshots.filter(({ state }) => state.role === 'leader')
    const latest = led.toSorted((one, other) => (one.state.term ?? 0) - (other.state.term ?? 0)).at(-1)
    this.members = latest?.state.members ?? records.members
    const takesPart = (node: string) =>
      this.members.includes(node) || (node === latest?.node && this.stateOf(node)?.role === 'leader')
    const working = this.nodes.filter((node) => !this.#conditions.has(node) && this.stateOf(node) && takesPart(node))
    const sides = working.map((node) => working.filter((other) => this.#isLinked(node, other)))
    const whole = sides.filter((side) => side.every((one) => side.every((other) => this.#isLinked(one, other))))
    this.group = whole.sort((one, other) => other.length - one.length)[0] ?? []
  }

  /** The node of `group` that leads the latest term. */
  get leader(): string | undefined {
    const termOf = (node: string) => this.stateOf(node)?.term ?? 0
    return this.group
      .filter((node) => this.stateOf(node)?.role === 'leader')
      .sort((one, other) => termOf(other) - termOf(one))[0]
  }

  /** Whether some nodes include more than half of the members. */
  isMajority(nodes: readonly string[]): boolean {
    return this.members.filter((member) => nodes.includes(member)).length > this.members.length / 2
  }

  /** Returns the last state of a node, up to a time. */
  stateOf(node: string, atMs = Infinity): NodeState | undefined {
    return this.snapshots.findLast((snapshot) => snapshot.node === node && snapshot.atMs <= atMs)?.state
  }

  /** Returns since when a part of a node's state has been as it is. */
  unchangedSinceMs(node: string, part: (state: NodeState) => unknown): number {
    const own = this.snapshots.filter((snapshot) => snapshot.node === node)
    const texts = own.map(({ state }) => JSON.stringify(part(state)))
    return own[texts.findLastIndex((text) => text !== texts.at(-1)) + 1]?.atMs ?? 0
  }

  conditionOf(node: string): 'down' | 'paused' | 'cut off' | 'receives nothing' | undefined {
    const others = this.nodes.filter((other) => other !== node)
    const isAlone = others.length > 0 && others.every((other) => !this.#isLinked(node, other))
    const isHeard = others.every((other) => !this.#cuts.has(`${node} ${other}`))
    return this.#conditions.get(node) ?? (isAlone ? (isHeard ? 'receives nothing' : 'cut off') : undefined)
  }

  /** Returns the messages from one node to another. */
  between(from: string, to: string): readonly PeerMessage[] {
    return this.messages.filter((message) => message.from === from && message.to === to)
  }

  #isLinked(one: string, other: string): boolean {
    return !this.#cuts.has(`${one} ${other}`) && !this.#cuts.has(`${other} ${one}`)
  }
}

/** Formats a time as the story does. */
export function ms(timeMs: number): string {
  return `${Math.floor(timeMs)} ms`
}
