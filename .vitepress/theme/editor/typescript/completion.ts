/** Completion from the language server, with each entry's signature and doc comment beside the list. */
import {
  acceptCompletion,
  autocompletion,
  type CompletionContext,
  type CompletionResult,
  closeCompletion,
  completionKeymap,
  selectedCompletion,
} from '@codemirror/autocomplete'
import { LSPPlugin, serverCompletionSource } from '@codemirror/lsp-client'
import { type Extension, Prec } from '@codemirror/state'
import { type EditorView, keymap } from '@codemirror/view'
import type { MarkupContent } from 'vscode-languageserver-protocol'
import type { CompletionDetailsParams } from './language-server.ts'

/** The pause after a keystroke before completions are requested. */
const TYPING_DELAY_MS = 40

/** Adds documentation to the LSP client's completions. The client cannot load it lazily, and a list has hundreds. */
async function completionsWithDetails(context: CompletionContext): Promise<CompletionResult | null> {
  const { view } = context
  const result = await serverCompletionSource(context)
  if (result === null || view === undefined) return null
  const options = result.options.map(({ displayLabel: _label, ...option }) => ({
    ...option, // without `displayLabel`, which would turn off the highlighting of matched letters
    info: () => loadDetails(view, option.label),
  }))
  // TypeScript reports no range to replace for a whole keyword or a lone `#`, because neither is a name.
  const from = Math.min(result.from, context.matchBefore(/#?[\w$]*/)?.from ?? result.from)
  return { ...result, from, options, validFor: /^[#\w$]*$/ }
}

async function loadDetails(view: EditorView, label: string): Promise<HTMLElement | null> {
  const plugin = LSPPlugin.get(view)
  if (plugin === null) return null
  plugin.client.sync()
  const position = plugin.toPosition(view.state.selection.main.head)
  const details = await plugin.client.request<CompletionDetailsParams, MarkupContent | null>(
    'quorum/completionDetails',
    { textDocument: { uri: plugin.uri }, position, label },
  )
  if (details === null) return null
  const element = document.createElement('div')
  element.className = 'cm-lsp-documentation'
  element.innerHTML = plugin.docToHTML(details) // sanitized by `sanitizeHtml`
  return element
}

/** Accepts the selected completion, unless it is already typed in full. Enter then starts a new line, as expected. */
function acceptIfIncomplete(view: EditorView): boolean {
  const { state } = view
  const { head } = state.selection.main
  const typed = /[#\w$]*$/.exec(state.sliceDoc(state.doc.lineAt(head).from, head))?.[0]
  if (selectedCompletion(state)?.label !== typed) return acceptCompletion(view)
  closeCompletion(view)
  return false
}

/** The completion list, and its keys. */
export const completion: Extension = [
  autocompletion({ override: [completionsWithDetails], activateOnTypingDelay: TYPING_DELAY_MS, defaultKeymap: false }),
  Prec.highest(
    keymap.of([
      { key: 'Enter', run: acceptIfIncomplete },
      { key: 'Tab', run: acceptCompletion },
      ...completionKeymap.filter(({ key }) => key !== 'Enter'),
    ]),
  ),
]
