/** Compares what the released names stood for in each release with what they stand for now. */
import { join } from 'node:path'
import ts from 'typescript'
import { type Export, TypeComparison } from './compare-types.ts'
import { exportsOf, filesOf, isReadOrRun, modulesForReaders, type Names, options } from './names.ts'

const TYPES = join(import.meta.dirname, '../../node_modules/@types')

/**
 * Returns the changes in `root` that break code written against one of the books in the folders `releases`. In each
 * release, only the modules that it showed to readers count.
 */
export function breakingChanges(releases: readonly string[], root: string, names: Names): readonly string[] {
  const current = filesOf(root, names.keys())
  const released = releases.map((release) => filesOf(release, modulesForReaders(release, isReadOrRun)))
  const roots = [current, ...released].flatMap((files) => [...files.values()])
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
  const program = ts.createProgram(
    roots,
    { ...options, lib: ['lib.esnext.d.ts'], types: ['node'], typeRoots: [TYPES] },
    host,
  )
  const changes = released.flatMap((files) => {
    const exported = [...files].flatMap(([module, file]) =>
      (names.get(module) ?? []).flatMap((name) => {
        const [old, now] = [findExport(program, file, name), findExport(program, current.get(module), name)]
        return old === undefined ? [] : [{ module, name, old, now }]
      }),
    )
    const successors = new Map(
      exported.flatMap(({ old, now }) => (old.type && now?.type ? [[old.type, now.type]] : [])),
    )
    const comparison = new TypeComparison(program.getTypeChecker(), successors)
    return exported.flatMap(({ module, name, old, now }) =>
      now === undefined ? [`${name} is gone from ${module}`] : comparison.changesIn(name, old, now),
    )
  })
  return [...new Set(changes)]
}

function findExport(program: ts.Program, file: string | undefined, name: string): Export | undefined {
  const symbol = file === undefined ? undefined : exportsOf(program, file).find((each) => each.name === name)
  if (symbol === undefined) return undefined
  const chain = [symbol]
  for (const link of chain) {
    const next = link.flags & ts.SymbolFlags.Alias && program.getTypeChecker().getImmediateAliasedSymbol(link)
    if (next) chain.push(next)
  }
  const isErased = chain.some(({ declarations = [] }) => declarations.some(ts.isTypeOnlyImportOrExportDeclaration))
  return {
    value: isErased ? undefined : chain.find(({ flags }) => flags & ts.SymbolFlags.Value),
    type: chain.find(({ flags }) => flags & ts.SymbolFlags.Type),
  }
}
