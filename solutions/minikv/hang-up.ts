/** Closes a client's connection without losing its replies: a lingering close. */
import type { Socket } from 'node:net'

const LINGER_MS = 500

/**
 * Ends our side, and waits until the client closes or falls silent. Closing a socket
 * that still gets input resets it, which destroys the replies that are on their way.
 */
export function hangUp(socket: Socket): void {
  // Until `end` calls back, Node may hold replies, which `destroy` would discard.
  socket.end(() => socket.setTimeout(LINGER_MS, () => socket.destroy()))
}
