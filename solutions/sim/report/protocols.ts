/** Splits the bytes of a connection into messages that a developer recognizes: Redis commands, HTTP requests, or plain text. */
import { CommandReader } from '#networking/resp/command-reader'
import type { Reply } from '#networking/resp/reply'
import { ReplyReader } from '#networking/resp/reply-reader'
import { isOpening } from '#sim/postgres/wire'
import { decodeHttp } from '#sim/report/http'
import { type Message, type Messages, oneLine, printable } from '#sim/report/message'
import { decodePostgres } from '#sim/report/postgres'

/** What one side of a connection wrote, write by write. */
type Writes = readonly Uint8Array[]

const LIMIT = 2 ** 30
const COMMAND_LIMITS = { argumentsMax: LIMIT, argumentBytesMax: LIMIT, commandBytesMax: LIMIT, lineBytesMax: LIMIT }
const REPLY_LIMITS = { itemsMax: LIMIT, replyBytesMax: LIMIT, lineBytesMax: LIMIT, depthMax: 64 }

/** The commands with which client libraries set up a connection. A report omits them, and their replies. */
const HANDSHAKE = /^(?:HELLO|CLIENT|INFO|COMMAND|AUTH|SELECT)\b/i

/** Recognizes the protocol by the client's first bytes. Bytes that don't follow it are shown as they were written. */
export function decodeConnection(requests: Writes, responses: Writes): Messages {
  const opening = printable(requests[0]?.subarray(0, 16) ?? new Uint8Array(), true)
  try {
    if (isOpening(requests[0] ?? new Uint8Array())) return decodePostgres(requests, responses)
    if (/^\*\d/.test(opening)) return decodeRedis(requests, responses)
    if (/^[A-Z-]{3,11} (?:\/|\*|http)/.test(opening)) return decodeHttp(requests, responses)
  } catch {
    // not that protocol after all
  }
  return { requests: decodeRaw(requests), responses: decodeRaw(responses) }
}

function decodeRaw(writes: Writes): readonly Message[] {
  let end = 0
  return writes.map((bytes) => {
    end += bytes.length
    return { start: end - bytes.length, end, text: printable(bytes) }
  })
}

function decodeRedis(requests: Writes, responses: Writes): Messages {
  const commands = read(new CommandReader(COMMAND_LIMITS), requests, (command) =>
    command
      .map((word, index) => (index === 0 ? printable(word).toUpperCase() : quoteIfNeeded(printable(word))))
      .join(' '),
  )
  const replies = read(new ReplyReader(REPLY_LIMITS), responses, formatReply)
  const isShown = (_: Message, index: number) => !HANDSHAKE.test(commands[index]?.text ?? '')
  return {
    requests: commands.map((command, index) => ({ ...command, isUnanswered: index >= replies.length })).filter(isShown),
    responses: replies
      .map((reply, index) => ({ ...reply, answers: commands[index]?.text.split(' ', 2).join(' ') }))
      .filter(isShown),
  }
}

/** A message is attributed to the write that completes it. */
function read<T>(
  reader: { push(bytes: Uint8Array): void; next(): T | undefined },
  writes: Writes,
  format: (value: T) => string,
): readonly Message[] {
  const messages: Message[] = []
  let end = 0
  for (const bytes of writes) {
    reader.push(bytes)
    end += bytes.length
    for (let value = reader.next(); value !== undefined; value = reader.next())
      messages.push({ start: end - bytes.length, end, text: format(value) })
  }
  return messages
}

function formatReply(reply: Reply): string {
  switch (reply.kind) {
    case 'simple':
      return oneLine(reply.text)
    case 'error':
      return oneLine(`${reply.code} ${reply.text}`)
    case 'bytes':
      return `"${printable(reply.bytes)}"`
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

function quoteIfNeeded(word: string): string {
  return /^\S+$/.test(word) ? word : `"${word}"`
}
