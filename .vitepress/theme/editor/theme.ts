/** The editor's theme, which uses the site's colours and the syntax palette of its code blocks. */
import { HighlightStyle } from '@codemirror/language'
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { tags } from '@lezer/highlight'

const colour = (name: string) => `var(--code-${name})`

export const codeColours: HighlightStyle = HighlightStyle.define([
  { tag: tags.comment, color: colour('comment'), fontStyle: 'italic' },
  { tag: [tags.keyword, tags.self, tags.null, tags.modifier], color: colour('keyword') },
  { tag: [tags.string, tags.number, tags.bool, tags.regexp, tags.special(tags.string)], color: colour('literal') },
  { tag: [tags.typeName, tags.className, tags.definition(tags.className)], color: colour('type') },
  {
    tag: [
      tags.function(tags.variableName),
      tags.function(tags.propertyName),
      tags.function(tags.definition(tags.variableName)),
    ],
    color: colour('callee'),
  },
  { tag: [tags.punctuation, tags.operator], color: colour('mark') },
])

export const frame: Extension = EditorView.theme({
  '&': { height: '100%', color: 'var(--ink)', fontSize: 'inherit' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': {
    font: 'inherit',
    lineHeight: '1.62',
    scrollbarWidth: 'thin',
    scrollbarColor: 'var(--line-strong) transparent',
  },
  '.cm-content': { padding: '0.6rem 0 1.2rem', caretColor: 'var(--accent)' },
  '.cm-line': { paddingRight: '0.4rem' },
  '.cm-gutters': { background: 'var(--paper-raised)', color: 'var(--ink-soft)', border: '0', fontSize: '0.85em' },
  '.cm-lineNumbers .cm-gutterElement': { padding: '0 0.5rem 0 0.7rem', minWidth: '2.6rem' },
  '.cm-activeLine': { background: 'color-mix(in srgb, var(--accent-wash) 45%, transparent)' },
  '.cm-cursor': { borderLeft: '2px solid var(--accent)' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    background: 'color-mix(in srgb, var(--accent) 24%, transparent)',
  },
  '&.cm-focused .cm-matchingBracket': { background: 'none', outline: '1px solid var(--line-strong)' },
  '.cm-selectionMatch': { background: 'var(--running-wash)' },
})
