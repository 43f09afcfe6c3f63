/** The HTTP API with which a page reads and writes the reader's files under `npm start`. Client and server share it. */

import type { LevelVerdict } from '../../chapters/commands/progress/level-progress.ts'
import type { EarlierVersion } from '../../chapters/commands/reader-files/version-history.ts'

/**
 * The URL prefix, followed by a path such as `chapters/01-message-passing/channel.ts`. `GET` reads the file. `PUT`
 * replaces it if `if-match` names its current version. Both return the resulting `FileState`. `POST` stores a backup
 * next to the file, and returns a `KeptState`.
 */
export const fileAddress = '/@files/'

/** A `GET` with this query string returns a `VersionsState` instead of the file. */
export const VERSIONS_QUERY = 'versions'

/** The state of a file on disk. */
export interface FileState {
  /**
   * The text, with `\n` line endings and no byte-order mark. Absent if the file is missing or not editable in a page.
   */
  readonly text?: string
  /** Identifies the file's exact bytes. `none` if the file is missing. */
  readonly version: string
  /** Why `text` is absent, and what the reader can do. */
  readonly problem?: string
  /** Set after a save that succeeded but could not be recorded in the version history. */
  readonly warning?: string
}

export interface VersionsState {
  readonly versions: readonly EarlierVersion[]
}

export interface KeptState {
  /** The backup's path, relative to the book's root. */
  readonly kept: string
}

/** The size of the largest file that a page can edit. */
export const TEXT_BYTES_MAX = 1_024 * 1_024

/** The URL prefix, followed by a challenge's name, to which a page posts a `RecordedRun`. */
export const progressAddress = '/@progress/'

/** The verdicts on the reader's file for a challenge. */
export interface RecordedRun {
  readonly text: string
  /** The texts that the run loaded for that file's imports, by their paths from the root. */
  readonly helpers: Readonly<Record<string, string>>
  readonly verdicts: readonly LevelVerdict[]
}
