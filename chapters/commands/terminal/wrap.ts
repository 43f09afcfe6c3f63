/** Word wrapping for terminal output. */
import { stripVTControlCharacters } from 'node:util'

/** A space, unless it is inside a command such as `npm run minikv next 3a.3`, which a reader would then copy in part. */
const BREAK = /(?<!\bnpm(?= run )|\bnpm run) (?!(?<=\bnpm run minikv )[a-z]|(?<=\bnpm run (?:minikv )?[a-z]+ )\d)/

/**
 * Wraps lines longer than `columns` (default: the terminal's width). Continuation lines keep the line's indentation, or
 * align with the text after its status mark. Fenced code is not wrapped, and by default nothing is if stdout is not a
 * terminal.
 */
export function wrap(text: string, columns: number = process.stdout.columns || Number.POSITIVE_INFINITY): string {
  let isCode = false
  const lines = text.split('\n').map((line) => {
    const isFence = line.startsWith('```')
    if (isFence) isCode = !isCode
    return isFence || isCode || widthOf(line) <= columns ? line : wrapLine(line, columns)
  })
  return lines.join('\n')
}

function wrapLine(line: string, columns: number): string {
  const indent = ' '.repeat(/^ *(?:[✓✗–] )?/.exec(stripVTControlCharacters(line))?.[0].length ?? 0)
  const lines: string[] = []
  let [open = '', ...words] = line.split(BREAK)
  for (const word of words) {
    const isBegun = stripVTControlCharacters(open).trim() !== ''
    if (isBegun && widthOf(`${open} ${word}`) > columns) {
      lines.push(open)
      open = indent + word
    } else open = `${open} ${word}`
  }
  return [...lines, open].join('\n')
}

/** Returns the visible width, without colour codes. */
function widthOf(text: string): number {
  return stripVTControlCharacters(text).length
}
