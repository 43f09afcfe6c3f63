/**
 * Stores the reader's files in IndexedDB, on a published site. A file that was never saved reads as its stub. Each save
 * is one transaction that compares versions, so two tabs cannot silently overwrite each other.
 */

import {
  type AutomaticVersion,
  type EarlierVersion,
  type HistoryUpdate,
  planEarlierPass,
  planHistoryUpdate,
  planPass,
} from '../../../chapters/commands/reader-files/version-history.ts'
import type { FileState, ReaderFiles } from './files.ts'

export interface NamedText {
  /** Relative to the book's root: `'chapters/01-message-passing/channel.ts'`. */
  readonly path: string
  readonly text: string
}

interface Entry extends NamedText {
  readonly version: number
  /** For an earlier version: when it was stored, in milliseconds since 1970. */
  readonly keptMs?: number
}

/** An earlier version of a file. */
export type StoredVersion = NamedText & EarlierVersion

type Plan = (stored: readonly AutomaticVersion[]) => HistoryUpdate

/** The object store for the reader's files and their earlier versions, keyed by path. */
const STORE = 'files'

const UNWRITTEN = 'none'

/** The key of an automatic version is the file's path, this infix, and the version's time. */
const AUTOMATIC = '.mine-backup-auto-'
/** The infix for a text that passed its checks. */
const PASSED = '.mine-backup-passed-'

export class BrowserFiles implements ReaderFiles {
  readonly saved = 'Saved in this browser'
  readonly #name: string
  readonly #stubOf: (path: string) => string

  /** `book` is the site's base path, so that two copies of the book on one host use separate databases. */
  constructor(book: string, stubOf: (path: string) => string) {
    this.#name = `quorum ${book}`
    this.#stubOf = stubOf
  }

  async read(path: string): Promise<FileState> {
    return this.#stateOf(path, await this.#perform('readonly', (store) => store.get(path)))
  }

  async replace(path: string, seen: string, text: string): Promise<FileState> {
    const found = await this.#perform('readwrite', (store) => {
      const reading: IDBRequest<Entry | undefined> = store.get(path)
      reading.onsuccess = () => {
        const version = reading.result?.version ?? 0
        if (this.#stateOf(path, reading.result).version !== seen) return
        store.put({ path, text, version: version + 1 } satisfies Entry)
        // In the same transaction, so that both the text and its versions are stored, or neither is.
        const texts = [reading.result?.text ?? '', text]
        updateVersions(store, path + AUTOMATIC, (history) => planHistoryUpdate(history, texts, Date.now()))
      }
      return reading
    })
    const before = this.#stateOf(path, found)
    if (before.version !== seen) return before
    const channel = new BroadcastChannel(this.#name)
    channel.postMessage(path)
    channel.close()
    return { text, version: `${(found?.version ?? 0) + 1}` }
  }

  async keep(path: string, text: string): Promise<string> {
    const kept = (await this.earlier(path)).filter(isNamedFile)
    const same = kept.find((each) => each.text === text)
    const names = new Set(kept.map((each) => each.path))
    let name = same?.path ?? `${path}.mine-backup`
    for (let n = 2; same === undefined && names.has(name); n++) name = `${path}.mine-backup-${n}`
    const entry: Entry = { path: name, text, version: 1, keptMs: Date.now() }
    await this.#perform('readwrite', (store) => store.put(entry))
    return name
  }

  /** Stores a text that has just passed its checks. */
  keepPass(path: string, text: string): Promise<void> {
    return this.#keepPassed(path, (passed) => planPass(passed, text, Date.now()))
  }

  /** Stores a text whose pass was recorded earlier, unless it is stored already. */
  async keepEarlierPass(path: string, text: string): Promise<void> {
    const versions = await this.earlier(path).catch(() => [])
    const savedMs = versions.findLast((version) => version.text === text)?.keptMs ?? Date.now()
    await this.#keepPassed(path, (passed) => planEarlierPass(passed, text, savedMs))
  }

  async earlier(path: string): Promise<readonly StoredVersion[]> {
    const keys = keysWithPrefix(`${path}.mine-backup`)
    const entries: readonly Entry[] = await this.#perform('readonly', (store) => store.getAll(keys))
    return entries.map((entry) => ({ ...entry, hasPassed: entry.path.startsWith(path + PASSED) }))
  }

  watch(_exercise: string, changed: () => void): () => void {
    const channel = new BroadcastChannel(this.#name)
    channel.onmessage = () => changed()
    return () => channel.close()
  }

  /** Returns the reader's files and the texts stored by `keep`, without the other versions. */
  async all(): Promise<readonly NamedText[]> {
    const entries: readonly NamedText[] = await this.#perform('readonly', (store) => store.getAll())
    return entries.filter(isNamedFile)
  }

  /** It never rejects, because every save reports a failure of the storage. */
  async #keepPassed(path: string, plan: Plan): Promise<void> {
    await this.#perform('readwrite', (store) => updateVersions(store, path + PASSED, plan)).catch(() => {})
  }

  #stateOf(path: string, entry: Entry | undefined): FileState {
    return entry === undefined
      ? { text: this.#stubOf(path), version: UNWRITTEN }
      : { text: entry.text, version: `${entry.version}` }
  }

  /** Runs a request in a transaction, and resolves with its result after the transaction has committed. */
  async #perform<T>(mode: IDBTransactionMode, request: (store: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    const opened = await open(this.#name).catch((error: DOMException | null) => {
      throw new Error(describeStorageError(error))
    })
    return new Promise<T>((resolve, reject) => {
      const transaction = opened.transaction(STORE, mode)
      const pending = request(transaction.objectStore(STORE))
      transaction.oncomplete = () => resolve(pending.result)
      transaction.onabort = () => reject(new Error(describeStorageError(transaction.error)))
    }).finally(() => opened.close())
  }
}

/** Changes the versions whose keys have this prefix. */
function updateVersions(store: IDBObjectStore, prefix: string, plan: Plan): IDBRequest<AutomaticVersion[]> {
  const keyOf = ({ keptMs }: AutomaticVersion) => `${prefix}${keptMs}`
  const reading: IDBRequest<AutomaticVersion[]> = store.getAll(keysWithPrefix(prefix))
  reading.onsuccess = () => {
    const { add, remove } = plan(reading.result.toSorted((one, other) => one.keptMs - other.keptMs))
    for (const version of add) store.put({ ...version, path: keyOf(version), version: 1 } satisfies Entry)
    for (const version of remove) store.delete(keyOf(version))
  }
  return reading
}

function isNamedFile({ path }: NamedText): boolean {
  return !path.includes(AUTOMATIC) && !path.includes(PASSED)
}

function keysWithPrefix(prefix: string): IDBKeyRange {
  return IDBKeyRange.bound(prefix, `${prefix}\uffff`)
}

/** Opens the database. Rejects with the browser's error, whether `open` throws or fails asynchronously. */
function open(name: string): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(name, 1)
    opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { keyPath: 'path' })
    opening.onsuccess = () => resolve(opening.result)
    opening.onerror = () => reject(opening.error)
  })
}

function describeStorageError(error: DOMException | null): string {
  return error?.name === 'QuotaExceededError'
    ? 'Browser storage is full, so your code is not saved. Download your files, free some disk space, and keep typing'
    : `Browser storage is unavailable (${error?.name ?? 'unknown error'}). Copy your code before you leave this page`
}
