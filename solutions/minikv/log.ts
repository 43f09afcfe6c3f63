/** A write-ahead log: a file of records that grows only at its end. */
import { type FileHandle, mkdir, open, readdir, readFile, truncate } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { decodeRecords, encodeRecord } from './record.ts'

/** `open` reads the whole file into memory, so the log must not grow without limit. */
const LOG_BYTES_MAX = 1024 ** 3

/** One task uses a log, and awaits each call before it makes the next. */
export class Log<T> {
  readonly #file: FileHandle
  readonly #path: string
  #syncedBytes: number

  /** Opens or creates `NAME.wal`, and returns its records. Throws, and changes nothing, if the file is damaged. */
  static async open<T>(directory: string, name: string): Promise<{ log: Log<T>; records: T[] }> {
    await createDirectory(resolve(directory))
    const other = (await readdir(directory)).find((file) => file.endsWith('.wal') && file !== `${name}.wal`)
    if (other !== undefined) throw new Error(`${directory} holds another kind of log, ${other}; use a different --dir`)
    const path = join(directory, `${name}.wal`)
    const file = await open(path, 'a')
    const { records, length } = recover<T>(await readFile(path), path)
    await truncate(path, length)
    // A killed process may have written these records, or created the file, without syncing.
    await file.datasync()
    await syncDirectory(directory)
    return { log: new Log(file, path, length), records }
  }

  constructor(file: FileHandle, path: string, syncedBytes: number) {
    this.#file = file
    this.#path = path
    this.#syncedBytes = syncedBytes
  }

  /** Resolves once the records are on disk. After a failure, the caller must close the log. */
  async append(records: T[]): Promise<void> {
    if (records.length === 0) return
    const bytes = Buffer.concat(records.map(encodeRecord))
    if (this.#syncedBytes + bytes.length > LOG_BYTES_MAX) throw new Error(`the log is full at ${LOG_BYTES_MAX} bytes`)
    await this.#file.appendFile(bytes)
    await this.#file.datasync()
    this.#syncedBytes += bytes.length
  }

  /** Discards what a failed append left behind: it may be readable now, and yet never reach the disk. */
  async close(): Promise<void> {
    await this.#file.close()
    await truncate(this.#path, this.#syncedBytes)
  }
}

function recover<T>(bytes: Buffer, path: string): { records: T[]; length: number } {
  // A torn write can leave zeros where its data should be. JSON never ends with a zero byte.
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1
  try {
    return decodeRecords<T>(bytes.subarray(0, end))
  } catch (cause) {
    throw new Error(`cannot read ${path}, which is left unchanged`, { cause })
  }
}

/** Creates a directory and its missing parents, so that they survive a power failure. */
async function createDirectory(directory: string): Promise<void> {
  const firstCreated = await mkdir(directory, { recursive: true })
  if (firstCreated === undefined) return
  for (let created = directory; created.startsWith(firstCreated); created = dirname(created)) {
    await syncDirectory(dirname(created))
  }
}

/** A file's name is part of its directory, which needs a sync of its own. */
async function syncDirectory(directory: string): Promise<void> {
  if (process.platform === 'win32') return // Node can't sync a directory on Windows
  const handle = await open(directory, 'r')
  await handle.sync()
  await handle.close()
}
