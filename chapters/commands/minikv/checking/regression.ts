/** Runs the earlier checks while the current checkpoint fails, because its failure may hide a regression. */

import { join } from 'node:path'
import pc from 'picocolors'
import { type CheckOptions, type CheckReport, checkStep, type Workers } from '#minikv-checks/check.node'
import { GENERAL_FAULTS } from '#minikv-checks/contracts/violation'
import { isCheckOf } from '#minikv-checks/report'
import { capitalLabelOf, labelOf } from '#minikv-checks/step-order'
import { checkNameOf, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { readProgress } from '../../progress/progress.ts'
import { findStep, recordOf } from '../find-step.ts'
import type { PrintOptions } from './check-once.ts'
import { formatRegression, type Subject, type Verdict } from './print.ts'
import { withStatusLine } from './status-line.ts'

const STATUS = 'Checking whether the earlier steps still pass…'

/** Whether one of the step's own checks failed before the earlier ones ran. A program that can't be loaded fails all. */
export function mayHideRegression({ step, checks }: Verdict): boolean {
  const failed = checks.find(({ state }) => state === 'failed')
  if (failed === undefined || !isCheckOf(failed, step) || failed.failure?.isLoadError) return false
  return checks.some((check) => !isCheckOf(check, step))
}

/** Runs the earlier checks in the book's order, prints the first that fails, and returns the verdict with their results. */
export async function checkEarlier(verdict: Verdict, subject: Subject, given: PrintOptions): Promise<Verdict> {
  const { root, workers, ...rest } = given
  const { step } = verdict
  const options: CheckOptions = {
    ...rest,
    step,
    folder: join(root, subject.folder),
    keepsWorkers: workers !== undefined,
    selects: (check) => !isCheckOf(check, step),
  }
  if (verdict.checks.some(({ failure }) => failure?.isUnwritten))
    return checkEarlierTasks(verdict, subject, options, workers)
  // In a terminal, the failure above may fill the screen, so only a regression adds lines.
  if (!process.stdout.isTTY) console.log(pc.dim(`\n${STATUS}`))
  const { checks } = await withStatusLine(
    () => STATUS,
    () => checkStep(options, workers),
  )
  rest.signal?.throwIfAborted()
  const failed = checks.find(({ state }) => state === 'failed')
  if (failed?.failure?.isUnwritten) return verdict
  // The step's given files may need its task even in an earlier check. A broken earlier rule would name its own task.
  if (failed?.failure?.task?.checkpoint === step && !failed.failure.isGuess) {
    console.log(
      failed.failure.violation?.summary === GENERAL_FAULTS.neverReturns.fault
        ? 'The earlier steps run this code too, so they can be checked once it returns.'
        : `${capitalLabelOf(failed.checkpoint ?? failed.step)} also needs this task now, so finish the task first.`,
    )
    return verdict
  }
  if (failed !== undefined) console.log(pc.red(formatRegression(failed, subject)))
  else if (!process.stdout.isTTY) console.log(`The earlier steps pass. Only ${labelOf(step)} is unfinished.`)
  return { ...verdict, checks: [...verdict.checks.filter((check) => isCheckOf(check, step)), ...checks] }
}

/** Given code may call an unwritten stub in any scenario, so this runs only the direct checks. They restore no pass. */
async function checkEarlierTasks(
  verdict: Verdict,
  subject: Subject,
  options: CheckOptions,
  workers: Workers | undefined,
): Promise<Verdict> {
  const earlier = tasksUpTo(verdict.step)
    .filter(({ checkpoint }) => checkpoint !== verdict.step)
    .map(checkNameOf)
  if (earlier.length === 0) return verdict
  const { checks } = await checkStep({ ...options, selects: ({ name }) => earlier.includes(name) }, workers)
  const failed = checks.find(({ state }) => state === 'failed')
  if (failed === undefined || failed.failure?.isUnwritten) return verdict
  console.log(pc.red(formatRegression(failed, subject)))
  return { ...verdict, checks: verdict.checks.map((check) => (check.name === failed.name ? failed : check)) }
}

/** A run that fails may revoke and restore the passes of earlier checkpoints, but it credits no new one. */
export function withoutNewPasses(root: string, verdict: Verdict): Verdict {
  const progress = readProgress(root)
  const isNewPass = (check: CheckReport) =>
    check.state === 'passed' &&
    !isCheckOf(check, verdict.step) &&
    recordOf(progress, findStep(check.checkpoint ?? check.step)) === undefined
  return {
    ...verdict,
    checks: verdict.checks.map((check) => (isNewPass(check) ? { ...check, state: 'skipped' } : check)),
  }
}
