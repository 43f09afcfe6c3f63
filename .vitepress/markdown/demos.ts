/** Quotes the chapters' demos: a scene of the output, or the suggested edit. */

import { DEMO_EDITS, type DemoEdit } from './demo-edits.ts'
import { quoteLineEdits } from './line-edits.ts'
import type { Quoted } from './quoted.ts'
import { headingOf, scenesOf } from './scenes.ts'

/** Every later run of the demo has the edit too, even with `mine`, where it looks like a fault in the reader's code. */
const UNDO = 'If you edit the file itself, undo the edit afterwards.'

/** Returns the scene whose heading contains `words`, with that heading. Throws unless there is exactly one. */
export function sceneOf(output: string, words: string): string {
  const all = scenesOf(output)
  const found = all.filter((scene) => headingOf(scene).includes(words))
  if (found.length === 1 && found[0] !== undefined) return found[0]
  throw new Error(`"${words}" must be in exactly one of these headings: ${all.map(headingOf).join('; ')}`)
}

/** Returns the edit of the demo in this chapter's folder. Throws if there is none. */
export function editOf(folder: string): DemoEdit {
  const edit = DEMO_EDITS[folder]
  if (edit === undefined) throw new Error(`${folder} has no demo; valid folders: ${Object.keys(DEMO_EDITS).join(', ')}`)
  return edit
}

/** Shows the edit of the demo in this chapter's folder. */
export function quoteEdit(root: string, folder: string): Quoted {
  const quoted = quoteLineEdits(root, `chapters/${folder}/demo.ts`, [editOf(folder)])
  return { ...quoted, caption: `${quoted.caption}. ${UNDO}`, diff: `${quoted.diff}\n// ${UNDO}` }
}
