/**
 * Computes the happened-before relation of a trace, and each event's timestamps. The book's three clocks are replayed
 * over the trace: each event ticks its host's clocks, and each message carries its sender's timestamps.
 */
import { HybridClock, type HybridTime } from '#message-passing/hybrid-clock'
import { LamportClock } from '#message-passing/lamport-clock'
import { LocalTime } from '#message-passing/simulation/local-time'
import type { TraceEvent } from '#message-passing/simulation/trace'
import { type Causality, compare, VectorClock, type VectorTime } from '#message-passing/vector-clock'
import type { Diagram } from './diagram.ts'

/** An event's timestamps from the three clocks. */
export interface Stamps {
  readonly lamport: number
  readonly vector: VectorTime
  readonly hybrid: HybridTime
}

/** An event as the worker sends it, with its timestamps. */
export type StampedEvent = TraceEvent & { readonly stamps?: Stamps }

/** An event that ticks a host's logical clocks. */
export type LogicalEvent = TraceEvent & { readonly kind: 'send' | 'receive' | 'note' }

export function isLogical(event: TraceEvent | undefined): event is LogicalEvent {
  return event?.kind === 'send' || event?.kind === 'receive' || event?.kind === 'note'
}

/** A host's clocks. */
class Clocks {
  readonly time = new LocalTime()
  readonly #lamport = new LamportClock()
  readonly #vector: VectorClock
  readonly #hybrid: HybridClock
  #nowMs = 0

  constructor(host: string) {
    this.#vector = new VectorClock(host)
    this.#hybrid = new HybridClock(() => this.time.wallMs(this.#nowMs), Infinity)
  }

  tick(atMs: number): Stamps {
    this.#nowMs = atMs
    return { lamport: this.#lamport.tick(), vector: this.#vector.tick(), hybrid: this.#hybrid.tick() }
  }

  receive(atMs: number, sent: Stamps): Stamps {
    this.#nowMs = atMs
    return {
      lamport: this.#lamport.receive(sent.lamport),
      vector: this.#vector.receive(sent.vector),
      hybrid: this.#hybrid.receive(sent.hybrid),
    }
  }
}

/** Returns the timestamps of each logical event, by its index in the trace. */
export function stampsOf(events: readonly TraceEvent[]): ReadonlyMap<number, Stamps> {
  const stamps = new Map<number, Stamps>()
  const sent = new Map<number, Stamps>()
  const hosts = new Map<string, Clocks>()
  const clocksOf = (host: string) => {
    const clocks = hosts.get(host) ?? new Clocks(host)
    hosts.set(host, clocks)
    return clocks
  }
  for (const [index, event] of events.entries()) {
    if (event.kind === 'jump') clocksOf(event.host).time.jump(event.byMs)
    if (event.kind === 'drift') clocksOf(event.host).time.drift(event.atMs, event.rate)
    if (!isLogical(event)) continue
    const clocks = clocksOf(event.host)
    const carried = event.kind === 'receive' ? sent.get(event.id) : undefined
    const stamp = carried === undefined ? clocks.tick(event.atMs) : clocks.receive(event.atMs, carried)
    stamps.set(index, stamp)
    if (event.kind === 'send') sent.set(event.id, stamp)
  }
  return stamps
}

export function withStamps(events: readonly TraceEvent[]): readonly StampedEvent[] {
  const stamps = stampsOf(events)
  return events.map((event, index) => {
    const own = stamps.get(index)
    return own === undefined ? event : { ...event, stamps: own }
  })
}

/** Collects the timestamps that are already attached to the events. */
export function carriedStamps(events: readonly StampedEvent[]): ReadonlyMap<number, Stamps> {
  return new Map(events.flatMap(({ stamps }, index) => (stamps === undefined ? [] : [[index, stamps] as const])))
}

/** Compares two events, given by index, using `compare` from #message-passing/vector-clock. */
export function relation(stamps: ReadonlyMap<number, Stamps>, one: number, other: number): Causality {
  return compare(stamps.get(one)?.vector ?? {}, stamps.get(other)?.vector ?? {})
}

/**
 * Returns the shortest causal chain from one event to another, including both, or `undefined` if there is none. Each
 * step goes to a host's next event or along a message.
 */
export function chain(diagram: Diagram, from: number, to: number): readonly number[] | undefined {
  const before = causesOf(diagram)
  const next = new Map<number, number>([[to, to]])
  const line = [to]
  for (const index of line) {
    if (index === from) return walk(next, from, to)
    for (const cause of before.get(index) ?? []) {
      if (cause < from || next.has(cause)) continue
      next.set(cause, index)
      line.push(cause)
    }
  }
  return undefined
}

/** Returns the direct predecessors of each logical event. */
function causesOf(diagram: Diagram): ReadonlyMap<number, readonly number[]> {
  const causes = new Map<number, readonly number[]>()
  const last = new Map<string, number>()
  for (const [index, event] of diagram.events.entries()) {
    if (!isLogical(event)) continue
    const own = last.get(event.host)
    const sending = event.kind === 'receive' ? diagram.passageOf(event.id)?.sent : undefined
    causes.set(
      index,
      [sending, own].filter((cause) => cause !== undefined),
    )
    last.set(event.host, index)
  }
  return causes
}

function walk(next: ReadonlyMap<number, number>, from: number, to: number): readonly number[] {
  const path = [from]
  for (let index = from; index !== to;) {
    index = next.get(index) ?? to
    path.push(index)
  }
  return path
}
