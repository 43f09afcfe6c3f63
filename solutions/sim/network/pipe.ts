/**
 * One direction of a TCP connection, between two kernels: packets arrive in order, and are retransmitted if they can't.
 *
 * Chapter 3's simulated TCP runs inside a host's program, so it stops when the program does. An application's TCP belongs
 * to the kernel, which still acknowledges, refuses and delivers while the process is paused or dead. The model here has no
 * acknowledgements, which no application can see. A write therefore costs a single event.
 */
import { Queue } from '#message-passing/queue'

/** The retransmission timeout doubles from `least` to `most`. All retries together take about 12 seconds. */
const TIMEOUT_MS = { least: 50, most: 1_000 } as const
const RETRIES_MAX = 15
/** The least time between two packets, so that each is an event of its own. */
const GAP_MS = 0.001

/** The parts of the simulation that carry packets. */
export interface Wire {
  readonly nowMs: number
  at(atMs: number, happen: () => void): void
  /** Returns when a packet that is sent now arrives, or undefined if a partition drops it. */
  arrivalMs(from: string, to: string): number | undefined
}

/** The two ends of a pipe. */
export interface PipeEnds<Packet> {
  readonly from: string
  readonly to: string
  /** Hands a packet to the receiving kernel. Returns false if the sender will get no response, and has to retransmit. */
  deliver(packet: Packet): boolean
  onTimeout(): void
}

export class Pipe<Packet> {
  readonly #wire: Wire
  readonly #ends: PipeEnds<Packet>
  /** `arrivalMs` is undefined for a packet that was dropped. */
  #queue = new Queue<{ readonly packet: Packet; arrivalMs: number | undefined }>()
  #lastArrivalMs = 0
  #retries = 0
  #isRetransmitting = true
  #holds = 0
  #isScheduled = false

  constructor(wire: Wire, ends: PipeEnds<Packet>) {
    this.#wire = wire
    this.#ends = ends
  }

  get isEmpty(): boolean {
    return this.#queue.size === 0
  }

  /** When everything that was sent so far arrives, unless a fault intervenes. */
  get lastArrivalMs(): number {
    return Math.max(this.#lastArrivalMs, this.#wire.nowMs)
  }

  send(packet: Packet): void {
    this.#queue.add({ packet, arrivalMs: this.#transmit() })
    this.#schedule()
  }

  /** Holds back all packets, until the returned function is called. */
  hold(): () => void {
    this.#holds += 1
    return () => {
      this.#holds -= 1
      this.#schedule()
    }
  }

  /** Stops retransmitting. Packets that are on their way still arrive. */
  abandon(): void {
    this.#isRetransmitting = false
  }

  /** Drops the packets that are on their way. */
  clear(): void {
    this.#queue = new Queue()
  }

  #transmit(): number | undefined {
    const arrivalMs = this.#wire.arrivalMs(this.#ends.from, this.#ends.to)
    if (arrivalMs === undefined) return undefined
    this.#lastArrivalMs = Math.max(arrivalMs, this.#lastArrivalMs + GAP_MS)
    return this.#lastArrivalMs
  }

  #schedule(): void {
    const { next } = this.#queue
    if (next === undefined || this.#isScheduled || this.#holds > 0) return
    const { nowMs } = this.#wire
    const timeoutMs = Math.min(TIMEOUT_MS.most, TIMEOUT_MS.least * 2 ** this.#retries)
    this.#isScheduled = true
    this.#wire.at(Math.max(nowMs, next.arrivalMs ?? nowMs + timeoutMs), () => {
      if (this.#queue.next === next && this.#holds === 0) {
        if (next.arrivalMs === undefined) this.#retransmit()
        else if (this.#ends.deliver(next.packet)) this.#retire(next)
        else next.arrivalMs = undefined
      }
      this.#isScheduled = false
      this.#schedule()
    })
  }

  #retire(delivered: unknown): void {
    this.#retries = 0
    if (this.#queue.next === delivered) this.#queue.take() // the receiver may have cleared the pipe
  }

  #retransmit(): void {
    const pending = this.#queue
    this.clear()
    if (!this.#isRetransmitting) return
    if (++this.#retries > RETRIES_MAX) return this.#ends.onTimeout()
    while (pending.size > 0) this.#queue.add({ packet: pending.take().packet, arrivalMs: this.#transmit() })
  }
}
