/**
 * An append-only file on the local disk, optimized for frequent syncs.
 *
 * Appends are written synchronously, because they only copy data to the page cache. The sync is the slow part. Syncing
 * a file that has grown takes two disk writes: the data and the new length. To avoid the second write, the file can be
 * extended with zeros in advance, by enough for a few hundred syncs at a time. Later appends overwrite the zeros and
 * leave the file's length unchanged:
 *
 *     [ record ][ record ][ 0 0 0 0 0 0 0 0 0 ]
 *                         length              end
 *
 * A killed process leaves the zeros in place. `readRecords` still finds the end of the records.
 */
import { constants, ftruncateSync, writeSync } from 'node:fs'
import type { FileHandle } from 'node:fs/promises'
import type { FsyncStrategy } from '#raft/disk/fsync.node'
import { openFile, truncateFile } from '#raft/disk/open-file.node'

/**
 * How many zero bytes are preallocated at a time. A larger amount would slow down the sync that writes the zeros by
 * more than it would speed up the later syncs.
 */
const AHEAD_BYTES = 256 * 1_024
const ZEROS = new Uint8Array(AHEAD_BYTES)

/** The buffer size for rewriting a file. */
const CHUNK_BYTES = 1_024 * 1_024

/** How a file is written and synced. */
export interface GrowingFileOptions {
  /**
   * Whether to preallocate space with zeros. Code that reads the file after a crash must then expect trailing zeros.
   */
  readonly preallocate: boolean
  readonly syncing: FsyncStrategy
}

export class AppendFile {
  /** The logical length: the number of bytes appended. */
  length = 0
  readonly #options: GrowingFileOptions
  #path: string
  #handle: FileHandle | undefined
  /** The physical length, including preallocated zeros. */
  #end = 0
  /** The number of bytes known to be durable, or `undefined` if not yet known. */
  #synced: number | undefined
  #failure: unknown

  private constructor(path: string, options: GrowingFileOptions, handle: FileHandle) {
    this.#path = path
    this.#options = options
    this.#handle = handle
  }

  /** Creates a file. Rejects if it already exists. */
  static async create(path: string, options: GrowingFileOptions): Promise<AppendFile> {
    const file = new AppendFile(path, options, await openFile(path, 'wx'))
    file.#synced = 0
    return file
  }

  /** Opens a file. Rejects if it does not exist. */
  static async open(path: string, options: GrowingFileOptions): Promise<AppendFile> {
    const handle = await openFile(path, constants.O_WRONLY)
    const file = new AppendFile(path, options, handle)
    file.#setLength((await handle.stat()).size)
    return file
  }

  async append(bytes: Uint8Array): Promise<void> {
    const { fd } = this.#handle ?? (await this.#reopen())
    if (this.#failure !== undefined) throw this.#failure
    try {
      writeAll(fd, bytes, this.length)
      this.length += bytes.length
      if (this.length > this.#end) this.#preallocate(fd)
    } catch (error) {
      await this.#fail(error)
    }
  }

  /**
   * Resolves once the appended data is durable. After one sync has failed, every later sync fails too. See the module
   * `disk` for the reason.
   */
  async sync(): Promise<void> {
    const handle = this.#handle ?? (await this.#reopen())
    if (this.#failure !== undefined) throw this.#failure
    try {
      if (this.#synced === undefined) await this.#rewrite()
      const { length } = this // more may be appended while the disk is busy
      await this.#options.syncing.sync(handle, length - (this.#synced ?? 0))
      this.#synced = length
    } catch (error) {
      await this.#fail(error)
    }
  }

  /** Truncates the file to `length` bytes. */
  async shorten(length: number): Promise<void> {
    await truncateFile(this.#path, length)
    this.#setLength(length)
    this.#synced &&= Math.min(length, this.#synced)
  }

  /** Records the file's new path after a rename. The file must be closed. */
  rename(path: string): void {
    this.#path = path
  }

  /** Removes the preallocated zeros and closes the file. A later write reopens it. */
  async close(): Promise<void> {
    const handle = this.#handle
    this.#handle = undefined
    try {
      if (handle === undefined || this.#end === this.length || this.#failure !== undefined) return
      await truncateFile(this.#path, this.length)
      this.#end = this.length
      await handle.datasync() // the log's next segment relies on this
    } finally {
      await handle?.close()
    }
  }

  /** Closes a file that is about to be deleted, without trimming it. */
  async abandon(): Promise<void> {
    await this.#handle?.close()
    this.#handle = undefined
  }

  async #reopen(): Promise<FileHandle> {
    const handle = await openFile(this.#path, constants.O_WRONLY)
    this.#handle = handle
    return handle
  }

  #setLength(length: number): void {
    this.length = length
    this.#end = length
  }

  /**
   * Extends the file with zeros, if preallocation is enabled. A failure to write the zeros is ignored, because a disk
   * with no space for them may still have space for the next append.
   */
  #preallocate(fd: number): void {
    this.#end = this.length
    if (!this.#options.preallocate) return
    const end = this.length - (this.length % AHEAD_BYTES) + AHEAD_BYTES
    try {
      writeAll(fd, ZEROS.subarray(0, end - this.length), this.length)
      this.#end = end
    } catch {
      ftruncateSync(fd, this.length)
    }
  }

  /**
   * Truncates the file to the length that is known to be durable, and then throws `error`. The truncation keeps the
   * next process from trusting data that might never reach the disk.
   */
  async #fail(error: unknown): Promise<never> {
    this.#failure = error
    const synced = this.#synced
    if (synced !== undefined)
      await truncateFile(this.#path, synced).then(
        () => this.#setLength(synced),
        () => {},
      )
    throw error
  }

  /**
   * Rewrites the file in place, so that the next sync writes all of it. An earlier process may have had a failed sync
   * on this file. The kernel marks the pages of a failed sync as clean, so without the rewrite the next sync would skip
   * them.
   */
  async #rewrite(): Promise<void> {
    const file = await openFile(this.#path, 'r+')
    try {
      const chunk = new Uint8Array(Math.min(CHUNK_BYTES, this.length))
      for (let at = 0; at < this.length;) {
        const { bytesRead } = await file.read(chunk, 0, Math.min(chunk.length, this.length - at), at)
        if (bytesRead === 0) break
        at += (await file.write(chunk, 0, bytesRead, at)).bytesWritten
      }
    } finally {
      await file.close()
    }
  }
}

/**
 * Writes all bytes. On a full disk, a write may store only some of the bytes and still succeed. This function then
 * tries to write the rest, and that second write throws.
 */
function writeAll(file: number, bytes: Uint8Array, at: number): void {
  for (let written = 0; written < bytes.length;) {
    written += writeSync(file, bytes, written, bytes.length - written, at + written)
  }
}
