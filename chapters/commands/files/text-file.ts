/**
 * Handles text files as editors and archive tools write them: with LF or CRLF line endings, and with or without a
 * byte-order mark.
 */
import { readFileSync } from 'node:fs'

export type LineEnd = '\n' | '\r\n'

/** Reads a file, converts its line endings to LF, and removes any byte-order mark. */
export function readText(path: string): string {
  return withLineFeeds(readFileSync(path, 'utf8'))
}

export function withLineFeeds(text: string): string {
  return text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n')
}

/** Returns the line ending that most lines of the text use. */
export function lineEndOf(text: string): LineEnd {
  const all = text.split('\n').length - 1
  const windows = text.split('\r\n').length - 1
  return windows * 2 > all ? '\r\n' : '\n'
}

/**
 * Converts `text`, which has LF line endings, to the format of `before`, the content that it replaces. The byte-order
 * mark is kept, as are the endings of the unchanged lines at the top and bottom. Other lines get the most common
 * ending.
 */
export function matchFileFormat(before: string, text: string): string {
  const [mark = ''] = /^\uFEFF/.exec(before) ?? []
  const usual = lineEndOf(before)
  const old = before.slice(mark.length).split('\n')
  const lines = text.split('\n')
  const isSame = (line: string | undefined, other: string | undefined) => line === other?.replace(/\r$/, '')
  const both = Math.min(lines.length, old.length)
  let top = 0
  while (top < both && isSame(lines[top], old[top])) top++
  let bottom = 0
  while (bottom < both - top && isSame(lines.at(-1 - bottom), old.at(-1 - bottom))) bottom++
  const endOf = (index: number) => {
    const fromEnd = lines.length - index
    if (index >= top && fromEnd > bottom) return usual
    return (index < top ? old[index] : old.at(-fromEnd))?.endsWith('\r') ? '\r\n' : '\n'
  }
  return mark + lines.map((line, index) => (index === lines.length - 1 ? line : line + endOf(index))).join('')
}
