/**
 * Finds the functions in a source file: their names, the positions of their bodies, and their exercise parts. The
 * update uses these to match a body to its function in another version of the file.
 */
import { ts } from '../commands/compiler/compiler.mjs'

export interface FunctionBody {
  /** `'Channel.trySend'`, or a function's plain name; `'get Box.value'` for an accessor. */
  readonly name: string
  /** `'1.1a'`, if it is tagged. */
  readonly part: string | undefined
  /** From `{` to `}`. */
  readonly text: string
  /** The offset of the body in the file's text. */
  readonly start: number
}

const target = ts.ScriptTarget.Latest

type Bodied = ts.FunctionDeclaration | ts.MethodDeclaration | ts.AccessorDeclaration

/** Returns the top-level functions and the methods of top-level classes that have a body, in source order. */
export function functionsOf(text: string): readonly FunctionBody[] {
  const file = parse(text)
  const members = file.statements.flatMap((statement): readonly ts.Node[] =>
    ts.isClassDeclaration(statement) ? statement.members : [statement],
  )
  return members.flatMap((node) => {
    const isBodied = ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) || ts.isAccessor(node)
    if (!isBodied || node.body === undefined) return []
    const start = node.body.getStart(file)
    return [{ name: nameOf(node, file), part: partOf(node), text: text.slice(start, node.body.end), start }]
  })
}

/** Returns the file's top-level names, including imports and types, and its private class members as `#name`. */
export function topLevelNamesOf(text: string): ReadonlySet<string> {
  const file = parse(text)
  const others = file.statements.flatMap((statement): readonly string[] => {
    if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement)) return [statement.name.text]
    const members = ts.isClassDeclaration(statement) ? statement.members : []
    return members.flatMap(({ name }) => (name !== undefined && ts.isPrivateIdentifier(name) ? [name.text] : []))
  })
  return new Set([...valuesOf(file), ...others])
}

/** Counts the syntax errors, duplicate top-level declarations and uses of undeclared private members in a text. */
export function countSourceErrors(text: string): number {
  const { diagnostics = [] } = ts.transpileModule(text, { reportDiagnostics: true, compilerOptions: { target } })
  const file = parse(text)
  const names = valuesOf(file)
  return diagnostics.length + names.length - new Set(names).size + countUndeclaredPrivateNames(file)
}

/** New code of the book may use a private field that the reader has renamed or removed. Such a file would not load. */
function countUndeclaredPrivateNames(node: ts.Node, declared: readonly string[] = []): number {
  if (ts.isPrivateIdentifier(node)) return declared.includes(node.text) ? 0 : 1
  const members = ts.isClassLike(node) ? node.members.map(({ name }) => name?.getText() ?? '') : []
  const inScope = members.length === 0 ? declared : [...declared, ...members]
  let count = 0
  node.forEachChild((child) => {
    count += countUndeclaredPrivateNames(child, inScope)
  })
  return count
}

/** Returns the names of top-level imports, functions, classes and variables, once per declaration. */
function valuesOf(file: ts.SourceFile): readonly string[] {
  return file.statements.flatMap((statement): readonly string[] => {
    if (ts.isImportDeclaration(statement)) {
      const bindings = statement.importClause?.namedBindings
      const isList = bindings !== undefined && ts.isNamedImports(bindings)
      return isList ? bindings.elements.map(({ name }) => name.text) : []
    }
    const isWhole = !ts.isFunctionDeclaration(statement) || statement.body !== undefined // skip overload signatures
    if ((ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)) && isWhole) {
      return [statement.name?.text ?? '']
    }
    if (!ts.isVariableStatement(statement)) return []
    return statement.declarationList.declarations.map(({ name }) => name.getText(file))
  })
}

/** Returns every word in `code` that could be an identifier. */
export function findIdentifiers(code: string): ReadonlySet<string> {
  return new Set(code.match(/#?[\p{L}_$][\p{L}\p{N}_$]*/gu))
}

/** Parses TypeScript, with parent pointers. */
export function parse(text: string): ts.SourceFile {
  return ts.createSourceFile('file.ts', text, target, true)
}

function nameOf(node: Bodied, file: ts.SourceFile): string {
  const owner = ts.isClassDeclaration(node.parent) ? `${node.parent.name?.text}.` : ''
  const kind = ts.isGetAccessor(node) ? 'get ' : ts.isSetAccessor(node) ? 'set ' : ''
  return `${kind}${owner}${node.name?.getText(file)}`
}

function partOf(node: Bodied): string | undefined {
  const tag = ts.getJSDocTags(node).find((each) => each.tagName.text === 'exercise')
  return /^\d+\.\d+[a-z]/.exec(ts.getTextOfJSDocComment(tag?.comment) ?? '')?.[0]
}
