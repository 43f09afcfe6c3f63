/** Chooses the lines of a process's standard error that a report quotes. */

const LINES_MAX = 12
const LINE_CHARACTERS_MAX = 500
/** The lines that are kept of a message that precedes the end. They usually include its first stack frame. */
const MESSAGE_LINES = 3

/** A stack frame in Node's own code. A program that can't start has ten of those, and none of its own. */
const INTERNAL_FRAME = /\r?\n +at (?:.*[( ])?node:\S+/g
/** The first line of an error's message, such as `TypeError: …`, `Error [CODE]: …` or `panic: …`. */
const MESSAGE = /^(?!\s)[^:]*(?:error|exception|panic)\b[^:]*:/i

/** Returns the last lines. Many runtimes print an error's message above its stack, so that message is kept too. */
export function excerptOf(stderr: string): readonly string[] {
  const lines = stderr
    .replace(INTERNAL_FRAME, '')
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) => (line.length > LINE_CHARACTERS_MAX ? `${line.slice(0, LINE_CHARACTERS_MAX)}…` : line))
  const start = lines.findLastIndex((line) => MESSAGE.test(line))
  if (start === -1 || start >= lines.length - LINES_MAX) return lines.slice(-LINES_MAX)
  const message = [...lines.slice(start, start + MESSAGE_LINES), '…']
  return [...message, ...lines.slice(message.length - LINES_MAX)]
}
