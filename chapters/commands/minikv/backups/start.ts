/** `npm run minikv start 5b` replaces the reader's program with ours as it is before that step. */

import { labelOf } from '#minikv-checks/step-order'
import { invitationToRead } from '../../terminal/site-address.ts'
import { positionOf } from '../core/begin.ts'
import { withLock } from '../core/lock.ts'
import { supply } from '../core/supply.ts'
import { isOptional, pathOf, type Step, spanOf } from '../find-step.ts'
import { MINE, writeFiles } from '../folder.ts'
import { readState, recordFolder } from '../progress/passes.ts'
import { hasWritten, recordsAtStart } from '../progress/records.ts'
import { CHECKPOINTS } from '../steps.ts'
import { programBefore } from '../versions/program.ts'
import { isLater } from './data.ts'
import { switchProgram } from './switch-program.ts'

const BOTH_WAYS = [
  "To follow the page's tasks, run npm run minikv next before you edit a file.",
  'To write everything instead, skip that, and tick "If you write everything" at the top of the page.',
]

/** Backs up the reader's folder unless it holds none of their work, replaces it, and returns the report to print. */
export function startAt(root: string, step: Step): string {
  const notices: string[] = []
  const progress = describeProgress(root, step)
  withLock(root, () => replaceProgram(root, step, (notice) => notices.push(notice)))
  return [
    ...(isOptional(step) ? [] : BOTH_WAYS),
    ...notices,
    ...(notices.length === 0 ? [] : ['To return to it, run npm run minikv resume']),
    `${MINE}/ now has our code as it is before ${labelOf(step.id)}.`,
    ...progress,
    invitationToRead(root, pathOf(step)),
    'While you work, npm run minikv checks every save.',
  ].join('\n')
}

/** Does the work of `start` and then of `next`, and lets no other command come between them. */
export function openTask(root: string, step: Step, onNotice?: (notice: string) => void): void {
  withLock(root, () => {
    replaceProgram(root, step, onNotice)
    const position = positionOf(root)
    for (const notice of supply(root, position, position.checkpoint).notices) onNotice?.(notice)
    recordFolder(root)
  })
}

function replaceProgram(root: string, step: Step, onNotice?: (notice: string) => void): void {
  const write = (folder: string) => writeFiles(folder, programBefore(root, step.id))
  const state = readState(root)
  const progress = recordsAtStart(state, step)
  const movesData = isLater(state, spanOf(step).first - 1)
  switchProgram(root, { command: `start ${step.id}`, write, progress, movesData }, onNotice)
}

/** Says what `recordsAtStart` is about to do. */
function describeProgress(root: string, step: Step): readonly string[] {
  const state = readState(root)
  const written = CHECKPOINTS.map((checkpoint) => hasWritten(state, checkpoint))
  const [earlier, later] = [written.slice(0, spanOf(step).first), written.slice(spanOf(step).first)]
  return [
    ...(earlier.includes(true) ? [`Your progress keeps the checkpoints that you wrote before ${step.id}.`] : []),
    ...(earlier.includes(false) ? ['The checkpoints that you skip count as given, not as written.'] : []),
    ...(later.includes(true) ? [`Your progress from ${step.id} on begins again.`] : []),
  ]
}
