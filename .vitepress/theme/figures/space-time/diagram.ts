/**
 * Indexes a trace for drawing: its hosts, the path of each message, and the periods in which hosts and links were
 * faulty. Events can be added incrementally, so that a long trace can be read in slices.
 *
 * All positions are event indexes. A `Scale` converts them to screen positions.
 */
import type { TraceEvent } from '#message-passing/simulation/trace'

/** The index of an event that is before the start of the trace, or after its end. */
export const OUTSIDE = -1

/** The transmission of one copy of a message. A duplicated message has two. */
export interface Passage {
  readonly id: number
  readonly from: number
  readonly to: number
  readonly message: unknown
  /** The index of the send event, or `OUTSIDE`. */
  readonly sent: number
  /** The index of the receive or loss event, or `OUTSIDE` if the trace ends first. */
  end: number
  /** Why it was lost, if it was. */
  lost: string | undefined
}

/** A period in which a host is down or paused. It may last until the end of the trace. */
export interface Span {
  readonly kind: 'down' | 'paused'
  readonly lane: number
  readonly begin: number
  end: number
}

/** A period in which a link is cut or on hold. */
export interface Band {
  readonly kind: 'cut' | 'held'
  readonly from: number
  readonly to: number
  readonly begin: number
  end: number
}

export class Diagram {
  readonly events: TraceEvent[] = []
  readonly lanes: string[] = []
  /** Ordered by the first event that mentions them. */
  readonly passages: Passage[] = []
  readonly spans: Span[] = []
  readonly bands: Band[] = []
  readonly #sent = new Map<number, Passage>()
  readonly #open = new Map<string, Span | Band>()
  readonly #laneOf = new Map<string, number>()

  /** The given hosts get the first lanes, in this order. Other hosts are added as they appear. */
  constructor(lanes: readonly string[] = []) {
    for (const name of lanes) this.lane(name)
  }

  static of(events: readonly TraceEvent[], lanes: readonly string[] = []): Diagram {
    const diagram = new Diagram(lanes)
    diagram.add(events)
    return diagram
  }

  /** Returns a host's lane, and adds one if the host is new. */
  lane(name: string): number {
    const known = this.#laneOf.get(name)
    if (known !== undefined) return known
    this.#laneOf.set(name, this.lanes.length)
    return this.lanes.push(name) - 1
  }

  /** Returns a message's first transmission, if the trace contains its send event. */
  passageOf(id: number): Passage | undefined {
    return this.#sent.get(id)
  }

  add(events: readonly TraceEvent[]): void {
    for (const event of events) this.#arrange(event, this.events.push(event) - 1)
  }

  #arrange(event: TraceEvent, index: number): void {
    switch (event.kind) {
      case 'send':
        return this.#send(event, index)
      case 'receive':
        return this.#end(event.id, this.lane(event.from), this.lane(event.host), event.message, index, undefined)
      case 'lose':
        return this.#end(event.id, this.lane(event.host), this.lane(event.to), undefined, index, event.why)
      case 'crash':
        this.#shut(`paused ${event.host}`, index)
        return this.#begin(`down ${event.host}`, { kind: 'down', lane: this.lane(event.host), begin: index })
      case 'pause':
        return this.#begin(`paused ${event.host}`, { kind: 'paused', lane: this.lane(event.host), begin: index })
      case 'restart':
        return this.#shut(`down ${event.host}`, index)
      case 'resume':
        return this.#shut(`paused ${event.host}`, index)
      case 'cut':
      case 'hold': {
        const kind = event.kind === 'cut' ? 'cut' : 'held'
        const link = { from: this.lane(event.host), to: this.lane(event.to) }
        return this.#begin(`${kind} ${link.from} ${link.to}`, { kind, ...link, begin: index })
      }
      case 'repair':
      case 'release': {
        const kind = event.kind === 'repair' ? 'cut' : 'held'
        return this.#shut(`${kind} ${this.lane(event.host)} ${this.lane(event.to)}`, index)
      }
      case 'broken':
        return
      default:
        if (typeof event.host === 'string') this.lane(event.host)
    }
  }

  #send({ id, host, to, message }: TraceEvent & { readonly kind: 'send' }, index: number): void {
    const passage: Passage = {
      id,
      from: this.lane(host),
      to: this.lane(to),
      message,
      sent: index,
      end: OUTSIDE,
      lost: undefined,
    }
    this.#sent.set(id, passage)
    this.passages.push(passage)
  }

  #end(id: number, from: number, to: number, message: unknown, index: number, lost: string | undefined): void {
    const sent = this.#sent.get(id)
    if (sent?.end === OUTSIDE) {
      sent.end = index
      sent.lost = lost
    } else {
      const copied = sent?.message ?? message
      this.passages.push({ id, from, to, message: copied, sent: sent?.sent ?? OUTSIDE, end: index, lost })
    }
  }

  #begin(key: string, begun: Omit<Span, 'end'> | Omit<Band, 'end'>): void {
    if (this.#open.has(key)) return
    const open: Span | Band = { ...begun, end: OUTSIDE }
    this.#open.set(key, open)
    if ('lane' in open) this.spans.push(open)
    else this.bands.push(open)
  }

  #shut(key: string, index: number): void {
    const open = this.#open.get(key)
    if (open === undefined) return
    open.end = index
    this.#open.delete(key)
  }
}
