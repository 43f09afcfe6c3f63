/**
 * Connections within one process, for the direct checks of the tasks on sockets. Those checks use only `node:net` and
 * assume no size of the kernel's buffers, so that a test can repeat them on real sockets.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { Probe } from '#minikv-checks/contracts/probe.node'

const HOST = '127.0.0.1'
const POLL_MS = 10
/** How long a check waits for something that should happen at once. */
const WAIT_MS_MAX = 2_000
/** How long a check waits to see that something does not happen. */
export const SETTLE_MS = 50

/** Resolves to true as soon as `condition` holds, or to false after `limitMs`. */
export async function until(probe: Probe, condition: () => boolean, limitMs: number = WAIT_MS_MAX): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += POLL_MS) {
    if (condition()) return true
    await probe.sleep(POLL_MS)
  }
  return condition()
}

/** The two ends of a connection. */
export interface Pair {
  /** It closes its side only when the check says so. */
  readonly client: Socket
  readonly socket: Socket
}

/** A listener and its connections. Each socket has one listener for `'error'`. */
export class Loopback {
  readonly listener: Server
  readonly #sockets: Socket[] = []

  private constructor(allowHalfOpen: boolean) {
    this.listener = createServer({ noDelay: true, allowHalfOpen }, (socket) => this.#own(socket))
  }

  /** Runs `use` with a new listener, and then closes everything. */
  static async run(
    { allowHalfOpen }: { allowHalfOpen: boolean },
    use: (loopback: Loopback) => Promise<void>,
  ): Promise<void> {
    const loopback = new Loopback(allowHalfOpen)
    await once(loopback.listener.listen(0, HOST), 'listening')
    try {
      await use(loopback)
    } finally {
      loopback.listener.close()
      for (const socket of loopback.#sockets) socket.destroy()
    }
  }

  /** Returns a socket that is still connecting. */
  connect({ allowHalfOpen }: { allowHalfOpen: boolean }): Socket {
    const { port } = this.listener.address() as AddressInfo // it listens on a port
    return this.#own(connect({ host: HOST, port, noDelay: true, allowHalfOpen }))
  }

  async pair(): Promise<Pair> {
    const client = this.connect({ allowHalfOpen: true })
    const [[socket]] = await Promise.all([once(this.listener, 'connection'), once(client, 'connect')])
    return { client, socket }
  }

  #own(socket: Socket): Socket {
    this.#sockets.push(socket)
    socket.setEncoding('latin1').setDefaultEncoding('latin1')
    return socket.on('error', () => {})
  }
}
