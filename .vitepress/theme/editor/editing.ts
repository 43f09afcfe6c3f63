/** Undo history, key bindings, indentation and bracket closing. */
import { closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands'
import { foldKeymap, indentOnInput, indentService, indentUnit } from '@codemirror/language'
import { EditorState, type Extension } from '@codemirror/state'
import { keymap } from '@codemirror/view'
import { afterWholeStatement } from './indentation.ts'
import { EXTERNAL_CHANGE } from './text-change.ts'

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
  keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...foldKeymap, indentWithTab]),
]
