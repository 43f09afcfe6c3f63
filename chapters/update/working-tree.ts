/** Applies an update to the reader's working tree, with backups and rollback. */
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { lineEndOf } from '../commands/files/text-file.ts'
import { MINE } from '../commands/minikv/folder.ts'
import { backupFor } from '../commands/reader-files/backup.ts'
import { isPristine, withoutNotice } from '../commands/reader-files/fingerprint.ts'
import type { FilePlan } from './merge-plan.ts'
import type { Repository } from './repository.ts'

/** An empty file with this suffix is kept beside each backup until an update has finished. */
const UNFINISHED = '.unfinished'

/** Repeating the update is safe after every failure of `moveTo`. */
export const RETRY = 'Remove the cause, such as a full disk, and run npm run update again to finish.'

/** A write that a full disk or a kill cuts short ends at a multiple of this. */
const BLOCK_BYTES = 512

export class WorkingTree {
  readonly #root: string
  readonly #repository: Repository

  constructor(root: string, repository: Repository) {
    this.#root = root
    this.#repository = repository
  }

  /**
   * Returns the contents of all files that differ from the commit `base`, committed or not, and of untracked files that
   * also exist in `next`. A deleted file maps to `undefined`. A file that git left half written is no edit.
   */
  edited(base: string, next: string): ReadonlyMap<string, string | undefined> {
    const known = new Set(this.#repository.filesOf('HEAD'))
    const unknown = this.#repository.filesOf(next).filter((path) => !known.has(path) && this.#isFile(path))
    const paths = new Set([...this.#repository.changed(base), ...this.#repository.changed('HEAD'), ...unknown])
    const committed = new Set(this.#repository.changed(base, 'HEAD'))
    const changing = this.#repository.changed('HEAD', next).filter((path) => paths.has(path) && !committed.has(path))
    for (const [path, text] of this.#repository.textsOf(next, changing))
      if (isTorn(this.#read(path), text)) paths.delete(path)
    return new Map([...paths].map((path) => [path, this.#read(path)?.toString()]))
  }

  /**
   * Fast-forwards the branch to `next` and writes the new contents of the reader's files. Returns the backup path of
   * each replaced file, which later updates mention until `markFinished`. If git fails, restores the reader's files. An
   * error says where their work is.
   */
  moveTo(next: string, settled: ReadonlyMap<string, FilePlan>): ReadonlyMap<string, string> {
    const backups = new Map<string, string>()
    try {
      this.#apply(next, settled, backups)
    } catch (cause) {
      const state =
        backups.size === 0
          ? "Your work is as it was, but some of the book's files may already be newer."
          : `Your edits may be missing from their files, but are saved in:\n  ${[...backups.values()].join('\n  ')}`
      throw new Error(`The update stopped: ${Object(cause).message}\n${state}\n${RETRY}`, { cause })
    }
    return backups
  }

  /** Returns the backups of interrupted updates, and deletes those that equal their file. */
  unfinishedBackups(): readonly string[] {
    const pattern = `*.mine-backup*${UNFINISHED}`
    const markers = this.#repository.run(['ls-files', '-z', '--others', '--exclude=node_modules', '--', pattern])
    const backups = markers.split('\0').flatMap((marker) => marker.slice(0, -UNFINISHED.length) || [])
    return backups.filter((backup) => {
      const [kept, present] = [backup, backup.replace(/\.mine-backup(?:-\d+)?$/, '')].map((each) => this.#read(each))
      const isNeeded = kept !== undefined && present?.equals(kept) !== true
      if (!isNeeded) this.#discard(backup)
      return isNeeded
    })
  }

  /** Keeps later updates from mentioning these backups. */
  markFinished(backups: readonly string[]): void {
    for (const backup of backups) rmSync(this.#at(backup + UNFINISHED), { force: true })
  }

  /** `backups` has, at every moment, those that hold the reader's work. */
  #apply(next: string, settled: ReadonlyMap<string, FilePlan>, backups: Map<string, string>): void {
    const before = new Map([...settled.keys()].map((path) => [path, this.#read(path)]))
    const links = this.#linksAmong([...settled.keys()])
    const index = join(this.#repository.folder, 'index')
    const indexBefore = readFileSync(index)
    const changing = this.#repository.changed('HEAD', next).filter((path) => !before.has(path))
    const absent = changing.filter((path) => !this.#isFile(path))
    try {
      this.#keep(next, settled, backups)
      this.#clear(next)
      this.#fastForward(next)
    } catch (error) {
      for (const path of absent) this.#write(path, undefined) // first, because the disk may be full
      if (!readFileSync(index).equals(indexBefore)) writeFileSync(index, indexBefore)
      this.#linkAgain(links)
      for (const [path, bytes] of before) this.#write(path, bytes)
      for (const backup of backups.values()) this.#discard(backup)
      backups.clear()
      this.#revert(changing)
      throw error
    }
    this.#linkAgain(links)
    for (const [path, { as, text }] of settled) {
      const bytes = before.get(path)
      if (text !== undefined) this.#write(path, text.replaceAll('\n', lineEndOf(bytes?.toString() ?? '')))
      else if (as !== 'book') this.#write(path, bytes)
    }
    for (const [path, backup] of backups) {
      const [kept, present] = [backup, path].map((each) => this.#read(each)?.toString('latin1'))
      if (kept === undefined || present === undefined) continue
      const hasNewNotice = settled.get(path)?.as === 'mine' && withoutNotice(kept) === withoutNotice(present)
      if (kept !== present && !hasNewNotice) continue
      this.#discard(backup) // the reader's text did not change
      backups.delete(path)
    }
  }

  /** Git can still be interrupted after it has moved the branch, as in a hook. The files must then stay the newer ones. */
  #fastForward(next: string): void {
    try {
      this.#repository.run(['merge', '--ff-only', '--quiet', next])
    } catch (error) {
      if (this.#repository.commitOf('HEAD') !== this.#repository.commitOf(next)) throw error
    }
  }

  /**
   * Backs up every file that will be replaced or that git will temporarily revert, so that a crash loses nothing. Also
   * backs up staged content that exists only in the index.
   */
  #keep(next: string, settled: ReadonlyMap<string, FilePlan>, backups: Map<string, string>): void {
    const begin = (label: string, path: string) => {
      const backup = backupFor(this.#root, path)
      backups.set(label, backup)
      writeFileSync(this.#at(backup + UNFINISHED), '')
      return this.#at(backup)
    }
    const changing = new Set(this.#repository.changed('HEAD', next))
    const newer = this.#repository.textsOf(next, [...settled.keys()])
    for (const [path, { as }] of settled) {
      const mine = this.#read(path)?.toString()
      const isReplaced = as === 'both' || as === 'book' || changing.has(path)
      if (!isReplaced || mine === undefined || mine === newer.get(path) || isPristine(mine)) continue
      copyFileSync(this.#at(path), begin(path, path))
    }
    const staged = this.#repository.unstaged().filter((path) => changing.has(path))
    const stagedTexts = this.#repository.textsOf('', staged)
    const committed = this.#repository.textsOf('HEAD', staged)
    for (const [path, text] of stagedTexts) {
      if (text === committed.get(path) || isPristine(text)) continue
      writeFileSync(begin(`${path} as it was staged`, path), text)
    }
  }

  /** Undoes what a failed merge has written to these files of the book. */
  #revert(paths: readonly string[]): void {
    try {
      const written = this.#repository.unstaged().filter((path) => paths.includes(path))
      this.#repository.run(['checkout-index', '--force', '-z', '--stdin'], { input: written.join('\0') })
    } catch {
      // The disk is still full. The next update replaces these files.
    }
  }

  #discard(backup: string): void {
    for (const path of [backup, backup + UNFINISHED]) rmSync(this.#at(path), { force: true })
  }

  /**
   * Reverts local changes that would block the fast-forward. The caller holds their contents in memory, and on disk
   * where a backup is needed.
   */
  #clear(next: string): void {
    // Git would refuse to write through a symlink, or replace it. It skips the files that are already in the index.
    const isMinikvLinked = this.#linksAmong([MINE]).size > 0
    if (isMinikvLinked) this.#repository.run(['reset', '--quiet', next, '--', MINE])
    const changing = new Set(this.#repository.changed('HEAD', next))
    const known = new Set(this.#repository.filesOf('HEAD'))
    const inTheWay = [...changing].filter(
      (path) => this.#isFile(path) && !(isMinikvLinked && path.startsWith(`${MINE}/`)),
    )
    const dirty = new Set(this.#repository.changed('HEAD'))
    const edited = inTheWay.filter((path) => known.has(path) && dirty.has(path))
    if (edited.length > 0) this.#repository.run(['checkout', '--quiet', 'HEAD', '--', ...edited])
    for (const path of inTheWay.filter((each) => !known.has(each))) {
      this.#repository.run(['rm', '--cached', '--quiet', '--force', '--ignore-unmatch', '--', path])
      rmSync(this.#at(path))
    }
  }

  /** Returns the target of each path that is a symlink. */
  #linksAmong(paths: readonly string[]): ReadonlyMap<string, string> {
    const links = paths.filter((path) => lstatSync(this.#at(path), { throwIfNoEntry: false })?.isSymbolicLink())
    return new Map(links.map((path) => [path, readlinkSync(this.#at(path))]))
  }

  /** Restores the symlinks that git replaced with regular files, and writes the new contents to their targets. */
  #linkAgain(links: ReadonlyMap<string, string>): void {
    for (const [path, target] of links) {
      const bytes = this.#read(path)
      rmSync(this.#at(path), { force: true })
      symlinkSync(target, this.#at(path)) // on Windows, the user who created the original link may create this one
      if (bytes !== undefined) this.#write(path, bytes)
    }
  }

  #at(path: string): string {
    return resolve(this.#root, path)
  }

  #isFile(path: string): boolean {
    return statSync(this.#at(path), { throwIfNoEntry: false })?.isFile() === true
  }

  #read(path: string): Buffer | undefined {
    return this.#isFile(path) ? readFileSync(this.#at(path)) : undefined
  }

  #write(path: string, content: string | Buffer | undefined): void {
    if (content === undefined) {
      if (this.#isFile(path)) rmSync(this.#at(path))
      return
    }
    if (this.#read(path)?.equals(Buffer.from(content))) return // a watcher would take the write for a save
    mkdirSync(dirname(this.#at(path)), { recursive: true })
    writeFileSync(this.#at(path), content)
  }
}

/** Whether the bytes are the first blocks of `text`, with either line ending. */
function isTorn(bytes: Buffer | undefined, text: string): boolean {
  if (bytes === undefined || bytes.length % BLOCK_BYTES !== 0) return false
  const plain = (each: Buffer) => each.toString('latin1').replaceAll('\r', '')
  return plain(Buffer.from(text)).startsWith(plain(bytes))
}
