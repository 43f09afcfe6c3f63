/**
 * Tells `npm start` that a terminal's watcher checks every save, so that no save is checked twice. The heartbeat also
 * ends when the watcher is killed or suspended, and the site then takes over.
 */
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Only the time of its last change matters. */
const FILE = '.data/minikv-watcher'
const INTERVAL_MS = 500
const TIMEOUT_MS = 2_500

/** Beats whenever the watcher follows the reader's checkpoint, until the signal aborts. */
export function startHeartbeat(root: string, signal: AbortSignal, isFollowing: () => boolean): void {
  const timer = setInterval(() => {
    if (signal.aborted) return clearInterval(timer)
    if (!isFollowing()) return
    try {
      mkdirSync(dirname(join(root, FILE)), { recursive: true })
      writeFileSync(join(root, FILE), String(process.pid))
    } catch {
      // Without a heartbeat, the site runs the checks too.
    }
  }, INTERVAL_MS).unref()
}

/** Whether a terminal's watcher will check the next save. */
export function hasHeartbeat(root: string): boolean {
  try {
    return Math.abs(Date.now() - statSync(join(root, FILE)).mtimeMs) < TIMEOUT_MS
  } catch {
    return false
  }
}
