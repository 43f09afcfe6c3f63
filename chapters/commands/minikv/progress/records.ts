/**
 * The rules of minikv's progress, as pure functions. They keep three questions apart:
 *
 * - Where is the reader? At the position. Earlier checkpoints are done unless they are known to fail, and the current
 *   one is done while this very code has passed. Without a position, the stored records decide.
 * - What is known to fail? A failure lasts until a run passes, or until the file that it blames changes, apart from
 *   comments and formatting. If it blames no file, or only guesses one, any change of code clears it.
 * - Who wrote a task? Behind the position, the position says. At the current task, the record's `ownPass` does. Our
 *   solution, reformatted or commented, isn't the reader's own.
 */
import { tasksOf } from '#minikv-checks/tasks/tasks'
import type { ExerciseProgress, Progress } from '../../progress/progress-record.ts'
import { checkpointsOf, isWritten, progressKeyOf, recordOf, type Step, spanOf } from '../find-step.ts'
import type { Files } from '../folder.ts'
import { CHECKPOINTS, STEPS } from '../steps.ts'
import { fingerprintOfCode, isSameCode } from './bare-code.ts'
import { isSupplied, type Position } from './position.ts'

/** The program's code at one moment. */
export interface Snapshot {
  readonly sources: Files
  /** The fingerprint of `sources`. */
  readonly files: string
  /** Whether the position has a task, and none of its files still has a solution that the reader took from us. */
  readonly isOwnAnswer: boolean
}

/** What decides the reader's credit. */
interface Standing {
  readonly position?: Position | undefined
  readonly records: Progress
}

/** It has no fingerprint, so it doesn't count as verified. */
export const UNCHECKED_PASS: ExerciseProgress = { state: 'passed', passed: 0, failed: 0 }
export const NOT_RUN: ExerciseProgress = { state: 'failed', passed: 0, failed: 0 }

/** Returns the records that hold for this code. The stored ones may be missing, or may describe another git branch. */
export function recordsAt(position: Position, code: Snapshot, stored: Progress): Progress {
  return recordsUpTo(stored, position.checkpoint, (checkpoint, record) => {
    if (checkpoint !== position.checkpoint) {
      const holds = record?.state === 'passed' || isKnownFailure(record, code)
      return withOrigin((holds && record) || UNCHECKED_PASS, isSupplied(position, checkpoint))
    }
    const holds = record?.files === code.files || isKnownFailure(record, code)
    const shown = holds && record ? withOrigin(record, !code.isOwnAnswer) : NOT_RUN
    return { ...shown, ownPass: ownPassOf(record, position, code) }
  })
}

/** Whether one of the checkpoint's own checks has failed, and the code that it blames is unchanged. */
function isKnownFailure(record: ExerciseProgress | undefined, { files, sources }: Snapshot): boolean {
  if (record?.state !== 'failed' || record.failed === 0) return false
  const { blamedCode, blamedFile } = record
  return record.files === files || (blamedCode !== undefined && blamedCode === fingerprintOfCode(sources, blamedFile))
}

/** A pass of the reader's own code is remembered until they put a file back to its stub. */
function ownPassOf(record: ExerciseProgress | undefined, position: Position, code: Snapshot): string | undefined {
  if (!code.isOwnAnswer) return undefined
  const answer = fingerprintOfAnswer(position.checkpoint, code)
  if (record?.ownPass === answer || (record?.state === 'passed' && record.files === code.files)) return answer
  const isAtStub = Object.entries(position.atStart).some(([file, stub]) => isSameCode(code.sources.get(file), stub))
  if (isAtStub) return undefined
  return record?.ownPass ?? (isWritten(record) ? record?.files : undefined) // a record from before 0.10.0
}

export function fingerprintOfAnswer(checkpoint: Step, { sources }: Snapshot): string {
  return tasksOf(checkpoint.id)
    .map(({ file }) => fingerprintOfCode(sources, file))
    .join()
}

/** Whether the reader has the credit for a checkpoint, even if it fails at present. */
export function hasWritten({ position, records }: Standing, checkpoint: Step): boolean {
  const record = recordOf(records, checkpoint)
  if (position === undefined || record === undefined) return isWritten(record)
  return checkpoint === position.checkpoint ? record.ownPass !== undefined : !isSupplied(position, checkpoint)
}

/** Returns the records after `start` at this step. */
export function recordsAtStart(state: Standing, step: Step): Progress {
  const [first = step] = checkpointsOf(step)
  if (first === CHECKPOINTS[0]) return {}
  return recordsUpTo(state.records, first, (checkpoint, record) => {
    if (checkpoint === first) return NOT_RUN
    return withOrigin(record?.state === 'passed' ? record : UNCHECKED_PASS, !hasWritten(state, checkpoint))
  })
}

/** Returns the records in which each failure that was known for the code `before` blames the code `after`. */
export function carryFailures(records: Progress, before: Snapshot, after: Snapshot): Progress {
  const carry = (record: ExerciseProgress) =>
    isKnownFailure(record, before)
      ? { ...record, blamedCode: fingerprintOfCode(after.sources, record.blamedFile) }
      : record
  return Object.fromEntries(Object.entries(records).map(([key, record]) => [key, carry(record)]))
}

/** Returns what `update` makes of each checkpoint's record up to `last`, and a record for each step that has passed. */
function recordsUpTo(
  before: Progress,
  last: Step,
  update: (checkpoint: Step, record: ExerciseProgress | undefined) => ExerciseProgress,
): Progress {
  const checkpoints: Record<string, ExerciseProgress> = {}
  for (const each of CHECKPOINTS.slice(0, spanOf(last).last + 1))
    checkpoints[progressKeyOf(each)] = update(each, recordOf(before, each))
  const steps: Record<string, ExerciseProgress> = {}
  for (const step of STEPS) {
    const [key, own] = [progressKeyOf(step), checkpointsOf(step).map((each) => checkpoints[progressKeyOf(each)])]
    if (key in checkpoints || own.some((record) => record?.state !== 'passed')) continue
    const isGiven = own.every((record) => record?.isGiven)
    steps[key] = withOrigin(before[key]?.state === 'passed' ? before[key] : UNCHECKED_PASS, isGiven)
  }
  return { ...steps, ...checkpoints }
}

function withOrigin({ isGiven: _stored, ...record }: ExerciseProgress, isGiven: boolean): ExerciseProgress {
  return isGiven ? { ...record, isGiven } : record
}
