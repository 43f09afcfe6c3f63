/** The file that a restore reads several times: first to verify it, and then to write its keys. */
import { createHash } from 'node:crypto'
import { type FileHandle, open } from 'node:fs/promises'
import { UsageError } from '#key-value-service/address'
import { errorMessage } from '#message-passing/error-message'

const READ_BYTES = 256 * 1_024

export class RestoreSource {
  readonly path: string
  /** The file's SHA-256, once it has been read to the end. */
  hash = ''
  /** Stays open, so that a new backup can replace the file during the restore. */
  readonly #file: FileHandle
  /** The contents of a pipe or a device, which can be read only once. */
  readonly #kept: Uint8Array[] | undefined

  private constructor(path: string, file: FileHandle, isRegular: boolean) {
    this.path = path
    this.#file = file
    this.#kept = isRegular ? undefined : []
  }

  static async open(path: string): Promise<RestoreSource> {
    const file = await open(path).catch((error: unknown) => {
      throw new UsageError(`${path} can't be read: ${errorMessage(error)}`)
    })
    return new RestoreSource(path, file, (await file.stat()).isFile())
  }

  /** Yields the file from its start. Throws a `UsageError` at the end if it differs from the first reading. */
  async *read(): AsyncGenerator<Uint8Array, void> {
    if (this.#kept !== undefined && this.hash !== '') return yield* this.#kept
    const [hash, buffer] = [createHash('sha256'), new Uint8Array(READ_BYTES)]
    for (let offset = 0; ;) {
      const { bytesRead } = await this.#file.read(buffer, 0, READ_BYTES, this.#kept === undefined ? offset : null)
      if (bytesRead === 0) break
      const bytes = buffer.slice(0, bytesRead)
      offset += bytesRead
      hash.update(bytes)
      this.#kept?.push(bytes)
      yield bytes
    }
    const digest = hash.digest('hex')
    this.hash ||= digest
    if (digest !== this.hash) throw new UsageError(`${this.path} was modified after it had been verified`)
  }

  close(): Promise<void> {
    return this.#file.close()
  }
}
