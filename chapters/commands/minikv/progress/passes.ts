/**
 * Stores which steps and checkpoints the reader's program has passed. Each has a record in `.progress.json`, with the
 * fingerprint of the code that was checked. Without a position, the furthest record tells where the reader is.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isCheckOf, type StepReport } from '#minikv-checks/report'
import {
  type ExerciseProgress,
  readProgress,
  readStoredProgress,
  replaceRecords,
  storeOutcome,
} from '../../progress.ts'
import { root as book } from '../../root.ts'
import { readText } from '../../text-file.ts'
import {
  COMPLETING_STEP,
  checkpointsOf,
  findStep,
  furthestStep,
  LAST_STEP,
  PROGRESS_KEYS,
  progressKeyOf,
  recordOf,
  requiredStepAfter,
  type Step,
  spanOf,
  stepAfter,
  unfinishedStep,
} from '../find-step.ts'
import { fingerprintOfFiles, MINE, readSources } from '../folder.ts'
import { CHECKPOINTS } from '../steps.ts'
import { isStarter, programBefore } from '../versions/program.ts'
import { isSupplied, withOwnAnswers, withRecordedOrigins } from './authorship.ts'
import { minikvRecords } from './folder-progress.ts'
import { POSITION, readPosition } from './position.ts'

/** The version of the book, and so of its checks. */
export const RELEASE: string = JSON.parse(readText(join(book, 'package.json'))).version

/** Returns the fingerprint of the reader's program as it is now. */
export function fingerprintOfMine(root: string): string {
  return fingerprintOfFiles(readSources(join(root, MINE)))
}

/** Whether the reader's folder has no position, and only the starter or no code at all. */
export function isUnstarted(root: string): boolean {
  return !existsSync(join(root, POSITION)) && isStarter(root, readSources(join(root, MINE)))
}

/** Whether the reader's folder has the code that `npm run minikv start` gives them for this step. */
export function isAtStartOf(root: string, step: Step): boolean {
  return fingerprintOfFiles(programBefore(root, step.id)) === fingerprintOfMine(root)
}

/**
 * Returns the first checkpoint that the program, as it is now, is not known to pass. A pass of another release's
 * checks doesn't count, because this release's may find a fault that those missed.
 */
export function firstUnverified(root: string): Step | undefined {
  const [progress, files] = [readProgress(root), fingerprintOfMine(root)]
  return CHECKPOINTS.find((checkpoint) => {
    const record = progress[progressKeyOf(checkpoint)]
    return !isPassOf(record, files) || record?.release !== RELEASE
  })
}

/** Whether the program has passed every checkpoint up to the end of this step, in any release, and has not changed since. */
export function isVerified(root: string, step: Step): boolean {
  const [progress, files] = [readProgress(root), fingerprintOfMine(root)]
  return CHECKPOINTS.slice(0, spanOf(step).last + 1).every((each) => isPassOf(progress[progressKeyOf(each)], files))
}

function isPassOf(record: ExerciseProgress | undefined, files: string): boolean {
  return record?.state === 'passed' && record.files === files
}

/** Returns the checkpoint that the reader's program has to pass next, or `undefined` if the reader has finished. */
export function unfinishedOfMine(root: string): Step | undefined {
  const next = unfinishedStep(readProgress(root))
  return next && (readPosition(root)?.checkpoint ?? next)
}

/** Returns the checkpoint that the reader is working on. For a reader who has finished, that is the last one that passed. */
export function currentStep(root: string): Step {
  const position = readPosition(root)
  if (position !== undefined) return position.checkpoint
  const progress = readProgress(root)
  return (unfinishedStep(progress) ?? furthestStep(progress)) as Step // without any record, the first one is unfinished
}

/** Returns the current checkpoint. If the service is complete and stage 7 has no record, returns the step that completed it. */
export function stepToCheck(root: string): Step {
  const step = currentStep(root)
  if (readPosition(root) !== undefined) return step
  const hasStopped = step === stepAfter(COMPLETING_STEP) && recordOf(readProgress(root), step) === undefined
  return hasStopped ? COMPLETING_STEP : step
}

/** Whether the reader has just finished stage 6, stage 7 or its optional step, and has not changed the program since. */
export function isAtRest(root: string): boolean {
  const step = stepToCheck(root)
  if (step !== COMPLETING_STEP && requiredStepAfter(step) !== undefined) return false
  return isPassOf(recordOf(readProgress(root), step), fingerprintOfMine(root))
}

/**
 * Records a run of the code with the fingerprint `files`. A failed check of a step far ahead doesn't move the reader.
 * A run that `isPartial` had only some of the usual checks or seeds, so it can prove a failure, but no pass.
 */
export function recordReport(root: string, report: StepReport, files: string, isPartial = false): void {
  if (isUnstarted(root)) return replaceRecords(root, PROGRESS_KEYS, {})
  const [position, before] = [readPosition(root), readProgress(root)]
  // For a reader who has finished, the optional step is not far ahead.
  const current = spanOf(position?.checkpoint ?? unfinishedStep(before) ?? LAST_STEP).first
  const last = Math.min(spanOf(findStep(report.step)).last, spanOf(position?.checkpoint ?? LAST_STEP).last)
  const credited = position && withOwnAnswers(root, withRecordedOrigins(position, before))
  const isGiven = (checkpoint: Step) =>
    credited === undefined ? before[progressKeyOf(checkpoint)]?.isGiven : isSupplied(credited, checkpoint)
  const store = (step: Step, isPassed: boolean) => {
    const checks = report.checks.filter((check) => isCheckOf(check, step.id))
    const passed = checks.filter(({ state }) => state === 'passed').length
    const outcome = { state: isPassed ? 'passed' : 'failed', passed, failed: checks.length - passed, files } as const
    const origin = checkpointsOf(step).every(isGiven) && { isGiven: true }
    storeOutcome(root, progressKeyOf(step), { ...outcome, release: RELEASE, ...origin }, console.warn)
  }
  let hasFailed = false
  let hasSkipped = false
  for (const [index, checkpoint] of CHECKPOINTS.slice(0, last + 1).entries()) {
    const checks = report.checks.filter((check) => isCheckOf(check, checkpoint.id))
    if (index < current && checks.some(({ failure }) => failure?.isUnwritten)) return // a stub revokes no pass
    const states = checks.map(({ state }) => state)
    hasFailed ||= states.includes('failed')
    const isOwnPass = states.length > 0 && states.every((state) => state === 'passed')
    const isPassed = isOwnPass && !(hasFailed && (index >= current || index === last)) // moving on needs the earlier ones too
    if (isPassed && hasSkipped && index >= current) return
    hasSkipped ||= states.includes('skipped')
    if (isPartial ? states.includes('failed') : states.some((state) => state !== 'skipped')) {
      const step = findStep(checkpoint.stepId)
      if (step !== checkpoint && !isPassed) copyPassToCheckpoints(root, step)
      if (step !== checkpoint && (!isPassed || index === spanOf(step).last)) store(step, isPassed)
      store(checkpoint, isPassed)
    }
    if ((!isPassed || isPartial) && index >= current) return
  }
}

/** A pass that version 0.4.0 recorded for a whole step must outlive a failure of one of its checkpoints. */
function copyPassToCheckpoints(root: string, step: Step): void {
  const progress = readStoredProgress(root)
  if (progress[progressKeyOf(step)]?.state !== 'passed') return
  for (const key of checkpointsOf(step).map(progressKeyOf))
    if (!(key in progress)) storeOutcome(root, key, { state: 'passed', passed: 0, failed: 0 }, console.warn)
}

/** Stores the folder's progress as the reader's latest work. It then also survives the deletion of the position. */
export function recordFolder(root: string): void {
  replaceRecords(root, PROGRESS_KEYS, minikvRecords(readProgress(root)))
}
