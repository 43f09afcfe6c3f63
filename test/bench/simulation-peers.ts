/** A minimal simulator with the same traffic, but without links, crashes, invariants or a trace. */
import { Random } from '#message-passing/random'
import type { Case } from './measure.ts'
import { BEAT_MS, eventCase, HOSTS, TIMEOUT_MS } from './simulations.ts'

const SORTED_ARRAY = 'a sorted array, handlers'

export function handlerPeers(): readonly Case[] {
  return [eventCase(SORTED_ARRAY, 200_000, withHandlers)]
}

interface Due {
  readonly atMs: number
  happen: (() => void) | undefined
}

/** An event queue in a sorted array with the next event last. It inserts by binary search. */
class Agenda {
  readonly #events: Due[] = []
  nowMs = 0

  schedule(delayMs: number, happen: () => void): Due {
    const event: Due = { atMs: this.nowMs + delayMs, happen }
    let low = 0
    let high = this.#events.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#events[middle]?.atMs ?? 0) > event.atMs) low = middle + 1
      else high = middle
    }
    this.#events.splice(low, 0, event)
    return event
  }

  takeUntil(untilMs: number): Due | undefined {
    const next = this.#events.at(-1)
    if (next === undefined || next.atMs > untilMs) return undefined
    this.#events.pop()
    this.nowMs = next.atMs
    return next
  }
}

function withHandlers(beats: number): number {
  const agenda = new Agenda()
  const random = new Random(1)
  let events = 0
  const send = (handle: () => void) => agenda.schedule(0.5 + 1.5 * random.uniform(), handle)
  const beat = () => {
    events += 1
    for (const receive of followers) send(receive)
    agenda.schedule(BEAT_MS, beat)
  }
  const followers = HOSTS.slice(1).map(() => {
    let timeout: Due | undefined
    return () => {
      events += 1
      if (timeout !== undefined) timeout.happen = undefined
      timeout = agenda.schedule(TIMEOUT_MS, () => {})
      send(() => {
        events += 1
      })
    }
  })
  agenda.schedule(BEAT_MS, beat)
  for (let event = agenda.takeUntil(beats * BEAT_MS); event; event = agenda.takeUntil(beats * BEAT_MS)) event.happen?.()
  return events
}
