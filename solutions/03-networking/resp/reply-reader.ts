/**
 * Parses a Redis server's replies from chunks of any size. This is the client side, for RESP2 and RESP3.
 * https://redis.io/docs/latest/develop/reference/protocol-spec/
 *
 * The first byte of a line gives the type. A set is returned as an array, and a verbatim string as its bytes. Types
 * that a server sends only on request are rejected: push messages, attributes and streamed strings. With
 * `acceptsPushes`, a push message is returned as an array.
 */

import { ProtocolError } from '#networking/resp/protocol-error'
import { ReadBuffer } from '#networking/resp/read-buffer'
import { NULL, OK, type Reply } from '#networking/resp/reply'

/** Size limits for replies. An oversized reply is rejected before all of it has arrived. */
export interface ReplyLimits {
  /** Maximum number of elements in one reply, at all depths combined. */
  readonly itemsMax: number
  /** Maximum total length of the strings in one reply. */
  readonly replyBytesMax: number
  /** Maximum length of a line. */
  readonly lineBytesMax: number
  /** Maximum nesting depth. */
  readonly depthMax: number
}

/** An array or map that is still missing elements. */
interface Unfinished {
  readonly mark: number
  readonly items: Reply[]
  itemsLeft: number
}

const ARRAY = 42 // *
const SET = 126 // ~
const PUSH = 62 // >
const MAP = 37 // %
const STRING = 36 // $
const VERBATIM = 61 // =
const SIMPLE = 43 // +
const INTEGER = 58 // :
const CR = 13

/** The most common reply, which is matched without decoding a string. */
const OK_LINE = new TextEncoder().encode('+OK\r\n')

/** Preallocated replies for small integers. Redis also preallocates its small integers. */
const SHARED_INTEGERS: readonly Reply[] = Array.from({ length: 1_000 }, (_, value) => ({ kind: 'integer', value }))

/** Length of a verbatim string's format prefix, such as `txt:`. */
const FORMAT_BYTES = 4

/**
 * An incremental reply parser:
 *
 *     reader.push(chunk)
 *     for (let reply = reader.next(); reply !== undefined; reply = reader.next()) settle(reply)
 *
 * If a string arrives within one chunk, the reply contains a view of that chunk rather than a copy.
 */
export class ReplyReader {
  readonly #limits: ReplyLimits
  readonly #acceptsPushes: boolean
  readonly #input = new ReadBuffer()
  /** The unfinished aggregates that enclose the next element, outermost first. */
  readonly #enclosing: Unfinished[] = []
  #itemsLeft: number
  #bytesLeft: number
  /** Length of the string being read, or -1. */
  #stringLength = -1
  #isVerbatim = false

  constructor(limits: ReplyLimits, { acceptsPushes = false } = {}) {
    this.#acceptsPushes = acceptsPushes
    this.#limits = limits
    this.#itemsLeft = limits.itemsMax
    this.#bytesLeft = limits.replyBytesMax
  }

  /**
   * Adds the next chunk. First call `next` until it returns `undefined`, because this method throws a `RangeError` if
   * the previous chunk still has unread bytes.
   */
  push(chunk: Uint8Array): void {
    this.#input.push(chunk)
  }

  /**
   * Returns the next reply, or `undefined` if it is incomplete. Throws a `ProtocolError` if the input is malformed or
   * exceeds a limit; the rest of the stream cannot be parsed after that.
   */
  next(): Reply | undefined {
    for (;;) {
      const part = this.#stringLength < 0 ? this.#begin() : this.#finishString()
      if (part === undefined) return undefined
      if (part === 'begun') continue
      const reply = this.#enclosing.length === 0 ? part : this.#addElement(part)
      if (reply === undefined) continue
      this.#itemsLeft = this.#limits.itemsMax
      this.#bytesLeft = this.#limits.replyBytesMax
      return reply
    }
  }

  /** Reads one line: either a complete reply, or the header of a string or an aggregate. */
  #begin(): Reply | 'begun' | undefined {
    const mark = this.#input.typeByte
    switch (mark) {
      case undefined:
        return undefined
      case STRING:
      case VERBATIM:
        return this.#beginString(mark)
      case ARRAY:
      case SET:
      case MAP:
        return this.#beginItems(mark)
      case PUSH:
        if (this.#acceptsPushes) return this.#beginItems(mark)
        break
      case SIMPLE:
        if (this.#input.skip(OK_LINE)) return OK
        break
      case INTEGER: {
        const value = this.#input.plainNumber()
        if (value !== undefined) return SHARED_INTEGERS[value] ?? { kind: 'integer', value }
      }
    }
    const line = this.#input.line(this.#limits.lineBytesMax, 'line too long')
    if (line === undefined) return undefined
    if (line.at(-1) !== CR) throw new ProtocolError('expected CRLF at the end of a line')
    return replyOf(line.subarray(0, -1))
  }

  #beginString(mark: number): Reply | 'begun' | undefined {
    const length = this.#input.number('invalid bulk length')
    if (length === undefined) return undefined
    if (length === -1) return NULL
    if (length < 0 || (mark === VERBATIM && length < FORMAT_BYTES)) throw new ProtocolError('invalid bulk length')
    if (length > this.#bytesLeft)
      throw new ProtocolError(`invalid bulk length: ${length} exceeds the remaining limit of ${this.#bytesLeft}`)
    this.#bytesLeft -= length
    this.#stringLength = length
    this.#isVerbatim = mark === VERBATIM
    return 'begun'
  }

  #finishString(): Reply | undefined {
    const bytes = this.#input.string(this.#stringLength)
    if (bytes === undefined) return undefined
    this.#stringLength = -1
    return { kind: 'bytes', bytes: this.#isVerbatim ? bytes.subarray(FORMAT_BYTES) : bytes }
  }

  #beginItems(mark: number): Reply | 'begun' | undefined {
    const count = this.#input.number('invalid multibulk length')
    if (count === undefined) return undefined
    if (count === -1) return NULL
    const itemsLeft = mark === MAP ? 2 * count : count
    if (itemsLeft < 0) throw new ProtocolError('invalid multibulk length')
    if (itemsLeft > this.#itemsLeft)
      throw new ProtocolError(
        `invalid multibulk length: ${itemsLeft} exceeds the remaining limit of ${this.#itemsLeft}`,
      )
    if (this.#enclosing.length >= this.#limits.depthMax)
      throw new ProtocolError(`replies are nested more than ${this.#limits.depthMax} levels deep`)
    const unfinished = { mark, items: [], itemsLeft }
    if (itemsLeft === 0) return finished(unfinished)
    this.#itemsLeft -= itemsLeft
    this.#enclosing.push(unfinished)
    return 'begun'
  }

  /** Adds an element to its enclosing aggregate. Returns the top-level reply if this element completes it. */
  #addElement(part: Reply): Reply | undefined {
    let whole = part
    for (let parent = this.#enclosing.at(-1); parent !== undefined; parent = this.#enclosing.at(-1)) {
      parent.items.push(whole)
      parent.itemsLeft--
      if (parent.itemsLeft > 0) return undefined
      this.#enclosing.pop()
      whole = finished(parent)
    }
    return whole
  }
}

function finished({ mark, items }: Unfinished): Reply {
  if (mark !== MAP) return { kind: 'array', items }
  const entries: [Reply, Reply][] = []
  for (let index = 0; index < items.length; index += 2) entries.push([items[index] ?? NULL, items[index + 1] ?? NULL])
  return { kind: 'map', entries }
}

const decoder = new TextDecoder()

/** Parses a single-line reply according to its type byte. */
function replyOf(line: Uint8Array): Reply {
  const text = decoder.decode(line)
  const rest = text.slice(1)
  switch (text[0]) {
    case '+':
      return rest === 'OK' ? OK : { kind: 'simple', text: rest }
    case '-': {
      const [, code = '', words = ''] = /^(\S*) ?(.*)$/s.exec(rest) ?? []
      return { kind: 'error', code, text: words }
    }
    case ':':
      return { kind: 'integer', value: integerOf(rest) }
    case '_':
      if (rest === '') return NULL
      break
    case '#':
      if (rest === 't' || rest === 'f') return { kind: 'boolean', value: rest === 't' }
      break
    case ',':
      return { kind: 'double', value: doubleOf(rest) }
  }
  throw new ProtocolError(`invalid reply starting with ${JSON.stringify(text.slice(0, 20))}`)
}

function integerOf(text: string): number | bigint {
  const value = /^[+-]?\d{1,19}$/.test(text) ? BigInt(text) : undefined
  if (value === undefined || BigInt.asIntN(64, value) !== value)
    throw new ProtocolError(`invalid integer ${JSON.stringify(text.slice(0, 20))}`)
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

function doubleOf(text: string): number {
  if (/^[+-]?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(text)) return Number(text)
  const value = new Map([
    ['inf', Infinity],
    ['-inf', -Infinity],
    ['nan', NaN],
  ]).get(text)
  if (value === undefined) throw new ProtocolError(`invalid double ${JSON.stringify(text.slice(0, 20))}`)
  return value
}
