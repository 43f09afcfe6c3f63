/** Checks an exercise's files for problems before any of their code runs. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { encodingError, invalidUtf8Warning } from '#serialization/bytes/source-encoding'
import type { Exercise } from '../contents/exercises.ts'
import { type Contents, readWithImports } from '../progress/work-files.ts'

/** Reads the exercise's files, and the reader's own modules that they import. */
export function readExercise(root: string, { modules }: Exercise): Contents {
  const files = modules.map(({ mine }) => mine)
  return readWithImports(root, files)
}

/**
 * Returns an error message with a remedy if one of the reader's files is missing, is unreadable, or has an encoding that
 * TypeScript tools cannot read.
 */
export function findFileError(
  root: string,
  exercise: Exercise,
  contents: Contents = readExercise(root, exercise),
): string | undefined {
  const unread = exercise.modules.map(({ mine }) => mine).filter((file) => contents.get(file) === undefined)
  const missing = unread.filter((file) => !existsSync(join(root, file)))
  if (missing.length > 0) {
    const are = missing.length === 1 ? 'is' : 'are'
    return `${missing.join(' and ')} ${are} missing; npm run reset ${exercise.number} restores it`
  }
  if (unread.length > 0) return `${unread[0]} could not be read; make sure that it is a file that you may read`
  return firstOf(exercise, contents, encodingError)
}

/** Returns a warning if a file contains a character that is not valid UTF-8, which may explain a failed check. */
export function findEncodingWarning(exercise: Exercise, contents: Contents): string | undefined {
  return firstOf(exercise, contents, invalidUtf8Warning)
}

function firstOf(
  { modules }: Exercise,
  contents: Contents,
  check: (file: string, bytes: Uint8Array) => string | undefined,
): string | undefined {
  const messages = modules.map(({ mine }) => check(mine, contents.get(mine) ?? new Uint8Array()))
  return messages.find((message) => message !== undefined)
}
