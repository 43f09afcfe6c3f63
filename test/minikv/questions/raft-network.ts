/** Several nodes of our minikv's Raft, between which the test decides each message's fate. It needs Vitest's fake timers. */
import { vi } from 'vitest'
import type { Message } from '#minikv/messages'
import { Raft } from '#minikv/raft'
import { RaftState } from '#minikv/raft-state'
import { membersOf } from '../raft-node.ts'

const STEP_MS = 10

/** How long a message takes. `Infinity` loses it. */
export type Delay = (from: string, to: string, message: Message) => number

/** Only these nodes reach each other. */
export function among(ids: string): (from: string, to: string) => number {
  return (from, to) => (ids.includes(from) && ids.includes(to) ? 0 : Infinity)
}

export class RaftNetwork {
  readonly #nodes = new Map<string, { raft: Raft; state: RaftState }>()
  #inFlight: { to: string; message: Message; arrivesAt: number }[] = []

  /** Each letter of `ids` is a node. */
  constructor(ids: string) {
    for (const id of ids) {
      const state = new RaftState([], membersOf(ids))
      this.#nodes.set(id, { raft: new Raft(id, state), state })
    }
  }

  node(id: string): { raft: Raft; state: RaftState } {
    const node = this.#nodes.get(id)
    if (node === undefined) throw new Error(`there is no node ${id}`)
    return node
  }

  get leaders(): string[] {
    return [...this.#nodes].filter(([, { raft }]) => raft.role.name === 'leader').map(([id]) => id)
  }

  run(forMs: number, delayOf: Delay): void {
    for (let elapsedMs = 0; elapsedMs < forMs; elapsedMs += STEP_MS) {
      vi.advanceTimersByTime(STEP_MS)
      const now = performance.now()
      const arrived = this.#inFlight.filter(({ arrivesAt }) => arrivesAt <= now)
      this.#inFlight = this.#inFlight.filter(({ arrivesAt }) => arrivesAt > now && arrivesAt < Infinity)
      for (const { to, message } of arrived) this.node(to).raft.receive(message)
      for (const [from, { raft }] of this.#nodes) {
        raft.endTurn()
        for (const { to, message } of raft.outbox.splice(0)) {
          this.#inFlight.push({ to, message, arrivesAt: now + delayOf(from, to, message) })
        }
      }
    }
  }

  /** Runs until `id` has just won with these voters. They only answer `id`, and every append is lost. */
  elect(id: string, voters: string): void {
    const termBefore = this.node(id).state.term
    const delayOf: Delay = (from, to, message) => {
      if (message.type === 'append') return Infinity
      if (from === id) return voters.includes(to) ? 0 : Infinity
      const asksForVote = 'lastTerm' in message
      return to === id && voters.includes(from) && !asksForVote ? 0 : Infinity
    }
    for (let elapsedMs = 0; elapsedMs < 10_000; elapsedMs += STEP_MS) {
      this.run(STEP_MS, delayOf)
      if (this.leaders.includes(id) && this.node(id).state.term > termBefore) return
    }
    throw new Error(`${id} did not win with the votes of ${voters}`)
  }
}
