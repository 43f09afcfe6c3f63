/** Looks up the book's modules for a run, with the reader's texts substituted for the reference solution. */
import type { BookFiles, Checked } from '../../../chapters/commands/exercise-runner/failure.ts'
import type { CheckAssets, Names, Pack } from './check-assets.ts'
import type { Module } from './linker.ts'
import type { Texts } from './messages.ts'
import { transpile } from './transpile.ts'

export interface ModuleSources {
  readonly names: Names
  /** The modules that the reader's files replace. */
  readonly modules: readonly Pick<Checked['modules'][number], 'mine' | 'reference'>[]
  readonly packs: readonly Pack[]
}

/**
 * Returns a function that finds a module by path, using the texts that `mine` returns at that time. That function
 * throws an error with the line number if one of the texts has a syntax error.
 */
export function finderOf(
  { names, modules, packs }: ModuleSources,
  mine: () => Texts,
): (path: string) => Module | undefined {
  const given = new Map(packs.flatMap((pack) => Object.entries(pack)))
  const own = new Map(modules.map((module) => [module.reference, module.mine]))
  const transpiled = new Map<string, string>() // keyed by source text
  const codeOf = (path: string) => {
    const text = mine().get(path)
    if (text === undefined) return given.get(path)
    const code = transpiled.get(text) ?? transpile(path, text)
    transpiled.set(text, code)
    return code
  }
  return (path) => {
    const code = codeOf(path)
    if (code === undefined) return undefined
    const resolve = (name: string) => {
      const need = name.startsWith('.') ? new URL(name, `file:///${path}`).pathname.slice(1) : names[name]
      return need && (own.get(need) ?? need)
    }
    return { code, resolve }
  }
}

/** Returns the `BookFiles` of a page. Paths are already relative, except for a leading slash in stack traces. */
export function bookOf(mine: Texts, exports: CheckAssets['exports']): BookFiles {
  return {
    withoutRoot: (text) => text,
    fromRoot: (path) => path.replace(/^\//, ''),
    read: (file) => mine.get(file),
    exportsOf: (reference) => exports[reference] ?? [],
  }
}
