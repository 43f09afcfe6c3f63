/** The messages of PostgreSQL's protocol: https://www.postgresql.org/docs/current/protocol-message-formats.html */
import { ChunkBuffer } from '#networking/chunk-buffer'

/** The type of a client's opening messages, which have no type byte. Their body starts with one of `OPENING_CODES`. */
export const OPENING = '\0'
/** `startup` is version 3.0 of the protocol. */
export const OPENING_CODES = { startup: 196_608, cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 } as const

const HEADER_BYTES = 5
/** The server's own limits. */
const OPENING_BYTES_MAX = 10_000
const FRAME_BYTES_MAX = 2 ** 30

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/** One message. `bytes` includes its header. */
export interface Frame {
  readonly type: string
  readonly bytes: Uint8Array
}

/** The bytes don't follow the protocol. */
export class ProtocolViolation extends Error {
  override readonly name = 'ProtocolViolation'
  readonly code = 'PROTOCOL_VIOLATION'
}

/** Builds a message. A string gets a terminating zero, and a number takes four bytes. */
export function frame(type: string, ...fields: readonly (string | number | Uint8Array)[]): Frame {
  const int32 = (value: number) => Uint8Array.of(value >> 24, value >> 16, value >> 8, value)
  const body = fields.map((field) =>
    typeof field === 'string' ? encoder.encode(`${field}\0`) : typeof field === 'number' ? int32(field) : field,
  )
  const length = int32(body.reduce((sum, part) => sum + part.length, 4))
  return { type, bytes: concatenate([encoder.encode(type === OPENING ? '' : type), length, ...body]) }
}

/** Returns the parts as one array. */
export function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const buffer = new ChunkBuffer()
  for (const part of parts) buffer.add(part)
  return buffer.take()
}

/** Builds an ErrorResponse. After a `FATAL` one, the server closes the connection. */
export function errorFrame(severity: 'ERROR' | 'FATAL', code: string, message: string): Frame {
  return frame('E', `S${severity}`, `V${severity}`, `C${code}`, `M${message}`, '')
}

/** Returns the fields of an error or a notice by their letters: `C` is the SQLSTATE, and `M` the message. */
export function noticeFields(notice: Frame): Readonly<Record<string, string>> {
  return Object.fromEntries(new Fields(notice).texts().map((field) => [field.charAt(0), field.slice(1)]))
}

/** Returns the rows among a server's messages, as text. */
export function rowsOf(replies: readonly Frame[]): readonly (readonly string[])[] {
  const rows = replies.filter(({ type }) => type === 'D')
  return rows.map((row) => new Fields(row).values().map((value) => decoder.decode(value)))
}

/** Reads a Query or a Parse message. `withSql` builds the same message with other SQL, in which unchanged text keeps its bytes. */
export function readQuery(request: Frame): { name: string | undefined; sql: string; withSql(sql: string): Frame } {
  const fields = new Fields(request)
  const names = request.type === 'P' ? [fields.text()] : []
  const body = fields.take()
  const end = body.indexOf(0)
  if (end < 0) throw new ProtocolViolation('invalid message format')
  const [bytes, rest] = [body.subarray(0, end), body.subarray(end)]
  const text = decoder.decode(bytes)
  const isUtf8 = !text.includes('\uFFFD')
  const encode = (sql: string) => (isUtf8 ? encoder.encode(sql) : Uint8Array.from(sql, (each) => each.charCodeAt(0)))
  return {
    name: names[0],
    sql: isUtf8 ? text : Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''),
    withSql: (sql) => frame(request.type, ...names, encode(sql), rest),
  }
}

/** Reads a Bind message. An undefined parameter is `NULL`. */
export function readBind(bind: Frame): { portal: string; statement: string; values: (Uint8Array | undefined)[] } {
  const fields = new Fields(bind)
  const [portal, statement] = [fields.text(), fields.text()]
  fields.take(2 * fields.int16())
  return { portal, statement, values: fields.values() }
}

/** Whether a connection's first bytes are those of a PostgreSQL client. */
export function isOpening(bytes: Uint8Array): boolean {
  if (bytes.length < 8 || bytes[0] !== 0) return false
  return Object.values<number>(OPENING_CODES).includes(int32At(bytes, 4))
}

function int32At(bytes: Uint8Array, at: number): number {
  return bytes.subarray(at, at + 4).reduce((value, byte) => (value << 8) | byte, 0)
}

/** Reads the body of a message from left to right. */
export class Fields {
  #rest: Uint8Array

  constructor({ type, bytes }: Frame) {
    this.#rest = bytes.subarray(type === OPENING ? 4 : HEADER_BYTES)
  }

  /** Returns the next `length` bytes, or all that remain. */
  take(length: number = this.#rest.length): Uint8Array {
    if (length < 0 || length > this.#rest.length) throw new ProtocolViolation('invalid message format')
    const bytes = this.#rest.subarray(0, length)
    this.#rest = this.#rest.subarray(length)
    return bytes
  }

  int16(): number {
    return int32At(this.take(2), 0)
  }

  int32(): number {
    return int32At(this.take(4), 0)
  }

  text(): string {
    const text = decoder.decode(this.take(this.#rest.indexOf(0)))
    this.take(1)
    return text
  }

  /** Reads strings up to the zero that ends the message. */
  texts(): string[] {
    const texts: string[] = []
    while (this.#rest.length > 1) texts.push(this.text())
    return texts
  }

  /** Reads the columns of a row, or the parameters of a statement. */
  values(): (Uint8Array | undefined)[] {
    return Array.from({ length: this.int16() }, () => {
      const length = this.int32()
      return length === -1 ? undefined : this.take(length)
    })
  }
}

/** Splits one direction of a connection into messages. */
export class FrameReader {
  readonly #buffer = new ChunkBuffer()
  #neededBytes = HEADER_BYTES

  /** Returns the messages that `bytes` completes. */
  push(bytes: Uint8Array): Frame[] {
    const frames: Frame[] = []
    this.#buffer.add(bytes)
    if (this.#buffer.length < this.#neededBytes) return frames
    let rest = this.#buffer.take()
    for (this.#neededBytes = lengthOf(rest); rest.length >= this.#neededBytes; this.#neededBytes = lengthOf(rest)) {
      frames.push({ type: String.fromCharCode(rest[0] ?? 0), bytes: rest.subarray(0, this.#neededBytes) })
      rest = rest.subarray(this.#neededBytes)
    }
    if (rest.length > 0) this.#buffer.add(rest)
    return frames
  }
}

function lengthOf(bytes: Uint8Array): number {
  if (bytes.length < HEADER_BYTES) return HEADER_BYTES
  const [length, most] =
    bytes[0] === 0 ? [int32At(bytes, 0), OPENING_BYTES_MAX] : [int32At(bytes, 1) + 1, FRAME_BYTES_MAX]
  if (length < HEADER_BYTES || length > most) throw new ProtocolViolation(`invalid message length ${length}`)
  return length
}
