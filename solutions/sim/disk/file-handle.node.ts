/** The `FileHandle` of `node:fs/promises`, for a file on a simulated disk. Node doesn't export its own class. */
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { createInterface, type Interface } from 'node:readline'
import { optionsOf, toBytes } from '#sim/disk/arguments.node'
import { notSimulated } from '#sim/disk/errors.node'
import type { Mount } from '#sim/disk/mount.node'

const DEFAULT_READ_BYTES = 16_384

/** Completes the arguments of an asynchronous `read`, whose buffer is optional and may be one of the options. */
export function withReadBuffer(args: readonly unknown[]): readonly unknown[] {
  const [first] = args
  if (ArrayBuffer.isView(first) || (typeof first !== 'object' && first !== undefined)) return args
  return [Object(first).buffer ?? Buffer.alloc(DEFAULT_READ_BYTES), first]
}

/** Whether `writeFile` of `node:fs/promises` would write the data piece by piece. */
export function isChunked(data: unknown): data is AsyncIterable<unknown> {
  const isObject = typeof data === 'object' && data !== null && !ArrayBuffer.isView(data)
  return isObject && (Symbol.iterator in data || Symbol.asyncIterator in data)
}

export class FileHandle extends EventEmitter {
  readonly #mount: Mount
  readonly #pending = new Set<Promise<unknown>>()
  #descriptor: number
  #closed: Promise<void> | undefined

  constructor(mount: Mount, descriptor: number) {
    super()
    this.#mount = mount
    this.#descriptor = descriptor
  }

  get fd(): number {
    return this.#descriptor
  }

  async read(...given: unknown[]): Promise<object> {
    const args = withReadBuffer(given)
    return { __proto__: null, bytesRead: await this.#call('read', ...args), buffer: args[0] }
  }

  async readv(buffers: unknown, position?: unknown): Promise<object> {
    return { __proto__: null, bytesRead: await this.#call('readv', buffers, position), buffers }
  }

  async write(buffer: unknown, ...rest: unknown[]): Promise<object> {
    return { __proto__: null, bytesWritten: await this.#call('write', buffer, ...rest), buffer }
  }

  async writev(buffers: unknown, position?: unknown): Promise<object> {
    return { __proto__: null, bytesWritten: await this.#call('writev', buffers, position), buffers }
  }

  readFile(options?: unknown): Promise<unknown> {
    return this.#call('readFile', options)
  }

  /** Like Node's, it ignores the option `flush`. */
  async writeFile(data: unknown, given?: unknown): Promise<void> {
    const options = { ...optionsOf(given), flush: false }
    if (!isChunked(data)) return void (await this.#call('writeFile', data, options))
    for await (const chunk of data) await this.#call('writeFile', toBytes(chunk, options), options)
  }

  appendFile(data: unknown, options?: unknown): Promise<void> {
    return this.writeFile(data, options)
  }

  truncate(size?: unknown): Promise<unknown> {
    return this.#call('ftruncate', size)
  }

  sync(): Promise<unknown> {
    return this.#call('fsync')
  }

  datasync(): Promise<unknown> {
    return this.#call('fdatasync')
  }

  stat(options?: unknown): Promise<unknown> {
    return this.#call('fstat', options)
  }

  chmod(mode: unknown): Promise<unknown> {
    return this.#call('fchmod', mode)
  }

  chown(user: unknown, group: unknown): Promise<unknown> {
    return this.#call('fchown', user, group)
  }

  utimes(accessed: unknown, modified: unknown): Promise<unknown> {
    return this.#call('futimes', accessed, modified)
  }

  createReadStream(options?: unknown): fs.ReadStream {
    return this.#closing(fs.createReadStream('', this.#streamOptions(options)))
  }

  createWriteStream(options?: unknown): fs.WriteStream {
    return this.#closing(fs.createWriteStream('', this.#streamOptions(options)))
  }

  readLines(options?: unknown): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity })
  }

  readableWebStream(): never {
    throw notSimulated('readableWebStream')
  }

  /** Waits for the calls in progress. It is a property, as in Node, so it works without `this`. */
  readonly close = (): Promise<void> => {
    if (this.#closed !== undefined) return this.#closed
    const descriptor = this.#descriptor
    if (this.#pending.size === 0) this.#descriptor = -1
    this.#closed = Promise.allSettled(this.#pending).then(async () => {
      this.#descriptor = -1
      await this.#mount.promise('close', [descriptor])
    })
    this.emit('close')
    return this.#closed
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #call(method: string, ...args: unknown[]): Promise<unknown> {
    if (this.#descriptor === -1) throw Object.assign(new Error('file closed'), { code: 'EBADF', syscall: method })
    const result = this.#mount.promise(method, [this.#descriptor, ...args])
    this.#pending.add(result)
    try {
      return await result
    } finally {
      this.#pending.delete(result)
    }
  }

  #streamOptions(options: unknown): object {
    const close = (_: number, callback: (error?: unknown) => void) => this.close().then(() => callback(), callback)
    const { read, write, writev, fsync } = fs
    return { ...optionsOf(options), fd: this.#descriptor, fs: { read, write, writev, fsync, close } }
  }

  #closing<Stream extends { close(): void }>(stream: Stream): Stream {
    this.once('close', () => stream.close())
    return stream
  }
}
