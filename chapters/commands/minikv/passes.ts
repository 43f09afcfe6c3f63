/**
 * Stores which steps the reader's program has passed. Each step has a record in `.progress.json`, with the fingerprint
 * of the code that was checked. The furthest record also tells which step the reader is at.
 */
import { join } from 'node:path'
import type { StepReport } from '#minikv-checks/check.node'
import { forgetProgress, readProgress, storeOutcome } from '../progress.ts'
import { findStep, progressKeyOf, type Step, unfinishedStep } from './find-step.ts'
import { fingerprintOfFiles, MINE, readSources } from './folder.ts'
import { programBefore } from './program.ts'
import { STEPS } from './steps.ts'

/** Returns the fingerprint of the reader's program as it is now. */
export function fingerprintOfMine(root: string): string {
  return fingerprintOfFiles(readSources(join(root, MINE)))
}

/** Whether the reader's folder has only the starter, or no code at all. */
export function isUnstarted(root: string): boolean {
  return [programBefore(root, '1a'), new Map()].map(fingerprintOfFiles).includes(fingerprintOfMine(root))
}

/**
 * Returns the steps that passed when they were last checked. The reader may have edited the program since, as they do
 * all through the next step.
 */
export function passedSteps(root: string): readonly Step[] {
  const progress = readProgress(root)
  return isUnstarted(root) ? [] : STEPS.filter((step) => progress[progressKeyOf(step)]?.state === 'passed')
}

/** Whether the program has passed this step, and has not changed since. */
export function isVerified(root: string, step: Step): boolean {
  const record = readProgress(root)[progressKeyOf(step)]
  return record?.state === 'passed' && record.files === fingerprintOfMine(root)
}

/** Returns the step that the reader is working on. That remains the last step once it has passed. */
export function currentStep(root: string): Step {
  return isUnstarted(root) ? findStep('1a') : (unfinishedStep(readProgress(root)) ?? findStep('6c'))
}

/** Records a run of the code with the fingerprint `files`. A failed check of a step far ahead doesn't move the reader. */
export function recordReport(root: string, report: StepReport, files: string): void {
  if (isUnstarted(root)) return forgetSteps(root)
  const current = STEPS.indexOf(currentStep(root))
  for (const [index, step] of STEPS.entries()) {
    const checks = report.checks.filter((check) => check.step === step.id)
    const passed = checks.filter(({ state }) => state === 'passed').length
    const hasRun = checks.some(({ state }) => state !== 'skipped')
    const isPassed = step.id === report.step ? report.passed : hasRun && passed === checks.length
    const outcome = { state: isPassed ? 'passed' : 'failed', passed, failed: checks.length - passed, files } as const
    if (hasRun) storeOutcome(root, progressKeyOf(step), outcome, console.warn)
    if (!isPassed && index >= current) return
  }
}

/** Forgets all passes, because the code was replaced, and puts the reader at this step. */
export function recordStart(root: string, step: Step): void {
  forgetSteps(root)
  if (step !== STEPS[0])
    storeOutcome(root, progressKeyOf(step), { state: 'failed', passed: 0, failed: 0 }, console.warn)
}

function forgetSteps(root: string): void {
  for (const step of STEPS) forgetProgress(root, progressKeyOf(step))
}
