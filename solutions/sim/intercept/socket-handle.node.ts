/**
 * Connects a real `net.Socket` to a simulated connection.
 *
 * A socket delegates to a native *handle*. This class takes the handle's place, so applications get Node's own socket, with
 * its timeouts, half-close and backpressure. Only writing bypasses the handle, because Node's code for it is native.
 */
import type { Socket } from 'node:net'
import { errorMessage } from '#message-passing/error-message'
import type { Connection, ConnectionEvents } from '#networking/transport'
import { SharedConnection } from '#sim/failure'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import { type AppConnection, systemError } from '#sim/tcp'

type Callback = (error?: Error | null) => void

/** The undocumented members of a socket that this module uses. */
export interface NodeSocket extends Socket {
  _handle: unknown
  connecting: boolean
  /** The native HTTP parser. It keeps the socket in memory until it is closed. */
  parser?: { remove?(): void; close(): void } | null
  /** Restarts the idle timeout. */
  _unrefTimer(): void
  _undestroy(): void
}

/** Linux's default for `tcp_keepalive_time`. */
const KEEP_ALIVE_SECONDS = 7_200
const EPHEMERAL_PORT_MIN = 32_768
const EPHEMERAL_PORTS = 16_384

/** Sockets that close in the same instant do so in the order of their creation, whichever was closed first. */
const CLOSE_STEP_MS = 1e-9

export class SocketHandle {
  reading = false
  bytesRead = 0
  bytesWritten = 0
  readonly writeQueueSize = 0
  readonly #process: HostProcess
  readonly #socket: NodeSocket
  readonly #id: number
  readonly #localPort: number
  #connection: AppConnection | undefined
  #keepAliveMs: number | undefined
  #onDrain: Callback | undefined
  #isClosed = false

  constructor(process: HostProcess, socket: NodeSocket, localPort?: number) {
    this.#process = process
    this.#socket = socket
    this.#id = process.nextId()
    this.#localPort = localPort ?? EPHEMERAL_PORT_MIN + (this.#id % EPHEMERAL_PORTS)
    process.hasActed = true
    process.cleanups.add(this.#freeParser)
    // Node keeps what was set before the socket had a handle.
    const option = (name: string) =>
      Reflect.get(socket, Object.getOwnPropertySymbols(socket).find(({ description }) => description === name) ?? name)
    if (option('kSetKeepAlive')) this.setKeepAlive(true, option('kSetKeepAliveInitialDelay'))
    Object.assign(socket, {
      _handle: this,
      _write: (chunk: Uint8Array | string, encoding: BufferEncoding, done: Callback) =>
        this.#write([{ chunk, encoding }], done),
      _writev: (chunks: readonly Chunk[], done: Callback) => this.#write(chunks, done),
      _final: (done: Callback) => this.#whenConnected(done, (connection) => done(void connection.end())),
      resetAndDestroy: () => {
        this.#connection?.abort(new Error('connection reset'))
        return socket.destroy()
      },
    })
  }

  /** Attaches the established connection, and returns the callbacks for its events. */
  attach(connection: Connection): ConnectionEvents {
    const socket = this.#socket
    this.#connection = connection
    if (this.#keepAliveMs !== undefined) this.#connection.setKeepAlive?.(this.#keepAliveMs)
    if (this.#isClosed) connection.end()
    return {
      onBytes: (bytes) => {
        if (this.#isClosed) return connection.abort(new Error('the socket is closed'))
        this.bytesRead += bytes.length
        socket._unrefTimer()
        if (socket.push(Buffer.from(bytes))) return
        this.reading = false
        this.readStop()
      },
      onEnd: () => {
        if (this.#isClosed) return
        socket.push(null)
        socket.read(0)
      },
      onDrain: () => this.#finishWrite(),
      onClose: (reason) => {
        if (reason === undefined || this.#isClosed) return
        socket.destroy(systemError('read', errorMessage(reason).endsWith('timed out') ? 'ETIMEDOUT' : 'ECONNRESET'))
      },
    }
  }

  setKeepAlive(isEnabled: boolean, idleSeconds: number): number {
    this.#keepAliveMs = isEnabled ? 1_000 * (idleSeconds > 0 ? idleSeconds : KEEP_ALIVE_SECONDS) : undefined
    this.#connection?.setKeepAlive?.(this.#keepAliveMs)
    return 0
  }

  readStart(): number {
    this.#connection?.resume()
    return 0
  }

  readStop(): number {
    this.#connection?.pause()
    return 0
  }

  /** Like the system call, this still delivers what was written. If the peer sends more, it gets a reset. */
  close(onClosed?: () => void): void {
    this.#isClosed = true
    this.#process.schedule(this.#id * CLOSE_STEP_MS, () => {
      this.#connection?.markClosed?.()
      this.#connection?.end()
      this.#connection?.resume()
      this.#finishWrite(systemError('write', 'ECANCELED'))
      this.#process.cleanups.delete(this.#freeParser)
      onClosed?.()
    })
  }

  getsockname(result: object): number {
    Object.assign(result, {
      address: this.#process.os?.lookUp(this.#process.name),
      family: 'IPv4',
      port: this.#localPort,
    })
    return 0
  }

  getpeername(result: object): number {
    const [address, end] = this.#connection?.remote.split(':') ?? []
    const port = Number(end) < 2 ** 16 ? Number(end) : EPHEMERAL_PORT_MIN + (Number(end) % EPHEMERAL_PORTS)
    Object.assign(result, { address, family: 'IPv4', port })
    return 0
  }

  getAsyncId(): undefined {
    return undefined
  }

  ref(): void {}

  unref(): void {}

  #write(chunks: readonly Chunk[], done: Callback): void {
    const caller = currentProcess.getStore()
    if (this.#process.os === undefined) {
      const problem = `${caller?.name} used a connection that ${this.#process.name} opened before a crash, or in an earlier run`
      return caller?.os?.fail(new SharedConnection(problem))
    }
    this.#process.hasActed = true
    this.#whenConnected(done, (connection) => {
      const bytes = Buffer.concat(
        chunks.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
      )
      this.bytesWritten += bytes.length
      this.#socket._unrefTimer()
      if (bytes.length === 0 || connection.write(bytes)) done()
      else this.#onDrain = done
    })
  }

  #finishWrite(error?: Error): void {
    const done = this.#onDrain
    this.#onDrain = undefined
    done?.(error)
  }

  #whenConnected(fail: Callback, use: (connection: Connection) => void): void {
    const socket = this.#socket
    if (!socket.connecting && this.#connection !== undefined) return use(this.#connection)
    this.#onDrain = fail // called if the socket closes first
    socket.once('connect', () => {
      this.#onDrain = undefined
      if (this.#connection !== undefined) use(this.#connection)
    })
  }

  /** A process may end while its parser is running, so this waits until the stack is empty. */
  readonly #freeParser = () =>
    void Promise.resolve().then(() => {
      const { parser } = this.#socket
      this.#socket.parser = null
      parser?.remove?.()
      parser?.close()
    })
}

interface Chunk {
  readonly chunk: Uint8Array | string
  readonly encoding: BufferEncoding
}
