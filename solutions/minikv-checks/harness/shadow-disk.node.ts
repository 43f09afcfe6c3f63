/** A private copy of the real file system, or of one drive on Windows. It reads each real file when a call first needs it. */
import fs from 'node:fs'
import { join, sep } from 'node:path'
import { Random } from '#message-passing/random'
import { Disk } from '#sim/disk/disk'
import { Directory, type Entry } from '#sim/disk/tree'
import { outsideHosts } from '#sim/host-process.node'

/** The real counterpart of an entry. */
interface Origin {
  readonly path: string
  /** The names that were looked up in a real directory. The program may have removed their copies since. */
  readonly names: Set<string>
}

export class ShadowDisk {
  /** It has no faults, no part in the run's story, and no effect on the run's other random choices. */
  readonly disk: Disk
  /** The real directories, and the real files that have not been read yet. */
  readonly #origins = new Map<Entry, Origin>()

  constructor(root: string) {
    this.disk = new Disk({ nowMs: 0, random: new Random(0), recording: [] }, 'shadow', root, 0)
    this.#origins.set(this.disk.tree.root, { path: root, names: new Set() })
  }

  /** Copies what a call with this absolute path can see: a file's content, or a directory's entries. */
  prepare(path: string, isRecursive: boolean): void {
    outsideHosts(() => {
      let entry: Entry | undefined = this.disk.tree.root
      for (const name of path.slice(this.disk.folder.length).split(sep).filter(Boolean))
        entry = entry instanceof Directory ? this.#lookUp(entry, name) : undefined
      if (entry instanceof Directory) return this.#list(entry, isRecursive)
      const origin = entry && this.#origins.get(entry)
      if (entry === undefined || origin === undefined) return
      const bytes = attempt(() => fs.readFileSync(origin.path))
      if (bytes !== undefined) entry.write(0, bytes)
      this.#origins.delete(entry)
    })
  }

  #list(directory: Directory, isRecursive: boolean): void {
    const origin = this.#origins.get(directory)
    for (const name of (origin && attempt(() => fs.readdirSync(origin.path))) ?? []) this.#lookUp(directory, name)
    if (!isRecursive) return
    for (const entry of directory.entries.values()) if (entry instanceof Directory) this.#list(entry, true)
  }

  #lookUp(directory: Directory, name: string): Entry | undefined {
    const origin = this.#origins.get(directory)
    if (origin === undefined || origin.names.has(name)) return directory.entries.get(name)
    origin.names.add(name)
    const path = join(origin.path, name)
    const stats = attempt(() => fs.statSync(path))
    if (stats === undefined || directory.entries.has(name)) return directory.entries.get(name)
    const [permissions, modifiedMs] = [stats.mode & 0o7777, Math.floor(stats.mtimeMs)]
    const entry = stats.isDirectory()
      ? this.disk.createDirectory(permissions, modifiedMs)
      : this.disk.createFile(permissions, modifiedMs)
    entry.links = 1
    directory.entries.set(name, entry)
    if (stats.isDirectory() || stats.isFile()) this.#origins.set(entry, { path, names: new Set() })
    return entry
  }
}

/** The copy leaves out whatever is missing or unreadable. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
