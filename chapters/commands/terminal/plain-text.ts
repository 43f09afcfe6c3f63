/** Turns the Markdown of a hint into text for a terminal. */
import pc from 'picocolors'

const FENCED_CODE = /(^```.*?^```$)/ms
const TABLE = /^\|.*\|(?:\n\|.*\|)+$/gm
const INLINE = /`(?<code>[^`]+)`|\[(?<link>[^\]]+)\]\([^)]*\)|(?<stars>\*\*?)(?=\S)(?<stressed>.+?)\k<stars>/g

/** Removes the markup of code, links, emphasis and tables. Fenced code stays as it is, so that `wrap` leaves it alone. */
export function plainText(markdown: string): string {
  const parts = markdown.split(FENCED_CODE)
  return parts.map((part) => (part.startsWith('```') ? part : plainInline(part.replace(TABLE, listRows)))).join('')
}

function plainInline(markdown: string): string {
  return markdown.replace(INLINE, (_whole, code?: string, link?: string, _stars?: string, stressed = '') => {
    if (code !== undefined) return pc.cyan(code)
    return link === undefined ? pc.italic(plainInline(stressed)) : plainInline(link)
  })
}

/** A table's rows are wider than a terminal, so each becomes a list item, with a line for each cell. */
function listRows(table: string): string {
  const [headings = [], _rule, ...rows] = table.split('\n').map((row) => row.slice(1, -1).split('|'))
  const items = rows.map((cells) => cells.map((cell, at) => `${headings[at]?.trim()}: ${cell.trim()}`))
  return items.map((lines) => `– ${lines.join('\n  ')}`).join('\n')
}
