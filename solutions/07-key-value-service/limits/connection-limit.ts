/**
 * Limits a node's client connections across all protocols. A client over the limit receives an error and is
 * disconnected. The limit is needed because each connection uses a file descriptor, and a process without free
 * descriptors cannot open its own files either.
 */
import type { Clock } from '#message-passing/clock'
import { type ConnectionEvents, type ConnectionHandler, withCloseHook } from '#networking/transport'

/** The maximum number of client connections. Most are idle, and an idle one uses little memory. */
export const CONNECTIONS_MAX = 10_000

/** Descriptors reserved for the node's files, its peers, and connections that are being rejected. */
const RESERVED_FILES = 100

/** Returns the connection limit for a process that may open `openFilesMax` files. */
export function connectionLimitFor(openFilesMax: number): number {
  return Math.min(CONNECTIONS_MAX, Math.floor(Math.max(openFilesMax - RESERVED_FILES, openFilesMax / 2)))
}

export class ConnectionLimit {
  readonly count: number
  #taken = 0

  constructor(count: number = CONNECTIONS_MAX) {
    this.count = count
  }

  /** The number of slots in use. */
  get taken(): number {
    return this.#taken
  }

  /** Acquires a slot. Returns `false` if none is free. */
  tryAcquire(): boolean {
    if (this.#taken >= this.count) return false
    this.#taken += 1
    return true
  }

  /** Releases a slot. */
  release(): void {
    this.#taken -= 1
  }
}

/** How long a rejected client has to close its connection before the server aborts the connection. */
export const REJECT_LINGER_MS = 1_000

/**
 * The maximum number of rejected connections that can stay open while their clients read the error. Beyond this limit,
 * a rejected connection is aborted without an error message.
 */
export const REJECTING_MAX = 32

/** The error that Redis sends to a new client when the connection limit has been reached. */
const FULL = new TextEncoder().encode('-ERR max number of clients reached\r\n')

/** Wraps a Redis connection handler so that it rejects clients when no slot is free. */
export function withConnectionLimit(
  places: ConnectionLimit,
  clock: Clock,
  onConnection: ConnectionHandler,
): ConnectionHandler {
  let lingering = 0
  return (connection) => {
    if (places.tryAcquire()) return withCloseHook(onConnection(connection), () => places.release())
    const reason = new Error(`${places.count} clients are connected`)
    if (lingering >= REJECTING_MAX) {
      connection.abort(reason)
      return IGNORED
    }
    lingering += 1
    connection.write(FULL)
    connection.end()
    const cancel = clock.schedule(REJECT_LINGER_MS, () => connection.abort(reason))
    return withCloseHook(IGNORED, () => {
      lingering -= 1
      cancel()
    })
  }
}

const IGNORED: ConnectionEvents = { onBytes() {}, onClose() {} }
