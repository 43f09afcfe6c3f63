/** Writes backup files. */
import { randomBytes } from 'node:crypto'
import { type FileHandle, open, readdir, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { UsageError } from '#key-value-service/address'
import { isRunning } from '#key-value-service/process/data-directory-process.node'
import { type BackupSummary, partsOf, summarize } from '#operations/backup/backup-contents.node'
import { renameFile } from '#raft/disk/open-file.node'

/** A backup contains every value, so only its owner may read it. */
const PRIVATE_MODE = 0o600

/** Writes a backup to a pipe or a device, and verifies the backup along the way. */
export async function streamBackup(chunks: AsyncIterable<Uint8Array>, name: string): Promise<BackupSummary> {
  const target = await open(name, 'w').catch(failedWrite(name))
  return copyBackup(chunks, target, name).finally(() => target.close())
}

/**
 * Replaces the file at `path` with a verified backup. If that fails, the file is left unchanged. Each run has its own
 * temporary file, so two concurrent runs cannot mix their bytes.
 */
export async function replaceWithBackup(
  chunks: AsyncIterable<Uint8Array>,
  path: string,
  name: string,
): Promise<BackupSummary> {
  await removeAbandonedParts(path)
  const part = `${path}.${process.pid}-${randomBytes(4).toString('hex')}.part`
  const file = await open(part, 'wx', PRIVATE_MODE).catch(failedWrite(name))
  try {
    await file.chmod(PRIVATE_MODE).catch(() => {}) // restores what the umask took from the owner; FAT has no modes
    const summary = await copyBackup(chunks, file, name)
    await file.sync().catch(failedWrite(name))
    await file.close()
    await renameFile(part, path).catch(failedWrite(name))
    await syncDirectory(dirname(path))
    return summary
  } catch (error) {
    await file.close()
    await rm(part, { force: true })
    throw error
  }
}

function copyBackup(chunks: AsyncIterable<Uint8Array>, target: FileHandle, name: string): Promise<BackupSummary> {
  async function* written(): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of chunks) {
      await target.writeFile(chunk).catch(failedWrite(name))
      yield chunk
    }
  }
  return summarize(partsOf(written(), `the backup received for ${name}`))
}

/** Deletes the temporary files of earlier runs that were killed. */
async function removeAbandonedParts(path: string): Promise<void> {
  const prefix = `${basename(path)}.`
  for (const name of await readdir(dirname(path)).catch(() => [])) {
    const [, pid] = (name.startsWith(prefix) && /^(\d+)-[0-9a-f]{8}\.part$/.exec(name.slice(prefix.length))) || []
    if (pid !== undefined && !isRunning(Number(pid))) await rm(join(dirname(path), name)).catch(() => {})
  }
}

/** Makes a rename durable where the platform can. Windows and some network file systems cannot sync a directory. */
async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r').catch(() => undefined)
  await directory?.sync().catch(() => {})
  await directory?.close()
}

function failedWrite(name: string): (error: Error) => never {
  return (error) => {
    throw new UsageError(`${name} can't be written: ${error.message}`)
  }
}
