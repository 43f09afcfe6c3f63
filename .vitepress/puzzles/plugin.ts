/** Provides each puzzle's versions of our minikv as a module of its own. They are compiled when a page requests them. */
import type { Plugin } from 'vite'
import { CATALOG, findPuzzle } from '../theme/puzzles/catalog.ts'
import { compilePuzzle } from './compile.ts'

const LIST = 'virtual:puzzles'
const ONE = 'virtual:puzzle-'
/** Vite does not process a module whose ID has this prefix. */
const RESOLVED = '\0'

/** Returns the Vite plugin that serves `virtual:puzzles`. */
export function puzzleVersions(root: string): Plugin {
  return {
    name: 'quorum:puzzle-versions',
    resolveId: (source) => (source === LIST || source.startsWith(ONE) ? RESOLVED + source : undefined),
    async load(id) {
      if (id === RESOLVED + LIST)
        return `export const loaders = { ${CATALOG.map(({ id }) => `'${id}': () => import('${ONE}${id}')`).join(', ')} }`
      if (!id.startsWith(RESOLVED + ONE)) return undefined

      const versions = await compilePuzzle(root, findPuzzle(id.slice(RESOLVED.length + ONE.length)).id)
      return `export default ${JSON.stringify(versions)}`
    },
  }
}
