/**
 * Commands and replies as the checks see them. Bytes are strings with one character for each byte (Latin-1).
 *
 * A reply is written as at the prompt: `OK`, `"value"`, `(nil)`, `(integer) 1` or `(error) ERR …`. A command that gets no
 * reply has one that starts with `(no reply`, and says why.
 */

/** A command's name and arguments. */
export type Command = readonly string[]

const WORD_LENGTH_MAX = 24
const WORDS_MAX = 5
const TEXT_LENGTH_MAX = 60

/** Returns the first word of an error, such as `NOTDONE`, or undefined for any other reply. */
export function errorCode(reply: string): string | undefined {
  return reply.startsWith('(error) ') ? reply.split(' ', 2)[1] : undefined
}

/** Whether the connection closed, the program ended or the time ran out before the reply. */
export function isUnanswered(reply: string): boolean {
  return reply.startsWith('(no reply')
}

/** Whether the command was answered, and not with an error. */
export function isSuccess(reply: string): boolean {
  return !isUnanswered(reply) && errorCode(reply) === undefined
}

/** Returns the bytes of a bulk string, or undefined for any other reply. */
export function bulkOf(reply: string): string | undefined {
  return reply.length >= 2 && reply.startsWith('"') && reply.endsWith('"') ? reply.slice(1, -1) : undefined
}

/** Encodes a command as RESP. */
export function encode(command: Command): string {
  return `*${command.length}\r\n${command.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`
}

/** Returns the UTF-8 bytes of a text. */
export function utf8(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('')
}

/** Formats bytes for people: as text if they are UTF-8, with escapes for the rest, and abridged. */
export function showBytes(bytes: string, lengthMax: number = TEXT_LENGTH_MAX): string {
  const shown = bytes.length <= lengthMax ? bytes : bytes.slice(0, Math.max(8, lengthMax - 16))
  if (shown === bytes && !/[^ -~]/.test(bytes)) return bytes
  const decoded = new TextDecoder().decode(Uint8Array.from(shown, (character) => character.charCodeAt(0)))
  const text = utf8(decoded) === shown ? decoded.replace(/\p{Cc}/gu, escapeByte) : shown.replace(/[^ -~]/g, escapeByte)
  return shown === bytes ? text : `${text}…(${bytes.length} bytes)`
}

function escapeByte(character: string): string {
  return (
    { '\r': '\\r', '\n': '\\n', '\t': '\\t' }[character] ??
    `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`
  )
}

/** Formats a command for people. */
export function showCommand(command: Command): string {
  const words = command.slice(0, WORDS_MAX).map((word) => {
    const shown = showBytes(word, WORD_LENGTH_MAX)
    return /^$|[ \\]/.test(shown) && word.length <= WORD_LENGTH_MAX ? `"${shown}"` : shown
  })
  return [...words, ...(command.length > WORDS_MAX ? ['…'] : [])].join(' ')
}

/** Formats a reply for people. */
export function showReply(reply: string): string {
  const bulk = bulkOf(reply)
  if (bulk !== undefined) return `"${showBytes(bulk, WORD_LENGTH_MAX)}"`
  if (reply === '') return 'an empty line'
  return reply.length > TEXT_LENGTH_MAX ? `${showBytes(reply.slice(0, TEXT_LENGTH_MAX - 1))}…` : showBytes(reply)
}
