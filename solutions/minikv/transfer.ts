/** Sends a snapshot to one follower, with one piece in flight at a time. */
import type { Install, InstallReply, Snapshot } from './messages.ts'
import { take } from './raft-state.ts'

const PIECE_BYTES = 64 * 1024

export class Transfer {
  readonly snapshot: Snapshot
  /** How many commands have been sent. */
  sent = 0
  isWaiting = false

  constructor(snapshot: Snapshot) {
    this.snapshot = snapshot
  }

  /** While a piece is in flight, the next is empty, and serves as a heartbeat. */
  nextPiece(): Install {
    const { snapshot: whole, sent: offset } = this
    const commands = take(whole.commands, offset, this.isWaiting ? 0 : PIECE_BYTES)
    this.sent += commands.length
    this.isWaiting = true
    const total = whole.commands.length
    return { type: 'install', snapshot: { ...whole, commands }, offset, total }
  }

  onReply({ accepted, index, received }: InstallReply): void {
    if (index !== this.snapshot.index || (accepted && received < this.sent)) return
    this.sent = received
    this.isWaiting = false
  }
}
