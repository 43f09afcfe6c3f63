/**
 * Keeps the data of `minikv run` and `minikv cluster` with the program that wrote it. An earlier program would append
 * records in its own format to a later program's log, which neither could then read.
 */

import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { renameWhenFree } from '../../progress.ts'
import { spanOf } from '../find-step.ts'
import type { ReaderState } from '../progress/state.ts'
import { folderOfBackup } from './backups.ts'
import { DATA_FOLDERS, type DataFolder, usersOf } from './data-users.ts'

const IN_USE = '.data'

function savedIn(backup: string): string {
  return `${folderOfBackup(backup)}/.saved-data`
}

/** Whether the program is past the checkpoint with this index. Without a position, its own checkpoint is unwritten. */
export function isLater({ checkpoint, position }: ReaderState, index: number): boolean {
  return spanOf(checkpoint).first - (position === undefined ? 1 : 0) > index
}

export function hasSavedData(root: string, backup: string): boolean {
  return foldersIn(join(root, savedIn(backup))).length > 0
}

/** Moves the data that no process is using into a backup, and returns the sentences for the reader. */
export function saveData(root: string, backup: string): readonly string[] {
  const taken = foldersIn(join(root, savedIn(backup))) // the reader may have restored an earlier backup by hand
  const unsaved = foldersIn(join(root, IN_USE)).filter((name) => !taken.includes(name))
  return unsaved.map((name) => {
    const [user] = usersOf(root, name)
    if (user !== undefined)
      return `Its data stays in ${IN_USE}/${name}/, because process ${user} is using it. Another program could damage that data, so stop the process, and move the folder to ${savedIn(backup)}/${name}/.`
    moveFolder(join(root, IN_USE, name), join(root, savedIn(backup), name))
    return `Its data has moved there from ${IN_USE}/${name}/, and returns when you resume it.`
  })
}

/** Undoes `saveData`, but overwrites nothing. Returns the sentences for the reader. */
export function restoreData(root: string, backup: string): readonly string[] {
  return foldersIn(join(root, savedIn(backup))).map((name) => {
    if (fs.existsSync(join(root, IN_USE, name)))
      return `Its data stays in the backup, because ${IN_USE}/${name}/ has other data. Move that folder away, and resume this backup again.`
    moveFolder(join(root, savedIn(backup), name), join(root, IN_USE, name))
    return `Its data is back in ${IN_USE}/${name}/.`
  })
}

function foldersIn(parent: string): readonly DataFolder[] {
  return DATA_FOLDERS.filter((name) => fs.existsSync(join(parent, name)))
}

function moveFolder(from: string, to: string): void {
  fs.mkdirSync(dirname(to), { recursive: true })
  try {
    renameWhenFree(from, to)
  } catch (error) {
    if (Object(error).code !== 'EXDEV') throw error // .data may be on another disk
    fs.cpSync(from, `${to}.draft`, { recursive: true, filter: (path) => !fs.lstatSync(path).isSocket() })
    renameWhenFree(`${to}.draft`, to)
    fs.rmSync(from, { recursive: true })
  }
}
