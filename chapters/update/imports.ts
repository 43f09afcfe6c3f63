/**
 * Restores the imports and helpers that a reader's code still needs after an update.
 *
 * A newer stub may import a function under a new name, or no longer import it, while the reader's code still uses the old
 * name. The old import is added back, so that the code works if that name still exists, and its check names the import if
 * not. A helper that has left the stub is imported if the stub re-exports it, and is otherwise copied from the reader's file.
 */
import { ts } from '../commands/compiler/compiler.mjs'
import { parse, topLevelNamesOf } from './functions.ts'

/** Returns `merged` with every import and helper of `previous` whose name `merged` uses but does not declare. */
export function restoreImports(merged: string, previous: string): string {
  const text = withImports(withImports(merged, previous), reexportsAsImports(parse(merged)))
  const [declared, used] = [topLevelNamesOf(text), findReferences(parse(text))]
  const helper = parse(previous).statements.find((statement) => {
    if (ts.isImportDeclaration(statement) || statement.getFullText().includes('@exercise')) return false
    const names = [...topLevelNamesOf(statement.getText())]
    return names.some((name) => used.has(name)) && !names.some((name) => declared.has(name))
  })
  if (helper === undefined) return text
  const extended = afterImports(text, `\n${helper.getFullText().trim()}\n`)
  const isDeclared = topLevelNamesOf(extended).size > declared.size // a syntax error can hide the helper
  return isDeclared ? restoreImports(extended, previous) : text
}

/** Returns the file's re-exports, rewritten as imports. */
function reexportsAsImports(file: ts.SourceFile): string {
  const reexports = file.statements.filter(ts.isExportDeclaration).filter((each) => each.moduleSpecifier !== undefined)
  return reexports.map((each) => each.getText().replace(/^export/, 'import')).join('\n')
}

function withImports(merged: string, previous: string): string {
  const file = parse(merged)
  const [declared, used] = [topLevelNamesOf(merged), findReferences(file)]
  const imports = parse(previous).statements.filter(ts.isImportDeclaration)
  const lines = imports.flatMap(({ importClause, moduleSpecifier }) => {
    const bindings = importClause?.namedBindings
    if (bindings === undefined || !ts.isNamedImports(bindings)) return []
    const missing = bindings.elements.filter(({ name }) => used.has(name.text) && !declared.has(name.text))
    if (missing.length === 0) return []
    const names = missing.map((element) => element.getText()).join(', ')
    return [`import ${importClause?.isTypeOnly ? 'type ' : ''}{ ${names} } from ${moduleSpecifier.getText()}\n`]
  })
  return afterImports(merged, lines.join(''))
}

function afterImports(merged: string, added: string): string {
  const start = parse(merged).statements.findLast(ts.isImportDeclaration)?.end
  const lineEnd = start === undefined ? -1 : merged.indexOf('\n', start)
  return merged.slice(0, lineEnd + 1) + added + merged.slice(lineEnd + 1)
}

/** The identifiers in a file, except for names of properties and of declarations. */
function findReferences(file: ts.SourceFile): ReadonlySet<string> {
  const names = new Set<string>()
  const visit = (node: ts.Node): void => {
    if (ts.isExportDeclaration(node) && node.moduleSpecifier !== undefined) return
    if (ts.isIdentifier(node)) {
      const { parent } = node
      const isName = 'name' in parent && parent.name === node
      if (!isName || ts.isShorthandPropertyAssignment(parent) || ts.isExportSpecifier(parent)) names.add(node.text)
    }
    ts.forEachChild(node, visit)
  }
  visit(file)
  return names
}
