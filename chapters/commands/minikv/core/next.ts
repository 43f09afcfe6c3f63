/** Moves a reader who writes the core to their next checkpoint. It prints nothing, because the site uses it too. */
import { join } from 'node:path'
import type { Workers } from '#minikv-checks/check.node'
import { isCheckOf } from '#minikv-checks/report'
import { labelOf } from '#minikv-checks/step-order'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { readStoredProgress } from '../../progress.ts'
import type { Verdict } from '../checking/print.ts'
import { checkpointsOf, isOptional, type Step, spanOf, stepAfter } from '../find-step.ts'
import { MINE } from '../folder.ts'
import { isSupplied, withOwnAnswers, withRecordedOrigins } from '../progress/authorship.ts'
import { fingerprintOfMine, recordFolder, recordReport } from '../progress/passes.ts'
import { checkOptionsOf, type Position, readPosition, withSolved } from '../progress/position.ts'
import { readResult, saveResults } from '../progress/results.ts'
import { CHECKPOINTS } from '../steps.ts'
import { firstPosition } from './begin.ts'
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
  const supplyFrom = (from: Position, checkpoint: Step): Position => {
    const supplied = supply(root, from, checkpoint)
    for (const name of supplied.given) given.add(name)
    for (const notice of supplied.notices) options.onNotice?.(notice)
    if (from.isIncomplete || from.checkpoint !== checkpoint) recordFolder(root)
    return supplied.position
  }
  const { found, target, position } = withLock(root, () => {
    const found = withRecordedOrigins(readPosition(root) ?? firstPosition(root), readStoredProgress(root))
    const target = chooseTarget(root, found, options.target)
    return { found, target, position: supplyFrom(found, found.checkpoint) }
  })
  const { checkpoint } = position
  if (target === checkpoint) return { checkpoint, hasMoved: found.isIncomplete === true, given: [...given] }

  const files = fingerprintOfMine(root)
  const skippable = options.target === undefined ? [] : skippableFrom(root, position)
  const skipped = skippable.filter((each) => target !== undefined && spanOf(each).first < spanOf(target).first)
  const isGiven = isPlumbing(checkpoint) || skipped.includes(checkpoint)
  const failed = isGiven ? undefined : await findFailure(root, position, files, options)
  if (failed !== undefined) return { checkpoint, hasMoved: false, given: [...given], failed }
  if (target === undefined) return { checkpoint, hasMoved: false, given: [...given] }
  withLock(root, () => {
    const now = readPosition(root)
    if (now?.checkpoint !== checkpoint || fingerprintOfMine(root) !== files)
      throw new Error(`${MINE}/ changed while ${labelOf(checkpoint.id)} was being checked, so this command stopped.`)
    const previous = CHECKPOINTS[spanOf(target).first - 1] ?? checkpoint
    const tasks = skipped.flatMap(({ id }) => tasksOf(id))
    const from = withSolved(isGiven ? now : withOwnAnswers(root, now), tasks)
    supplyFrom(isOptional(target) ? supplyFrom(from, previous) : from, target) // step 7e itself brings no files
    for (const task of tasks)
      options.onNotice?.(`You skipped the task of ${task.checkpoint}, so ${task.file} has our solution to it.`)
  })
  return { checkpoint: target, hasMoved: true, given: [...given] }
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
  files: string,
  { signal, workers, onChecking, onChecked }: NextOptions,
): Promise<Verdict | undefined> {
  const step = position.checkpoint.id
  const saved = readResult(root, step)
  const own = saved?.files === files ? saved.checks.filter((check) => isCheckOf(check, step)) : []
  if (own.length > 0 && own.every(({ state }) => state === 'passed')) return undefined
  onChecking?.(position.checkpoint)
  const { checkStep } = await import('#minikv-checks/check.node') // loads the simulator
  const folders = { folder: join(root, MINE), replayFolder: join(root, '.data/replays') }
  const keepsWorkers = workers !== undefined
  const { checkTypes } = await import('../checking/check-once.ts')
  const types = checkTypes({ folder: MINE }, { root, signal })
  const checked = await checkStep(
    { ...folders, step, only: true, ...checkOptionsOf(position), keepsWorkers, signal },
    workers,
  ).finally(() => types)
  // A syntax error would be reported twice.
  const report = { ...checked, typeErrors: checked.checks[0]?.failure?.isLoadError ? [] : (await types).errors }
  onChecked?.(report)
  signal?.throwIfAborted()
  if (fingerprintOfMine(root) === files) {
    recordReport(root, report, files)
    saveResults(root, report, files)
  }
  return report.passed ? undefined : report
}
