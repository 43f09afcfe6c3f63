/** Keeps one connection to a peer, and replaces it when it closes or falls silent. */
import type { Socket } from 'node:net'

const RECONNECT_DELAY_MS = 100
const SILENCE_MS_MAX = 1_500

export class Reconnector {
  readonly #connect: () => Socket
  #socket: Socket | undefined

  /** `connect` opens a new connection, and reports its errors. */
  constructor(connect: () => Socket) {
    this.#connect = connect
  }

  /** Returns the latest socket, which may have closed. Connects first if it is time. */
  socket(): Socket {
    if (this.#socket !== undefined) return this.#socket
    const socket = this.#connect()
    // TCP can take minutes to notice a dead peer. Missing keepalives tell us sooner.
    const giveUp = () => socket.destroy(new Error(`silent for ${SILENCE_MS_MAX} ms`))
    const watchdog = setTimeout(giveUp, SILENCE_MS_MAX)
    socket.on('data', () => watchdog.refresh())
    socket.on('close', () => {
      clearTimeout(watchdog)
      setTimeout(() => {
        this.#socket = undefined
      }, RECONNECT_DELAY_MS)
    })
    this.#socket = socket
    return socket
  }
}
