/** The Vite plugins that run the texts of a request in place of the files on the disk. */
import type { Plugin } from 'vite'
import type { Exercise } from '../contents/exercises.ts'
import { filesNamedBy, splitQuery } from '../progress/work-files.ts'

/** The files whose text Vite compiles to a module. */
const SOURCE_FILE = /\.(?:[cm]?[jt]sx?|json)$/

/**
 * Loads the texts, which are keyed by Vite's absolute paths. It leaves an asset such as `./note.txt` to Vite, because
 * that import is the file's URL.
 */
export function loadSubstitutes(texts: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'substitutes',
    enforce: 'pre',
    load(id) {
      const [file, query] = splitQuery(id)
      const text = texts.get(file)
      if (text === undefined) return undefined
      const flags = new URLSearchParams(query)
      if (flags.has('raw')) return { code: `export default ${JSON.stringify(text)}`, moduleType: 'js' }
      const isAsset = !SOURCE_FILE.test(file) || ['url', 'worker', 'sharedworker'].some((flag) => flags.has(flag))
      return isAsset ? undefined : text
    },
  }
}

/** Resolves the reader's files that Vite doesn't find, because some editors remove a file before they write it. */
export function resolveRemoved(texts: ReadonlyMap<string, string>, { modules }: Exercise): Plugin {
  return {
    name: 'removed substitutes',
    enforce: 'post',
    resolveId(source, importer = '') {
      const { root } = this.environment.config
      const own = modules.filter(({ specifier }) => specifier === source).map(({ mine }) => `${root}/${mine}`)
      const [path, query] = splitQuery(source)
      const named = path.startsWith('.') ? filesNamedBy(path, importer) : [path, `${root}${path}`]
      const found = [...own, ...named].find((file) => texts.has(file))
      return found === undefined ? undefined : found + query
    },
  }
}
