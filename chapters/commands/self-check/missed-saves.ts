/**
 * Vitest's watcher relies on file system events, which some disks don't deliver, such as `/mnt/c` in WSL or a folder that
 * a container shares with Windows. This module scans the reader's files, and reports the saves that had no event.
 */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { normalizePath } from 'vite'
import type { Vitest } from 'vitest/node'
import { POSITION } from '../minikv/progress/position.ts'
import { sourcesOf, type Target } from './targets.ts'

const SCAN_MS = 1_000

/** Makes Vitest's watcher run the checks after every save of the targets' files, until Vitest closes. */
export function scanForMissedSaves(root: string, targets: readonly Target[], vitest: Vitest): void {
  /** By path: the version that Vitest knows of, and the version at the previous scan. */
  const known = new Map<string, string>()
  const scanned = new Map<string, string>()
  const addFiles = () => {
    for (const file of [POSITION, ...targets.flatMap((target) => sourcesOf(root, target))]) {
      const path = normalizePath(join(root, file))
      if (!known.has(path)) known.set(path, versionOf(path))
    }
  }
  addFiles()
  vitest.config.reporters.push({ onTestRunStart: addFiles }) // a save may import a new module
  vitest.vite.watcher.on('all', (_event, file) => {
    const path = normalizePath(file)
    if (known.has(path)) known.set(path, versionOf(path))
  })
  const scans = setInterval(() => {
    for (const [path, knownVersion] of known) {
      const version = versionOf(path)
      // A save counts as missed only at the second scan, because its event may be on its way.
      if (version !== knownVersion && version === scanned.get(path)) {
        known.set(path, version)
        vitest.watcher.onFileChange(path)
      }
      scanned.set(path, version)
    }
  }, SCAN_MS).unref()
  vitest.onClose(() => clearInterval(scans))
}

function versionOf(path: string): string {
  try {
    const { mtimeMs, size } = statSync(path)
    return `${mtimeMs} ${size}`
  } catch {
    return 'missing'
  }
}
