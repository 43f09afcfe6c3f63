/** Generates a Vitest configuration for each folder with the reader's files. */
import { posix } from 'node:path'
import { readBook } from '../../chapters/commands/contents/exercises.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { MINE } from '../../chapters/commands/minikv/folder.ts'
import { FOLDER_CONFIG, folderConfigFor } from '../../chapters/commands/self-check/folder-config.ts'

const modules = readBook(root).flatMap((chapter) => chapter.exercises.flatMap((exercise) => exercise.modules))
const others = ['chapters', 'chapters/challenges', 'chapters/01-message-passing/ladder', MINE]
const folders = new Set([...modules.map(({ mine }) => posix.dirname(mine)), ...others])

/** The text of each configuration, by its path from the root. */
export const VITEST_CONFIGS: ReadonlyMap<string, string> = new Map(
  folders.values().map((folder) => [`${folder}/${FOLDER_CONFIG}`, folderConfigFor(folder)]),
)
