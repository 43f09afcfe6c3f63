/** Runs the node's main program in the test's process, with real files and loopback sockets, on a virtual clock. */
import { randomUUID } from 'node:crypto'
import channels from 'node:diagnostics_channel'
import { once } from 'node:events'
import { request } from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import { type AddressInfo, connect, createServer, Server, Socket } from 'node:net'
import { join } from 'node:path'
import { PerformanceObserver } from 'node:perf_hooks'
import { text } from 'node:stream/consumers'
import v8 from 'node:v8'
import { expect, onTestFinished, vi } from 'vitest'
import { formatAddress } from '#networking/transport'
import { type Member, membersAt } from '#operations/local-cluster/options'
import { NodeFolders } from '#raft/disk/folders.node'
import { freePort } from '../cluster-command.ts'
import { FakeProcess, stubProcess } from './fake-process.ts'

const MAIN = join(import.meta.dirname, '../../../solutions/10-production/main.node.ts')
const STEP_MS = 10
const WAIT_MS_MAX = 20_000

/** The nodes a and b of a cluster that a founds. They share one fake process. */
export class InProcessNodes extends FakeProcess {
  readonly #port: number
  readonly #echo: Socket
  readonly #servers = vi.spyOn(Server.prototype, 'listen')
  readonly #sockets = vi.spyOn(Socket.prototype, 'connect')
  readonly #folders = vi.spyOn(NodeFolders.prototype, 'open')

  private constructor(port: number, echo: Socket) {
    super()
    this.#port = port
    this.#echo = echo
    vi.spyOn(process.report, 'getReport').mockReturnValue({}) // hides this machine's limit on open files
    // A node never undoes these three.
    vi.spyOn(v8, 'setFlagsFromString').mockReturnValue()
    vi.spyOn(channels, 'subscribe').mockReturnValue()
    vi.spyOn(PerformanceObserver.prototype, 'observe').mockReturnValue()
    syncBuiltinESMExports()
    onTestFinished(async () => {
      await this.close()
      echo.end()
    })
  }

  static async create(): Promise<InProcessNodes> {
    const server = createServer({ noDelay: true }, (socket) => {
      socket.pipe(socket)
      server.close()
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo // a TCP server's address
    return new InProcessNodes(await freePort(2), connect({ port, host: '127.0.0.1', noDelay: true }))
  }

  member(id: string): Member {
    return membersAt(this.#port, [id])[0] ?? expect.unreachable()
  }

  /** Formats the value of `--members`. */
  members(ids: string): string {
    return Array.from(ids, (id) => `${id}=${formatAddress(this.member(id).forPeers)}`).join()
  }

  /** Resolves when the node serves clients or has failed. The flags override the usual ones. */
  async start(id: string, ...flags: readonly string[]): Promise<void> {
    const { forClients, forHttp } = this.member(id)
    const identity = [
      `--id=${id}`,
      '--cluster=blue',
      `--members=${this.members(id)}`,
      `--data=${join(this.folder, id)}`,
    ]
    const addresses = [`--listen=${formatAddress(forClients)}`, `--http=${formatAddress(forHttp)}`]
    stubProcess('argv', ['node', '-', ...identity, ...addresses, ...flags])
    this.signals.removeAllListeners() // signals go to the latest node
    await import(`${MAIN}?start=${randomUUID()}`).catch((error: unknown) => {
      if (!this.signals.emit('uncaughtException', error)) throw error
    })
  }

  /** Advances the clock until the condition is true. The clock pauses while the disk or the network is busy. */
  async runUntil(isReached: () => boolean): Promise<void> {
    const deadlineMs = this.clock.now() + WAIT_MS_MAX
    for (await this.#settle(); !isReached(); await this.#settle()) {
      if (this.clock.now() > deadlineMs) expect.fail([isReached, ...this.stdout, ...this.stderr].join('\n'))
      await this.clock.advance(STEP_MS)
    }
  }

  /** Advances the clock until the promise settles. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    const onSettled = vi.fn()
    promise.then(onSettled, onSettled)
    await this.runUntil(() => onSettled.mock.calls.length > 0)
    return promise
  }

  /** Advances the clock until a node has logged this text. */
  logs(part: string): Promise<void> {
    return this.runUntil(() => this.stdout.some((line) => line.includes(part)))
  }

  /** Sends a request such as `a GET /cluster`, and returns the status and the body, which is parsed if it is JSON. */
  async http(line: string, body = '', headers: Readonly<Record<string, string>> = {}) {
    const [id = '', method, path] = line.split(' ')
    const sent = request({ ...this.member(id).forHttp, method, path, headers, agent: false }).end(body)
    const [response] = await this.finish(once(sent, 'response'))
    const content = await text(response)
    return [response.statusCode, /json/.test(response.headers['content-type']) ? JSON.parse(content) : content]
  }

  /** Sends an inline command to node a. */
  send(command: string): Socket {
    const socket = connect(this.member('a').forClients)
    socket.write(`${command}\r\n`)
    return socket
  }

  /** Like `send`, but returns the reply. */
  async redis(command: string): Promise<string> {
    const socket = this.send(command)
    const [reply] = await this.finish(once(socket, 'data'))
    socket.destroy()
    return String(reply).trim()
  }

  /** Breaks all connections, and closes the nodes' ports for peers. */
  disconnect(): void {
    const ports = Array.from('ab', (id) => this.member(id).forPeers.port)
    for (const server of this.#servers.mock.contexts)
      if (server instanceof Server && ports.includes(Object(server.address()).port)) server.close()
    for (const socket of this.#sockets.mock.contexts) if (socket instanceof Socket) socket.destroy()
  }

  /** Releases what the end of the process would release. */
  async close(): Promise<void> {
    for (const server of this.#servers.mock.contexts) if (server instanceof Server) server.close()
    for (const socket of this.#sockets.mock.contexts) if (socket instanceof Socket) socket.destroy()
    await this.#settle()
    for (const folders of new Set(this.#folders.mock.contexts))
      if (folders instanceof NodeFolders) await folders.close()
    this.releaseLocks()
  }

  /** Waits until no file operation is pending, and earlier packets have had the time to cross the loopback device. */
  async #settle(): Promise<void> {
    do {
      this.#echo.write('.')
      await once(this.#echo, 'data')
    } while (process.getActiveResourcesInfo().some((name) => /^(?:FSReq|CloseReq|FileHandleCloseReq)/.test(name)))
  }
}
