/** Prepares a failure message for the checks panel. */
import type { InjectionKey } from 'vue'
import type { SourcePosition } from '../editor/source-files.ts'

/** Provides the function that shows a position in the exercise's editor. */
export const openSourceKey: InjectionKey<(target: SourcePosition) => void> = Symbol('open source')

/** A piece of a message. It has a position if it names a line of a file. */
export interface MessagePiece {
  readonly text: string
  readonly position?: SourcePosition
}

/** `path:12`, or in a syntax error, `path, line 12, column 3`. */
const POSITION = /\b((?:chapters|solutions|test)\/[\w./-]+\.ts)(?::(\d+)|, line (\d+), column (\d+))/g

/** Splits a message at the source positions that it mentions. */
export function splitAtPositions(message: string): readonly MessagePiece[] {
  const pieces: MessagePiece[] = []
  let end = 0
  for (const { 0: text, 1: path = '', 2: line, 3: syntaxLine, 4: column, index } of message.matchAll(POSITION)) {
    const position = { path, line: Number(line ?? syntaxLine), ...(column && { column: Number(column) }) }
    pieces.push({ text: message.slice(end, index) }, { text, position: { ...position, isFromReport: true } })
    end = index + text.length
  }
  return [...pieces, { text: message.slice(end) }]
}
