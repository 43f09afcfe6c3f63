/** The files of `solutions/minikv/`, which are the last version in the marked source. Run this file to write only them. */
import { join } from 'node:path'
import { clearProgram, OURS, writeFiles } from '../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../chapters/commands/minikv/program.ts'
import { STEPS } from '../../chapters/commands/minikv/steps.ts'
import { root } from '../../chapters/commands/root.ts'

const files = programAfter(root, STEPS.at(-1)?.id ?? '')

/** Each file's path from the root, and its text. */
export const MINIKV_FILES = [...files].map(([name, text]) => [`${OURS}/${name}`, text] as const)

if (process.argv[1] === import.meta.filename) {
  clearProgram(join(root, OURS))
  writeFiles(join(root, OURS), files)
}
