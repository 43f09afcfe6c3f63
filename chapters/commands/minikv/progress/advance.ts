/** Finds out how far the reader's program gets, and records that. */

import { join } from 'node:path'
import pc from 'picocolors'
import {
  type CheckOptions,
  type CheckReport,
  checkOnwards,
  type StepReport,
  type Workers,
} from '#minikv-checks/check.node'
import { capitalLabelOf, isBefore } from '#minikv-checks/step-order'
import { withStatusLine } from '../checking/status-line.ts'
import { findStep, isOptional, recordOf, type Step, spanOf, stepAfter } from '../find-step.ts'
import { MINE, snapshotOf } from '../folder.ts'
import { CHECKPOINTS, STEPS } from '../steps.ts'
import { fingerprintOfMine, hasPassed, RELEASE, readState } from './passes.ts'
import { checkOptionsOf, readPosition } from './position.ts'
import { record } from './results.ts'
import type { ReaderState } from './state.ts'

/** The options of `advance`. */
export interface AdvanceOptions extends Pick<CheckOptions, 'onResult'> {
  readonly signal: AbortSignal
  /** They keep running afterwards. */
  readonly workers?: Workers | undefined
  /** Called when a checkpoint's pass has been recorded. */
  onPassed(checkpoint: Step): void
  /** Called after the checks have ended at a pass that was not recorded, because the program differed at that moment. */
  onDiscarded(): void
}

/**
 * Checks the checkpoints from `first` on, and returns the first that fails. Usually that is `first` itself, but a new
 * clone may have a program that is further along. It also stops if the program is no longer that of the state,
 * and after the checkpoint of the reader's position.
 */
export async function advance(
  root: string,
  first: Step | undefined,
  { files, sources }: ReaderState,
  { signal, workers, onPassed, onDiscarded, onResult }: AdvanceOptions,
): Promise<Step | undefined> {
  const position = readPosition(root)
  const isBeyond = (step: Step) => position !== undefined && spanOf(step).first > spanOf(position.checkpoint).last
  if (first === undefined || isBeyond(first)) return first
  let next: Step | undefined = first
  let isDiscarded = false
  const stop = new AbortController()
  const recordPass = (report: StepReport) => {
    if (stop.signal.aborted) return
    isDiscarded = !record(root, report, files)
    if (isDiscarded) return stop.abort()
    const checkpoint = findStep(report.step)
    next = stepAfter(checkpoint)
    onPassed(checkpoint)
    if (next !== undefined && isBeyond(next)) stop.abort()
  }
  const options = {
    folder: join(root, MINE),
    snapshot: snapshotOf(sources),
    step: first.id,
    ...checkOptionsOf(root, position),
    keepsWorkers: workers !== undefined,
    onResult,
  }
  try {
    await checkOnwards({ ...options, signal: AbortSignal.any([signal, stop.signal]) }, recordPass, workers)
  } catch (error) {
    if (signal.aborted || !stop.signal.aborted) throw error
  }
  if (isDiscarded) onDiscarded()
  return next
}

/**
 * Returns the last whole step that the program passes, and prints the progress. It skips the checkpoints that the same
 * code has passed before, so an interrupted search continues where it stopped.
 */
export async function lastPassingStep(root: string, signal: AbortSignal, workers?: Workers): Promise<Step | undefined> {
  console.log('Finding the last step that your program passes…')
  for (;;) {
    const state = readState(root)
    const { files, records } = state
    // This release's checks may find a fault that another's missed.
    const first = CHECKPOINTS.find((each) => !hasPassed(state, each) || recordOf(records, each)?.release !== RELEASE)
    const known = CHECKPOINTS[(first === undefined ? CHECKPOINTS.length : spanOf(first).first) - 1]
    if (known !== undefined) console.log(pc.green(`This code has already passed the steps up to ${known.id}.`))
    let isDiscarded = false
    const onDiscarded = () => {
      isDiscarded = true
    }
    const failing = first && (await advanceVisibly(root, first, state, { signal, workers, onDiscarded }))
    signal.throwIfAborted() // Ctrl+C also ends the workers, which looks like a failure
    if (!isDiscarded && fingerprintOfMine(root) === files) {
      if (failing !== undefined) console.log(`${capitalLabelOf(failing.id)} does not pass yet.`)
      return STEPS.findLast(({ id }) => failing === undefined || isBefore(id, failing.stepId))
    }
    console.log(`${MINE}/ has changed, so the checks start again.`)
  }
}

/** Prints a line for each checkpoint. A terminal also shows the check that is running. */
function advanceVisibly(
  root: string,
  first: Step,
  program: ReaderState,
  options: Pick<AdvanceOptions, 'signal' | 'workers' | 'onDiscarded'>,
): Promise<Step | undefined> {
  const startMs = performance.now()
  let [current, passed] = [first, 0]
  const status = () =>
    `${capitalLabelOf(current.id)}, check ${passed + 1}… ${Math.floor((performance.now() - startMs) / 1_000)} s`
  return withStatusLine(status, (print) => {
    const onResult = ({ state, failure }: CheckReport) => {
      if (state === 'passed') passed++
      if (failure?.isUnwritten) print(`Your program needs the unwritten task in ${MINE}/${failure.task?.file}.`)
    }
    const onPassed = (checkpoint: Step) => {
      const required = CHECKPOINTS.filter((each) => !isOptional(each))
      const position = isOptional(checkpoint)
        ? '(the last step)'
        : `(${required.indexOf(checkpoint) + 1} of ${required.length})`
      print(`${pc.green(`${capitalLabelOf(checkpoint.id)} passes.`)} ${pc.dim(position)}`)
      current = stepAfter(checkpoint) ?? checkpoint
      passed = 0
    }
    return advance(root, first, program, { ...options, onPassed, onResult })
  })
}
