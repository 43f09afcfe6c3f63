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

const FOLDERS = ['minikv', 'minikv-cluster']
const IN_USE = '.data'

function savedIn(backup: string): string {
  return `${folderOfBackup(backup)}/.saved-data`
}

/** Whether the program is past the checkpoint with this index. Without a position, its own checkpoint is unwritten. */
export function isLater({ checkpoint, position }: ReaderState, index: number): boolean {
  return spanOf(checkpoint).first - (position === undefined ? 1 : 0) > index
}

export function hasSavedData(root: string, backup: string): boolean {
  return FOLDERS.some((name) => fs.existsSync(join(root, savedIn(backup), name)))
}

/** Moves the data into a backup, and returns the sentences for the reader. */
export function saveData(root: string, backup: string): readonly string[] {
  const moved = move(join(root, IN_USE), join(root, savedIn(backup)))
  return moved.map((name) => `Its data has moved there from ${IN_USE}/${name}/, and returns when you resume it.`)
}

/** Undoes `saveData`, and returns the sentences for the reader. */
export function restoreData(root: string, backup: string): readonly string[] {
  const moved = move(join(root, savedIn(backup)), join(root, IN_USE))
  return moved.map((name) => `Its data is back in ${IN_USE}/${name}/.`)
}

/** It overwrites nothing. Returns the names of the folders that have moved. */
function move(from: string, to: string): readonly string[] {
  const names = FOLDERS.filter((name) => fs.existsSync(join(from, name)) && !fs.existsSync(join(to, name)))
  for (const name of names) moveFolder(join(from, name), join(to, name))
  return names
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
