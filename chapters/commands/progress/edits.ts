/**
 * Finds what the reader has edited since their latest run, by comparing their code with its fingerprints at that run.
 * Such work is newer than every record. Files' times only order it, and `facts.ts` chooses among it.
 */
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { minikvRecords } from '../minikv/find-step.ts'
import { fingerprintOfFiles, MINE, readSources } from '../minikv/folder.ts'
import { withoutFormat } from '../reader-files/format.ts'
import type { Progress } from './progress-record.ts'
import { fingerprintOf, isEdited, isUnchecked, readExerciseFiles, textsOf, withImportedFiles } from './work-files.ts'

/** The code of one piece of work. */
export interface Edit {
  /** The number of a begun exercise, or `'minikv'`. */
  readonly work: string
  /** A fingerprint that ignores the format. Comments count as code. */
  readonly code: string
}

/** An edit as it is on the disk. */
export interface SavedEdit extends Edit {
  readonly files: readonly string[]
  readonly savedMs: number
}

/** Each piece of work is in one of these lists, which have the oldest edit first. */
export interface Edits {
  readonly earlier: readonly SavedEdit[]
  /** The work that has changed since the reader's latest run. */
  readonly recent: readonly SavedEdit[]
}

/** A progress file from before 0.12.0 has no `edits`. Unchecked work is then recent if it is newer than that file. */
interface OlderFile {
  readonly records: Progress
  readonly writtenMs: number
}

/** Divides the reader's work by what is known of their latest run. */
export function findEdits(root: string, known: readonly Edit[] | OlderFile): Edits {
  const exercises = readExerciseFiles(root).filter((each) => isEdited(root, each))
  const sources = readSources(join(root, MINE))
  const editOf = (work: string, files: readonly string[]): SavedEdit => {
    const code = fingerprintOf(textsOf(root, files).map(withoutFormat))
    return { work, code, files, savedMs: modifiedMs(root, files) }
  }
  const all = [
    ...exercises.map(({ number, modules }) =>
      editOf(
        number,
        withImportedFiles(
          root,
          modules.map(({ mine }) => mine),
        ),
      ),
    ),
    editOf(
      'minikv',
      [...sources.keys()].map((name) => `${MINE}/${name}`),
    ),
  ].sort((left, right) => left.savedMs - right.savedMs)
  const isChecked = ({ work }: Edit, records: Progress) => {
    const exercise = exercises.find(({ number }) => number === work)
    if (exercise !== undefined) return !isUnchecked(root, exercise, records)
    return Object.values(minikvRecords(records)).at(-1)?.files === fingerprintOfFiles(sources)
  }
  const earlier =
    'records' in known
      ? all.filter((edit) => edit.savedMs <= known.writtenMs || isChecked(edit, known.records))
      : known.flatMap(({ work, code }) => all.filter((edit) => edit.work === work && edit.code === code))
  return { earlier, recent: all.filter((edit) => !earlier.includes(edit)) }
}

/** Returns when the newest of the files was modified, or 0 if none exists. */
export function modifiedMs(root: string, files: readonly string[]): number {
  const paths = files.map((file) => join(root, file)).filter(existsSync)
  return Math.max(0, ...paths.map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0))
}

/** Whether a parsed value is a list of edits. */
export function isEditList(value: unknown): value is readonly Edit[] {
  return Array.isArray(value) && value.every((edit) => typeof edit?.work === 'string' && typeof edit.code === 'string')
}
