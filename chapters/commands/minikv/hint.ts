/** `npm run minikv hint` and the watcher's key `h` print the hints of minikv's pages. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import pc from 'picocolors'
import type { StepReport } from '#minikv-checks/report'
import { capitalLabelOf, isBefore, labelOf } from '#minikv-checks/step-order'
import type { Task } from '#minikv-checks/tasks/task'
import { tasksOf } from '#minikv-checks/tasks/tasks'
import { FOR_WRITING_EVERYTHING, findHintFolds, findTaskHints, sectionOf } from '../contents/page-hints.ts'
import { readText } from '../files/text-file.ts'
import { describeFirstTask } from '../progress/route-advice.ts'
import { plainText } from '../terminal/plain-text.ts'
import { rowsOf, terminalScreen } from '../terminal/screen.ts'
import { invitationToRead } from '../terminal/site-address.ts'
import { wrap } from '../terminal/wrap.ts'
import { checkpointsOf, findStep, pathOf, type Step } from './find-step.ts'
import { blamedTask, tasksToHelpWith } from './progress/open-tasks.ts'
import { isCore, type Position, tasksIn } from './progress/position.ts'
import type { ReaderState } from './progress/state.ts'

/** The rows that a shortened failure needs, with the watcher's line of keys. */
const FAILURE_ROWS = 12

/** A hint, as plain text. */
export interface Hint {
  readonly checkpoint: Step
  /** A fold's hint has none, because it is about the whole checkpoint. */
  readonly task?: Task
  readonly title: string
  readonly text: string
}

/** The answer to a request for a hint. */
export interface Help {
  readonly hints: readonly Hint[]
  /** The hints and the further means of help, wrapped. */
  readonly text: string
}

/** Returns the help for the reader's present difficulty at the step that is being checked, by default their current checkpoint. */
export function currentHelp(root: string, state: ReaderState, checked?: Step): Help {
  if (state.kind === 'unstarted' && checked === undefined)
    return { hints: [], text: ['You have no task yet, so there is no hint.', ...describeFirstTask(root)].join('\n') }
  const step = checked ?? state.checkpoint
  if (!isCore(state.position)) return helpOf(root, state, step, hintsForEverything(root, step))
  const [checkpoint = step] = checkpointsOf(narrowed(state, step))
  return helpOf(root, state, checkpoint, hintsForCore(root, checkpoint, tasksToHelpWith(root, state, checkpoint)))
}

/** Returns all hints of a step that the reader has named. Until they have chosen a way, tasks come before folds. */
export function helpAt(root: string, state: ReaderState, named: Step): Help {
  const step = narrowed(state, named)
  const tasks = checkpointsOf(step).flatMap(({ id }) => tasksOf(id))
  const isUndecided = state.kind === 'unstarted' || state.kind === 'started'
  const usesTasks = isCore(state.position) || (isUndecided && tasks.length > 0)
  return helpOf(root, state, step, usesTasks ? hintsForCore(root, step, tasks) : hintsForEverything(root, step))
}

/** Returns those of the hints that belong below this report. A failure that blames no task is one of its checkpoint. */
export function hintsBelow(report: StepReport, hints: readonly Hint[]): readonly Hint[] {
  if (report.passed) return []
  const blamed = blamedTask(report.checks)
  const checkpoints = checkpointsOf(findStep(blamed?.checkpoint ?? report.step))
  return hints.filter(({ checkpoint, task }) => (task && blamed ? task === blamed : checkpoints.includes(checkpoint)))
}

/** Formats the hints for repetition below a failure. Returns none if they would push it off the screen. */
export function formatRepeatedHints(hints: readonly Hint[]): readonly string[] {
  const texts = formatHints(hints)
  const screen = terminalScreen()
  return rowsOf(texts.join('\n\n'), screen) + FAILURE_ROWS <= screen.rows ? texts : []
}

/** Returns each hint below its title, wrapped. */
function formatHints(hints: readonly Hint[]): readonly string[] {
  return hints.map(({ title, text }) => wrap(`${pc.bold(title)}\n${text}`, terminalScreen().columns))
}

/** In the reader's current step, the hints of the later checkpoints would give those away. */
function narrowed({ checkpoint }: ReaderState, step: Step): Step {
  return step.id === checkpoint.stepId ? checkpoint : step
}

/** Returns the tasks' hints, and the folds that the page shows to every reader at their checkpoints, or else at the step. */
function hintsForCore(root: string, step: Step, tasks: readonly Task[]): readonly Hint[] {
  const ids = new Set(tasks.map(({ checkpoint }) => checkpoint))
  const checkpoints = tasks.length === 0 ? checkpointsOf(step) : [...ids].map(findStep)
  return checkpoints.flatMap((checkpoint) => {
    const page = readPage(root, checkpoint)
    const own = tasks.filter((task) => task.checkpoint === checkpoint.id)
    const ofTasks = own.flatMap((task): readonly Hint[] => {
      const markdown = findTaskHints(page, task.checkpoint, task.file).at(-1)?.markdown
      const title = `Hint for task ${task.checkpoint}, ${task.file} (${task.names.join(', ')})`
      return markdown === undefined ? [] : [{ checkpoint, task, title, text: plainText(markdown) }]
    })
    return [...ofTasks, ...foldsOf(page.replace(FOR_WRITING_EVERYTHING, ''), checkpoint)]
  })
}

function hintsForEverything(root: string, step: Step): readonly Hint[] {
  return checkpointsOf(step).flatMap((checkpoint) => foldsOf(readPage(root, checkpoint), checkpoint))
}

function foldsOf(page: string, checkpoint: Step): readonly Hint[] {
  return findHintFolds(sectionOf(page, checkpoint.id)).map(({ title, markdown }) => ({
    checkpoint,
    title: plainText(title).replace(/^[^:]*/, `$& for ${labelOf(checkpoint.id)}`),
    text: plainText(markdown),
  }))
}

function readPage(root: string, { page }: Step): string {
  const path = join(root, 'docs', `${page}.md`)
  return existsSync(path) ? readText(path) : ''
}

function helpOf(root: string, state: ReaderState, step: Step, hints: readonly Hint[]): Help {
  const whose = isCore(state.position) ? '' : ' for a program of your own design'
  const none = `${capitalLabelOf(step.id)} has no hint${whose}.\n${invitationToRead(root, pathOf(step))}`
  const advice = wrap(furtherHelp(state, step, hints).join('\n'), terminalScreen().columns)
  return { hints, text: [...(hints.length === 0 ? [none] : formatHints(hints)), advice].join('\n\n') }
}

/** A bare `compare` uses the current checkpoint, whose code has the earlier tasks too. */
function furtherHelp(state: ReaderState, step: Step, hints: readonly Hint[]): readonly string[] {
  const isAhead = isBefore(state.checkpoint.id, checkpointsOf(step).at(-1)?.id ?? step.id)
  const compare = `To see how our code differs from yours, run npm run minikv compare${isAhead ? ` ${step.id}` : ''}`
  if (state.kind === 'started' && !isAhead)
    return ['If you write only the core, first get your task with npm run minikv next', compare]
  if (state.kind !== 'core' || !isCore(state.position)) return [compare]
  return [compare, ...solveCommands(state.position, hints).map((command) => `To take our code, run ${command}`)]
}

/** A bare `solve` replaces the files of all current tasks, so any other selection names its files. */
function solveCommands(position: Position, hints: readonly Hint[]): readonly string[] {
  const tasks = tasksIn(position).filter((task) => hints.some((hint) => hint.task === task))
  const current = tasksOf(position.checkpoint.id)
  const isAllCurrent = tasks.length > 0 && tasks.length === current.length && tasks.every((it) => current.includes(it))
  if (isAllCurrent) return ['npm run minikv solve']
  return [...new Set(tasks.map(({ file }) => `npm run minikv solve ${file}`))]
}
