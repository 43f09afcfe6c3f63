/** A decoded message of any protocol. */

const UTF_8 = new TextDecoder()

/** A message, and the range of its direction's bytes that it occupies. */
export interface Message {
  readonly start: number
  readonly end: number
  readonly text: string
  /** A short form of the request that this message answers. */
  readonly answers?: string | undefined
  /** The SQL statement that this message answers, without its values. */
  readonly shape?: string | undefined
  /** Whether this is a request to which the server never started a response. */
  readonly isUnanswered?: boolean
}

/** The messages in the two directions of a connection. */
export interface Messages {
  readonly requests: readonly Message[]
  readonly responses: readonly Message[]
}

/** Returns bytes as text on one line. Binary data becomes its length and a checksum, unless `isForced` is set. */
export function printable(bytes: Uint8Array, isForced = false): string {
  const text = UTF_8.decode(bytes)
  if (isForced || !/[^\P{Cc}\t\r\n]|\uFFFD/u.test(text)) return oneLine(text)
  const checksum = bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x0100_0193), 0x811c_9dc5) >>> 0
  return `<${bytes.length} bytes, #${checksum.toString(16)}>`
}

/** Escapes line breaks and other control characters, so that an application's text can't garble a terminal. */
export function oneLine(text: string): string {
  if (!/\p{Cc}/u.test(text)) return text // much faster than a replacement that finds nothing
  return text.replace(/\p{Cc}/gu, (character) =>
    character === '\n' ? '\\n' : `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  )
}
