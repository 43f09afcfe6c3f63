/** The position of a reader who writes the core: a file in their folder that says what `next` has supplied. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CoreOptions } from '#minikv-checks/report'
import type { Task } from '#minikv-checks/tasks/task'
import { TASK_RELEASES, TASKS, type TaskRelease, tasksOf, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { encodingError } from '#serialization/bytes/source-encoding'
import { withLineFeeds } from '../../files/text-file.ts'
import { isPlumbing, keyOfTask } from '../core/ownership.ts'
import { isOptional } from '../find-step.ts'
import { type Files, MINE } from '../folder.ts'
import { CHECKPOINTS, type Step } from '../steps.ts'
import { programAfter } from '../versions/program.ts'
import { isSameCode } from './bare-code.ts'

const NAME = '.checkpoint.json'

/** The file, relative to the root. Git doesn't ignore it, so the position travels with the program. */
export const POSITION = `${MINE}/${NAME}`

const VERSION = 1

/** What the file records. */
export interface Position {
  /** The last checkpoint that was supplied. The file has its ID. */
  readonly checkpoint: Step
  /** The release whose tasks the folder has. Files from 0.8.0 lack this field. */
  readonly release: TaskRelease
  /** The fingerprint of each given file as it was supplied, which tells the reader's edit from an update of the book. */
  readonly given: Readonly<Record<string, string>>
  /** The tasks whose code is ours, such as `2b record.ts`. */
  readonly solved: readonly string[]
  /** The text that each file of the checkpoint's tasks had when the checkpoint began. */
  readonly atStart: Readonly<Record<string, string>>
  /** Set while the files are being replaced, so that the `next` after a crash finishes that. */
  readonly isIncomplete?: boolean
}

/**
 * Returns `undefined` for a reader who has not begun, or who writes everything. Throws if the file is damaged.
 * `folder` may be that of a backup.
 */
export function readPosition(root: string, folder: string = MINE): Position | undefined {
  const file = `${folder}/${NAME}`
  if (!existsSync(join(root, file))) return undefined
  const bytes = readFileSync(join(root, file))
  const wrongEncoding = encodingError(file, bytes)
  if (wrongEncoding !== undefined) throw new Error(wrongEncoding)
  const damaged = (reason: string) =>
    new Error(
      `${file} is damaged: ${reason}.\nRestore it, or replace its text with this, using your own checkpoint:\n${repairText(root, folder)}`,
    )
  const fields = parse(bytes.toString(), damaged)
  if (typeof fields.unfinished === 'string') {
    const remedy = folder === MINE ? `\nNothing is lost. To finish, run npm run minikv ${fields.unfinished}` : ''
    throw new Error(
      `${folder}/ may be incomplete, because the command that was replacing the program did not finish.${remedy}`,
    )
  }
  const { version, checkpoint: id, given = {}, solved = [], atStart = {}, isIncomplete } = fields
  if (typeof version === 'number' && version > VERSION)
    throw new Error(`${file} has version ${version}, which needs a newer book. Run npm run update`)
  if (version !== VERSION) throw damaged(`its version is ${JSON.stringify(version)}`)
  const checkpoint = CHECKPOINTS.find((each) => each.id === id)
  if (checkpoint === undefined) throw damaged(`minikv has no checkpoint ${JSON.stringify(id)}`)
  if (!isTextByFile(given) || !isTextByFile(atStart)) throw damaged('"given" and "atStart" must map file names to text')
  if (!Array.isArray(solved)) throw damaged('"solved" must be an array')
  const release = TASK_RELEASES.find((each) => each === (fields.release ?? TASK_RELEASES[0]))
  if (release === undefined)
    throw damaged(
      `its release is ${JSON.stringify(fields.release)}. If that is newer than the book, run npm run update`,
    )
  return withNewTasksSolved({
    checkpoint,
    release,
    given,
    solved,
    atStart,
    ...(isIncomplete === true && { isIncomplete }),
  })
}

/** Returns the tasks whose files the folder has. */
export function tasksIn({ checkpoint, release }: Position): readonly Task[] {
  return tasksUpTo(checkpoint.id, release)
}

/** Returns the tasks that later releases have added at or before the position. `next` supplies them solved. */
export function newTasksBehind(position: Position): readonly Task[] {
  const known = tasksIn(position)
  return tasksUpTo(position.checkpoint.id).filter((task) => !known.includes(task))
}

/** Counts these tasks as solved by us. */
export function withSolved(position: Position, tasks: readonly Task[]): Position {
  return { ...position, solved: [...new Set([...position.solved, ...tasks.map(keyOfTask)])] }
}

/** Counts these tasks as the reader's. */
export function withoutSolved(position: Position, tasks: readonly Task[]): Position {
  return { ...position, solved: position.solved.filter((key) => !tasks.map(keyOfTask).includes(key)) }
}

/** Whether a checkpoint has no task, or one that the reader didn't write. */
export function isSupplied({ solved }: Position, checkpoint: Step): boolean {
  return isPlumbing(checkpoint) || tasksOf(checkpoint.id).some((task) => solved.includes(keyOfTask(task)))
}

/** Until the file of a new task arrives, given code does its work. */
export function withNewTasksSolved(position: Position): Position {
  return withSolved(position, newTasksBehind(position))
}

/** Returns the options that select the direct checks for a folder with this position. */
export function checkOptionsOf(root: string, position: Position | undefined): CoreOptions {
  const hasOurCode = position && ourCodeTest(root, position)
  return { isCore: isCore(position), position: position?.checkpoint.id, release: position?.release, hasOurCode }
}

/** Returns a function that says whether a file's text is our code at the position, apart from its format and comments. */
export function ourCodeTest(root: string, { checkpoint }: Position): (file: string, text?: string) => boolean {
  let ours: Files | undefined // a run that passes never needs it
  return (file, text) => {
    ours ??= programAfter(root, checkpoint.id)
    return isSameCode(text, ours.get(file))
  }
}

/** Returns an example of the file for this folder, into which the reader puts their own checkpoint. */
export function repairText(root: string, folder: string = MINE): string {
  const present = TASKS.filter(({ file }) => existsSync(join(root, folder, file)))
  const release = TASK_RELEASES.findLast((each) => present.some(({ since }) => since === each)) ?? TASK_RELEASES[0]
  return `{ "version": ${VERSION}, "checkpoint": "5b.2", "release": "${release}" }`
}

/** Returns the text of the file. */
export function formatPosition({ checkpoint, ...rest }: Position): string {
  return `${JSON.stringify({ version: VERSION, checkpoint: checkpoint.id, ...rest }, undefined, 2)}\n`
}

/** Returns the text that the file has while this command, such as `start 5b`, replaces the whole program. */
export function formatUnfinishedSwitch(command: string): string {
  return `${JSON.stringify({ version: VERSION, unfinished: command })}\n`
}

/** Whether the file's text says that `start` or `resume` has not finished replacing the program. */
export function isUnfinishedSwitch(text: string): boolean {
  return text.startsWith(`{"version":${VERSION},"unfinished":`)
}

/** Whether given code calls the reader's files, so that the tasks' contracts apply. In step 7e, nothing is given. */
export function isCore(position: Position | undefined): boolean {
  return position !== undefined && !isOptional(position.checkpoint)
}

function parse(text: string, damaged: (reason: string) => Error): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(withLineFeeds(text)) }
  } catch (error) {
    throw damaged(Object(error).message)
  }
}

function isTextByFile(value: unknown): value is Readonly<Record<string, string>> {
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).every(([name, text]) => /^[\w-]+\.\w+$/.test(name) && typeof text === 'string')
}
