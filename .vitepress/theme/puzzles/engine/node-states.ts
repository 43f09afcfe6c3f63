/**
 * Turns a running node into immutable states. A node is deterministic, so its inputs so far are a copy of it, and each
 * step from a state has to run only once.
 */
import type { NodeId, NodeView } from './puzzle.ts'
import { type Input, type Message, type Output, type Program, ReplicaAdapter } from './replica-adapter.ts'

/** A message on its way. */
export interface Envelope {
  readonly to: NodeId
  readonly message: Message
  /** Equal for equal messages. */
  readonly key: string
}

export interface NodeState {
  /** Equal for nodes whose memory is equal. */
  readonly number: number
  readonly view: NodeView
  /** If the node is campaigning, the vote requests that it has sent. */
  readonly voteRequests: readonly Envelope[]
  readonly inputs: readonly Input[]
  readonly steps: Map<string, Step>
}

export interface Step {
  readonly state: NodeState
  readonly sent: readonly Envelope[]
  readonly replies: Output['replies']
}

/** The states that the nodes of one program have been in. */
export class NodeStates {
  readonly #adapter: ReplicaAdapter
  readonly #byFingerprint = new Map<string, NodeState>()
  /** The state that the adapter's node is in. A step from it needs no replay. */
  #running: NodeState | undefined

  constructor(program: Program) {
    this.#adapter = new ReplicaAdapter(program)
  }

  initial(id: NodeId): NodeState {
    this.#adapter.reset(id)
    return this.#record([], () => [])
  }

  /** `key` must be equal only for equal inputs. */
  step(from: NodeState, input: Input, key: string = JSON.stringify(input)): Step {
    const known = from.steps.get(key)
    if (known !== undefined) return known
    if (this.#running !== from) {
      this.#adapter.reset(from.view.id)
      for (const earlier of from.inputs) this.#adapter.handle(earlier)
    }
    const output = this.#adapter.handle(input)
    const sent = output.sent.map(({ to, message }) => ({ to, message, key: JSON.stringify(message) }))
    const state = this.#record([...from.inputs, input], ({ role }) => {
      if (role === 'follower' || role === 'leader') return []
      return input.kind === 'timeout' || role !== from.view.role ? sent : from.voteRequests
    })
    const step = { state, sent, replies: output.replies }
    from.steps.set(key, step)
    return step
  }

  #record(inputs: readonly Input[], voteRequestsOf: (view: NodeView) => readonly Envelope[]): NodeState {
    const fingerprint = this.#adapter.fingerprint()
    let state = this.#byFingerprint.get(fingerprint)
    if (state === undefined) {
      const view = this.#adapter.view()
      state = { number: this.#byFingerprint.size, view, voteRequests: voteRequestsOf(view), inputs, steps: new Map() }
      this.#byFingerprint.set(fingerprint, state)
    }
    this.#running = state
    return state
  }
}
