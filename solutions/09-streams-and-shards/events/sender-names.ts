/** Turns the bytes that name a sender into a string, such that different senders never get the same string. */
import type { LoggedEvent } from '#streams-and-shards/events/event-log'

/** Starts a name that is written in hexadecimal. No other name contains U+FFFD. */
const HEX_SENDER_PREFIX = '\ufffdhex:'

/** Matches the names that `StreamLog` makes up for entries without a sender. */
const SYNTHETIC_SENDER = /^\d+\*?-\*$/

const encoder = new TextEncoder()

/**
 * Returns the names of a sender whose bytes decode to `text`. The name is usually that text. But a decoder replaces
 * invalid bytes with U+FFFD and may drop a byte order mark, so such a sender is named by its bytes in hexadecimal, as
 * is one whose text could be mistaken for another name.
 */
export function senderNamesOf(bytes: Uint8Array, text: string): Pick<LoggedEvent, 'sender' | 'formerSender'> {
  const isExact = !text.includes('\ufffd') && encoder.encode(text).length === bytes.length
  if (isExact && !SYNTHETIC_SENDER.test(text)) return { sender: text }
  const digits = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return { sender: `${HEX_SENDER_PREFIX}${digits}`, ...(text !== '' && { formerSender: text }) }
}
