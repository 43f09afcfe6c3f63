/**
 * The rules of minikv's progress, as pure functions. They keep three questions apart:
 *
 * - Where is the reader? At the position. Earlier checkpoints are done unless they are known to fail, and the current
 *   one is done while this very code has passed. Without a position, the stored records decide.
 * - What is known to fail? A failure lasts until the code that it blames changes, or a run passes.
 * - Who wrote a task? Behind the position, the position says. At the current task, the record's `ownPass` does.
 */
import { isCheckOf, type StepReport } from '#minikv-checks/report'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import type { ExerciseProgress, Progress } from '../../progress-record.ts'
import {
  checkpointsOf,
  findStep,
  isWritten,
  LAST_STEP,
  progressKeyOf,
  recordOf,
  type Step,
  spanOf,
  unfinishedStep,
} from '../find-step.ts'
import { CHECKPOINTS, STEPS } from '../steps.ts'
import { fingerprintOfCode, isSameCode } from './bare-code.ts'
import { isSupplied, type Position } from './position.ts'
import type { ReaderState, Snapshot } from './state.ts'

/** It has no fingerprint, so it doesn't count as verified. */
const UNCHECKED_PASS: ExerciseProgress = { state: 'passed', passed: 0, failed: 0 }
const NOT_RUN: ExerciseProgress = { state: 'failed', passed: 0, failed: 0 }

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
export function isKnownFailure(record: ExerciseProgress | undefined, { files, sources }: Snapshot): boolean {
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

function fingerprintOfAnswer(checkpoint: Step, { sources }: Snapshot): string {
  return tasksOf(checkpoint.id)
    .map(({ file }) => fingerprintOfCode(sources, file))
    .join()
}

/** Whether the reader has the credit for a checkpoint, even if it fails at present. */
export function hasWritten(
  { position, records }: Pick<ReaderState, 'position' | 'records'>,
  checkpoint: Step,
): boolean {
  const record = recordOf(records, checkpoint)
  if (position === undefined || record === undefined) return isWritten(record)
  return checkpoint === position.checkpoint ? record.ownPass !== undefined : !isSupplied(position, checkpoint)
}

/** Returns the records after `start` at this step. */
export function recordsAtStart(state: Pick<ReaderState, 'position' | 'records'>, step: Step): Progress {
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

/** A run of the checks on the reader's present code. */
export interface Run extends StepReport {
  readonly release: string
  /** Whether it had only some of the usual checks or seeds, so that it can prove a failure, but no pass. */
  readonly isPartial: boolean
  /** Whether the earlier steps are still being checked. So far, it can only earn the reader their credit. */
  readonly isUnfinished?: boolean | undefined
}

/** Returns the records that a run changes. */
export function recordsOfRun(state: ReaderState, run: Run): Progress {
  const changed: Record<string, ExerciseProgress> = {}
  for (const [checkpoint, isPassed] of run.isUnfinished ? [] : verdictsOf(state, run)) {
    const step = findStep(checkpoint.stepId)
    // Version 0.4.0 recorded only the step. Its other checkpoints keep that pass.
    if (!isPassed && state.records[progressKeyOf(step)]?.state === 'passed')
      for (const key of checkpointsOf(step).map(progressKeyOf)) changed[key] ??= state.records[key] ?? UNCHECKED_PASS
    const endsStep = !isPassed || checkpoint === checkpointsOf(step).at(-1)
    for (const each of endsStep ? [step, checkpoint] : [checkpoint])
      changed[progressKeyOf(each)] = outcomeOf(state, run, each, isPassed)
  }
  if (!state.isOwnAnswer) return changed
  const key = progressKeyOf(state.checkpoint)
  const known = state.records[key] ?? NOT_RUN
  const hasPassed = !run.isPartial && passesOwnChecks(run, state.checkpoint)
  const ownPass = hasPassed ? fingerprintOfAnswer(state.checkpoint, state) : known.ownPass
  return { ...changed, [key]: { ...(changed[key] ?? known), ownPass } }
}

/** Whether the report has checks of this checkpoint, and all of those have passed. */
export function passesOwnChecks({ checks }: Pick<StepReport, 'checks'>, checkpoint: Step): boolean {
  const own = checks.filter((check) => isCheckOf(check, checkpoint.id))
  return own.length > 0 && own.every(({ state }) => state === 'passed')
}

/** Yields each checkpoint that the run decides, and whether it passed. A failure far ahead doesn't move the reader. */
function* verdictsOf({ position, records }: ReaderState, run: Run): Generator<readonly [Step, boolean]> {
  // For a reader who has finished, the optional step is not far ahead.
  const current = spanOf(position?.checkpoint ?? unfinishedStep(records) ?? LAST_STEP).first
  const last = Math.min(spanOf(findStep(run.step)).last, spanOf(position?.checkpoint ?? LAST_STEP).last)
  let hasFailed = false
  let hasSkipped = false
  for (const [index, checkpoint] of CHECKPOINTS.slice(0, last + 1).entries()) {
    const checks = run.checks.filter((check) => isCheckOf(check, checkpoint.id))
    if (index < current && checks.some(({ failure }) => failure?.isUnwritten)) return // a stub revokes no pass
    const states = checks.map(({ state }) => state)
    hasFailed ||= states.includes('failed')
    const needsEarlier = index >= current || index === last
    const isPassed = passesOwnChecks(run, checkpoint) && !(needsEarlier && hasFailed)
    if (isPassed && hasSkipped && index >= current) return
    hasSkipped ||= states.includes('skipped')
    if (states.includes('failed') || (states.includes('passed') && !run.isPartial)) yield [checkpoint, isPassed]
    if ((!isPassed || run.isPartial) && index >= current) return
  }
}

function outcomeOf(state: ReaderState, run: Run, step: Step, isPassed: boolean): ExerciseProgress {
  const checks = run.checks.filter((check) => isCheckOf(check, step.id))
  const passed = checks.filter((check) => check.state === 'passed').length
  const failed = checks.find((check) => check.state === 'failed')
  const blamedFile = failed?.failure?.task?.file
  const isGiven = (checkpoint: Step) =>
    checkpoint === state.position?.checkpoint ? !state.isOwnAnswer : state.records[progressKeyOf(checkpoint)]?.isGiven
  return {
    state: isPassed ? 'passed' : 'failed',
    passed,
    failed: checks.length - passed,
    files: state.files,
    release: run.release,
    ...(checkpointsOf(step).every(isGiven) && { isGiven: true }),
    ...(failed && { blamedFile, blamedCode: fingerprintOfCode(state.sources, blamedFile) }),
  }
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
