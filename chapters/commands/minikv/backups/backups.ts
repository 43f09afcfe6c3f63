/** The backups of the reader's whole program: copies of its folder, with its progress and data, beside that folder. */

import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { encodingError } from '#serialization/bytes/source-encoding'
import { readText } from '../../files/text-file.ts'
import { readProgress, renameWhenFree } from '../../progress/progress.ts'
import { isProgress, type Progress } from '../../progress/progress-record.ts'
import { backupFor } from '../../reader-files/backup.ts'
import { FOLDER_CONFIG } from '../../self-check/folder-config.ts'
import { minikvRecords } from '../find-step.ts'
import { MINE, programPaths } from '../folder.ts'
import { POSITION } from '../progress/position.ts'
import { stateOfFolder } from '../progress/state.ts'
import { copyKeepingLinks, dataFoldersIn, SAVED_DATA } from './data-folders.ts'
import { isAllOurs, NO_WORK, type OwnWork, ownWorkIn } from './own-work.ts'

const PARENT = dirname(MINE)
const PREFIX = `${basename(MINE)}.mine-backup`
/** A backup gets its name only when it is complete. */
const DRAFT = `${PARENT}/.${PREFIX}-draft`
const MANIFEST = '.backup.json'
const VERSION = 1

/** A backup, as the commands and the site list it. */
export interface Backup extends OwnWork {
  /** The name of its folder, such as `minikv.mine-backup-2`. */
  readonly name: string
  /** It is unknown for a backup from before 0.9.0 that has no position. */
  readonly checkpoint: string | undefined
  readonly savedAtMs: number
  /** Whether it has the data of `minikv run` or `minikv cluster`. */
  readonly hasData: boolean
  /** Whether it provably has nothing that the reader wrote, apart from its data. */
  readonly isAllOurs: boolean
  /** Why it can't be resumed. */
  readonly problem?: string
}

/** What `.backup.json` records, besides its version. Backups from before 0.9.0 lack that file. */
interface Manifest {
  readonly savedAtMs: number
  /** The paths of the program's files and its position. */
  readonly files: readonly string[]
  /** minikv's records, in the format of `.progress.json`. */
  readonly progress: Progress
}

/** Returns the backup's folder, relative to the root. */
export function folderOfBackup(name: string): string {
  return `${PARENT}/${name}`
}

/** Returns the paths of the program's files, followed by that of its position if it has one. */
export function pathsWithPosition(folder: string): readonly string[] {
  const position = basename(POSITION)
  return [...programPaths(folder), ...(fs.existsSync(join(folder, position)) ? [position] : [])]
}

/** Returns each file's bytes, and each symlink's target. */
export function contentsOf(folder: string): ReadonlyMap<string, Buffer | string> {
  const read = (path: string) => (fs.lstatSync(path).isSymbolicLink() ? fs.readlinkSync(path) : fs.readFileSync(path))
  return new Map(pathsWithPosition(folder).map((path) => [path, read(join(folder, path))]))
}

/**
 * Copies the reader's folder, except for the entry `omitted`, and adds its progress. `complete` can add more to the
 * draft. Returns the backup's name. The caller holds the lock.
 */
export function backUpMine(root: string, omitted: string, complete?: (draft: string) => void): string {
  return addBackup(root, (draft) => {
    const skipped = [omitted, SAVED_DATA] // the reader may have restored an earlier backup by hand
    copyKeepingLinks(root, join(root, MINE), draft, skipped)
    writeManifest(draft, minikvRecords(readProgress(root)))
    complete?.(draft)
  })
}

/** Completes a draft that has all of its files. `progress` has minikv's records. */
export function writeManifest(draft: string, progress: Progress): void {
  const manifest: Manifest = { savedAtMs: Date.now(), files: pathsWithPosition(draft), progress }
  fs.writeFileSync(join(draft, MANIFEST), `${JSON.stringify({ version: VERSION, ...manifest }, undefined, 2)}\n`)
}

/** Copies a program's files and its position. */
export function copyProgram(from: string, to: string): void {
  for (const path of pathsWithPosition(from)) {
    const [source, target] = [join(from, path), join(to, path)]
    fs.mkdirSync(dirname(target), { recursive: true })
    // A link is copied as it is, even if it is relative or dangling.
    if (fs.lstatSync(source).isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(source), target)
    else fs.cpSync(source, target)
  }
}

/** Calls `write` to create a draft folder, renames that to an unused backup name, and returns the name. */
export function addBackup(root: string, write: (draft: string) => void): string {
  const draft = join(root, DRAFT)
  try {
    fs.rmSync(draft, { recursive: true, force: true })
    write(draft)
    const backup = backupFor(root, MINE)
    renameWhenFree(draft, join(root, backup))
    return basename(backup)
  } finally {
    fs.rmSync(draft, { recursive: true, force: true })
  }
}

/** Returns the names of the backups, without reading them. */
export function backupNames(root: string): readonly string[] {
  const names = fs.existsSync(join(root, PARENT)) ? fs.readdirSync(join(root, PARENT)) : []
  return names.filter((name) => name.startsWith(PREFIX))
}

/** Returns all backups, including the damaged ones. The newest comes first. */
export function listBackups(root: string): readonly Backup[] {
  const backups = backupNames(root).map((name) => describeBackup(root, name))
  return backups.sort((a, b) => b.savedAtMs - a.savedAtMs || b.name.localeCompare(a.name, 'en', { numeric: true }))
}

/** Returns minikv's records as they were when the backup was made. */
export function progressOfBackup(root: string, name: string): Progress {
  return minikvRecords(readManifest(join(root, folderOfBackup(name)))?.progress ?? {})
}

function describeBackup(root: string, name: string): Backup {
  const folder = join(root, folderOfBackup(name))
  const modifiedMs = fs.lstatSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const hasData = dataFoldersIn(join(folder, SAVED_DATA)).length > 0
  try {
    const manifest = readManifest(folder)
    if (programPaths(folder).length === 0) throw new Error('It holds no program.')
    const missing = manifest?.files.filter((path) => !fs.lstatSync(join(folder, path), { throwIfNoEntry: false })) ?? []
    if (missing.length > 0)
      throw new Error(`It has lost ${missing.join(', ')}. To resume the other files, delete its ${MANIFEST}.`)
    const state = stateOfFolder(root, manifest?.progress ?? {}, folderOfBackup(name))
    if (state.kind === 'damaged') throw state.error
    const checkpoint = (manifest ?? state.position) && state.checkpoint.id
    const work = ownWorkIn(root, state)
    const contents = { ...work, hasData, isAllOurs: !work.hasOwnCode && isAllOurs(root, state, namesIn(folder)) }
    return { name, checkpoint, savedAtMs: manifest?.savedAtMs ?? modifiedMs, ...contents }
  } catch (error) {
    const contents = { ...NO_WORK, hasData, isAllOurs: false }
    return { name, checkpoint: undefined, savedAtMs: modifiedMs, ...contents, problem: Object(error).message }
  }
}

/** Returns the names at the top of a backup, without those of the book's own files. */
function namesIn(folder: string): readonly string[] {
  const ours = [MANIFEST, SAVED_DATA, basename(POSITION), FOLDER_CONFIG]
  return fs.readdirSync(folder).filter((name) => !ours.includes(name))
}

function readManifest(folder: string): Manifest | undefined {
  const path = join(folder, MANIFEST)
  if (!fs.existsSync(path)) return undefined
  try {
    const wrongEncoding = encodingError('it', fs.readFileSync(path))
    if (wrongEncoding !== undefined) throw new Error(wrongEncoding)
    const { version, savedAtMs, files, progress } = Object(JSON.parse(readText(path)))
    if (version !== VERSION)
      throw new Error(`its version is ${JSON.stringify(version)}, and this book reads ${VERSION}`)
    if (!Number.isFinite(savedAtMs) || !Array.isArray(files) || !isProgress(progress))
      throw new Error('"savedAtMs", "files" or "progress" is not valid')
    return { savedAtMs, files, progress }
  } catch (cause) {
    const remedy = 'To resume the program without its recorded results, delete that file.'
    throw new Error(`Its ${MANIFEST} can't be read: ${Object(cause).message}. ${remedy}`, { cause })
  }
}
