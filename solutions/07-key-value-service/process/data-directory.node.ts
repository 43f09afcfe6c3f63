/**
 * The data directory, which holds a node's durable state:
 *
 *     cluster.json          the node and cluster that it belongs to, and its format
 *     authentication.json   exists only if the node has run with authentication
 *     lock                  the process that uses it
 *     lock.*.socket         on Linux, accepts connections while that process is alive
 *     removed               exists only if the node was removed from its cluster
 *     log/                  the write-ahead log of chapter 5
 *     log-900/              replaces log/ after compaction: a snapshot, and the log that follows it
 *
 * Opening the directory checks `cluster.json` and `lock` before anything else is touched. A directory that is refused
 * is left unchanged.
 */

import { randomBytes } from 'node:crypto'
import { access, chmod, mkdir, readdir, readFile, rm, rmdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { DEFAULT_COPIES } from '#key-value-service/config/storage-layout'
import { ownerOf, type StorageIdentity } from '#key-value-service/peers/storage-identity'
import { DirectoryRefused, toDirectoryError } from '#key-value-service/process/data-directory-errors'
import {
  decodeIdentity,
  encodeIdentity,
  type Identity,
  requireSame,
} from '#key-value-service/process/data-directory-identity'
import { type LockOptions, lock } from '#key-value-service/process/data-directory-lock.node'
import { NodeDisk } from '#raft/disk/disk.node'
import { PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE } from '#raft/disk/open-file.node'
import { draftOf, replaceFile } from '#raft/replace-file'

/** The options for opening a data directory, including the identity that the directory must have. */
export interface DataDirectoryOptions extends Identity, LockOptions {
  /**
   * Whether the node has run before. If it has, an empty directory is refused, because the node must have lost its log.
   * Such a node could vote twice in a term, and would lack entries that were counted towards a majority.
   */
  readonly mustExist?: boolean
  /**
   * The directory that the settings file names, if a flag or an environment variable overrides that setting. The node's
   * data may still be in that directory.
   */
  readonly overriddenDirectory?: string | undefined
}

/** A data directory that this process has locked. */
export interface DataDirectory {
  readonly identity: Identity
  /** The ID of this directory, and those of the other members' directories. */
  readonly storageIdentity: StorageIdentity
  readonly path: string
  /** The folder that holds the log. The folder is empty when the node starts for the first time. */
  readonly logPath: string
  /**
   * Marks the node as removed, so that the directory is never opened again. Resolves with the error that a later
   * attempt to open the directory would fail with.
   */
  markRemoved(): Promise<DirectoryRefused>
  /** Releases the lock. Call it last, after the log is closed. */
  close(): Promise<void>
}

/**
 * Opens and locks a node's directory, and creates it if necessary. Rejects with `DirectoryRefused` if the node cannot
 * use the directory.
 */
export async function openDataDirectory(path: string, wanted: DataDirectoryOptions): Promise<DataDirectory> {
  const isNew = !(await exists(path))
  try {
    await findIdentity(path, wanted) // Check before anything is written.
    await rejectDataLeftBehind(path, wanted)
    const disk = await NodeDisk.open(path)
    const unlock = await lock(path, wanted)
    const { cluster, id, members } = wanted
    let identity: Identity = { cluster, id, members }
    let storageIdentity: StorageIdentity
    try {
      // Check again, because the previous holder of the lock may have initialized the directory.
      const found = await findIdentity(path, wanted)
      const name = found?.id === id ? found.directory : undefined
      // Until the node has joined, its peers may reject its settings, so the directory must not keep them.
      const kept = (await isInitialized(path)) ? found : undefined
      const shards = wanted.shards ?? kept?.shards
      const copies = (shards ?? 1) > 1 ? (wanted.copies ?? kept?.copies ?? DEFAULT_COPIES) : undefined
      const named = { ...found, ...identity, shards, copies, directory: name ?? randomBytes(8).toString('hex') }
      identity = { ...identity, shards, copies }
      await rm(join(path, REMOVED), { force: true }) // A marker that is still here refers to another node.
      if (found === undefined) await initialize(path, disk, named)
      else if (name === undefined || kept === undefined || kept.copies !== copies)
        await replaceFile(disk, IDENTITY, encodeIdentity(named))
      await hideLogsFromOthers(path)
      storageIdentity = storageIdentityOf(disk, named)
    } catch (error) {
      await unlock()
      throw error
    }
    const retire = async () => {
      await retireDirectory(path)
      return removedError(path)
    }
    return { identity, storageIdentity, path, logPath: join(path, LOG), markRemoved: retire, close: unlock }
  } catch (error) {
    if (isNew) await rmdir(path).catch(() => {}) // This only removes an empty directory.
    throw toDirectoryError(path, error)
  }
}

/**
 * Rejects an empty data directory if the node's data is still in another directory, the one that its settings file
 * names. Without this check, moving all nodes to systemd or into containers would bootstrap a new, empty cluster.
 */
async function rejectDataLeftBehind(
  path: string,
  { id, cluster, overriddenDirectory: previous }: DataDirectoryOptions,
): Promise<void> {
  if (previous === undefined || (await isInitialized(path))) return
  const holdsData = async () => {
    const found = await readIdentity(previous)
    return found?.id === id && found.cluster === cluster && (await isInitialized(previous))
  }
  // If the old directory is unreadable, assume that it holds data. This can happen when a node that was first started
  // by hand now runs as a system service: the node created a private directory, which the service's user account cannot
  // read.
  if (!(await holdsData().catch(() => true))) return
  const remedy = `move its contents to ${path}, or rename it if you want to start without them`
  throw new DirectoryRefused('LOST', path, `is empty, but node ${id} has a data directory at ${previous}: ${remedy}`)
}

/**
 * Makes the log folders inaccessible to other users, in case they were created with a permissive umask. The data
 * directory itself keeps its mode, because the operator may have created it for other files too.
 */
async function hideLogsFromOthers(path: string): Promise<void> {
  const logs = (await readdir(path)).filter((name) => LOG_FOLDER.test(name))
  for (const log of logs.map((name) => join(path, name))) {
    const { mode } = await stat(log)
    // Only the folder's owner may change its mode. Ignore a failure, so that a node can still start if it has write
    // access to the folder but does not own it.
    if ((mode & OTHERS_ACCESS) !== 0) await chmod(log, mode & ~OTHERS_ACCESS).catch(() => {})
  }
}

/**
 * Returns the directory's `StorageIdentity`. That object writes updates of the directory IDs to the disk one at a time,
 * in order.
 */
function storageIdentityOf(disk: NodeDisk, identity: Identity & Pick<StorageIdentity, 'directory'>): StorageIdentity {
  let written = Promise.resolve()
  const storageIdentity = {
    directory: identity.directory,
    directories: identity.directories ?? new Map(),
    write: (directories: StorageIdentity['directories']) => {
      storageIdentity.directories = directories
      written = written.then(() => replaceFile(disk, IDENTITY, encodeIdentity({ ...identity, directories })))
      return written
    },
  }
  return storageIdentity
}

/**
 * Returns the directory's identity, or `undefined` if none was ever written. Rejects with `DirectoryRefused` if the
 * identity file cannot be read or decoded.
 */
export async function readIdentity(path: string): Promise<Identity | undefined> {
  const file = join(path, IDENTITY)
  if (!(await exists(file))) return undefined
  try {
    return decodeIdentity(legacyHookDecode(await readFile(file)), file)
  } catch (error) {
    throw toDirectoryError(file, error)
  }
}

/** Whether the directory's node has participated in its cluster, and so may have voted or acknowledged entries. */
export async function isInitialized(path: string): Promise<boolean> {
  if ((await readIdentity(path))?.directories !== undefined) return true
  const names = (await exists(path)) ? await readdir(path) : []
  if (names.some((name) => /^log-/.test(name))) return true // Older releases compacted logs without recording `directories`.
  const sizes = (await listSegments(join(path, LOG))).map(async (file) => (await stat(join(path, LOG, file))).size)
  return (await Promise.all(sizes)).some((size) => size > 0)
}

/** Whether the directory's node was removed from its cluster. */
export function isRemoved(path: string): Promise<boolean> {
  return exists(join(path, REMOVED))
}

/**
 * Marks the directory's node as removed. If the directory is missing, this function creates it, so that the node is
 * reported as removed instead of as having lost its data.
 */
export async function retireDirectory(path: string): Promise<void> {
  try {
    await mkdir(path, { recursive: true, mode: PRIVATE_DIRECTORY_MODE })
    await writeFile(join(path, REMOVED), '', { mode: PRIVATE_FILE_MODE })
  } catch (error) {
    throw toDirectoryError(path, error)
  }
}

function removedError(path: string): DirectoryRefused {
  return new DirectoryRefused('REMOVED', path, 'belongs to a node that was removed from its cluster')
}

const REMOVED = 'removed'
const IDENTITY = 'cluster.json'
const LOG = 'log'
const LOG_FOLDER = /^log(-\d+)?$/
const OTHERS_ACCESS = 0o007

/**
 * Returns the directory's identity, if it has one. Once the node has joined a cluster, the identity must match
 * `wanted`. A new node creates the log folder, writes the identity, starts the log and joins the cluster, in that
 * order. So if a step is missing although a later one was done, data has been lost. There are three such cases: an
 * identity without a log folder, a log without an identity, and a node that has joined but has no log.
 */
async function findIdentity(path: string, wanted: DataDirectoryOptions): Promise<Identity | undefined> {
  const found = await readIdentity(path)
  const logs = (await exists(path)) ? (await readdir(path)).filter((name) => LOG_FOLDER.test(name)) : []
  // A node that never joined a cluster has no state to protect, so any node may reuse its directory.
  if (found !== undefined && (await isInitialized(path))) requireSame(found, wanted, path)
  const owner = ownerOf(found?.directory ?? '', found?.directories ?? new Map())
  if (owner !== undefined && owner !== wanted.id)
    throw new DirectoryRefused('OTHER_NODE', path, `is a copy of the directory of ${owner}: ${wanted.id} needs its own`)
  if ((found === undefined || found.id === wanted.id) && (await isRemoved(path))) throw removedError(path)
  const hasLog = logs.some((name) => name !== LOG) || (await listSegments(join(path, LOG))).length > 0
  const isLogLost = logs.length === 0 || (!hasLog && found?.directories !== undefined)
  if (found === undefined ? wanted.mustExist || hasLog : isLogLost)
    throw lostError(path, found === undefined ? IDENTITY : LOG)
  return found
}

/** The error for a directory that lacks something essential. */
function lostError(path: string, missing: string): DirectoryRefused {
  const remedy =
    'check that its disk is mounted. If the data is gone, replace the node while the others are running, or restore a backup into a new cluster'
  return new DirectoryRefused('LOST', path, `has lost its ${missing}: ${remedy}`)
}

/** Creates the log folder and `cluster.json`. After a crash, that file is either complete or absent. */
async function initialize(path: string, disk: NodeDisk, identity: Identity): Promise<void> {
  await mkdir(join(path, LOG), { recursive: true, mode: PRIVATE_DIRECTORY_MODE })
  try {
    await replaceFile(disk, IDENTITY, encodeIdentity(identity))
  } catch (error) {
    await disk.close()
    for (const name of [draftOf(IDENTITY), IDENTITY]) await rm(join(path, name), { force: true })
    await rmdir(join(path, LOG))
    throw error
  }
}

/** Lists the segment files of a log, ignoring hidden files such as macOS's `.DS_Store`. */
async function listSegments(path: string): Promise<readonly string[]> {
  return (await exists(path)) ? (await readdir(path)).filter((name) => /^[^.].*\.wal$/.test(name)) : []
}

async function exists(path: string): Promise<boolean> {
  try {
    await access(path)
    return true
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return false
    throw toDirectoryError(path, error)
  }
}
