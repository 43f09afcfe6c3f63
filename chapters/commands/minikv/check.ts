/** `npm run minikv check` and `npm run minikv`: check the reader's program once, or on every save. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import pc from 'picocolors'
import { type CheckReport, checkStep, type StepReport } from '#minikv-checks/check.node'
import { checkAndPrint, type Seeds } from './check-once.ts'
import { anchorOf, findStep, pageOf, type Step, stepAfter } from './find-step.ts'
import { MINE, OURS } from './folder.ts'
import { currentStep, fingerprintOfMine, isUnstarted, recordReport } from './passes.ts'
import type { Subject } from './print.ts'
import { saveResults } from './results.ts'
import { CHECKPOINTS } from './steps.ts'

/** Polling a few small files is cheap, and works on every disk and for files that the reader adds. */
const POLL_MS = 100
const CLEAR_SCREEN = '\u001B[2J\u001B[3J\u001B[H'

/** What `check` should do. */
export interface CheckRequest extends Seeds {
  /** Without a step, the reader's current one is checked, and a pass moves them on. */
  readonly step: Step | undefined
  readonly isOurs: boolean
  readonly signal: AbortSignal
}

/** Checks a step once, prints the results, and returns whether it passed. */
export async function check(root: string, { step: named, isOurs, ...options }: CheckRequest): Promise<boolean> {
  const step = named ?? (isOurs ? findStep('6c') : currentStep(root))
  const subject = subjectOf(isOurs)
  const places = { folder: join(root, subject.folder), replayFolder: join(root, '.data/replays') }
  const files = fingerprintOfMine(root)
  const report = await checkAndPrint(step, subject, { ...options, ...places })
  const hasOtherSeeds = (options.seed ?? options.seeds) !== undefined
  if (isOurs || (hasOtherSeeds && report.passed)) return report.passed
  record(root, report, files, options.seed !== undefined)
  if (!report.passed) return false
  const next = named === undefined ? await advance(root, step, files, options.signal) : stepAfter(step)
  console.log(next === undefined ? FINISHED : `\nNext is step ${next.id}: ${pc.bold(next.title)}\n${readingOf(next)}`)
  return true
}

const FINISHED = `\nYour minikv passes every step. To keep it as a project of its own, run
npm run minikv export ../minikv
Next, read docs/07-key-value-service/index.md`

/**
 * Checks the steps after one that has passed, and returns the first that fails. Usually that is the very next one, but a
 * new clone may have a program that is further along.
 */
export async function advance(
  root: string,
  passed: Step | undefined,
  files: string,
  signal: AbortSignal,
): Promise<Step | undefined> {
  for (let step = passed ? stepAfter(passed) : CHECKPOINTS[0]; step !== undefined; step = stepAfter(step)) {
    const report = await checkStep({ folder: join(root, MINE), step: step.id, only: true, signal })
    if (!report.passed || !record(root, report, files)) return step
    console.log(pc.green(`Step ${step.id} passes${passed ? ' too' : ''}.`))
  }
  return undefined
}

/**
 * Checks the current step now and after every save, until the signal aborts. A save cancels a run in progress.
 * `firstAdvice` is shown to a reader who has not started.
 */
export async function watch(root: string, signal: AbortSignal, firstAdvice?: string): Promise<void> {
  let hasSaved = false
  while (!signal.aborted) {
    const run = new AbortController()
    const saved = nextSave(root, signal).then(() => run.abort())
    if (process.stdout.isTTY) process.stdout.write(CLEAR_SCREEN)
    try {
      const step = currentStep(root)
      if (!hasSaved && isUnstarted(root))
        console.log(`${pc.bold(`Step ${step.id}: ${step.title}`)}\n${readingOf(step)}`)
      else await check(root, { step: undefined, isOurs: false, signal: run.signal })
    } catch (error) {
      if (!run.signal.aborted) console.error(error instanceof Error ? error.message : error)
    }
    if (!run.signal.aborted) console.log(pc.dim(`Save a file in ${MINE}/ to run the checks. Ctrl+C quits.`))
    if (firstAdvice !== undefined && !hasSaved && isUnstarted(root)) console.log(pc.dim(firstAdvice))
    await saved
    hasSaved = true
  }
}

/** Resolves when the program has changed and is stable again, or when the signal aborts. */
async function nextSave(root: string, signal: AbortSignal): Promise<void> {
  const before = fingerprintOfMine(root)
  let [last, hasChanged] = [before, false]
  while (!signal.aborted) {
    await sleep(POLL_MS)
    const now = fingerprintOfMine(root)
    hasChanged ||= now !== before
    if (hasChanged && now === last) return
    last = now
  }
}

/** Stores a report, and returns true, unless the program has changed while it was checked. */
function record(root: string, report: StepReport, files: string, isPartial = false): boolean {
  if (fingerprintOfMine(root) !== files) return false
  recordReport(root, report, files, isPartial)
  // The checks that passed in a partial run may still fail with another seed.
  saveResults(root, isPartial ? { ...report, checks: report.checks.map(skipIfPassed) } : report, files)
  return true
}

function skipIfPassed(check: CheckReport): CheckReport {
  return check.state === 'passed' ? { ...check, state: 'skipped' } : check
}

function readingOf(step: Step): string {
  return `Read docs/${pageOf(step)}.md#${anchorOf(step)}`
}

function subjectOf(isOurs: boolean): Subject {
  return {
    folder: isOurs ? OURS : MINE,
    command: (step, seed) =>
      `npm run minikv check ${step}${isOurs ? ' ours' : ''}${seed === undefined ? '' : ` -- --seed ${seed}`}`,
  }
}
