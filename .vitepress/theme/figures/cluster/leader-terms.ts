/** The leadership periods for the timeline. Each lasts from an election until the leader steps down or crashes. */
import type { TraceEvent } from '#message-passing/simulation/trace'
import { viewOf } from './state-summaries.ts'

export interface LeaderTerm {
  readonly leader: string
  readonly term: number
  readonly fromMs: number
  /** `undefined` while the server is still leader. */
  toMs: number | undefined
  /** The timeline row. Simultaneous leaders get different rows. */
  readonly lane: number
}

export class LeaderTerms {
  readonly all: LeaderTerm[] = []
  readonly #lasting = new Map<string, LeaderTerm>()

  add(events: readonly TraceEvent[]): void {
    for (const event of events) {
      if (event.kind === 'crash') this.end(event.host, event.atMs)
      const view = event.kind === 'state' ? viewOf(event.state) : undefined
      if (event.kind === 'state' && view !== undefined) this.recordRole(event.host, event.atMs, view)
    }
  }

  recordRole(host: string, atMs: number, { role, term }: { readonly role: string; readonly term: number }): void {
    const before = this.#lasting.get(host)
    if (before !== undefined && (role !== 'leader' || term !== before.term)) this.end(host, atMs)
    if (role !== 'leader' || this.#lasting.has(host)) return
    const taken = new Set([...this.#lasting.values()].map(({ lane }) => lane))
    const lane = [0, 1, 2].find((free) => !taken.has(free)) ?? 0
    const leaderTerm: LeaderTerm = { leader: host, term, fromMs: atMs, toMs: undefined, lane }
    this.#lasting.set(host, leaderTerm)
    this.all.push(leaderTerm)
  }

  end(host: string, atMs: number): void {
    const leaderTerm = this.#lasting.get(host)
    if (leaderTerm !== undefined) leaderTerm.toMs = atMs
    this.#lasting.delete(host)
  }
}
