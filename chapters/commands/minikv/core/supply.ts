/** Brings the reader's folder to a checkpoint: it replaces the given files, and adds stubs to the reader's. */
import { isUtf8 } from 'node:buffer'
import { LATEST_TASK_RELEASE, tasksOf, tasksUpTo } from '#minikv-checks/tasks/tasks'
import { fingerprint } from '../../fingerprint.ts'
import { encodingError, withLineFeeds } from '../../text-file.ts'
import { isOptional, requiredStepAfter, type Step } from '../find-step.ts'
import { type Files, MINE } from '../folder.ts'
import { programAfter, programBefore } from '../program.ts'
import { ChangeSet } from './change-set.ts'
import { fingerprintsOf, givenFiles } from './given.ts'
import { readersFiles } from './ownership.ts'
import { newTasksBehind, type Position } from './position.ts'
import { owedSolution } from './skipping.ts'
import { stubOf, withStubs } from './stub.ts'

/** What `supply` has done. */
export interface Supplied {
  readonly position: Position
  /** The given files that it added or replaced. */
  readonly given: readonly string[]
  /** Sentences that the reader must see, such as where a backup is. */
  readonly notices: readonly string[]
}

/** Supplies `checkpoint`, which may be the current one again. A second call changes nothing. The caller holds the lock. */
export function supply(root: string, from: Position, checkpoint: Step): Supplied {
  const changes = new ChangeSet(root)
  const { solved } = from
  if (isOptional(checkpoint)) {
    const position = { checkpoint, release: from.release, given: {}, solved, atStart: {} }
    changes.commit(position)
    return { position, given: [], notices: [] }
  }
  const ours = programAfter(root, checkpoint.id)
  const files = givenFiles(ours, checkpoint)
  const { given, notices } = replaceGiven(changes, files, from, checkpoint)
  const atStart = from.checkpoint === checkpoint ? { ...from.atStart } : {}
  const isRepeat = from.checkpoint === checkpoint && !from.isIncomplete
  for (const file of readersFiles(checkpoint)) {
    const solution = ours.get(file)
    if (solution === undefined) continue
    const isCurrent = tasksOf(checkpoint.id).some((task) => task.file === file)
    const owed = owedSolution(root, changes, from, checkpoint, file)
    if (owed !== undefined) {
      if (owed !== changes.textOf(file)) changes.set(file, owed)
      if (isCurrent) atStart[file] ??= programBefore(root, checkpoint.id).get(file) ?? stubOf(file, solution)
    } else if (changes.bytesOf(file) === undefined) {
      const stub = stubOf(file, solution)
      changes.set(file, stub)
      if (isCurrent) atStart[file] ??= stub
      if (isRepeat || !isCurrent) notices.push(`${MINE}/${file} was missing, so it is a stub again.`)
    } else if (isCurrent) {
      try {
        const text = addStubs(changes, file, solution, checkpoint)
        atStart[file] ??= text
      } catch (cause) {
        if (isRepeat) continue // the checks report a broken file, and it must not block an update of the given ones
        throw new Error(`${MINE}/${file} can't take the task of ${checkpoint.id}: ${Object(cause).message}`, { cause })
      }
    }
  }
  const position = { checkpoint, release: LATEST_TASK_RELEASE, given: fingerprintsOf(files), solved, atStart }
  changes.commit(position, { ...position, given: { ...position.given, ...from.given }, isIncomplete: true })
  return { position, given, notices: [...notices, ...describeNewTasks(from)] }
}

function describeNewTasks(from: Position): readonly string[] {
  const tasks = newTasksBehind(from).map(({ checkpoint, file }) => `${checkpoint} (${file})`)
  if (tasks.length === 0) return []
  return [
    `The book has new tasks at checkpoints that you have already reached: ${tasks.join(', ')}. You have been given our solutions, so there is nothing to catch up on.`,
  ]
}

function replaceGiven(
  changes: ChangeSet,
  files: Files,
  from: Position,
  checkpoint: Step,
): { readonly given: string[]; readonly notices: string[] } {
  const given: string[] = []
  const notices: string[] = []
  const own = readersFiles(checkpoint)
  const isMoving = from.checkpoint !== checkpoint
  // At the route's end, an edit is probably the beginning of step 7e.
  const keepsEdits = !isMoving && !from.isIncomplete && requiredStepAfter(checkpoint) === undefined
  for (const name of new Set([...files.keys(), ...Object.keys(from.given)])) {
    const [found, wanted] = [changes.textOf(name), files.get(name)]
    if (found === wanted || own.includes(name)) continue
    if (found !== undefined && fingerprint(found) !== from.given[name]) {
      if (isMoving && from.given[name] === undefined)
        throw new Error(`${checkpoint.id} needs the name ${MINE}/${name} for a given file. Rename yours first.`)
      if (keepsEdits && wanted !== undefined && fingerprint(wanted) === from.given[name]) continue
      notices.push(`You had edited the given file ${name}. Your version is saved as ${changes.backUp(name)}`)
    }
    changes.set(name, wanted)
    if (wanted !== undefined) given.push(name)
  }
  return { given, notices }
}

/** Appends the stubs of the exports that arrive at this checkpoint, and returns the file's new text. */
function addStubs(changes: ChangeSet, file: string, ours: string, checkpoint: Step): string {
  const bytes = changes.bytesOf(file) ?? Buffer.alloc(0)
  const wrongEncoding = encodingError('it', bytes)
  if (wrongEncoding !== undefined) throw new Error(wrongEncoding)
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1' // latin1 preserves the bytes of any other encoding
  const before = bytes.toString(encoding)
  const exportsOf = (isCurrent: boolean) =>
    tasksUpTo(checkpoint.id)
      .filter((task) => task.file === file && (task.checkpoint === checkpoint.id) === isCurrent)
      .flatMap(({ names }) => names.map((name) => name.replace(/\..*/, '')))
  const names = exportsOf(true).filter((name) => !exportsOf(false).includes(name))
  const after = names.length === 0 ? before : withStubs(file, before, ours, names)
  if (after !== before) changes.set(file, Buffer.from(after, encoding))
  return withLineFeeds(after)
}
