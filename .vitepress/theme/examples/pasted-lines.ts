/** Fits the lines from a suggested edit's *Copy* button, which have no indentation, to the line that they replace. */
import type { EditorState } from '@codemirror/state'

/** Returns the text to insert for a paste. Any other paste stays as it is. */
export function fitPastedLines(text: string, { doc, selection }: EditorState): string {
  const { from, to, empty } = selection.main
  const line = doc.lineAt(from)
  const indent = /^ */.exec(line.text)?.[0] ?? ''
  const replacesLine = !empty && from <= line.from + indent.length && (to === line.to || to === line.to + 1)
  if (!replacesLine || !/^\S.*\n$/s.test(text)) return text
  const indented = indent.slice(from - line.from) + text.trimEnd().replaceAll('\n', `\n${indent}`)
  return to > line.to ? `${indented}\n` : indented
}
