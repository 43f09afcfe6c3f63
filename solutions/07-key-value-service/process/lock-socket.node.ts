/**
 * How the holder of a directory's lock proves that it is alive to a process that cannot see its pid, as in another
 * container. The holder listens on a Unix socket in the directory. The kernel accepts connections even while the holder
 * is paused, and refuses them once the holder has exited.
 *
 * A socket's path is limited to 107 bytes, and Node silently truncates a longer one. So the path leads through an open
 * descriptor of the directory, in `/proc/self/fd`, which only Linux has.
 */
import { once } from 'node:events'
import { closeSync, openSync, unlinkSync } from 'node:fs'
import { chmod, readdir, rm } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'

const SOCKET_NAME = /^lock\.([\w-]{1,64})\.socket$/

/**
 * Connecting requires write permission, and the next holder may be another user than this one. The socket carries no
 * data, and the directory's mode decides who can reach it.
 */
const SOCKET_MODE = 0o666

/** How long an exit waits for a moment at which no file operation is pending. It counts toward the limit of a stop. */
export const EXIT_DELAY_MS_MAX = 800

/**
 * Listens on the socket of `holder`, which is this process, and returns a function that deletes the socket. Does
 * nothing on other systems than Linux, and only calls `onFailure` if the file system cannot create the socket. Rejects
 * with `DirectoryRefused` if the socket exists.
 */
export async function listenAsHolder(
  directory: string,
  holder: string,
  onFailure: (code: string | undefined) => void,
): Promise<() => void> {
  if (process.platform !== 'linux') return () => {}
  const descriptor = openSync(directory, 'r')
  const path = socketPath(descriptor, holder)
  const server = createServer((socket) => socket.destroy()).unref()
  try {
    await once(server.listen({ path, exclusive: true }), 'listening')
  } catch (error) {
    closeSync(descriptor)
    const { code } = error as NodeJS.ErrnoException // `listen` only emits system errors.
    if (code === 'EADDRINUSE') throw new DirectoryRefused('IN_USE', directory, `is used by process ${process.pid}`)
    onFailure(code)
    return () => {}
  }
  server.on('error', () => {}) // The caller has connected even if this process fails to accept the connection.
  const onExit = () => deleteAtExit(path)
  process.on('exit', onExit)
  await chmod(path, SOCKET_MODE).catch(() => {}) // Some file systems have no modes.
  let isOpen = true
  return () => {
    if (!isOpen) return
    isOpen = false
    process.off('exit', onExit)
    server.close() // This deletes the socket by its path, so the descriptor must still be open.
    closeSync(descriptor)
  }
}

/** Whether `holder` listens on its socket. Rejects with `DirectoryRefused` if the socket cannot be checked. */
export async function isListening(directory: string, holder: string): Promise<boolean> {
  if (!(await holdersWithSockets(directory)).includes(holder)) return false
  const descriptor = openSync(directory, 'r')
  const socket = connect(socketPath(descriptor, holder))
  try {
    await once(socket, 'connect')
    return true
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException // `connect` only emits system errors.
    if (code === 'EAGAIN') return true // The holder is paused, and its queue of connections is full.
    if (code === 'ECONNREFUSED' || code === 'ENOENT' || code === 'ECONNRESET') return false
    const remedy = 'delete it if no process uses the directory'
    throw new DirectoryRefused('IN_USE', join(directory, nameOf(holder)), `can't be checked (${code}): ${remedy}`)
  } finally {
    socket.destroy()
    closeSync(descriptor)
  }
}

/** Deletes the sockets that killed processes have left behind, except for those that it cannot check or delete. */
export async function deleteStaleSockets(directory: string, own: string): Promise<void> {
  for (const holder of await holdersWithSockets(directory)) {
    if (holder === own || (await isListening(directory, holder).catch(() => true))) continue
    await rm(join(directory, nameOf(holder))).catch(() => {})
  }
}

/**
 * Calls `exit` as soon as no file operation is pending, so that the exiting process can delete its socket. If the disk
 * stays busy for `EXIT_DELAY_MS_MAX`, calls it anyway, and the socket remains.
 */
export function afterFileOperations(exit: () => void): void {
  const deadlineMs = performance.now() + EXIT_DELAY_MS_MAX
  const check = () => {
    if (hasPendingFileOperation() && performance.now() < deadlineMs) setTimeout(check, 1)
    else exit()
  }
  check()
}

/**
 * Some programs cannot copy a directory that contains a socket, so an exiting process deletes its socket. It keeps the
 * socket while a file operation is pending, because the lock must outlast the last write.
 */
function deleteAtExit(path: string): void {
  if (hasPendingFileOperation()) return
  try {
    unlinkSync(path)
  } catch {
    // The next holder deletes the socket, if it still exists.
  }
}

function hasPendingFileOperation(): boolean {
  return process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq'))
}

async function holdersWithSockets(directory: string): Promise<readonly string[]> {
  if (process.platform !== 'linux') return []
  return (await readdir(directory)).flatMap((name) => SOCKET_NAME.exec(name)?.[1] ?? [])
}

function socketPath(directoryDescriptor: number, holder: string): string {
  return `/proc/self/fd/${directoryDescriptor}/${nameOf(holder)}`
}

function nameOf(holder: string): string {
  return `lock.${holder}.socket`
}
