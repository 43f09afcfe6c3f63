/**
 * `authentication.json`, which exists in the data directory of a node that has run with authentication. It is a file of its
 * own, because an older release drops unknown fields when it rewrites `cluster.json`.
 */
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  AUTHENTICATION_RECORD,
  type AuthenticationMode,
  type AuthenticationRecord,
  enforceAuthentication,
} from '#key-value-service/process/authentication-record'
import { isInitialized } from '#key-value-service/process/data-directory.node'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import { NodeDisk } from '#raft/disk/disk.node'
import { replaceFile } from '#raft/replace-file'

const FILE = 'authentication.json'

/** Applies `enforceAuthentication` to a locked data directory. Rejects with `DirectoryRefused`. */
export async function enforceAuthenticationIn(path: string, mode: AuthenticationMode): Promise<void> {
  const record: AuthenticationRecord = {
    exists: async () => (await readdir(path)).includes(FILE),
    async write() {
      const disk = await NodeDisk.open(path)
      await replaceFile(disk, FILE, AUTHENTICATION_RECORD).finally(() => disk.close())
    },
    remove: () => rm(join(path, FILE)),
    refusal: (reason) => new DirectoryRefused('NEEDS_AUTHENTICATION', path, reason),
  }
  // A directory that never joined a cluster has no data to protect. The handshake decides whether its node may join.
  await enforceAuthentication(record, mode === 'omitted' && !(await isInitialized(path)) ? 'disabled' : mode)
}
