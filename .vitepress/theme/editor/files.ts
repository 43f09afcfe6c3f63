/** The storage interface for the reader's files: the disk under `npm start`, the browser on a published site. */
import type { EarlierVersion } from '../../../chapters/commands/reader-files/version-history.ts'
import type { FileState } from '../../dev-server/file-address.ts'

export type { EarlierVersion, FileState }

/** If storage fails, a method rejects with an error whose message can be shown to the reader. */
export interface ReaderFiles {
  /** The label for a saved file, such as "Saved on your disk". */
  readonly saved: string
  /** Reads a file. `path` is relative to the book's root: `'chapters/01-message-passing/channel.ts'`. */
  read(path: string): Promise<FileState>
  /**
   * Replaces the version `seen` and records the save in the file's version history. Resolves with the stored state,
   * which has a different text if `seen` was out of date.
   */
  replace(path: string, seen: string, text: string): Promise<FileState>
  /** Stores a text as a backup of the file, and resolves with the backup's name. */
  keep(path: string, text: string): Promise<string>
  /** Called with a backup's name if an editor has closed with a text that it could back up, but not save. */
  onBackedUp?(backup: string, text: string): void
  /** Returns the file's automatic versions, its texts that passed and those stored by `keep`, in no particular order. */
  earlier(path: string): Promise<readonly EarlierVersion[]>
  /** Calls `changed` whenever a file of the exercise may have changed, with its path if known. The result unsubscribes. */
  watch(exercise: string, changed: (path?: string) => void): () => void
}
