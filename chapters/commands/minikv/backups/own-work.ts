/** Finds the reader's own code in a program. Their credit doesn't tell, because `start` keeps it and replaces the code. */
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { fingerprint } from '../../reader-files/fingerprint.ts'
import { isPlumbing } from '../core/ownership.ts'
import releasedStarts from '../core/released-starts.json' with { type: 'json' }
import { isOurCode } from '../core/skipping.ts'
import { hasWritten } from '../progress/records.ts'
import type { ReaderState } from '../progress/state.ts'
import { CHECKPOINTS } from '../steps.ts'

export interface OwnWork {
  /** Whether any of its code is the reader's, finished or not. */
  readonly hasOwnCode: boolean
  /** The checkpoints whose tasks the reader has passed, and for which it still has their code. */
  readonly written: readonly string[]
}

export const NO_WORK: OwnWork = { hasOwnCode: false, written: [] }

export function ownWorkIn(root: string, state: ReaderState): OwnWork {
  const { kind, sources, position } = state
  if (kind === 'unstarted' || kind === 'started') return NO_WORK
  // A backup from 0.8.0 has no records, so its state doesn't tell where it was started.
  const starts = Object.values(releasedStarts).flatMap((release) => Object.values(release))
  if (starts.includes(state.files) && Object.keys(state.records).length === 0) return NO_WORK
  const own = new Map(
    [...sources].filter(([file, text]) => position?.given[file] !== fingerprint(text) && !isOurCode(root, file, text)),
  )
  const credited = CHECKPOINTS.filter((each) => !isPlumbing(each) && hasWritten(state, each)).map(({ id }) => id)
  if (kind === 'own-design') return { hasOwnCode: own.size > 0 || credited.length > 0, written: credited }
  if (own.size === 0) return NO_WORK
  const hasOwnFile = (id: string) => tasksOf(id).length === 0 || tasksOf(id).some(({ file }) => own.has(file))
  return { hasOwnCode: true, written: credited.filter(hasOwnFile) }
}

/**
 * Whether a program provably has nothing of the reader's, not even a comment. `names` are the entries of its folder.
 * Any that isn't a source file, such as a test or the backup that `solve` makes, may be theirs.
 */
export function isAllOurs(root: string, { sources, position }: ReaderState, names: readonly string[]): boolean {
  const isOurs = ([file, text]: readonly [string, string]) =>
    position?.given[file] === fingerprint(text) || isOurCode(root, file, text, (one, other) => one === other)
  return (
    names.every((name) => sources.has(name)) && [...sources, ...Object.entries(position?.atStart ?? {})].every(isOurs)
  )
}
