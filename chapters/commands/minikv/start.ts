/** `npm run minikv start 5b` replaces the reader's program with ours as it is before that step. */
import { join } from 'node:path'
import { invitationToRead } from '../site-address.ts'
import { pathOf, type Step } from './find-step.ts'
import { backUpMine, clearProgram, entriesOf, hasOnly, MINE, writeFiles } from './folder.ts'
import { recordStart } from './passes.ts'
import { programBefore } from './program.ts'

/** Backs up the reader's folder unless it holds none of their work, replaces it, and returns the report to print. */
export function startAt(root: string, step: Step): string {
  const folder = join(root, MINE)
  const files = programBefore(root, step.id)
  const hasWork = entriesOf(folder).length > 0 && !hasOnly(folder, files) && !hasOnly(folder, programBefore(root, '1a'))
  const backup = hasWork ? backUpMine(root) : undefined
  clearProgram(folder)
  writeFiles(folder, files)
  recordStart(root, step)
  return [
    ...(backup === undefined ? [] : [`Your program is saved in ${backup}/.`]),
    `${MINE}/ now has our code as it is before step ${step.id}.`,
    invitationToRead(root, pathOf(step)),
    'While you work, npm run minikv checks every save.',
  ].join('\n')
}
