/** `npm run minikv status` and the watcher's key `l` say where the reader is in minikv. They run no checks. */
import pc from 'picocolors'
import { errorMessage } from '#message-passing/error-message'
import { labelOf } from '#minikv-checks/step-order'
import { nextStop } from '#minikv-checks/tasks/stops'
import { placeOfTask } from '#minikv-checks/tasks/tasks'
import { readFacts } from '../progress/facts.ts'
import { type Destination, formatPlace, formatState, stateOf, type WorkState } from '../progress/place.ts'
import type { Progress } from '../progress/progress-record.ts'
import { CONCLUSION, type Stop } from '../progress/route.ts'
import { describeFirstTask, detailsOf, TO_BEGIN } from '../progress/route-advice.ts'
import { type Facts, standingOf, withoutRepeats } from '../progress/standing.ts'
import { isPlumbing } from './core/ownership.ts'
import { recordOf, type Step } from './find-step.ts'
import { MINE } from './folder.ts'
import { isBlameGuessed, isUnwritten, taskBlamedByResults } from './progress/open-tasks.ts'
import { currentTasks } from './progress/own-files.ts'
import { requireState } from './progress/passes.ts'
import { isCore } from './progress/position.ts'
import { latestCheckpoint, type ReaderState } from './progress/state.ts'
import { CHECKPOINTS } from './steps.ts'

/** The command that watches minikv, or `undefined` for a reader who is already running it. */
type WatchCommand = string | undefined

const MARKS: Readonly<Record<WorkState, string>> = { passes: pc.green('✓'), fails: pc.red('✗'), unchecked: ' ' }

/** Returns the current stage's checkpoints, and the reader's place in minikv, even if their latest work is a lesson. */
export function describeStatus(root: string, watchCommand: WatchCommand): string {
  const state = requireState(root)
  const facts = factsAtMinikv(root)
  const place =
    state.kind === 'unstarted'
      ? describeFirstTask(root).join('\n')
      : describeMinikvPlace(root, state, facts, watchCommand)
  return [...listStage(state, facts), '', place].join('\n')
}

/** Returns the checkpoint that `describeStatus` says the reader is at. */
export function currentCheckpoint(root: string, state: ReaderState): Step {
  return checkpointOf(state, factsAtMinikv(root))
}

/** Returns the facts as if minikv were the reader's latest work. */
function factsAtMinikv(root: string): Facts {
  const facts = readFacts(root)
  return { ...facts, history: withoutRepeats([...facts.history, 'minikv']) }
}

/** Returns the place of a reader whose current work, according to the facts, is minikv. */
export function describeMinikvPlace(
  root: string,
  state: ReaderState,
  facts: Facts,
  watchCommand: WatchCommand,
): string {
  if (state.kind === 'damaged') return errorMessage(state.error)
  const checkpoint = checkpointOf(state, facts)
  const work = {
    name: labelOf(checkpoint.id),
    title: checkpoint.title,
    files: listFiles(root, state),
    state: stateOfCheckpoint(state, facts.progress, checkpoint, true),
  }
  return formatPlace(root, work, destinationOnRoute(state, standingOf(facts).stops, watchCommand))
}

/** Returns the first of the reader's stops. A page has no command, so it gets that of the work that follows it. */
export function destinationOnRoute(
  state: ReaderState,
  stops: readonly Stop[],
  watchCommand: WatchCommand,
): Destination {
  const [first = { kind: 'page', name: 'the conclusion', path: CONCLUSION }] = stops
  const work = stops.find(({ kind }) => kind !== 'page')
  const command = work && commandFor(state, work, watchCommand)
  const opening = first === work ? 'To continue' : `Then, for ${work?.name}`
  const ending = state.kind === 'unstarted' ? undefined : 'To keep your minikv, run npm run minikv export ../minikv'
  const advice = work === undefined ? ending : command && `${opening}, run ${command}`
  return { name: first.name, ...detailsOf(first), advice }
}

function commandFor(state: ReaderState, stop: Stop, watchCommand: WatchCommand): string | undefined {
  if (stop.kind === 'lesson') return `npm run learn ${stop.number}`
  if (stop.kind === 'page') return undefined
  const { step } = stop
  if (state.kind === 'unstarted') return step.stage === 1 ? TO_BEGIN : `npm run minikv start ${step.id}`
  if (state.kind === 'started') return 'npm run minikv next, or npm run learn if you write everything'
  if (state.kind === 'interrupted') return 'npm run minikv next'
  if (state.kind !== 'core') return watchCommand
  if (step !== state.checkpoint) return `npm run minikv next ${step.id}`
  const isOnlyReading = isPlumbing(step) && stateOf(recordOf(state.records, step), false) !== 'fails'
  return isOnlyReading ? `npm run minikv next ${nextStop(step.id)}` : watchCommand
}

/** A reader who writes everything moves on with a pass, except at the end of a stage, which the chapter's rest follows. */
function checkpointOf(state: ReaderState, facts: Facts): Step {
  const [stop] = standingOf(facts).stops
  return state.position === undefined && stop?.kind === 'checkpoint'
    ? stop.step
    : latestCheckpoint(state, state.records)
}

/** With a position, the records already hold for this code. Without one, an edit leaves the earlier passes standing. */
function stateOfCheckpoint(state: ReaderState, progress: Progress, checkpoint: Step, isCurrent: boolean): WorkState {
  const record = recordOf(progress, checkpoint)
  const isOfOtherCode = record?.files !== undefined && record.files !== state.files
  return stateOf(record, state.position === undefined && isCurrent && isOfOtherCode)
}

/** A failure may blame the file of an earlier task, which then comes first. */
function listFiles(root: string, state: ReaderState): readonly string[] {
  const { position, sources } = state
  if (position === undefined || !isCore(position)) return [`${MINE}/main.ts`]
  const blamed = taskBlamedByResults(root, state, position.checkpoint)
  const current = currentTasks(position)
  const tasks = blamed === undefined || current.includes(blamed) ? current : [blamed, ...current]
  if (tasks.length === 0) return ['none, because there is nothing to write here']
  return tasks.map((task) => {
    const { file, line } = placeOfTask(task, sources.get(task.file) ?? '')
    if (isUnwritten(state, task)) return `${MINE}/${file}:${line} (not written yet)`
    if (task === blamed && isBlameGuessed(root, state, position.checkpoint))
      return `${MINE}/${file}:1 (our guess at the cause)`
    return `${MINE}/${file}:${line}${task === blamed ? ` (task ${task.checkpoint} fails)` : ''}`
  })
}

function listStage(state: ReaderState, facts: Facts): readonly string[] {
  const current = state.kind === 'unstarted' ? undefined : checkpointOf(state, facts)
  const { stage } = current ?? state.checkpoint
  const checkpoints = CHECKPOINTS.filter((each) => each.stage === stage)
  const width = Math.max(...checkpoints.map(({ title }) => title.length))
  const rows = checkpoints.map((checkpoint) => {
    const record = recordOf(facts.progress, checkpoint)
    const isCurrent = checkpoint === current
    const known = stateOfCheckpoint(state, facts.progress, checkpoint, isCurrent)
    const words = record === undefined && !isCurrent ? pc.dim('not begun') : formatState(known)
    const origin = known === 'passes' && record?.isGiven ? pc.dim(' (given)') : ''
    const name = `${checkpoint.id.padEnd(4)}  ${checkpoint.title.padEnd(width)}`
    return `${isCurrent ? '>' : ' '} ${MARKS[known]} ${name}  ${words}${origin}`
  })
  return [pc.bold(`Stage ${stage} of minikv`), ...rows]
}
