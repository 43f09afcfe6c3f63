/**
 * The size of the next message to a follower that is catching up. It grows while the
 * messages are confirmed quickly, as a TCP connection's window does in slow start.
 */

const BYTES_MIN = 64 * 1024
const BYTES_MAX = 1024 * 1024
/** A message of twice the size must still arrive within an election timeout. */
const QUICK_MS = 150

export class SendWindow {
  #bytes = BYTES_MIN
  #sentAt = -Infinity

  /** Call it for each message, as soon as the one before has been confirmed. */
  nextSize(): number {
    if (performance.now() - this.#sentAt < QUICK_MS) {
      this.#bytes = Math.min(2 * this.#bytes, BYTES_MAX)
    } else {
      this.#bytes = Math.max(this.#bytes / 2, BYTES_MIN)
    }
    this.#sentAt = performance.now()
    return this.#bytes
  }

  /** For when the last message says nothing about the link: it was lost, or small. */
  reset(): void {
    this.#bytes = BYTES_MIN
    this.#sentAt = -Infinity
  }
}
