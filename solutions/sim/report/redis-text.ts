/** Formats Redis commands, scripts and replies for a timeline. */
import type { Reply } from '#networking/resp/reply'
import { oneLine, printable } from '#sim/report/message'

/** A command's name and arguments. */
export type Words = readonly Uint8Array[]

/** The sources of Lua scripts, by their hashes. */
export type Scripts = ReadonlyMap<string, Uint8Array>

const TITLE_LENGTH_MAX = 48
/** A script that has more keys gets their common prefix instead of a list. BullMQ's have up to 14. */
const LISTED_KEYS_MAX = 3

/** Formats a command as it is typed in redis-cli. */
export function formatCommand(words: Words): string {
  return words.map((word, index) => (index === 0 ? printable(word).toUpperCase() : formatWord(word))).join(' ')
}

/** Names a script by how it begins, which is usually with a comment that says what it does. */
export function scriptTitle(source: Uint8Array): string {
  const text = new TextDecoder().decode(source.subarray(0, 8 * TITLE_LENGTH_MAX))
  const start = /^\s*--(?:\[\[)?\s*([^\n\]]+)/.exec(text)?.[1] ?? text
  const title = oneLine(start.replace(/\s+/g, ' ').trim())
  return `"${title.length > TITLE_LENGTH_MAX ? `${title.slice(0, TITLE_LENGTH_MAX - 1)}…` : title}"`
}

/** Formats what follows the script in `EVAL`: the number of keys, the keys and the arguments. */
export function formatScriptArguments(words: Words): string {
  const [count = '', ...rest] = words.map(formatWord)
  const keys = rest.slice(0, Number(count))
  const prefix = keys.length > LISTED_KEYS_MAX ? commonPrefix(keys) : ''
  return [count, ...(prefix === '' ? rest : [`${prefix}*`, ...rest.slice(keys.length)])].join(' ')
}

/** Lists the commands with which a script changed data, without the prefix that their keys share. */
export function formatScriptWrites(writes: readonly Words[]): string {
  const prefix = writes.length > 1 ? commonPrefix(writes.map(([, key]) => (key ? formatWord(key) : ''))) : ''
  const commands = writes.map(formatCommand).join('; ')
  return `the script runs ${prefix === '' ? commands : commands.replaceAll(` ${prefix}`, ' …:')}`
}

/** Formats a reply on one line. */
export function formatReply(reply: Reply): string {
  switch (reply.kind) {
    case 'simple':
      return oneLine(reply.text)
    case 'error':
      return oneLine(`${reply.code} ${reply.text}`)
    case 'bytes':
      return `"${formatBytes(reply.bytes)}"`
    case 'null':
      return 'nil'
    case 'array':
      return `[${reply.items.map(formatReply).join(', ')}]`
    case 'map':
      return `{${reply.entries.map((pair) => pair.map(formatReply).join(': ')).join(', ')}}`
    default:
      return String(reply.value)
  }
}

function formatWord(bytes: Uint8Array): string {
  const word = formatBytes(bytes)
  return /^\S+$/.test(word) ? word : `"${word}"`
}

/** Also shows the text inside binary data, such as the MessagePack of BullMQ and Socket.IO. */
function formatBytes(bytes: Uint8Array): string {
  const text = printable(bytes)
  if (!text.startsWith(`<${bytes.length} bytes, #`)) return text
  const strings = new TextDecoder().decode(bytes).match(/[ -~]{3,}/g)
  return strings === null ? text : `<${strings.join(' ')}; ${text.slice(1)}`
}

/** Returns the longest prefix of all keys that ends with a colon, or an empty string. */
function commonPrefix(keys: readonly string[]): string {
  const [first = ''] = keys
  let length = 0
  while (length < first.length && keys.every((key) => key[length] === first[length])) length++
  return first.slice(0, first.slice(0, length).lastIndexOf(':') + 1)
}
