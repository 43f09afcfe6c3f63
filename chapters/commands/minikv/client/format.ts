/** Formats replies as `redis-cli` does in a terminal. No control character of a reply is printed as it is. */
import type { Reply } from '#networking/resp/reply'

const ESCAPES: Readonly<Record<string, string>> = { '\n': 'n', '\r': 'r', '\t': 't', '\x07': 'a', '\b': 'b' }

/** Returns a reply as text, with a line for each element of an array. */
export function formatReply(reply: Reply): string {
  switch (reply.kind) {
    case 'simple':
      return escapeText(reply.text)
    case 'error':
      return `(error) ${escapeText(`${reply.code} ${reply.text}`.trimEnd())}`
    case 'bytes':
      return quoteBytes(Buffer.from(reply.bytes).toString('latin1'))
    case 'null':
      return '(nil)'
    case 'boolean':
      return `(${reply.value})`
    case 'integer':
    case 'double':
      return `(${reply.kind}) ${reply.value}`
    case 'array':
      return numbered(reply.items.map(formatReply), ')') || '(empty array)'
    case 'map': {
      const entries = reply.entries.map((entry) => entry.map(formatReply).join(' => '))
      return numbered(entries, '#') || '(empty hash)'
    }
  }
}

/** Quotes a string that has one character for each byte, and escapes all but printable ASCII. */
export function quoteBytes(bytes: string): string {
  return `"${bytes.replace(/["\\]/g, '\\$&').replace(/[^ -~]/g, escapeCharacter)}"`
}

/** Escapes the control characters of a text. */
export function escapeText(text: string): string {
  return text.replace(/\p{Cc}/gu, escapeCharacter)
}

function escapeCharacter(character: string): string {
  return `\\${ESCAPES[character] ?? `x${character.charCodeAt(0).toString(16).padStart(2, '0')}`}`
}

function numbered(items: readonly string[], mark: string): string {
  const width = String(items.length).length
  const indent = `\n${' '.repeat(width + 2)}`
  return items.map((item, at) => `${String(at + 1).padStart(width)}${mark} ${item.replaceAll('\n', indent)}`).join('\n')
}
