/** Stops a server without interrupting a command. */
import { once } from 'node:events'
import type { Server, Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { hangUp } from './hang-up.ts'

/** Longer than a request's deadline, so only a stalled client or disk uses it up. */
const DRAIN_TIMEOUT_MS = 5_000

export class Shutdown {
  readonly #idle = new Set<Socket>()
  #isStopping = false

  /** The connection is new, or has had all of its replies. */
  onIdle(socket: Socket): void {
    if (this.#isStopping) hangUp(socket)
    else this.#idle.add(socket)
  }

  /** The connection begins to execute commands. */
  onBusy(socket: Socket): void {
    this.#idle.delete(socket)
  }

  /** The connection has closed. No other call for it follows. */
  onClose(socket: Socket): void {
    this.#idle.delete(socket)
  }

  /** Takes no new work, and resolves once every connection has had its replies. */
  async stop(listener: Server): Promise<void> {
    this.#isStopping = true
    const closed = once(listener.close(), 'close')
    for (const socket of this.#idle) hangUp(socket)
    await Promise.race([closed, sleep(DRAIN_TIMEOUT_MS)])
  }
}
