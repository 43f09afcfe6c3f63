/** Moves a reader who writes the core to their next checkpoint. It prints nothing, because the site uses it too. */

import { join } from 'node:path'
import type { Workers } from '#minikv-checks/check.node'
import { labelOf } from '#minikv-checks/step-order'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { withLatest } from '../../progress/progress-record.ts'
import type { Verdict } from '../checking/print.ts'
import { checkpointsOf, isOptional, progressKeyOf, recordOf, type Step, spanOf, stepAfter } from '../find-step.ts'
import { MINE, snapshotOf } from '../folder.ts'
import { recordFolder, requireState } from '../progress/passes.ts'
import { checkOptionsOf, isSupplied, type Position, withoutSolved, withSolved } from '../progress/position.ts'
import { carryFailures } from '../progress/records.ts'
import { readResult, record } from '../progress/results.ts'
import { passesOwnChecks } from '../progress/run-records.ts'
import type { ReaderState } from '../progress/state.ts'
import { CHECKPOINTS } from '../steps.ts'
import { positionOf } from './begin.ts'
import { backupsOfUnfinishedCommit } from './change-set.ts'
import { withLock } from './lock.ts'
import { isPlumbing } from './ownership.ts'
import { skippableFrom } from './skipping.ts'
import { supply } from './supply.ts'

/** The options of `next`. */
export interface NextOptions {
  /** Where to go, past given code and skippable tasks. With the current checkpoint, only its given files are restored. */
  readonly target?: Step | undefined
  readonly signal?: AbortSignal | undefined
  /** They keep running afterwards. */
  readonly workers?: Workers | undefined
  /** Gets each sentence that the reader must see, such as where a backup is, even if `next` throws afterwards. */
  readonly onNotice?: (notice: string) => void
  /** Called if the current task's checks have to run first. */
  readonly onChecking?: (checkpoint: Step) => void
  /** Called with the result of those checks. */
  readonly onChecked?: (verdict: Verdict) => void
}

/** What `next` has done. */
export interface NextResult {
  /** Where the reader is now. */
  readonly checkpoint: Step
  readonly hasMoved: boolean
  /** The given files that were added or replaced. */
  readonly given: readonly string[]
  /** The run that keeps the reader at their task. It is also in the saved results. */
  readonly failed?: Verdict
}

/**
 * Refreshes the current given files, and supplies the next checkpoint unless the current task fails its own checks.
 * Throws an error for the reader, before it changes anything, if the folder or the target doesn't allow that.
 */
export async function next(root: string, options: NextOptions = {}): Promise<NextResult> {
  const given = new Set<string>()
  const supplyFrom = (before: ReaderState, from: Position, checkpoint: Step, isSkipping = false): ReaderState => {
    const supplied = supply(root, from, checkpoint)
    for (const name of supplied.given) given.add(name)
    for (const notice of supplied.notices) options.onNotice?.(notice)
    return recordSupply(root, before, before.kind !== 'core' || supplied.hasRestored || isSkipping)
  }
  const { found, target, state } = withLock(root, () => {
    const before = requireState(root)
    const found = positionOf(root, before)
    const target = chooseTarget(root, found, options.target)
    for (const backup of before.position?.isIncomplete ? backupsOfUnfinishedCommit(root) : [])
      options.onNotice?.(`The last run was interrupted. It saved your edits in ${backup}`)
    return { found, target, state: supplyFrom(before, found, found.checkpoint) }
  })
  const { checkpoint, files } = state
  if (target === checkpoint) return { checkpoint, hasMoved: found.isIncomplete === true, given: [...given] }

  const position = positionOf(root, state)
  const skippable = options.target === undefined ? [] : skippableFrom(root, position)
  const skipped = skippable.filter((each) => target !== undefined && spanOf(each).first < spanOf(target).first)
  const isSkipping = skipped.includes(checkpoint)
  const failed = isPlumbing(checkpoint) || isSkipping ? undefined : await findFailure(root, position, state, options)
  if (failed !== undefined) return { checkpoint, hasMoved: false, given: [...given], failed }
  if (target === undefined) return { checkpoint, hasMoved: false, given: [...given] }
  withLock(root, () => {
    let now = requireState(root)
    if (now.position?.checkpoint !== checkpoint || now.files !== files)
      throw new Error(`${MINE}/ changed while ${labelOf(checkpoint.id)} was being checked, so this command stopped.`)
    const tasks = skipped.flatMap(({ id }) => tasksOf(id))
    const from = withSolved(withoutSolved(now.position, now.isOwnAnswer ? tasksOf(checkpoint.id) : []), tasks)
    const previous = CHECKPOINTS[spanOf(target).first - 1] ?? checkpoint
    now = supplyFrom(now, from, isOptional(target) ? previous : target, isSkipping) // step 7e itself brings no files
    if (isOptional(target)) now = supplyFrom(now, positionOf(root, now), target)
    for (const task of tasks)
      options.onNotice?.(`You skipped the task of ${task.checkpoint}, so ${task.file} has our solution to it.`)
    for (const notice of describeFailures(now)) options.onNotice?.(notice)
  })
  return { checkpoint: target, hasMoved: true, given: [...given] }
}

/** Returns the new state. Known failures stay known, unless the supplied code `mayRepair` them. */
function recordSupply(root: string, before: ReaderState, mayRepair: boolean): ReaderState {
  const after = requireState(root)
  const hasMoved = after.checkpoint !== before.checkpoint
  if (!hasMoved && after.files === before.files && after.kind === before.kind) return after
  recordFolder(root, (stored) => {
    // The task that the reader leaves has passed its own checks, or has our solution now.
    const left = progressKeyOf(before.checkpoint)
    const isSettled = hasMoved && !isPlumbing(before.checkpoint) && stored[left]?.state === 'failed'
    const records = isSettled ? withLatest(stored, {}, [left, `minikv-${before.checkpoint.stepId}`]) : stored
    return mayRepair ? records : carryFailures(records, before, after)
  })
  return requireState(root)
}

function describeFailures(state: ReaderState): readonly string[] {
  return CHECKPOINTS.slice(0, spanOf(state.checkpoint).first).flatMap((checkpoint) => {
    const known = recordOf(state.records, checkpoint)
    if (known?.state !== 'failed') return []
    const cause = known.blamedFile === undefined ? '' : ` because of ${known.blamedFile}`
    return `The earlier ${labelOf(checkpoint.id)} failed its last check${cause}, so it doesn't count as done. To check it again, run npm run minikv check ${checkpoint.id}`
  })
}

/** Returns `undefined` if there is no further checkpoint. */
function chooseTarget(root: string, position: Position, named: Step | undefined): Step | undefined {
  const { checkpoint, isIncomplete } = position
  if (named === undefined) return isIncomplete ? checkpoint : stepAfter(checkpoint)
  const [target = named] = checkpointsOf(named)
  const [from, to] = [spanOf(checkpoint).first, spanOf(target).first]
  const start = `npm run minikv start ${target.id}, which backs up your program and replaces it`
  if (to < from)
    throw new Error(
      `You are at ${checkpoint.id}, past ${target.id}, so nothing was changed. To go back, run\n${start}.`,
    )
  const isOpen = !isSupplied(position, checkpoint)
  const isAhead = isIncomplete && isOpen
  const withTask = CHECKPOINTS.slice(isAhead ? from : from + 1, to).filter((each) => !isPlumbing(each))
  const skippable = skippableFrom(root, position)
  const obstacle = withTask.find((each) => !skippable.includes(each))
  if (obstacle === undefined) return target
  const own = tasksOf(obstacle.id).find(({ isSkippable }) => isSkippable)
  const reason = own === undefined ? '' : `, and our solution would replace your ${own.file}`
  const way =
    isOpen && !isIncomplete && skippable.includes(checkpoint)
      ? `Your next task is ${checkpoint.id}, where you are now.`
      : `Run npm run minikv next ${withTask[0]?.id} to go to your next task.`
  throw new Error(
    `The task of ${obstacle.id} comes before ${target.id}${reason}, so nothing was changed.\n${way} To skip ahead, run\n${start}.`,
  )
}

/** Runs the checkpoint's own checks, unless the same code has passed them, and returns the report if one fails. */
async function findFailure(
  root: string,
  position: Position,
  { files, sources }: ReaderState,
  { signal, workers, onChecking, onChecked }: NextOptions,
): Promise<Verdict | undefined> {
  const step = position.checkpoint.id
  const saved = readResult(root, step)
  if (saved?.files === files && passesOwnChecks(saved, position.checkpoint)) return undefined
  onChecking?.(position.checkpoint)
  const { checkStep } = await import('#minikv-checks/check.node') // loads the simulator
  const folders = { folder: join(root, MINE), replayFolder: join(root, '.data/replays') }
  const keepsWorkers = workers !== undefined
  const { checkTypes } = await import('../checking/check-once.ts')
  const snapshot = snapshotOf(sources)
  const types = checkTypes({ folder: MINE }, { root, signal, snapshot })
  const checked = await checkStep(
    { ...folders, snapshot, step, only: true, ...checkOptionsOf(root, position), keepsWorkers, signal },
    workers,
  ).finally(() => types)
  // A syntax error would be reported twice.
  const report = { ...checked, typeErrors: checked.checks[0]?.failure?.isLoadError ? [] : (await types).errors }
  onChecked?.(report)
  signal?.throwIfAborted()
  record(root, report, files)
  return report.passed ? undefined : report
}
