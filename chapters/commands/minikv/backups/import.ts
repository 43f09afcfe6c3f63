/**
 * Imports the program and the backups of another copy of the book. The program first becomes a backup, so that no
 * interruption can leave the reader with only a part of it.
 */
import fs from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Progress } from '../../progress/progress-record.ts'
import { withLock } from '../core/lock.ts'
import { minikvRecords } from '../find-step.ts'
import { entriesOf, MINE, readSources } from '../folder.ts'
import { isStarter, programBefore } from '../versions/program.ts'
import {
  addBackup,
  backupNames,
  contentsOf,
  copyProgram,
  folderOfBackup,
  listBackups,
  writeManifest,
} from './backups.ts'
import { copyFollowingLinks, copyKeepingLinks, isFolder } from './data-folders.ts'
import { switchProgram } from './switch-program.ts'

export interface ImportedMinikv {
  /** Whether the other copy's program is the reader's program now. */
  readonly isProgram: boolean
  /** Otherwise, the name of the backup that has it. A program that was never started has none. */
  readonly backup?: string
  /** The folders of the other backups that have arrived. */
  readonly folders: readonly string[]
}

/** `progress` is that of the older copy. A repeated call adds nothing that is already here. */
export function importMinikv(older: string, root: string, progress: Progress): ImportedMinikv {
  return withLock(root, () => {
    const folders = importBackups(older, root).map(folderOfBackup)
    if (!hasProgram(older, root)) return { isProgram: false, folders }
    return { ...importProgram(fs.realpathSync(join(older, MINE)), root, minikvRecords(progress)), folders }
  })
}

function importProgram(source: string, root: string, progress: Progress): Omit<ImportedMinikv, 'folders'> {
  const earlier = backupNames(root)
  const name = addBackup(root, (draft) => {
    copyFollowingLinks(root, source, draft)
    writeManifest(draft, progress)
  })
  const [copy, mine] = [join(root, folderOfBackup(name)), join(root, MINE)]
  if (!hasProgram(root, root))
    switchProgram(root, { command: `resume ${name}`, write: (folder) => copyProgram(copy, folder), progress })
  const isProgram = hasSameProgram(copy, mine)
  if (isProgram) copyFollowingLinks(root, source, fs.realpathSync(mine)) // adds the tests, and hidden entries such as .git
  const duplicate = earlier.find((each) => hasSameProgram(copy, join(root, folderOfBackup(each))))
  if (isProgram || duplicate !== undefined) fs.rmSync(copy, { recursive: true })
  return isProgram ? { isProgram } : { isProgram, backup: duplicate ?? name }
}

/** Returns the names of the new backups. */
function importBackups(older: string, root: string): readonly string[] {
  const present = backupNames(root).map((name) => join(root, folderOfBackup(name)))
  const missing = listBackups(older)
    .map(({ name }) => join(older, folderOfBackup(name)))
    .filter((folder) => isFolder(folder) && !present.some((each) => hasSameProgram(folder, each)))
  return missing.reverse().map((folder) =>
    addBackup(root, (draft) => {
      copyKeepingLinks(root, folder, draft)
      const { atime, mtime } = fs.statSync(folder)
      fs.utimesSync(draft, atime, mtime) // the only date of a backup without a manifest
    }),
  )
}

/** Whether the reader's folder in `book` has more than a starter. */
function hasProgram(book: string, root: string): boolean {
  const folder = join(book, MINE)
  if (entriesOf(folder).length === 0) return false
  const starter = programBefore(root, '1a')
  return entriesOf(folder).some((name) => !starter.has(name)) || !isStarter(root, readSources(folder))
}

function hasSameProgram(folder: string, other: string): boolean {
  return isFolder(other) && isDeepStrictEqual(contentsOf(folder), contentsOf(other))
}
