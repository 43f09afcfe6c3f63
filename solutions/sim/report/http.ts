/**
 * Splits a recorded connection into HTTP/1.1 messages (RFC 9112, section 6), and into WebSocket frames after an upgrade
 * (RFC 6455, section 5.2). The recording may stop in the middle of a message.
 */
import { type Message, type Messages, oneLine, printable } from '#sim/report/message'

const LATIN_1 = new TextDecoder('latin1')
const CONTROL_FRAMES: Readonly<Record<number, string>> = { 8: 'close', 9: 'ping', 10: 'pong' }

/** Decodes a body. `encoding` is the value of `Content-Encoding`, in lowercase. */
export type Decompress = (body: Uint8Array, encoding: string) => Uint8Array

/** Throws if the bytes are not HTTP. */
export function decodeHttp(
  requestWrites: readonly Uint8Array[],
  responseWrites: readonly Uint8Array[],
  decompress: Decompress = (body) => body,
): Messages {
  const [client, server] = [new Cursor(requestWrites), new Cursor(responseWrites)]
  const requests: Message[] = []
  const responses: Message[] = []
  while (!client.isAtEnd) {
    const start = client.offset
    const head = client.until('\r\n\r\n')
    const line = /^(\S+ \S+) HTTP\/1/.exec(head)?.[1]
    if (line === undefined) throw new SyntaxError('not an HTTP request')
    const text = withBody(oneLine(line), readBody(client, head, 0, decompress))
    requests.push({ start, end: client.offset, text, isUnanswered: server.isAtEnd })
    if (readResponses(server, oneLine(line), responses, decompress) === 101) {
      for (const frame of readFrames(client)) requests.push(frame)
      for (const frame of readFrames(server)) responses.push(frame)
    }
  }
  return { requests, responses }
}

/** Reads the interim responses and the final response to one request, and returns the last status. */
function readResponses(server: Cursor, request: string, responses: Message[], decompress: Decompress): number {
  let status = 100
  while (status < 200 && status !== 101 && !server.isAtEnd) {
    const start = server.offset
    const head = server.until('\r\n\r\n')
    status = Number(/^HTTP\/1\.\d (\d{3})/.exec(head)?.[1])
    if (Number.isNaN(status)) throw new SyntaxError('not an HTTP response')
    const hasBody = status >= 200 && status !== 204 && status !== 304 && !request.startsWith('HEAD ')
    const location = status >= 300 && status < 400 ? /^location:[ \t]*(\S+)/im.exec(head)?.[1] : undefined
    const line = location === undefined ? `${status}` : `${status} to ${oneLine(location)}`
    const text = withBody(line, hasBody ? readBody(server, head, Infinity, decompress) : new Uint8Array())
    responses.push({ start, end: server.offset, text, answers: request })
  }
  return status
}

function readBody(cursor: Cursor, head: string, defaultLength: number, decompress: Decompress): Uint8Array {
  const body = readEncodedBody(cursor, head, defaultLength)
  const encoding = /^content-encoding:[ \t]*(\S+)/im.exec(head)?.[1]
  return encoding === undefined ? body : decompress(body, encoding.toLowerCase())
}

function readEncodedBody(cursor: Cursor, head: string, defaultLength: number): Uint8Array {
  if (!/^transfer-encoding:.*chunked/im.test(head))
    return cursor.take(Number(/^content-length:\s*(\d+)/im.exec(head)?.[1] ?? defaultLength))
  const chunks: Uint8Array[] = []
  for (;;) {
    const length = Number.parseInt(cursor.until('\r\n'), 16)
    if (!(length > 0)) break
    chunks.push(cursor.take(length))
    cursor.take(2)
  }
  while (cursor.until('\r\n') !== ''); // trailers
  return concat(chunks)
}

function withBody(line: string, body: Uint8Array): string {
  return body.length === 0 ? line : `${line} ${printable(body).replace(/\\n$/, '')}`
}

function* readFrames(cursor: Cursor): Generator<Message> {
  while (!cursor.isAtEnd) {
    const start = cursor.offset
    const [first = 0, second = 0] = cursor.take(2)
    const short = second & 127
    const length = short < 126 ? short : cursor.take(short === 126 ? 2 : 8).reduce((sum, byte) => sum * 256 + byte, 0)
    const mask = cursor.take(second & 128 ? 4 : 0)
    const payload = cursor.take(length).map((byte, index) => byte ^ (mask[index % 4] ?? 0))
    yield { start, end: cursor.offset, text: `WebSocket ${CONTROL_FRAMES[first & 15] ?? printable(payload)}` }
  }
}

/** Reads through one direction of a connection. At the end, it returns what is left. */
class Cursor {
  offset = 0
  readonly #bytes: Uint8Array
  /** One character for each byte. */
  readonly #text: string

  constructor(writes: readonly Uint8Array[]) {
    this.#bytes = concat(writes)
    this.#text = LATIN_1.decode(this.#bytes)
  }

  get isAtEnd(): boolean {
    return this.offset === this.#bytes.length
  }

  take(length: number): Uint8Array {
    const bytes = this.#bytes.subarray(this.offset, this.offset + length)
    this.offset += bytes.length
    return bytes
  }

  /** Returns the text before the delimiter, and skips both. */
  until(delimiter: string): string {
    const index = this.#text.indexOf(delimiter, this.offset)
    const text = this.#text.slice(this.offset, index < 0 ? undefined : index)
    this.take(text.length + delimiter.length)
    return text
  }
}

function concat(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let offset = 0
  for (const part of parts) {
    whole.set(part, offset)
    offset += part.length
  }
  return whole
}
