/** Makes the names of files and directories survive a power failure. */
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { dirname } from 'node:path'

/** Creates a directory and its missing parents. The path must be absolute. */
export async function createDirectory(directory: string): Promise<void> {
  const parent = dirname(directory)
  if (!existsSync(directory) && parent !== directory) {
    await createDirectory(parent)
    await fs.mkdir(directory, { recursive: true })
  }
  await syncDirectory(parent) // even if it existed: its creator may have been killed
}

/** A file's name is part of its directory, which needs a sync of its own. */
export async function syncDirectory(directory: string): Promise<void> {
  if (process.platform === 'win32') return // Node can't sync a directory on Windows
  const handle = await fs.open(directory, 'r')
  await handle.sync().finally(() => handle.close())
}
