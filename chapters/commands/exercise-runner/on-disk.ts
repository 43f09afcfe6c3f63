/** `BookFiles` for Node, backed by the file system. */
import { existsSync, readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BookFiles } from './failure.ts'
import type { Substitutes } from './messages.ts'
import { exportsIn } from './missing-export.ts'

/** `root` is the folder of package.json. `texts` take the place of their files. */
export function onDisk(root: string, texts: Substitutes = {}): BookFiles {
  const read = (file: string) =>
    texts[file] ?? (existsSync(join(root, file)) ? readFileSync(join(root, file), 'utf8') : undefined)
  return {
    withoutRoot: (text) => text.replaceAll(`${root}${sep}`, '').replaceAll(`${withSlashes(root)}/`, ''), // Vite always uses slashes
    fromRoot: (path) => {
      const plain = path.startsWith('file:') ? fileURLToPath(path) : path.replace(/[?#].*$/, '')
      return withSlashes(relative(root, plain))
    },
    read,
    exportsOf: (reference) => exportsIn(read(reference) ?? ''),
  }
}

function withSlashes(path: string): string {
  return path.replaceAll('\\', '/')
}
