/** Wraps long lines with a hanging indent, so that the continuation lines up with the start of the code. */
import type { Extension } from '@codemirror/state'
import { Decoration, type DecorationSet, EditorView, ViewPlugin, type ViewUpdate } from '@codemirror/view'

/** The largest hanging indent, in columns. More would leave no room on a phone. */
const INDENT_MAX = 12

function indentsOf(view: EditorView): DecorationSet {
  const lines = view.visibleRanges.flatMap(({ from, to }) => {
    const found = []
    for (let at = from; at <= to;) {
      const line = view.state.doc.lineAt(at)
      const width = /^\s*(?:(?:\*|\/\/) )?/.exec(line.text)?.[0].length ?? 0
      const style = `--indent: ${Math.min(width, INDENT_MAX)}ch`
      if (width > 0) found.push(Decoration.line({ attributes: { style } }).range(line.from))
      at = line.to + 1
    }
    return found
  })
  return Decoration.set(lines, true)
}

class Indents {
  decorations: DecorationSet

  constructor(view: EditorView) {
    this.decorations = indentsOf(view)
  }

  update({ docChanged, viewportChanged, view }: ViewUpdate): void {
    if (docChanged || viewportChanged) this.decorations = indentsOf(view)
  }
}

export const wrapping: Extension = [
  EditorView.lineWrapping,
  ViewPlugin.fromClass(Indents, { decorations: ({ decorations }) => decorations }),
  EditorView.theme({
    '.cm-line': { paddingLeft: 'calc(0.5rem + var(--indent, 0ch))', textIndent: 'calc(-1 * var(--indent, 0ch))' },
  }),
]
