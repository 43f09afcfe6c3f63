/**
 * The sending half of a simulated connection. It splits written bytes into pieces with sequence numbers, and keeps each
 * piece until the peer acknowledges it.
 */
import { Queue } from '#message-passing/queue'
import { RECEIVE_WINDOW_BYTES } from '#networking/transport/receiving-half'
import type { Awaited } from '#networking/transport/retransmit-timer'
import { endOf, type Piece } from '#networking/transport/segment'

/** Maximum size of a piece: 16 KiB. */
const PIECE_BYTES_MAX = 16 * 1_024

/**
 * Maximum number of unacknowledged pieces. Bytes that are written while the limit is reached accumulate, and are later
 * sent in fewer, larger pieces.
 */
const PIECES_IN_FLIGHT_MAX = 32

/** The sender's state for one direction. It has no timers: the connection decides when to retransmit. */
export class SendingHalf {
  readonly #written = new Queue<Uint8Array>()
  /** Number of bytes already sent from the oldest entry of `#written`. */
  #sentOfOldest = 0
  #unsentBytes = 0
  #end: 'open' | 'due' | 'sent' = 'open'
  #inFlight: readonly Piece[] = []
  /** The sequence number of the next byte to send. */
  #next = 0
  /** The end of the peer's receive window. */
  #windowEnd = RECEIVE_WINDOW_BYTES

  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** Pieces that were sent but not yet acknowledged, oldest first. */
  get inFlight(): readonly Piece[] {
    return this.#inFlight
  }

  get hasEnded(): boolean {
    return this.#end !== 'open'
  }

  /** Whether the peer has acknowledged everything, including the end. */
  get isDone(): boolean {
    return this.#end === 'sent' && this.#inFlight.length === 0
  }

  /** The kind of segment that this half needs from the peer before it can make progress, if any. */
  get waitsFor(): Awaited {
    if (this.#inFlight.length > 0) return 'answer'
    return this.#unsentBytes > 0 ? 'room' : 'nothing'
  }

  write(bytes: Uint8Array): void {
    if (bytes.length === 0) return
    this.#written.add(bytes)
    this.#unsentBytes += bytes.length
  }

  end(): void {
    if (this.#end === 'open') this.#end = 'due'
  }

  /** Returns the next piece to send, or `undefined` if nothing can be sent now. */
  nextPiece(): Piece | undefined {
    // The end takes a sequence number even if the window is full, so after the end the room may be negative.
    if (this.#end === 'sent' || this.#inFlight.length === PIECES_IN_FLIGHT_MAX) return undefined
    const length = Math.min(this.#unsentBytes, PIECE_BYTES_MAX, this.#windowEnd - this.#next)
    const isEnd = this.#end === 'due' && length === this.#unsentBytes
    if (length === 0 && !isEnd) return undefined
    const piece = { at: this.#next, bytes: this.#take(length), isEnd }
    if (isEnd) this.#end = 'sent'
    this.#next = endOf(piece)
    this.#inFlight = [...this.#inFlight, piece]
    return piece
  }

  /** Records that the peer has all sequence numbers below `received`, and that its window ends at `roomUntil`. */
  acknowledge(received: number, roomUntil: number): void {
    this.#inFlight = this.#inFlight.filter((piece) => endOf(piece) > received)
    this.#windowEnd = Math.max(this.#windowEnd, roomUntil) // segments may be reordered
  }

  /** Removes the next `length` bytes and returns them. The result is a copy, because the receiver may modify it. */
  #take(length: number): Uint8Array {
    const bytes = new Uint8Array(length)
    for (let at = 0; at < length;) {
      const oldest = this.#written.next ?? bytes // never undefined, because `length` is at most `#unsentBytes`
      const part = oldest.subarray(this.#sentOfOldest, this.#sentOfOldest + length - at)
      bytes.set(part, at)
      at += part.length
      this.#sentOfOldest += part.length
      if (this.#sentOfOldest < oldest.length) break
      this.#written.take()
      this.#sentOfOldest = 0
    }
    this.#unsentBytes -= length
    return bytes
  }
}
