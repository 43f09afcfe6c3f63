/** Moves the editor's cursor to a line or to the next part to write, without scrolling the page around the editor. */
import { EditorSelection, type Extension } from '@codemirror/state'
import { EditorView, ViewPlugin } from '@codemirror/view'
import type { StubFile } from '../../stub-files.ts'
import { bodyOffsetOf } from './fold-ranges.ts'
import type { SourcePosition } from './source-files.ts'

/** The number of lines that stay visible around the target. */
const CONTEXT_LINES = 3

/** An unwritten part of an exercise. */
export interface UnwrittenPart {
  /** `'1.1a'` */
  readonly part: string
  /** The offset of its `throw` statement. */
  readonly offset: number
}

/** Returns the unwritten part whose letter comes first. The order of the letters is the order in which to write them. */
export function firstUnwrittenPart(text: string): UnwrittenPart | undefined {
  return Array.from(text.matchAll(/throw unimplemented\(\s*'([^']+)'/g))
    .map(({ 1: part = '', index }) => ({ part, offset: index }))
    .sort((one, other) => one.part.localeCompare(other.part))[0]
}

/** Returns the offset of the first part to write, or else of the task's first stub, or else of its function's body. */
export function openingOffsetOf(text: string, task: StubFile['task']): number | undefined {
  const part = firstUnwrittenPart(text)
  if (part !== undefined || task === undefined) return part?.offset
  const stubs = [...text.matchAll(/throw new Error\(\s*['"]TODO ([\w.]+):/g)]
  return stubs.find(([, checkpoint]) => checkpoint === task.checkpoint)?.index ?? bodyOffsetOf(text, task.name)
}

/** Puts the cursor where the reader has to write. Shows as much of its doc comment as fits, and does not take the focus. */
export function goToFirstUnwrittenPart(view: EditorView, task: StubFile['task']): void {
  const text = view.state.sliceDoc()
  const offset = openingOffsetOf(text, task)
  if (offset !== undefined) moveCursor(view, offset, text.lastIndexOf('/**', offset))
}

/** Puts the cursor on a position, unfolds it if necessary, and focuses the editor. The line may no longer exist. */
export function goToLine(view: EditorView, { line, column }: SourcePosition): void {
  const { doc } = view.state
  const { from, to, text } = doc.line(Math.max(1, Math.min(line, doc.lines)))
  const offset = Math.min(to, from + (column === undefined ? text.search(/\S|$/) : column - 1))
  const comment = /\/\*\*(?:(?!\*\/)[\s\S])*\*\/\s*$/.exec(doc.sliceString(0, from))
  moveCursor(view, offset, comment?.index ?? offset)
  view.focus()
}

function moveCursor(view: EditorView, offset: number, contextStart: number): void {
  const range = EditorSelection.range(Math.max(0, contextStart), offset)
  view.dispatch({ selection: { anchor: offset }, effects: EditorView.scrollIntoView(range, { y: 'start' }) })
}

/**
 * Handles the scroll requests of this module, which CodeMirror would apply to the page as well. Puts the range's start
 * at the top of the editor, unless that would hide its end.
 */
export const scrollOnlyTheEditor: Extension = EditorView.scrollHandler.of((view, { from, to }, { y }) => {
  if (y !== 'start') return false
  const marginPx = CONTEXT_LINES * view.defaultLineHeight
  const showingStart = view.lineBlockAt(from).top - marginPx
  const showingEnd = view.lineBlockAt(to).bottom + marginPx - view.scrollDOM.clientHeight
  view.scrollDOM.scrollTop = Math.max(showingStart, showingEnd)
  return true
})

/** Scrolls when the editor shrinks over the cursor. If the reader has scrolled away from the cursor, nothing moves. */
export const keepCursorInView: Extension = ViewPlugin.define((view) => {
  const { scrollDOM } = view
  let heightPx = 0
  const observer = new ResizeObserver(() => {
    const lostPx = heightPx - scrollDOM.clientHeight
    heightPx = scrollDOM.clientHeight
    if (lostPx <= 0 || heightPx === 0) return
    const cursor = view.coordsAtPos(view.state.selection.main.head)
    if (cursor === null) return
    const bottom = scrollDOM.getBoundingClientRect().top + heightPx
    const wasInView = cursor.top < bottom + lostPx
    const missingPx = cursor.bottom + view.defaultLineHeight - bottom
    if (wasInView && missingPx > 0) scrollDOM.scrollTop += missingPx
  })
  observer.observe(scrollDOM)
  return { destroy: () => observer.disconnect() }
})
