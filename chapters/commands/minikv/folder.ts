/** Reads and writes the folder of a minikv program. */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Snapshot } from '#minikv-checks/report'
import { readText } from '../files/text-file.ts'
import { fingerprint } from '../reader-files/fingerprint.ts'
import { FOLDER_CONFIG } from '../self-check/folder-config.ts'

/** The reader's program, relative to the root. */
export const MINE = 'chapters/minikv'
/** Our finished program, relative to the root. */
export const OURS = 'solutions/minikv'

/** The texts of a program's files, by their paths in its folder. */
export type Files = ReadonlyMap<string, string>

const SOURCE_FILE = /\.(?:[cm]?[jt]s|json)$/
const TEST_ENTRY = /\.(?:test|spec)\.[cm]?[jt]sx?$|^__snapshots__$/
/** Stops the search in a cycle of symlinks. */
const DEPTH_MAX = 8

/**
 * Whether an entry of the folder can be part of the program. Hidden entries, such as `.git`, tests and our Vitest
 * configuration are not.
 */
export function isProgramEntry(name: string): boolean {
  const isForTools = name === 'node_modules' || name === FOLDER_CONFIG
  return !name.startsWith('.') && !isForTools && !name.includes('.mine-backup') && !isTestEntry(name)
}

/** Whether the entry is one of the reader's own test files, or the folder of their snapshots. */
export function isTestEntry(name: string): boolean {
  return TEST_ENTRY.test(name)
}

/** Returns the source files below a folder, with LF line endings. A missing folder has none. */
export function readSources(folder: string): Files {
  const files = new Map<string, string>()
  const visit = (path: string, depth: number): void => {
    try {
      const stats = statSync(join(folder, path))
      if (stats.isFile() && SOURCE_FILE.test(path)) files.set(path, readText(join(folder, path)))
      if (!stats.isDirectory() || depth === DEPTH_MAX) return
      for (const name of readdirSync(join(folder, path)).filter(isProgramEntry).sort()) {
        visit(path === '' ? name : `${path}/${name}`, depth + 1)
      }
    } catch {
      // An editor is replacing the file, or it is unreadable. The checks report it if the program needs it.
    }
  }
  visit('', 0)
  return files
}

/** Takes a result of `readSources`, and returns what makes the checks run exactly those texts. */
export function snapshotOf(texts: Files): Snapshot {
  const covers = (path: string) => {
    const names = path.split('/')
    return SOURCE_FILE.test(path) && names.length <= DEPTH_MAX && names.every(isProgramEntry)
  }
  return { texts, covers }
}

/** Returns a hash that changes with any of the files' names or texts. */
export function fingerprintOfFiles(files: Files): string {
  return fingerprint(JSON.stringify([...files.keys()].sort().map((name) => [name, files.get(name)])))
}

/** Whether the folder has exactly these files, apart from hidden entries and tests. */
export function hasOnly(folder: string, files: Files): boolean {
  const isKnown = entriesOf(folder).every((name) => files.has(name))
  return isKnown && fingerprintOfFiles(readSources(folder)) === fingerprintOfFiles(files)
}

/** Writes the files into a folder, which is created if necessary. */
export function writeFiles(folder: string, files: ReadonlyMap<string, string | Uint8Array>): void {
  for (const [name, content] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
}

/** Returns the paths of the program's files of any type, at any depth. A symlink counts as a file. */
export function programPaths(folder: string): readonly string[] {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => isProgramEntry(name))
  return entries.flatMap((entry) => {
    if (entry.isDirectory()) return programPaths(join(folder, entry.name)).map((path) => `${entry.name}/${path}`)
    return entry.isFile() || entry.isSymbolicLink() ? [entry.name] : []
  })
}

/** Removes the program from a folder, and leaves the hidden entries and the tests at its top. */
export function clearProgram(folder: string): void {
  for (const name of entriesOf(folder)) rmSync(join(folder, name), { recursive: true })
}

/** Returns the names at the top of the folder that belong to the program. */
export function entriesOf(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).filter(isProgramEntry) : []
}
