/** Stores the automatic versions of one exercise file, and its texts that passed, on disk, one file per version. */
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { withLineFeeds } from '../files/text-file.ts'
import {
  type AutomaticVersion,
  type HistoryUpdate,
  planEarlierPass,
  planHistoryUpdate,
  planPass,
} from './version-history.ts'

/** Relative to the book's root. The pattern for backups in `.gitignore` matches this name. */
export const VERSIONS_FOLDER = '.mine-backups'

/** A version's file is named after its time, in milliseconds since 1970, followed by one of these endings. */
const AUTOMATIC = '.txt'
const PASSED = '.passed.txt'

/** The texts of some of the reader's files, by their paths from the root. */
export type Texts = Readonly<Record<string, string>>

/** The new versions of a save that may still fail. */
export interface PendingVersions {
  /** Deletes the versions that they supersede. */
  commit(): void
  /** Deletes the new versions. */
  rollBack(): void
}

type Plan = (stored: readonly AutomaticVersion[]) => HistoryUpdate

export class VersionFolder {
  readonly #root: string
  readonly #folder: string

  /** `file` is the exercise file's path relative to `root`. */
  constructor(root: string, file: string) {
    this.#root = root
    this.#folder = join(root, VERSIONS_FOLDER, file)
  }

  /** Returns the automatic versions, followed by the texts that passed. */
  list(): readonly AutomaticVersion[] {
    return [...this.#read(AUTOMATIC), ...this.#read(PASSED).map((version) => ({ ...version, hasPassed: true }))]
  }

  /** Stores a text that has just passed its checks. */
  keepPass(text: string): void {
    this.#keep((passed) => planPass(passed, withLineFeeds(text), Date.now()))
  }

  /** Stores a text whose pass was recorded earlier, unless it is stored already. */
  keepEarlierPass(text: string, savedMs: number): void {
    this.#keep((passed) => planEarlierPass(passed, withLineFeeds(text), Math.floor(savedMs)))
  }

  /** Adds the versions for the texts of one save. If that throws, the versions are as they were. */
  record(texts: readonly string[]): PendingVersions {
    return this.#begin(AUTOMATIC, (history) => planHistoryUpdate(history, texts, Date.now()))
  }

  #keep(plan: Plan): void {
    try {
      this.#begin(PASSED, plan).commit()
    } catch {
      // The verdict must still reach the reader. Every save in the page warns if the versions can't be written.
    }
  }

  #begin(ending: string, plan: Plan): PendingVersions {
    this.#create()
    const { add, remove } = plan(this.#read(ending))
    try {
      for (const version of add) writeFileSync(this.#pathOf(version, ending), version.text)
    } catch (error) {
      this.#delete(add, ending) // a full disk still allows an empty or partial file
      throw error
    }
    return { commit: () => this.#delete(remove, ending), rollBack: () => this.#delete(add, ending) }
  }

  /** Returns the versions with this ending, oldest first. An empty file is the remainder of a failed write. */
  #read(ending: string): readonly AutomaticVersion[] {
    if (!existsSync(this.#folder) || !this.#isInsideRoot()) return []
    return readdirSync(this.#folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && /^[1-9]\d*(.*)$/.exec(entry.name)?.[1] === ending)
      .map(({ name }) => ({ keptMs: Number.parseInt(name, 10), text: readUnlessDeleted(join(this.#folder, name)) }))
      .filter(({ text }) => text !== '')
      .toSorted((one, other) => one.keptMs - other.keptMs)
  }

  #create(): void {
    if (!this.#isInsideRoot()) throw new Error('a folder on that path links outside the book’s folder')
    mkdirSync(this.#folder, { recursive: true })
  }

  #delete(versions: readonly AutomaticVersion[], ending: string): void {
    for (const version of versions) rmSync(this.#pathOf(version, ending), { force: true })
  }

  /** Whether the folder, or its nearest existing ancestor, is inside the root once links are resolved. */
  #isInsideRoot(): boolean {
    let existing = this.#folder
    while (!existsSync(existing)) existing = dirname(existing)
    return (realpathSync(existing) + sep).startsWith(realpathSync(this.#root) + sep)
  }

  #pathOf({ keptMs }: AutomaticVersion, ending: string): string {
    return join(this.#folder, `${keptMs}${ending}`)
  }
}

/** Checks in another process may replace a text that passed at any moment. */
function readUnlessDeleted(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (Object(error).code === 'ENOENT') return ''
    throw error
  }
}
