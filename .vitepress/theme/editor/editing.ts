/** Undo history, key bindings, indentation and bracket closing. */
import { closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands'
import { foldKeymap, indentOnInput, indentService, indentUnit } from '@codemirror/language'
import { EditorState, type Extension } from '@codemirror/state'
import { keymap } from '@codemirror/view'
import { afterWholeStatement } from './indentation.ts'

/** The CodeMirror user event for a replacement that the reader did not type. */
export const EXTERNAL_CHANGE = 'external'

/** On Windows, Ctrl+Alt stands for AltGr, with which many keyboards type these characters. */
const TYPED_WITH_ALT_GRAPH = /^(?:Ctrl|Mod)-Alt-[[\]\\]$/
const isWindows = 'navigator' in globalThis && navigator.platform.startsWith('Win')
const bindings = [...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...foldKeymap, indentWithTab]

/** The extensions that the read-only source view lacks. */
export const editing: Extension = [
  history(),
  EditorState.transactionExtender.of((transaction) =>
    transaction.isUserEvent(EXTERNAL_CHANGE) ? { annotations: isolateHistory.of('full') } : null,
  ),
  closeBrackets(),
  indentOnInput(),
  indentUnit.of('  '),
  indentService.of(afterWholeStatement),
  keymap.of(bindings.filter(({ key = '' }) => !(isWindows && TYPED_WITH_ALT_GRAPH.test(key)))),
]
