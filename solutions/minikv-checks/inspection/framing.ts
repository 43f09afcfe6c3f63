/** Finds the messages in bytes whose framing is unknown: length prefixes, checksums, lines, RESP or HTTP. */
import { showValue } from '#minikv-checks/inspection/show-value'
import { oneLine } from '#sim/report/message'

/** A write of at most this size is a keepalive or a transport's acknowledgement, and doesn't count as a message. */
export const KEEPALIVE_BYTES_MAX = 4

const UTF_8 = new TextDecoder()
/** Decodes each byte to one character. */
const SINGLE_BYTES = new TextDecoder('latin1')
const TEXT_LENGTH_MAX = 400
/** After this many brackets that start no JSON, the search gives up. */
const FALSE_STARTS_MAX = 16
const TYPE_FIELDS = ['type', 'kind', 'tag', 'op', 'method', 'rpc', 't']
const KEEPALIVE = /^(?:\{\w+:|\[)?\W*(?:keep.?alive|ping|pong)\W*$/i
const EMPTY_RECORD = /^.{0,16}(?:null|\{\}|\[\]|""|\0{4})\s*$/s
const HTTP_START = /^(?:[A-Z]{3,7} (\S+) HTTP\/1\.\d|HTTP\/1\.\d (\d+))/

/** A message, and the offset after its last byte. */
export interface Frame {
  readonly end: number
  readonly text: string
  readonly json: unknown
  readonly type: string
}

/** Returns each JSON value in the bytes. Bytes without JSON are one message. Keepalives are left out. */
export function findFrames(bytes: Uint8Array): Frame[] {
  if (bytes.length <= KEEPALIVE_BYTES_MAX) return []
  const characters = SINGLE_BYTES.decode(bytes)
  const frames = jsonFrames(bytes, characters)
  if (frames.length === 0 && !EMPTY_RECORD.test(characters)) {
    const text = showRaw(bytes, characters)
    frames.push({ end: bytes.length, text, json: undefined, type: /[a-z][\w/-]*/i.exec(text)?.[0] ?? 'message' })
  }
  return frames.filter(({ text }) => !KEEPALIVE.test(text))
}

function jsonFrames(bytes: Uint8Array, characters: string): Frame[] {
  const frames: Frame[] = []
  const opening = /\{\s*"|\[(?:"|\d+,)/g
  let falseStarts = 0
  for (let found = opening.exec(characters); found; found = opening.exec(characters)) {
    const end = endOfJson(characters, found.index)
    const json = parse(bytes.subarray(found.index, end))
    if (json === undefined) {
      if (++falseStarts > FALSE_STARTS_MAX) break
      continue
    }
    const path = HTTP_START.exec(characters.slice(frames.at(-1)?.end ?? 0, found.index))?.[1]
    const text = `${path === undefined ? '' : `${showValue(path)} `}${showMessage(json)}`
    frames.push({ end, json, text: text.slice(0, TEXT_LENGTH_MAX), type: typeOf(json) ?? showValue(path ?? 'message') })
    opening.lastIndex = end
  }
  return frames
}

function endOfJson(characters: string, start: number): number {
  let [depth, isInString] = [0, false]
  for (let at = start; at < characters.length; at++) {
    const character = characters[at]
    if (character === '"') isInString = !isInString
    else if (isInString) at += character === '\\' ? 1 : 0
    else if (character === '{' || character === '[') depth++
    else if ((character === '}' || character === ']') && --depth === 0) return at + 1
  }
  return start
}

function parse(bytes: Uint8Array): object | undefined {
  try {
    return JSON.parse(UTF_8.decode(bytes))
  } catch {
    return undefined
  }
}

/** Lists and objects come last, so that a line that is cut off still has the numbers. */
function showMessage(json: object): string {
  if (Array.isArray(json))
    return `[${json
      .slice(0, 12)
      .map((item) => showValue(item, 1))
      .join(' ')}]`
  const isNested = ([, value]: [string, unknown]) => Number(typeof value === 'object' && value !== null)
  return showValue(new Map(Object.entries(json).sort((one, other) => isNested(one) - isNested(other))))
}

/** Looks inside an envelope too, as in `{ from, body: { type } }`. */
function typeOf(json: object, depth = 0): string | undefined {
  const fields: Record<string, unknown> = { ...json }
  const type = Array.isArray(json)
    ? json[0]
    : TYPE_FIELDS.map((name) => fields[name]).find((each) => each !== undefined)
  if (typeof type === 'string' || typeof type === 'number') return showValue(type)
  const inner = Object.values(fields).find((value) => typeof value === 'object' && value && !Array.isArray(value))
  return depth === 0 && inner ? typeOf(inner, 1) : undefined
}

/** Text stays text. Of binary data, the words are shown if it has any, and else the first bytes. */
function showRaw(bytes: Uint8Array, characters: string): string {
  const start = characters.slice(0, TEXT_LENGTH_MAX)
  if (HTTP_START.test(start)) return oneLine(start.split('\r\n')[0] ?? '')
  if (/^\*\d+\r\n/.test(start))
    return oneLine(
      start
        .replace(/^[*$]\d+\r\n/gm, '')
        .replaceAll('\r\n', ' ')
        .trim(),
    )
  const text = UTF_8.decode(bytes.subarray(0, TEXT_LENGTH_MAX)).trim()
  if (!/[^\P{Cc}\t\r\n]|\uFFFD/u.test(text)) return oneLine(text)
  const words = start.match(/[ -~]{4,}/g)?.filter((word) => /[a-z]{4}/i.test(word)) ?? []
  const hex = Array.from(bytes.subarray(0, 24), (byte) => byte.toString(16).padStart(2, '0'))
  return `<${bytes.length} bytes: ${(words.length > 0 ? words : hex).join(' ')}>`
}
