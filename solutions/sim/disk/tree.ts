/**
 * The directories of a simulated disk. Creating, renaming or removing an entry is atomic and visible at once, but durable only
 * after a sync of the directory. A sync of the file is not enough, as in POSIX.
 */
import type { Random } from '#message-passing/random'
import { DiskFile, type FileLoss, Inode } from '#sim/disk/file'

export class Directory extends Inode {
  entries = new Map<string, Entry>()
  readonly durableEntries = new Map<string, Entry>()
}

export type Entry = DiskFile | Directory

/** Sets a name in a directory, or removes it. */
export type Edit = readonly [directory: Directory, name: string, entry: Entry | undefined]

/** Edits that survive a power failure together or not at all. */
interface Transaction {
  readonly id: number
  /** Such as `the creation of log`. */
  readonly description: string
  readonly edits: readonly Edit[]
}

export class Tree {
  readonly root: Directory
  /** The unsynced transactions, oldest first. */
  #journal: Transaction[] = []
  #lastId = 0

  constructor(root: Directory) {
    this.root = root
  }

  change(description: string, ...edits: readonly Edit[]): void {
    for (const [{ entries }, name, entry] of edits) {
      const replaced = entries.get(name)
      if (replaced !== undefined) replaced.links--
      if (entry !== undefined) entry.links++
      assign(entries, name, entry)
    }
    this.#journal.push({ id: ++this.#lastId, description, edits })
  }

  /**
   * Returns the function that finishes the sync, which covers the transactions before this call. A rename between directories
   * takes the earlier transactions of the other directory with it.
   */
  beginSync(directory: Directory): () => void {
    const lastId = this.#lastId
    return () => {
      const [directories, covered] = [new Set([directory]), new Set<Transaction>()]
      for (const transaction of this.#journal.toReversed()) {
        if (transaction.id > lastId || !transaction.edits.some(([each]) => directories.has(each))) continue
        covered.add(transaction)
        for (const [each] of transaction.edits) directories.add(each)
      }
      for (const transaction of [...covered].reverse()) commit(transaction)
      this.#journal = this.#journal.filter((transaction) => !covered.has(transaction))
    }
  }

  /** Keeps the oldest unsynced changes up to a random point, or none without `random`. Returns a phrase for each loss. */
  losePower(random: Random | undefined): readonly string[] {
    const lost = this.#journal.splice(random?.integer(0, this.#journal.length + 1) ?? 0)
    for (const transaction of this.#journal.splice(0)) commit(transaction)
    const survivors = new Map<Entry, string>()
    this.root.entries = new Map(this.root.durableEntries)
    for (const [path, entry] of walk(this.root)) {
      entry.links = survivors.has(entry) ? entry.links + 1 : 1
      survivors.set(entry, path)
      if (entry instanceof Directory) entry.entries = new Map(entry.durableEntries)
    }
    const inFiles = [...survivors].flatMap(([entry, path]) =>
      entry instanceof DiskFile ? describeLoss(path, entry.losePower(random)) : [],
    )
    return [...lost.map(({ description }) => description), ...inFiles]
  }
}

/** Yields everything below a directory with its relative path. It reads a directory's entries after it has yielded it. */
export function* walk(directory: Directory, prefix = ''): Generator<readonly [path: string, entry: Entry]> {
  for (const [name, entry] of directory.entries) {
    yield [prefix + name, entry]
    if (entry instanceof Directory) yield* walk(entry, `${prefix}${name}/`)
  }
}

function commit({ edits }: Transaction): void {
  for (const [{ durableEntries }, name, entry] of edits) assign(durableEntries, name, entry)
}

function assign(entries: Map<string, Entry>, name: string, entry: Entry | undefined): void {
  if (entry === undefined) entries.delete(name)
  else entries.set(name, entry)
}

function describeLoss(path: string, loss: FileLoss | undefined): readonly string[] {
  if (loss === undefined) return []
  const { unsyncedBytes, lostBytes, lostTruncations, zeros } = loss
  const part = lostBytes === unsyncedBytes ? '' : `the last ${lostBytes} of `
  const tail = zeros === 0 ? '' : `, which now ends in ${zeros} ${zeros === 1 ? 'zero' : 'zeros'}`
  return [
    ...(lostTruncations > 0 ? [`the truncation of ${path}`] : []),
    ...(lostBytes > 0
      ? [`${part}${unsyncedBytes} unsynced ${unsyncedBytes === 1 ? 'byte' : 'bytes'} of ${path}${tail}`]
      : []),
  ]
}
