/**
 * Reads and writes one of the reader's files for a page. Other editors may have the file open, so a write names the
 * version that it replaces. Writes are atomic where possible, and preserve line endings, the byte-order mark and
 * permissions.
 */
import { createHash } from 'node:crypto'
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, sep } from 'node:path'
import { encodingError, invalidUtf8Warning } from '#serialization/bytes/source-encoding'
import { matchFileFormat, withLineFeeds } from '../../chapters/commands/files/text-file.ts'
import { backupFor } from '../../chapters/commands/reader-files/backup.ts'
import {
  type PendingVersions,
  VERSIONS_FOLDER,
  VersionFolder,
} from '../../chapters/commands/reader-files/version-folder.ts'
import type { EarlierVersion } from '../../chapters/commands/reader-files/version-history.ts'
import { type FileState, TEXT_BYTES_MAX } from './file-address.ts'

/** A file operation was rejected. The message tells the reader why, and what to do. */
export class FileRefused extends Error {
  override readonly name = 'FileRefused'
}

/** Writes bytes to a path, or throws the system's error. */
export type WriteBytes = (path: string, bytes: string) => void

const MISSING = 'none'

export class ReaderFile {
  readonly #root: string
  readonly #file: string
  readonly #write: WriteBytes

  /** `file` is an exercise file's path, relative to `root`. */
  constructor(root: string, file: string, write: WriteBytes = writeAtomically) {
    this.#root = root
    this.#file = file
    this.#write = write
  }

  /** Returns the file's current state. */
  read(): FileState {
    const bytes = this.#bytes()
    if (bytes === undefined) return { version: MISSING, problem: `${this.#file} is missing` }
    const version = createHash('sha256').update(bytes).digest('hex').slice(0, 16)
    const problem = this.#problemOf(bytes)
    return problem === undefined ? { version, text: withLineFeeds(bytes.toString('utf8')) } : { version, problem }
  }

  /** Replaces the version `seen`. Returns the stored state, which has a different text if `seen` was out of date. */
  replace(seen: string, text: string): FileState {
    const found = this.read()
    if (found.version !== seen || (found.text === undefined && found.version !== MISSING)) return found
    const before = this.#bytes()?.toString('utf8') ?? ''
    let versions: PendingVersions | undefined
    let warning = warningOf(() => {
      versions = new VersionFolder(this.#root, this.#file).record([found.text ?? '', text])
    })
    try {
      this.#save(this.#path(), matchFileFormat(before, text))
    } catch (error) {
      // After a failed write in place, the new versions may have the only copy of the old text.
      if (this.read().version === seen) warningOf(() => versions?.rollBack())
      throw error
    }
    warning ??= warningOf(() => versions?.commit())
    return { ...this.read(), ...(warning !== undefined && { warning }) }
  }

  /** Returns the versions, and the backups that `keep`, `npm run reset` and `npm run update` have made. */
  earlier(): readonly EarlierVersion[] {
    const folder = dirname(this.#path())
    const backups = readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.startsWith(`${basename(this.#file)}.mine-backup`))
      .flatMap(({ name }) => {
        const path = join(folder, name)
        const bytes = readFileSync(path)
        if (this.#problemOf(bytes) !== undefined) return [] // the editor could not show it
        return [{ text: withLineFeeds(bytes.toString('utf8')), keptMs: statSync(path).mtimeMs }]
      })
    return [...backups, ...new VersionFolder(this.#root, this.#file).list()]
  }

  /** Stores a text in a backup next to the file, as `npm run reset` does, and returns the backup's name. */
  keep(text: string): string {
    const name = backupFor(this.#root, this.#file)
    this.#save(join(dirname(this.#path()), name.slice(name.lastIndexOf('/') + 1)), text)
    return name
  }

  #save(path: string, bytes: string): void {
    try {
      this.#write(path, bytes)
    } catch (error) {
      throw writeRefusal(this.#file, error)
    }
  }

  #bytes(): Buffer | undefined {
    const path = this.#path()
    return existsSync(path) ? readFileSync(path) : undefined
  }

  #problemOf(bytes: Buffer): string | undefined {
    if (bytes.length > TEXT_BYTES_MAX) {
      const size = (bytes.length / 1_024 / 1_024).toFixed(1)
      return `${this.#file} is ${size} MB, but the page can only edit files up to 1 MB. Use another editor`
    }
    return encodingError(this.#file, bytes) ?? invalidUtf8Warning(this.#file, bytes)
  }

  /** Returns the file's real path. Throws if a link points outside the book's folder. */
  #path(): string {
    const path = join(this.#root, this.#file)
    const folder = existsSync(dirname(path)) ? realpathSync(dirname(path)) : undefined
    if (folder === undefined) throw new FileRefused(`the folder of ${this.#file} is missing`)
    const real = existsSync(path) ? realpathSync(path) : join(folder, path.slice(dirname(path).length))
    const root = realpathSync(this.#root)
    const isDangling = !existsSync(path) && lstatSync(path, { throwIfNoEntry: false }) !== undefined
    if (!isDangling && real.startsWith(root + sep) && folder.startsWith(root + sep)) return real
    throw new FileRefused(
      `${this.#file} links outside the book’s folder, so the page cannot edit it. Use another editor`,
    )
  }
}

/** Explains a system error to the reader who was saving `file`. */
export function writeRefusal(file: string, error: unknown): FileRefused {
  return new FileRefused(`${file} can’t be written: ${describeErrorCode(errorCodeOf(error))}`)
}

/** Returns a warning on failure: a history that can't be written must not stop the reader from saving. */
function warningOf(changeHistory: () => void): string | undefined {
  try {
    changeHistory()
    return undefined
  } catch (error) {
    return `Saved, but earlier versions can’t be written to ${VERSIONS_FOLDER}: ${describeErrorCode(errorCodeOf(error))}`
  }
}

/** After these errors, an in-place write may still succeed. A full disk is not among them: it would lose the text. */
const inPlaceAfter = new Set(['EACCES', 'EBUSY', 'EPERM', 'EXDEV'])

/**
 * Writes a temporary file and renames it, so that no process reads a partial text. Falls back to writing in place if
 * that fails, as in a folder that does not allow new files, or while another program has the file open on Windows. A
 * file with several hard links is also written in place, because a rename would detach it from them.
 */
export function writeAtomically(path: string, bytes: string): void {
  const before = statSync(path, { throwIfNoEntry: false })
  if (before !== undefined) accessSync(path, constants.W_OK) // a rename would replace a file that is read-only
  const temporary = `${path}.mine-backup-unsaved` // .gitignore matches this name
  try {
    if (before !== undefined && before.nlink > 1)
      throw Object.assign(new Error('the file has several hard links'), { code: 'EXDEV' })
    writeFileSync(temporary, bytes, { mode: before?.mode ?? 0o666 })
    if (before !== undefined) chmodSync(temporary, before.mode) // the umask has cleared some bits
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    if (!inPlaceAfter.has(errorCodeOf(error))) throw error
    writeFileSync(path, bytes)
  }
}

function errorCodeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error)
}

const errorDescriptions: Readonly<Record<string, string>> = {
  EACCES: 'it is read-only',
  EPERM: 'it is read-only',
  EROFS: 'its disk is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'your disk quota is exceeded',
}

function describeErrorCode(reason: string): string {
  return errorDescriptions[reason] === undefined ? reason : `${errorDescriptions[reason]} (${reason})`
}
