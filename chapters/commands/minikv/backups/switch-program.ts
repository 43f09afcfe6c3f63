/**
 * Replaces the reader's whole program, for `start` and `resume`. The new files and the backup are complete before the
 * first file is removed. From then until the last rename, the position's file says that the switch is unfinished.
 */

import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { renameWhenFree } from '../../progress.ts'
import type { Progress } from '../../progress-record.ts'
import { hasOnly, MINE, programPaths } from '../folder.ts'
import { recordFolder } from '../progress/passes.ts'
import { formatUnfinishedSwitch, isUnfinishedSwitch, POSITION } from '../progress/position.ts'
import { programBefore } from '../versions/program.ts'
import { backUpMine, contentsOf, folderOfBackup, listBackups, pathsWithPosition } from './backups.ts'
import { restoreData, saveData } from './data.ts'

/** It is inside the folder, which may be a symlink to another disk. Git and the checks ignore this name. */
const STAGING = '.incoming.mine-backup'
const POSITION_NAME = basename(POSITION)
const MARKER = '.unfinished'

/** The program to switch to. */
export interface Incoming {
  /** The arguments of `npm run minikv` that repeat this switch. */
  readonly command: string
  /** Writes the files, and the position if there is one, into an empty folder. */
  readonly write: (folder: string) => void
  readonly progress: Progress
  /** Whether the present program's data moves into its backup. */
  readonly savesData?: boolean
}

/** Backs up the folder, unless it holds none of the reader's work, and replaces it. The caller holds the lock. */
export function switchProgram(root: string, incoming: Incoming, onNotice?: (notice: string) => void): void {
  const [folder, staging] = [join(root, MINE), join(root, MINE, STAGING)]
  let outcome = 'Your program was not changed.'
  let undo: (() => readonly string[]) | undefined
  try {
    fs.rmSync(staging, { recursive: true, force: true })
    fs.mkdirSync(staging, { recursive: true })
    incoming.write(staging)
    fs.writeFileSync(join(staging, MARKER), formatUnfinishedSwitch(incoming.command))
    const before = contentsOf(folder)
    if (hasWork(root) && !isDeepStrictEqual(before, contentsOf(staging))) {
      const name = backUpMine(root, STAGING)
      onNotice?.(noticeOfBackup(root, name, isUnfinishedSwitch(String(before.get(POSITION_NAME)))))
      undo = () => restoreData(root, name)
      if (incoming.savesData) for (const notice of saveData(root, name)) onNotice?.(notice)
    }
    // The reader's own editor doesn't take the lock.
    if (!isDeepStrictEqual(before, contentsOf(folder))) throw new Error('a file was saved at the same moment')
    renameWhenFree(join(staging, MARKER), join(root, POSITION))
    undo = undefined
    outcome = `Nothing is lost. To finish, run npm run minikv ${incoming.command}`
    recordFolder(root, () => incoming.progress) // during a switch, the records are stored as they are
    for (const path of before.keys()) if (path !== POSITION_NAME) removeWithEmptyParents(folder, path)
    moveProgram(staging, folder)
  } catch (cause) {
    for (const notice of undo?.() ?? []) onNotice?.(notice)
    throw new Error(`${MINE}/ can't be replaced: ${Object(cause).message}\n${outcome}`, { cause })
  } finally {
    if (fs.existsSync(staging)) fs.rmSync(staging, { recursive: true })
  }
}

function hasWork(root: string): boolean {
  const folder = join(root, MINE)
  return programPaths(folder).length > 0 && !hasOnly(folder, programBefore(root, '1a'))
}

/** After an interrupted switch, the folder is a mix of two programs, and the reader's is in an earlier backup. */
function noticeOfBackup(root: string, name: string, isMixed: boolean): string {
  if (!isMixed) return `Your previous program is saved in ${folderOfBackup(name)}/.`
  const whole = listBackups(root).find(({ problem }) => problem === undefined)
  const newest = whole === undefined ? '' : `\nYour last whole program is in ${folderOfBackup(whole.name)}/.`
  return `The incomplete folder is saved in ${folderOfBackup(name)}/.${newest}`
}

function removeWithEmptyParents(folder: string, path: string): void {
  fs.unlinkSync(join(folder, path))
  for (let parent = dirname(path); parent !== '.'; parent = dirname(parent)) {
    if (fs.readdirSync(join(folder, parent)).length > 0) return
    fs.rmdirSync(join(folder, parent))
  }
}

function moveProgram(staging: string, folder: string): void {
  const paths = pathsWithPosition(staging)
  for (const path of paths) {
    fs.mkdirSync(dirname(join(folder, path)), { recursive: true })
    renameWhenFree(join(staging, path), join(folder, path))
  }
  if (!paths.includes(POSITION_NAME)) fs.unlinkSync(join(folder, POSITION_NAME))
}
