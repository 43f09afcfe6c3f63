/** Finds, copies and moves the folders in which minikv stores its data. A folder gets its name only when it is whole. */
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { renameWhenFree } from '../../progress/progress.ts'
import { renewLock } from '../core/lock.ts'

/** The folders of `minikv run` and `minikv cluster`. */
export const DATA_FOLDERS = ['minikv', 'minikv-cluster'] as const
export type DataFolder = (typeof DATA_FOLDERS)[number]

/** The parent of the present program's data folders, relative to the root. */
export const DATA = '.data'
/** The parent of a backup's data folders, relative to the backup. */
export const SAVED_DATA = '.saved-data'

export function dataFoldersIn(parent: string): readonly DataFolder[] {
  return DATA_FOLDERS.filter((name) => fs.existsSync(join(parent, name)))
}

/** A relative link would break in another place. Sockets and dangling links, such as an editor's lock, are left out. */
export function copyFollowingLinks(root: string, from: string, to: string): void {
  const filter = (path: string) => fs.existsSync(path) && (isFolder(path) || fs.statSync(path).isFile())
  copyUnderLock(root, from, to, { dereference: true, force: false, filter })
}

/** Leaves out the entries with the `skipped` names, and sockets, such as that of git's fsmonitor. */
export function copyKeepingLinks(root: string, from: string, to: string, skipped: readonly string[] = []): void {
  const filter = (path: string) => !skipped.includes(basename(path)) && !fs.lstatSync(path).isSocket()
  copyUnderLock(root, fs.realpathSync(from), to, { verbatimSymlinks: true, filter })
}

/** Renews the lock of the book in `root` before each file, because the whole copy can outlast it. */
function copyUnderLock(root: string, from: string, to: string, options: fs.CopySyncOptions): void {
  const filter = (source: string, target: string): boolean => {
    renewLock(root)
    return options.filter?.(source, target) ?? true
  }
  fs.cpSync(from, to, { ...options, recursive: true, filter })
}

export function isFolder(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isDirectory()
}

/** Returns the path that a folder has while it is incomplete. */
export function draftOf(folder: string): string {
  return `${folder}.draft`
}

export function removeDraft(folder: string): void {
  fs.rmSync(draftOf(folder), { recursive: true, force: true })
}

export function copyFolder(root: string, from: string, to: string): void {
  try {
    removeDraft(to)
    copyFollowingLinks(root, from, draftOf(to))
    renameWhenFree(draftOf(to), to)
  } finally {
    removeDraft(to)
  }
}

/** Needs no space, unless `to` is on another disk, or `from` is a symlink, whose target stays as it is. */
export function moveFolder(root: string, from: string, to: string): void {
  fs.mkdirSync(dirname(to), { recursive: true })
  try {
    if (!fs.lstatSync(from).isSymbolicLink()) return renameWhenFree(from, to)
  } catch (error) {
    if (Object(error).code !== 'EXDEV') throw error
  }
  copyFolder(root, from, to)
  const trash = `${from}.moved` // a kill must not leave half of the files under the folder's name
  fs.rmSync(trash, { recursive: true, force: true })
  renameWhenFree(from, trash)
  fs.rmSync(trash, { recursive: true })
}
