/** Splits a Redis connection into commands, their replies, and the messages that the server pushes to a subscriber. */
import { CommandReader } from '#networking/resp/command-reader'
import type { Reply } from '#networking/resp/reply'
import { ReplyReader } from '#networking/resp/reply-reader'
import { type Message, type Messages, printable } from '#sim/report/message'
import {
  formatCommand,
  formatReply,
  formatScriptArguments,
  type Scripts,
  scriptTitle,
  type Words,
} from '#sim/report/redis-text'

const LIMIT = 2 ** 30
const COMMAND_LIMITS = { argumentsMax: LIMIT, argumentBytesMax: LIMIT, commandBytesMax: LIMIT, lineBytesMax: LIMIT }
const REPLY_LIMITS = { itemsMax: LIMIT, replyBytesMax: LIMIT, lineBytesMax: LIMIT, depthMax: 64 }

/** The commands with which client libraries set up a connection. A report omits them, and their replies. */
const HANDSHAKE = /^(?:HELLO|CLIENT(?! TRACKING| PAUSE| UNBLOCK)|INFO|COMMAND|AUTH|SELECT)\b/i
/** An idle worker always has one of these outstanding, so a missing reply is no sign of a fault. */
const BLOCKING = /^(?:B[LRZ]M?POP|BLMOVE|XREAD.* BLOCK )/i
const SUBSCRIPTION = /^[PS]?(?:UN)?SUBSCRIBE$/
const PUBLICATION = /^[PS]?MESSAGE$/

interface Command {
  readonly name: string
  readonly argumentCount: number
  readonly text: string
  /** How its reply refers to it. */
  readonly label: string
}

/** Throws if the bytes are not in Redis's protocol. */
export function decodeRedis(
  requests: readonly Uint8Array[],
  responses: readonly Uint8Array[],
  scripts?: Scripts,
): Messages {
  const commands = read(new CommandReader(COMMAND_LIMITS), requests, (words) => describeCommand(words, scripts))
  const replies = read(new ReplyReader(REPLY_LIMITS, { acceptsPushes: true }), responses, describeReply)
  let [answered, confirmationsDue, hasSubscribed] = [0, 0, false]
  const shown = replies.flatMap(({ start, end, text, head }): readonly Message[] => {
    const command = commands[answered]
    if (hasSubscribed && PUBLICATION.test(head)) return [{ start, end, text: `pushes ${text}` }]
    // Redis confirms each channel of a command separately.
    if (hasSubscribed && SUBSCRIPTION.test(head) && (confirmationsDue-- > 0 || head !== command?.name))
      return [{ start, end, text, answers: commands[answered - 1]?.label }]
    if (head === command?.name && SUBSCRIPTION.test(head)) {
      hasSubscribed = true
      confirmationsDue = command.argumentCount - 1
    }
    answered += 1
    return HANDSHAKE.test(command?.text ?? '') ? [] : [{ start, end, text, answers: command?.label }]
  })
  return {
    requests: commands
      .map(({ start, end, text }, index) => ({
        start,
        end,
        text,
        isUnanswered: index >= answered && !BLOCKING.test(text),
      }))
      .filter(({ text }) => !HANDSHAKE.test(text)),
    responses: shown,
  }
}

function describeCommand(words: Words, scripts: Scripts | undefined): Command {
  const [name, argumentCount] = [formatCommand(words.slice(0, 1)), words.length - 1]
  const [, first = new Uint8Array(), second] = words
  if (name.startsWith('EVAL')) {
    const source = name.includes('SHA') ? scripts?.get(printable(first)) : first
    const label = `${name} ${source === undefined ? printable(first) : scriptTitle(source)}`
    return { name, argumentCount, label, text: `${label} ${formatScriptArguments(words.slice(2))}` }
  }
  const label = formatCommand(words.slice(0, 2))
  const isLoad = second !== undefined && label.toUpperCase() === 'SCRIPT LOAD'
  return { name, argumentCount, label, text: isLoad ? `${label} ${scriptTitle(second)}` : formatCommand(words) }
}

/** `head` is the first element in upper case, which names the kind of a push message. */
function describeReply(reply: Reply): { readonly text: string; readonly head: string } {
  const first = reply.kind === 'array' ? reply.items[0] : undefined
  return { text: formatReply(reply), head: first?.kind === 'bytes' ? printable(first.bytes).toUpperCase() : '' }
}

/** A message is attributed to the write that completes it. */
function read<Value, Description>(
  reader: { push(bytes: Uint8Array): void; next(): Value | undefined },
  writes: readonly Uint8Array[],
  describe: (value: Value) => Description,
): readonly (Description & Pick<Message, 'start' | 'end'>)[] {
  const messages = []
  let end = 0
  for (const bytes of writes) {
    reader.push(bytes)
    end += bytes.length
    for (let value = reader.next(); value !== undefined; value = reader.next())
      messages.push({ ...describe(value), start: end - bytes.length, end })
  }
  return messages
}
