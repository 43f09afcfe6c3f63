/** Parses what the reader types into the console, with the quoting rules of redis-cli. */
import { type Command, encode, utf8 } from '#minikv-checks/harness/reply'

/** An unquoted part, and then perhaps a quoted one, which must end the word. */
const WORD = /([^ \t"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|\\(?!')|[^'\\])*)')?(?:[ \t]+|$)/sy
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' }

/** Returns the lines that aren't blank. */
export function linesOf(text: string): readonly string[] {
  return text.split(/\r\n?|\n/).filter((line) => /[^ \t]/.test(line))
}

/** Returns a line's words as bytes. Throws a `RangeError` if its quotes don't match. */
export function parseCommand(line: string): Command {
  const bytes = utf8(line).replace(/^[ \t]+/, '')
  const words: string[] = []
  for (let at = 0; at < bytes.length; at = WORD.lastIndex) {
    WORD.lastIndex = at
    const [whole, plain = '', double = '', single = ''] = WORD.exec(bytes) ?? []
    if (whole === undefined)
      throw new RangeError(`a quote must be closed, and then followed by a space, got ${JSON.stringify(line)}`)
    words.push(plain + double.replace(/\\(x[\da-fA-F]{2}|.)/gs, unescaped) + single.replaceAll("\\'", "'"))
  }
  return words
}

function unescaped(_: string, code: string): string {
  return code.length === 3 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code)
}

/** Returns the bytes that a client sends for these lines, one in each character. */
export function encodeLines(text: string): string {
  return linesOf(text).map(parseCommand).map(encode).join('')
}
