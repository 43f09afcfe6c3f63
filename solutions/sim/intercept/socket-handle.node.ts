/**
 * Connects a real `net.Socket` to a simulated connection.
 *
 * A socket delegates to a native *handle*. This class takes the handle's place, so applications get Node's own socket, with
 * its timeouts, half-close and backpressure. Only writing bypasses the handle, because Node's code for it is native.
 */
import { AsyncResource } from 'node:async_hooks'
import { Socket } from 'node:net'
import { errorMessage } from '#message-passing/error-message'
import type { Connection, ConnectionEvents } from '#networking/transport'
import { SharedConnection } from '#sim/failure'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import { nodeError } from '#sim/intercept/errors.node'
import { clearResponseTimeout } from '#sim/intercept/shared-timers.node'
import type { AppConnection } from '#sim/tcp'

type Callback = (error?: Error | null) => void
/** The callback of the option `onread`. */
type OnRead = (length: number, buffer: Uint8Array) => unknown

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
const SOCKET_SYMBOLS = new Map(Object.getOwnPropertySymbols(new Socket()).map((each) => [each.description, each]))
const LOOPBACK = '127.0.0.1'

/** Sockets that close in the same instant do so in the order of their creation, whichever was closed first. */
const CLOSE_STEP_MS = 1e-9

export class SocketHandle {
  reading = false
  bytesRead = 0
  bytesWritten = 0
  readonly #process: HostProcess
  readonly #socket: NodeSocket
  readonly #id: number
  #connection: AppConnection | undefined
  #keepAliveMs: number | undefined
  #onDrain: Callback | undefined
  #isClosed = false
  #onRead: OnRead | false | undefined
  #hasRef = true
  #hasPeerEnded = false
  /** Whether the connection was reset after the peer had ended it. The socket no longer reads, so only a write finds out. */
  #isBroken = false
  /** The stores of the application's `AsyncLocalStorage` instances when it created the socket. */
  readonly #context = new AsyncResource('SimulatedSocket')
  readonly #isActive = () => this.#hasRef && (!this.#hasPeerEnded || this.#onDrain !== undefined)

  constructor(process: HostProcess, socket: NodeSocket) {
    this.#process = process
    this.#socket = socket
    this.#id = process.nextId()
    process.hasActed = true
    process.cleanups.add(this.#freeParser)
    // Node keeps what was set before the socket had a handle.
    if (this.#option('kSetKeepAlive')) this.setKeepAlive(true, this.#option('kSetKeepAliveInitialDelay'))
    process.handles.add(this.#isActive)
    Object.assign(socket, {
      _handle: this,
      _write: (chunk: Uint8Array | string, encoding: BufferEncoding, done: Callback) =>
        this.#write([{ chunk, encoding }], done),
      _writev: (chunks: readonly Chunk[], done: Callback) => this.#write(chunks, done),
      _final: (done: Callback) => this.#end(done),
      resetAndDestroy: () => {
        this.#connection?.abort(new Error('connection reset'))
        return socket.destroy()
      },
    })
  }

  /** Node puts an idle timeout off if this has changed since the write began, or since it last looked. */
  get writeQueueSize(): number {
    return this.#onDrain === undefined ? 0 : (this.#connection?.unsentBytes ?? 0)
  }

  /** Attaches the established connection, and returns the callbacks for its events. */
  attach(connection: Connection): ConnectionEvents {
    this.#connection = connection
    if (this.#keepAliveMs !== undefined) this.#connection.setKeepAlive?.(this.#keepAliveMs)
    if (this.#isClosed) connection.end()
    return {
      onBytes: (bytes) => {
        if (this.#isClosed) connection.abort(new Error('the socket is closed'))
        else this.dispatch(() => this.#read(Buffer.from(bytes)))
      },
      onEnd: () =>
        this.dispatch(() => {
          this.#hasPeerEnded = true
          this.#socket.push(null)
          this.#socket.read(0)
        }),
      onDrain: () => this.dispatch(() => this.#finishWrite()),
      onClose: (reason) => reason && this.dispatch(() => this.#fail(reason)),
    }
  }

  /** Runs an event of the socket, unless the socket has been closed. */
  dispatch(task: () => void): void {
    this.#process.dispatch(() => this.#isClosed || this.#context.runInAsyncScope(task))
  }

  #read(bytes: Buffer): void {
    this.bytesRead += bytes.length
    this.#socket._unrefTimer()
    this.#onRead ??= this.#option('kBufferCb') ?? false
    if (this.#onRead ? this.#readIntoBuffer(bytes, this.#onRead) : this.#socket.push(bytes)) return
    this.reading = false
    this.readStop()
  }

  #readIntoBuffer(bytes: Buffer, onRead: OnRead): boolean {
    let wantsMore = true
    for (let at = 0; at < bytes.length;) {
      const buffer: Uint8Array = this.#option('kBufferGen')?.() ?? this.#option('kBuffer')
      const length = bytes.copy(buffer, 0, at)
      wantsMore = onRead.call(this.#socket, length, buffer) !== false && wantsMore
      at += length || bytes.length
    }
    return wantsMore
  }

  #fail(reason: Error): void {
    const code = errorMessage(reason).endsWith('timed out') ? 'ETIMEDOUT' : 'ECONNRESET'
    this.#isBroken = this.#hasPeerEnded
    if (this.#isBroken) this.#finishWrite(nodeError('write', 'EPIPE'))
    else this.#socket.destroy(nodeError('read', code))
  }

  /** Reads a setting that Node keeps under a private symbol. */
  #option(name: string) {
    return Reflect.get(this.#socket, SOCKET_SYMBOLS.get(name) ?? name)
  }

  #setOption(name: string, value: unknown): void {
    Reflect.set(this.#socket, SOCKET_SYMBOLS.get(name) ?? name, value)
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
    this.#process.handles.delete(this.#isActive)
    this.#process.schedule(this.#id * CLOSE_STEP_MS, () => {
      this.#connection?.markClosed?.()
      this.#connection?.end()
      this.#connection?.resume()
      this.#finishWrite(nodeError('write', 'ECANCELED'))
      this.#process.cleanups.delete(this.#freeParser)
      if (onClosed !== undefined) this.#context.runInAsyncScope(onClosed)
    })
  }

  getsockname(result: object): number {
    const address = this.#isLoopback ? LOOPBACK : this.#address
    Object.assign(result, { address, family: 'IPv4', port: this.#connection?.localPort })
    return 0
  }

  getpeername(result: object): number {
    const [address, port] = this.#connection?.remote.split(':') ?? []
    Object.assign(result, { address: this.#isLoopback ? LOOPBACK : address, family: 'IPv4', port: Number(port) })
    return 0
  }

  get #address(): string | undefined {
    return this.#process.os?.lookUp(this.#process.name)
  }

  get #isLoopback(): boolean {
    return this.#connection?.remote.startsWith(`${this.#address}:`) ?? false
  }

  getAsyncId(): undefined {
    return undefined
  }

  ref(): void {
    this.#hasRef = true
  }

  unref(): void {
    this.#hasRef = false
  }

  #write(chunks: readonly Chunk[], done: Callback): void {
    const caller = currentProcess.getStore()
    if (this.#process.os === undefined) {
      const problem = `${caller?.name} used a connection that ${this.#process.name} opened before a crash, or in an earlier run`
      return caller?.os?.fail(new SharedConnection(problem))
    }
    this.#process.hasActed = true
    if (this.#isBroken) return done(nodeError('write', 'EPIPE'))
    this.#whenConnected(done, (connection) => {
      const bytes = Buffer.concat(
        chunks.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
      )
      this.bytesWritten += bytes.length
      this.#socket._unrefTimer()
      if (bytes.length === 0 || connection.write(bytes)) return done()
      this.#onDrain = (error) => {
        this.#setOption('lastWriteQueueSize', 0)
        if (!error) this.#socket._unrefTimer()
        done(error)
      }
      this.#setOption('lastWriteQueueSize', this.writeQueueSize)
    })
  }

  /** Node's shutdown is asynchronous, so `'finish'` follows all pending promises. `stream.pipeline` relies on that. */
  #end(done: Callback): void {
    this.#whenConnected(done, (connection) => {
      connection.end()
      void Promise.resolve().then(() => this.#process.dispatch(done))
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
    // Called if the socket closes first.
    this.#onDrain = () =>
      fail(
        Object.assign(new Error('Socket closed before the connection was established'), {
          code: 'ERR_SOCKET_CLOSED_BEFORE_CONNECTION',
        }),
      )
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
      clearResponseTimeout(this.#socket)
    })
}

interface Chunk {
  readonly chunk: Uint8Array | string
  readonly encoding: BufferEncoding
}
