/** Lets a test look into a backup. */
import { Readable } from 'node:stream'
import { Store } from '#key-value-service/store'
import { readBackupChunks } from '#key-value-service/store/backup'
import { restore } from '#key-value-service/store/snapshot'

/** Loads a backup file into a store. Rejects if the file is damaged. */
export async function readBackup(file: Uint8Array): Promise<Store> {
  const store = new Store()
  await restore(store, readBackupChunks(Readable.from([file])))
  return store
}
