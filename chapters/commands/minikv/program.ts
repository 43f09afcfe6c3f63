/**
 * Our minikv as it is at each step. `solutions/minikv/` holds the finished program, and an earlier version is that
 * program with the later steps undone. So a fix to the finished program reaches every step and every page.
 */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../text-file.ts'
import { NEW_FILE, type Undo } from './history/edits.ts'
import { UNDO_RAFT } from './history/raft.ts'
import { UNDO_RESILIENCE } from './history/resilience.ts'
import { UNDO_STANDALONE } from './history/standalone.ts'
import { STEPS } from './steps.ts'

const UNDO: Readonly<Record<string, Undo>> = { ...UNDO_STANDALONE, ...UNDO_RAFT, ...UNDO_RESILIENCE }

/** Returns the text of each file when the step is finished. */
export function programAfter(root: string, stepId: string): Map<string, string> {
  return undoFrom(root, positionOf(stepId) + 1)
}

/** Returns the text of each file when the step begins. Before the first step, that is the reader's starter. */
export function programBefore(root: string, stepId: string): Map<string, string> {
  return undoFrom(root, positionOf(stepId))
}

function positionOf(stepId: string): number {
  const position = STEPS.findIndex(({ id }) => id === stepId)
  if (position >= 0) return position
  throw new RangeError(
    `minikv has no step ${JSON.stringify(stepId)}; its steps are ${STEPS.map(({ id }) => id).join(', ')}`,
  )
}

function undoFrom(root: string, position: number): Map<string, string> {
  const folder = join(root, 'solutions/minikv')
  const names = readdirSync(folder).filter((name) => name.endsWith('.ts'))
  const files = new Map(names.sort().map((name) => [name, readText(join(folder, name))]))
  for (const { id } of STEPS.slice(position).reverse()) {
    for (const [name, edits] of Object.entries(UNDO[id] ?? {})) {
      try {
        const text = files.get(name)
        if (text === undefined) throw new Error('the file does not exist')
        if (edits === NEW_FILE) files.delete(name)
        else
          files.set(
            name,
            edits.reduce((edited, edit) => edit(edited), text),
          )
      } catch (cause) {
        throw new Error(
          `cannot undo step ${id} in solutions/minikv/${name} (${cause}); see chapters/commands/minikv/history/`,
        )
      }
    }
  }
  return files
}
