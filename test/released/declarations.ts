/** Compares what the released names stood for in a release with what they stand for now. */
import { join } from 'node:path'
import ts from 'typescript'
import { type Export, TypeComparison } from './compare-types.ts'
import { exportsOf, filesOf, type Names, options } from './names.ts'

const TYPES = join(import.meta.dirname, '../../node_modules/@types')

/** Returns the changes in `root` that break code which uses these names of the book in the folder `release`. */
export function breakingChanges(release: string, root: string, names: Names): readonly string[] {
  const [released, current] = [filesOf(release, names.keys()), filesOf(root, names.keys())]
  const roots = [...current.values(), ...released.values()]
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
  const program = ts.createProgram(
    roots,
    { ...options, lib: ['lib.esnext.d.ts'], types: ['node'], typeRoots: [TYPES] },
    host,
  )
  const exported = [...released].flatMap(([module, file]) =>
    (names.get(module) ?? []).flatMap((name) => {
      const [old, now] = [findExport(program, file, name), findExport(program, current.get(module), name)]
      return old === undefined ? [] : [{ module, name, old, now }]
    }),
  )
  const successors = new Map(exported.flatMap(({ old, now }) => (old.type && now?.type ? [[old.type, now.type]] : [])))
  const comparison = new TypeComparison(program.getTypeChecker(), successors)
  const changes = exported.flatMap(({ module, name, old, now }) =>
    now === undefined ? [`${name} is gone from ${module}`] : comparison.changesIn(name, old, now),
  )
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
