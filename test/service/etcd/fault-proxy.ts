/** A TCP proxy that can drop responses while it still delivers requests, and can cut connections or switch servers. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { Address } from '#networking/transport'

export class FaultProxy implements AsyncDisposable {
  readonly address: Address
  readonly #server: Server
  readonly #sockets: Set<Socket>
  #target: Address
  #losesAnswers = false
  #isCut = false

  private constructor(server: Server, sockets: Set<Socket>, target: Address) {
    this.#target = target
    this.#server = server
    this.#sockets = sockets
    this.address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port } // a TCP server's address
  }

  static async before(target: Address): Promise<FaultProxy> {
    const sockets = new Set<Socket>()
    const server = createServer((client) => {
      if (proxy.#isCut) return void client.destroy()
      const behind = connect(proxy.#target.port, proxy.#target.host)
      for (const [from, to] of [
        [client, behind],
        [behind, client],
      ] as const) {
        sockets.add(from)
        from.on('error', () => {})
        from.on('close', () => {
          sockets.delete(from)
          to.destroy()
        })
      }
      client.on('data', (bytes) => behind.write(bytes))
      behind.on('data', (bytes) => {
        if (!proxy.#losesAnswers) client.write(bytes)
      })
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const proxy: FaultProxy = new FaultProxy(server, sockets, target)
    return proxy
  }

  /** Drops all responses from now on. */
  loseAnswers(): void {
    this.#losesAnswers = true
  }

  /** Closes all connections, and stops dropping responses. With `isCut`, refuses new connections until `restore`. */
  sever(isCut = false): void {
    this.#isCut = isCut
    this.#losesAnswers = false
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Closes all connections, and passes new ones to another server. */
  switchTo(target: Address): void {
    this.#target = target
    this.sever()
  }

  /** Accepts connections again. */
  restore(): void {
    this.#isCut = false
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.sever()
    this.#server.close()
    await once(this.#server, 'close')
  }
}
