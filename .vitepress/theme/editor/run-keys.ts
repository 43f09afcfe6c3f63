/** The keys that run the code in an editor that has a Run button. Control and Command both work on every system. */
import type { Extension } from '@codemirror/state'
import { keymap } from '@codemirror/view'

/** Binds the keys. It must precede the default keymap, in which they insert a line. */
export function runKeys(run: () => void): Extension {
  const onKey = (): boolean => {
    run()
    return true
  }
  return keymap.of(['Ctrl-Enter', 'Meta-Enter'].map((key) => ({ key, run: onKey })))
}

/** Returns the keys as the reader's keyboard labels them. */
export function runKeysLabel(): string {
  return /Mac|iPhone|iPad/.test(navigator.platform) ? '⌘+Enter' : 'Ctrl+Enter'
}
