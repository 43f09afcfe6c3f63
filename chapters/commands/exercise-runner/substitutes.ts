/** The Vite plugins that run the texts of a request in place of the files on the disk. */
import type { Plugin } from 'vite'
import type { Exercise } from '../contents/exercises.ts'
import { filesNamedBy } from '../progress/work-files.ts'

/** Loads the texts, which are keyed by Vite's absolute paths. */
export function loadSubstitutes(texts: ReadonlyMap<string, string>): Plugin {
  return { name: 'substitutes', enforce: 'pre', load: (id) => texts.get(id) }
}

/** Resolves the reader's files that Vite doesn't find, because some editors remove a file before they write it. */
export function resolveRemoved(texts: ReadonlyMap<string, string>, { modules }: Exercise): Plugin {
  return {
    name: 'removed substitutes',
    enforce: 'post',
    resolveId(source, importer = '') {
      const { root } = this.environment.config
      const own = modules.filter(({ specifier }) => specifier === source).map(({ mine }) => `${root}/${mine}`)
      const named = source.startsWith('.') ? filesNamedBy(source, importer) : [source, `${root}${source}`]
      return [...own, ...named].find((file) => texts.has(file))
    },
  }
}
