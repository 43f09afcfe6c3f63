/** Turns a run of the checks into records, as pure functions. */
import { isCheckOf, type StepReport } from '#minikv-checks/report'
import type { ExerciseProgress, Progress } from '../../progress/progress-record.ts'
import { checkpointsOf, findStep, LAST_STEP, progressKeyOf, type Step, spanOf, unfinishedStep } from '../find-step.ts'
import { CHECKPOINTS } from '../steps.ts'
import { fingerprintOfCode } from './bare-code.ts'
import { currentTasks, ownFiles } from './own-files.ts'
import { fingerprintOfAnswer, NOT_RUN, UNCHECKED_PASS } from './records.ts'
import type { ReaderState } from './state.ts'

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

/**
 * Returns the reader's files that have passed in this run, given the records that it changed. The run that earns the
 * credit counts at once for the task's files, because an edit may cancel the checks of the earlier steps. Any other text
 * must pass those too, or a regression could replace the version that worked.
 */
export function passedFiles(state: ReaderState, run: StepReport, changed: Progress): readonly string[] {
  const key = progressKeyOf(state.checkpoint)
  if (state.position === undefined || !passesOwnChecks(run, state.checkpoint)) return []
  if (changed[key]?.state === 'passed') return ownFiles(state.position, state.sources)
  const earnsCredit = state.records[key]?.ownPass === undefined && changed[key]?.ownPass !== undefined
  return earnsCredit ? currentTasks(state.position).map(({ file }) => file) : []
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
  const blamedFile = failed?.failure?.isGuess ? undefined : failed?.failure?.task?.file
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
