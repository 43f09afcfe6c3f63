/** `npm run minikv compare 5b` shows how the reader's program differs from ours after that step. */

import { renameSync } from 'node:fs'
import { join } from 'node:path'
import pc from 'picocolors'
import { backupFor } from '../backup.ts'
import { type DiffLine, diffLines, hunksOf } from './diff.ts'
import type { Step } from './find-step.ts'
import { entriesOf, hasOnly, MINE, readSources, writeFiles } from './folder.ts'
import { programAfter } from './program.ts'

/** Writes our code after the step to a folder under `.data/`, and returns the difference to print. */
export function compareWithOurs(root: string, step: Step): string {
  const place = `.data/minikv-compare/${step.id}`
  const ours = programAfter(root, step.id)
  const notes: string[] = []
  if (entriesOf(join(root, place)).length > 0 && !hasOnly(join(root, place), ours)) {
    const backup = backupFor(root, place) // the reader may have edited the wrong folder
    renameSync(join(root, place), join(root, backup))
    notes.push(`${place}/ had other code, which is now in ${backup}/.`)
  }
  writeFiles(join(root, place), ours)
  const mine = readSources(join(root, MINE))
  const names = [...new Set([...ours.keys(), ...mine.keys()])]
    .sort()
    .filter((name) => mine.get(name) !== ours.get(name))
  const changes = names.flatMap((name) => {
    const hunks = hunksOf(diffLines(mine.get(name) ?? '', ours.get(name) ?? ''))
    const only = !mine.has(name) ? ' (only in ours)' : ours.has(name) ? '' : ' (only in yours)'
    return [pc.bold(`${name}${only}`), ...hunks.flatMap(formatHunk), '']
  })
  const verdict =
    names.length === 0
      ? 'Your program is the same.'
      : `${names.length === 1 ? '1 file differs' : `${names.length} files differ`}. Lines with - are only in yours, and lines with + only in ours.`
  return [...changes, ...notes, `Our code after step ${step.id} is in ${place}/.`, verdict].join('\n')
}

function formatHunk(hunk: readonly DiffLine[]): readonly string[] {
  const lines = hunk.map(({ kind, text }) => {
    if (kind === 'same') return `  ${text}`
    return kind === 'added' ? pc.green(`+ ${text}`) : pc.red(`- ${text}`)
  })
  return [pc.cyan(`@@ your line ${(hunk[0]?.old ?? 0) + 1}`), ...lines]
}
