/** Checks an exercise's files for problems before any of their code runs. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodingError, invalidUtf8Warning } from '#serialization/bytes/source-encoding'
import type { Exercise } from '../contents/exercises.ts'

/**
 * Returns an error message with a remedy if one of the reader's files is missing or has an encoding that TypeScript
 * tools cannot read.
 */
export function findFileError(root: string, exercise: Exercise): string | undefined {
  const files = exercise.modules.map((module) => module.mine)
  const missing = files.filter((file) => !existsSync(join(root, file)))
  if (missing.length > 0) {
    const are = missing.length === 1 ? 'is' : 'are'
    return `${missing.join(' and ')} ${are} missing; npm run reset ${exercise.number} restores it`
  }
  return firstOf(files, (file) => encodingError(file, readFileSync(join(root, file))))
}

/** Returns a warning if a file contains a character that is not valid UTF-8, which may explain a failed check. */
export function findEncodingWarning(root: string, exercise: Exercise): string | undefined {
  const files = exercise.modules.map((module) => module.mine).filter((file) => existsSync(join(root, file)))
  return firstOf(files, (file) => invalidUtf8Warning(file, readFileSync(join(root, file))))
}

function firstOf(files: readonly string[], check: (file: string) => string | undefined): string | undefined {
  return files.map(check).find((message) => message !== undefined)
}
