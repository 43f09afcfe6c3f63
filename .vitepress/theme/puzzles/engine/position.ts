/** The state of a whole cluster and its clients, and how one move changes it. */
import type { Envelope, NodeState, NodeStates } from './node-states.ts'
import { type ClientCommand, formatCommand, type NodeId } from './puzzle.ts'
import type { Input, Message } from './replica-adapter.ts'

/** A client's command, and what became of it. */
export interface Call {
  /** The request's ID. */
  readonly id: string
  /** The node to which the client is connected. */
  readonly node: NodeId
  readonly text: string
  /** Undefined for a change of members. */
  readonly command: ClientCommand | undefined
  readonly reply: string | undefined
  /** For a GET, the value of the last write to its key that had been acknowledged when the GET was sent. */
  readonly expected: string | undefined
}

export interface Position {
  readonly nodes: Readonly<Record<NodeId, NodeState>>
  readonly calls: readonly Call[]
  /** The appends that the network has delayed, at most one on each link. */
  readonly delayed: readonly (Envelope & { readonly from: NodeId })[]
  /** The term of the leader to which c last forwarded its client's request, or 0. */
  readonly forwardedInTerm: number
}

/** One message that arrived, with its receiver's state before and after. */
export interface Delivery {
  readonly message: Message
  readonly before: NodeState
  readonly after: NodeState
  /** The commands that the receiver answered in that turn. */
  readonly answered: readonly Call[]
}

/** An exchange that our code hasn't ended after this many messages never ends. */
const EXCHANGE_MESSAGES_MAX = 20

/** Builds the position that follows another. */
export class Transition implements Position {
  readonly nodes: Record<NodeId, NodeState>
  calls: Position['calls']
  delayed: Position['delayed']
  forwardedInTerm: number
  readonly deliveries: Delivery[] = []
  readonly #states: NodeStates

  constructor(states: NodeStates, from: Position) {
    this.#states = states
    this.nodes = { ...from.nodes }
    this.calls = from.calls
    this.delayed = from.delayed
    this.forwardedInTerm = from.forwardedInTerm
  }

  /** Gives a node one input, passes its replies to its clients, and returns the messages that it sends. */
  run(node: NodeId, input: Input, key?: string): readonly Envelope[] {
    const { state, sent, replies } = this.#states.step(this.nodes[node], input, key)
    this.nodes[node] = state
    for (const { id, text } of replies) {
      const isAnswered = (call: Call) => call.id === id && call.node === node && call.reply === undefined
      this.calls = this.calls.map((call) => (isAnswered(call) ? { ...call, reply: text } : call))
    }
    return sent
  }

  deliver({ to, message, key }: Envelope): readonly Envelope[] {
    const [before, calls] = [this.nodes[to], this.calls]
    const sent = this.run(to, { kind: 'message', message }, key)
    this.deliveries.push({ message, before, after: this.nodes[to], answered: answeredSince(calls, this.calls) })
    return sent
  }

  /** Records that a client has sent a command, and returns the request's ID. */
  call(node: NodeId, command: ClientCommand | string): string {
    const id = `client/${this.calls.length}`
    const call = { id, node, reply: undefined }
    if (typeof command === 'string') {
      this.calls = [...this.calls, { ...call, text: command, command: undefined, expected: undefined }]
    } else {
      const expected = command.name === 'GET' ? acknowledgedValues(this).get(command.key) : undefined
      this.calls = [...this.calls, { ...call, text: formatCommand(command), command, expected }]
    }
    return id
  }

  /**
   * Lets two nodes exchange messages. A candidate stops when it has won, so that its first append is a move of its own.
   * A leader stops when the follower has confirmed its whole log, so the follower hasn't yet learned what that commits.
   */
  exchange(node: NodeId, other: NodeId): void {
    const wasLeader = this.nodes[node].view.role === 'leader'
    let sent = wasLeader ? this.run(node, { kind: 'timeout' }, 'timeout') : this.nodes[node].voteRequests
    for (let count = 0; count < EXCHANGE_MESSAGES_MAX; count += 2) {
      const request = sent.find(({ to }) => to === other)
      const reply = request && this.deliver(request).find(({ to }) => to === node)
      if (reply === undefined) return
      sent = this.deliver(reply)
      const { role, log } = this.nodes[node].view
      const hasConfirmedAll = reply.message.accepted === true && reply.message.index === log.length
      if (wasLeader ? hasConfirmedAll : role === 'leader') return
    }
  }
}

/** Returns the value of the last acknowledged write to each key. */
export function acknowledgedValues({ calls }: Position): ReadonlyMap<string, string> {
  const values = new Map<string, string>()
  for (const { command, reply } of calls)
    if (command?.name === 'SET' && reply === 'OK') values.set(command.key, command.value)
  return values
}

/** Returns the calls that have a new reply. */
export function answeredSince(before: readonly Call[], after: readonly Call[]): readonly Call[] {
  return after.filter(({ reply }, at) => reply !== before[at]?.reply && reply !== 'closed')
}

/** Whether the node has answered that the command had no effect. */
export function isRefused({ reply }: Call): boolean {
  return reply?.startsWith('NOTDONE') === true
}

/** Returns a text that is equal for positions from which the same can happen. */
export function keyOf({ nodes, calls, delayed, forwardedInTerm }: Position): string {
  let key = `${nodes.a.number} ${nodes.b.number} ${nodes.c.number} ${forwardedInTerm}`
  for (const call of calls) if (!isRefused(call)) key += ` ${call.node}${call.text}:${call.reply}:${call.expected}`
  for (const envelope of delayed) key += envelope.to + envelope.key
  return key
}
