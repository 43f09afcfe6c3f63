/**
 * One client's HTTP connection. It queues the client's requests, writes the responses, and counts both against the
 * node's memory budget for clients.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { HttpResponse, StreamedBody } from '#key-value-service/http/message'
import { PipelineQueue } from '#key-value-service/http/pipeline-queue'
import { type Account, type ClientMemory, type Consumer, SMALL_BYTES } from '#key-value-service/limits/client-memory'

/** The memory of a queued request besides its headers and body: the objects of the request and of its response. */
const REQUEST_BYTES = 2_048

/** Node reads about this much of a queued request's body before it pauses the socket. */
const QUEUED_BODY_BYTES_MAX = 64 * 1_024

/** Bodies up to this size are not counted, because Node stops reading from a client that lets many of them pile up. */
const UNCOUNTED_BYTES_MAX = 1_024

/**
 * The statuses that are sent without `Content-Length`. In a 304 response, that header would have to state the length of
 * the value that is not sent (RFC 9110, section 8.6).
 */
const BODILESS: ReadonlySet<number> = new Set([204, 304])

/** The headers of every response, as alternating names and values. */
const COMMON_HEADERS: readonly string[] = [
  'x-content-type-options',
  'nosniff', // otherwise a browser could render a value as a page
  'cross-origin-resource-policy',
  'same-origin',
  'cache-control',
  'no-store',
]

export class HttpConnection implements Consumer {
  readonly #socket: Socket
  readonly #memory: ClientMemory
  readonly #account: Account
  readonly #turns = new PipelineQueue()
  #queuedBytes = 0
  /** The memory of the responses that have not been sent completely. */
  #unsentBytes = 0
  /** Resumes the streamed response that is waiting for the client to read. */
  readonly #onClose = new Set<() => void>()
  /** The response to the latest request, until it has been sent completely. */
  #last: ServerResponse | undefined
  #isClosing = false

  constructor(socket: Socket, memory: ClientMemory) {
    this.#socket = socket
    this.#memory = memory
    this.#account = memory.open(this)
    socket.once('close', () => {
      this.#account.close()
      for (const resume of this.#onClose) resume()
    })
  }

  get remote(): string {
    return `${this.#socket.remoteAddress}:${this.#socket.remotePort}`
  }

  outputBytes(): number {
    return Math.max(this.#unsentBytes, this.#socket.writableLength)
  }

  stateBytes(): number {
    return this.#queuedBytes
  }

  evict(): void {
    this.#socket.destroy()
  }

  /** Registers the response to a request that has just arrived. */
  expect(response: ServerResponse): void {
    this.#last = response
    response.on('finish', () => {
      if (this.#last !== response) return
      this.#last = undefined
      if (this.#isClosing) this.#socket.destroySoon()
    })
  }

  /** Closes the connection once every request that has arrived has its response. */
  closeWhenIdle(): void {
    this.#isClosing = true
    if (this.#last === undefined) this.#socket.destroySoon()
  }

  /** Calls `begin` when it is this request's turn. Returns `false` if the queue is full. */
  enqueue(request: IncomingMessage, begin: () => void): boolean {
    if (!this.#turns.isBusy) return this.#turns.enqueue(begin)
    const bytes = memoryOfRequest(request)
    const isQueued = this.#turns.enqueue(() => {
      this.#queuedBytes -= bytes
      if (!this.#socket.destroyed) begin()
    })
    if (isQueued) this.#queuedBytes += bytes
    this.#account.update()
    return isQueued
  }

  /** Starts the next request. If the client has much to read, that request waits until `response` has been sent. */
  finish(response: ServerResponse): void {
    if (this.outputBytes() > SMALL_BYTES) response.once('finish', () => this.#turns.finish())
    else this.#turns.finish()
  }

  /** `keepsAlive` applies only to the latest request, because closing earlier would lose the later responses. */
  write(response: ServerResponse, { status, headers, body }: HttpResponse, keepsAlive: boolean): void {
    const isWhole = typeof body === 'string' || body instanceof Uint8Array
    const length = isWhole ? Buffer.byteLength(body) : (body.heldBytes ?? 0)
    const list = [...COMMON_HEADERS] // a flat list of names and values is several times cheaper than an object
    for (const name in headers) list.push(name, `${headers[name]}`)
    if (isWhole && !BODILESS.has(status)) list.push('content-length', `${length}`)
    if (!keepsAlive && response === this.#last) list.push('connection', 'close')
    response.writeHead(status, list)
    if (length > UNCOUNTED_BYTES_MAX) this.#count(response, this.#memory.chargeFor(length))
    if (typeof body === 'string' && length > SMALL_BYTES) this.#memory.building.spend(length)
    if (isWhole) writeWhole(response, body)
    else this.#stream(response, body).catch((error) => response.destroy(error)) // the client sees a truncation
  }

  #count(response: ServerResponse, bytes: number): void {
    this.#unsentBytes += bytes
    response.once('finish', () => {
      this.#unsentBytes -= bytes
      this.#account.update()
    })
    this.#account.update()
  }

  /** Streams a body, and yields to the event loop after each chunk. */
  async #stream(response: ServerResponse, { pieces: chunks, heldBytes }: StreamedBody): Promise<void> {
    const { sending } = this.#memory
    const nextTurn = () => new Promise<void>((resolve) => sending.wait(resolve))
    response.setTimeout(CHUNK_MS_MAX, () => response.destroy())
    for await (const chunk of chunks) {
      if (this.#socket.destroyed && heldBytes !== undefined) return
      sending.spend(chunk.length)
      if (!this.#socket.destroyed && !response.write(chunk)) await this.#drained(response)
      this.#account.noteProgress()
      await nextTurn() // the write may have completed synchronously, without yielding
    }
    response.end()
  }

  /** Resolves when the client has read what was written, or has disconnected. */
  #drained(response: ServerResponse): Promise<void> {
    return new Promise((resolve) => {
      const resume = () => {
        this.#onClose.delete(resume)
        resolve()
      }
      this.#onClose.add(resume)
      response.once('drain', resume)
    })
  }
}

function memoryOfRequest({ url = '', rawHeaders, headers }: IncomingMessage): number {
  const announced = headers['transfer-encoding'] === undefined ? Number(headers['content-length'] ?? 0) : Infinity
  const headBytes = rawHeaders.reduce((bytes, { length }) => bytes + length, url.length)
  return REQUEST_BYTES + 2 * headBytes + Math.min(announced, QUEUED_BODY_BYTES_MAX) // the head is kept raw and parsed
}

/**
 * Writes a response, but ends it only once the request has been received completely. Many clients read the response
 * only after they have sent the whole request. Such a client loses the response if the server closes the connection
 * before then (RFC 9112, section 9.6).
 */
function writeWhole(response: ServerResponse, body: Uint8Array | string): void {
  const { req: request } = response
  if (request.complete) return void response.end(body)
  response.write(body)
  response.flushHeaders() // needed for responses without a body
  const timer = setTimeout(() => request.destroy(), DISCARD_BODY_MS_MAX)
  request.once('close', () => clearTimeout(timer))
  request.once('end', () => response.end()).resume()
}

/** How long a client may keep sending a request after the server has already responded to it: 30 seconds. */
const DISCARD_BODY_MS_MAX = 30_000

/** How long a client may take to read one chunk before the server disconnects the client. */
const CHUNK_MS_MAX = 30_000
