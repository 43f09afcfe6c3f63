/** Finds the files that a reader who writes the core may edit, and those of their texts that the reader wrote. */
import type { Task } from '#minikv-checks/tasks/task'
import { modifiedMs } from '../../progress/known-code.ts'
import { fingerprint } from '../../reader-files/fingerprint.ts'
import type { Texts } from '../../reader-files/version-folder.ts'
import { type Files, MINE } from '../folder.ts'
import { programAfter } from '../versions/program.ts'
import { isCore, POSITION, type Position, tasksIn } from './position.ts'
import type { ReaderState } from './state.ts'

/** A folder of an earlier release lacks the tasks that were added since. */
export function currentTasks(position: Position): readonly Task[] {
  return tasksIn(position).filter(({ checkpoint }) => checkpoint === position.checkpoint.id)
}

/** Returns the names of the reader's files, beginning with those of the latest tasks. */
export function ownFiles(position: Position, sources: Files): readonly string[] {
  if (!isCore(position))
    return [...new Set(['main.ts', ...sources.keys()])].filter((name) => /^[\w./-]+\.ts$/.test(name))
  return [...new Set([...currentTasks(position), ...tasksIn(position).toReversed()].map(({ file }) => file))]
}

/**
 * Returns the texts of the named files, except those that a command wrote. A command writes the position last, so a
 * file that was saved later is the reader's, even if its text equals ours.
 */
export function ownTexts(root: string, { position, sources }: ReaderState, names: readonly string[]): Texts {
  if (position === undefined || names.length === 0) return {}
  const ours = programAfter(root, position.checkpoint.id)
  const isSupplied = (file: string, text: string) =>
    (text === ours.get(file) || text === position.atStart[file] || fingerprint(text) === position.given[file]) &&
    modifiedMs(root, [`${MINE}/${file}`]) <= modifiedMs(root, [POSITION])
  const own = [...sources].filter(([file, text]) => names.includes(file) && !isSupplied(file, text))
  return Object.fromEntries(own.map(([file, text]) => [`${MINE}/${file}`, text]))
}
