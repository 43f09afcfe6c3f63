/** Lets one process at a time change the reader's program, or another file: a command, a watcher or the site's server. */
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const LOCK = '.data/minikv.lock'
const RETRY_MS = 20
/** A holder only writes a few files. After this long it has died, even if another process has its ID by now. */
const HELD_MS_MAX = 30_000

/** Waits for the lock, and holds it while `change` runs. `change` must be synchronous, and must not take it again. */
export function withLock<T>(root: string, change: () => T): T {
  const path = join(root, LOCK)
  mkdirSync(dirname(path), { recursive: true })
  return withLockFile(path, change, (cause) => {
    throw new Error(`${LOCK} can't be written (${Object(cause).message}), so no file was changed.`, { cause })
  })
}

/** Like `withLock`, for the lock at `path`. If that file can't be created, `otherwise` runs in place of `change`. */
export function withLockFile<T>(path: string, change: () => T, otherwise: (cause: unknown) => T): T {
  try {
    while (!tryLock(path)) {
      if (isAbandoned(path)) rmSync(path, { force: true })
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS)
    }
  } catch (cause) {
    return otherwise(cause)
  }
  try {
    return change()
  } finally {
    rmSync(path, { force: true })
  }
}

function tryLock(path: string): boolean {
  try {
    writeFileSync(path, String(process.pid), { flag: 'wx' })
    return true
  } catch (cause) {
    const { code, syscall } = Object(cause)
    if (code === 'EEXIST') return false
    if (syscall === 'write') rmSync(path, { force: true }) // a full disk still allows an empty file
    throw cause
  }
}

function isAbandoned(path: string): boolean {
  let pid = 0
  try {
    if (Math.abs(Date.now() - statSync(path).mtimeMs) > HELD_MS_MAX) return true
    pid = holderOf(path)
    return pid > 0 && !process.kill(pid, 0) // signal 0 only tests whether the process exists
  } catch (error) {
    // The holder may have released the lock before it exited, and another process may have it by now.
    return Object(error).code === 'ESRCH' && holderOf(path) === pid
  }
}

function holderOf(path: string): number {
  try {
    return Number(readFileSync(path, 'utf8'))
  } catch {
    return 0 // it has just been released
  }
}
