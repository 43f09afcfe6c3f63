/** The ports and sockets of one process, and TCP's handshake. */
import {
  type Address,
  type ConnectionEvents,
  ConnectionLost,
  formatAddress,
  type Listener,
  ListenFailed,
  type Transport,
} from '#networking/transport'
import { Pipe } from '#sim/network/pipe'
import { KernelSocket, type Machines } from '#sim/network/socket'

/** The first port that is assigned when a listener requests port 0. */
const FREE_PORT_MIN = 49_152
const EPHEMERAL_PORTS = { first: 32_768, count: 16_384 } as const

type SocketHandler = (socket: KernelSocket) => ConnectionEvents

export class Kernel implements Transport {
  readonly sockets = new Set<KernelSocket>()
  readonly #host: string
  readonly #machines: Machines
  readonly #kernelOf: (host: string) => Kernel | undefined
  readonly #listeners = new Map<number, { readonly accept: SocketHandler }>()
  #connects = 0

  /** `kernelOf` returns undefined for a host whose process is dead. */
  constructor(host: string, machines: Machines, kernelOf: (host: string) => Kernel | undefined) {
    this.#host = host
    this.#machines = machines
    this.#kernelOf = kernelOf
  }

  listensOn(port: number): boolean {
    return this.#listeners.has(port)
  }

  async listen(address: Address, accept: SocketHandler): Promise<Listener> {
    let port = address.port || FREE_PORT_MIN
    while (address.port === 0 && this.#listeners.has(port)) port++
    if (this.#listeners.has(port)) throw new ListenFailed(address, 'the port is in use')
    const listener = { accept }
    this.#listeners.set(port, listener)
    const close = async () => {
      if (this.#listeners.get(port) === listener) this.#listeners.delete(port)
    }
    return { address: { ...address, port }, close }
  }

  /** A machine whose process is dead refuses the connection. One without power doesn't respond. */
  connect(address: Address, onConnection: SocketHandler, signal?: AbortSignal): Promise<KernelSocket> {
    const [machines, from, { host: to, port }] = [this.#machines, this.#host, address]
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const giveUp = () => {
        request.clear()
        reject(signal?.reason)
      }
      const settle = (failure: string | undefined) => {
        const finish = () => {
          signal?.removeEventListener('abort', giveUp)
          if (failure !== undefined) reject(new ConnectionLost(formatAddress(address), failure))
          else if (!signal?.aborted) resolve(this.#establish(address, onConnection))
        }
        if (this.#kernelOf(from) === this) machines.wake(from, finish, true)
      }
      const deliver = () => {
        const responds = machines.isPowered(to) && !machines.ignoresConnects(to)
        const replyMs = responds ? machines.arrivalMs(to, from) : undefined
        const isListening = this.#kernelOf(to)?.listensOn(port)
        if (replyMs !== undefined) machines.at(replyMs, () => settle(isListening ? undefined : 'connection refused'))
        return replyMs !== undefined
      }
      const request = new Pipe<'connect'>(machines, { from, to, deliver, onTimeout: () => settle('timed out') })
      request.send('connect')
      signal?.addEventListener('abort', giveUp)
    })
  }

  #establish({ host, port }: Address, onConnection: SocketHandler): KernelSocket {
    const localPort = EPHEMERAL_PORTS.first + (++this.#connects % EPHEMERAL_PORTS.count)
    const near = new KernelSocket(this.#machines, this.#host, host, port)
    const far = new KernelSocket(this.#machines, host, this.#host, localPort)
    near.peer = far
    far.peer = near
    far.onOpen = () => {
      const server = this.#kernelOf(host)
      if (server !== undefined && far.isOpen) server.#accept(far, port)
      else far.lose('connection refused')
    }
    near.pipe.send('open')
    this.#own(near)
    near.attach(onConnection)
    return near
  }

  /** The socket waits in the backlog while the process is paused. */
  #accept(socket: KernelSocket, port: number): void {
    this.#own(socket)
    const accept = () => {
      const listener = this.#listeners.get(port)
      if (listener === undefined) socket.reset()
      else socket.attach(listener.accept)
    }
    this.#machines.wake(this.#host, accept, true)
  }

  #own(socket: KernelSocket): void {
    this.sockets.add(socket)
    socket.onRelease = () => this.sockets.delete(socket)
  }
}
