/**
 * An exclusive lock on a directory, among the processes of one machine. The lock is released when its holder exits,
 * even in a crash.
 *
 * Node has no `flock`, so the lock is a dangling symbolic link whose target names the holder, as in Emacs and
 * Mercurial. A link and its target are created atomically, unlike a file and its contents.
 *
 * A killed process leaves a stale link behind. Another process may replace the stale link. But if a third process has
 * already replaced it, the new link must stay. So a process that finds the link of a dead process P first locks that
 * link, by creating `lock.P` in the same way. Only the holder of `lock.P` may replace the stale link, and it does so by
 * renaming `lock.P` over it.
 *
 * A process in another container cannot look up the holder's pid, so on Linux the holder also listens on a socket: see
 * `lock-socket`. Windows uses another mechanism: see `windows-lock`.
 */
import { readlink, rename, symlink, unlink } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import { deleteStaleSockets, isListening, listenAsHolder } from '#key-value-service/process/lock-socket.node'
import { holderOnWindows, lockOnWindows } from '#key-value-service/process/windows-lock.node'

/** How many attempts to make when other processes change the lock during an attempt. */
const ATTEMPTS_MAX = 100

/** How to lock a directory. */
export interface LockOptions {
  /** Whether the directory is inside one that this process has locked, as a shard's is. It then needs no socket. */
  readonly isNested?: boolean
  /** Receives a log line if the lock was acquired without its socket. */
  onWarning?(text: string): void
}

/**
 * Acquires the lock, and returns a function that releases it. Rejects with `DirectoryRefused` if a live process holds
 * the lock.
 */
export async function lock(directory: string, { isNested, onWarning }: LockOptions = {}): Promise<() => Promise<void>> {
  if (process.platform === 'win32') return lockOnWindows(directory)
  const own = await processIdentity(process.pid)
  if (own === undefined) throw new Error(`cannot determine the start time of this process (pid ${process.pid})`)
  const path = join(directory, 'lock')
  let warning: string | undefined
  const onFailure = (code: string | undefined) => {
    warning = `cannot create a socket in ${directory} (${code}), so its lock works only within one container`
  }
  // The socket must exist for as long as a link names its holder.
  const stopListening = isNested ? () => {} : await listenAsHolder(directory, own, onFailure)
  try {
    await acquire(path, own, directory)
    await deleteStaleSockets(directory, own)
  } catch (error) {
    stopListening()
    throw error
  }
  if (warning !== undefined) onWarning?.(warning)
  return async () => {
    if ((await holderOf(path)) === own) await unlink(path)
    stopListening()
  }
}

/** Returns the pid of the last holder, which may have exited since, or `undefined` if the lock was released. */
export async function pidOfHolder(directory: string): Promise<number | undefined> {
  if (process.platform === 'win32') return holderOnWindows(directory)
  const holder = await holderOf(join(directory, 'lock'))
  return holder === undefined ? undefined : Number.parseInt(holder, 10)
}

async function acquire(path: string, own: string, directory: string): Promise<void> {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    if (await isCreated(path, own)) return
    const holder = await holderOf(path)
    if (holder === undefined) continue // The lock was released in the meantime.
    const pid = Number.parseInt(holder, 10)
    if ((await processIdentity(pid)) === holder) throw inUse(directory, `is used by process ${pid}`)
    if (await isListening(directory, holder)) throw inUse(directory, `is used by process ${pid} of another container`)
    const takeover = `${path}.${basename(holder)}` // Some programs make the target absolute when they copy a link.
    await acquire(takeover, own, directory)
    if ((await holderOf(path)) === holder) return rename(takeover, path)
    await unlink(takeover) // Another process has already replaced the stale link.
  }
  throw inUse(
    directory,
    `was locked and unlocked ${ATTEMPTS_MAX} times by other processes while this one tried to lock it`,
  )
}

function inUse(directory: string, reason: string): DirectoryRefused {
  return new DirectoryRefused('IN_USE', directory, reason)
}

/** Creates the link, and returns `false` if it already exists. This is never called on Windows. */
async function isCreated(path: string, own: string): Promise<boolean> {
  try {
    await symlink(own, path)
    return true
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false
    throw error
  }
}

async function holderOf(path: string): Promise<string | undefined> {
  try {
    return await readlink(path)
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined
    if (codeOf(error) !== 'EINVAL') throw error
    throw new DirectoryRefused(
      'DAMAGED',
      path,
      'is a file, and a lock is a symbolic link: delete it if no process uses the directory',
    )
  }
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined
}
