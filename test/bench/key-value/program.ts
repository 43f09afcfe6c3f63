/** Provides the node's program as the single JavaScript bundle that `npm run kv` starts. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nodeProgram } from '../../harness/bundled-node.ts'

/** A text replacement. `from` must occur exactly once in the bundle. */
export interface Change {
  readonly from: string
  readonly to: string
}

/** Returns the bundle's text. Each module is preceded by a comment with its path: `// ../05-raft/driver.ts`. */
export function programText(): string {
  return new TextDecoder().decode(nodeProgram())
}

/** Applies the changes to the bundle, writes it to a folder, and returns the file's path. */
export function programIn(folder: string, changes: readonly Change[] = [], program = programText()): string {
  let text = program
  for (const { from, to } of changes) {
    const parts = text.split(from)
    if (parts.length !== 2)
      throw new Error(`"${from}" must occur once in the bundle, but occurs ${parts.length - 1} times`)
    text = parts.join(to)
  }
  const file = join(folder, 'node.mjs')
  writeFileSync(file, text)
  return file
}
