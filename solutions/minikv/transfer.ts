/** Sends a snapshot to one follower, with one piece in flight at a time. */
import { takeBatch } from './batch.ts'
import type { Install, InstallReply } from './messages.ts'
import type { Snapshot } from './snapshot.ts'

const BACKOFF_MS_MIN = 100
const BACKOFF_MS_MAX = 2_000

export class Transfer {
  /** A piece is unconfirmed, or we pause. Only empty pieces go out, as heartbeats. */
  isWaiting = false
  #snapshot: Snapshot
  /** How many of its commands have been sent. */
  #sent = 0
  #backoffMs = BACKOFF_MS_MIN
  #pausedUntil = 0

  constructor(snapshot: Snapshot) {
    this.#snapshot = snapshot
  }

  nextPiece(newest: Snapshot, bytesMax: number): Install {
    // A transfer that has begun keeps its snapshot, even if there is a newer one.
    if (this.#sent === 0) this.#snapshot = newest
    const offset = this.#sent
    const commands = takeBatch(this.#snapshot.commands, offset, bytesMax)
    this.#sent += commands.length
    this.isWaiting = true
    const total = this.#snapshot.commands.length
    return { type: 'install', snapshot: { ...this.#snapshot, commands }, offset, total }
  }

  onReply({ accepted, index, received }: InstallReply): void {
    if (index !== this.#snapshot.index) return
    if (accepted && received < this.#sent) return // a reply to an earlier message
    if (received === 0 && this.#sent > 0) {
      // The follower has lost all pieces. If its disk is full, that will happen again.
      this.#pausedUntil = performance.now() + this.#backoffMs
      this.#backoffMs = Math.min(2 * this.#backoffMs, BACKOFF_MS_MAX)
    }
    this.isWaiting = performance.now() < this.#pausedUntil
    this.#sent = received // after a rejection, this goes back
  }
}
