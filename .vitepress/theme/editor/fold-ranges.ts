/**
 * Finds the given code that the editor folds: declarations that are identical to the stub and are not part of the
 * exercise. The exercise's parts and their comments stay unfolded, as do the fields next to them and any code that the
 * reader has added.
 */
import { typescriptLanguage } from '@codemirror/lang-javascript'
import type { SyntaxNode, Tree } from '@lezer/common'
import type { StubFile } from '../../stub-files.ts'

export interface FoldRange {
  readonly from: number
  readonly to: number
}

/** A declaration with the comments above it. */
interface Item {
  readonly from: number
  readonly to: number
  readonly text: string
  readonly name: string
  readonly isField: boolean
  /** The members of a class that contains a part of the exercise. Empty for other declarations. */
  readonly members: readonly Item[]
}

/** Returns one range for each run of consecutive given declarations. A range covers whole lines. */
export function findFoldRanges(text: string, stub: Pick<StubFile, 'text' | 'parts'>): readonly FoldRange[] {
  const stubTexts = new Set(textsOf(itemsOf(stub.text, stub.parts)))
  const isGiven = ({ text: own, members, isField, name }: Item) =>
    members.length === 0 && !isField && !stub.parts.includes(name) && stubTexts.has(own)
  const runs = (items: readonly Item[]): readonly FoldRange[] => {
    const found: FoldRange[] = []
    let run: Item[] = []
    const end = () => {
      const [first, last] = [run[0], run.at(-1)]
      if (first !== undefined && last !== undefined) found.push({ from: first.from, to: last.to })
      run = []
    }
    for (const item of items) {
      if (isGiven(item)) run.push(item)
      else {
        end()
        found.push(...runs(item.members))
      }
    }
    end()
    return found
  }
  return runs(itemsOf(text, stub.parts))
}

/** Returns where the body of a function or method begins, such as `Channel.send`, if the text declares it. */
export function bodyOffsetOf(text: string, name: string): number | undefined {
  const item = itemsOf(text, [name])
    .flatMap((each) => [each, ...each.members])
    .find((each) => each.name === name)
  if (item === undefined) return undefined
  const opening = /\{\n\s*|\{(?=\}$)/.exec(item.text)
  return item.from + (opening === null ? 0 : opening.index + opening[0].length)
}

/** Returns a file's top-level declarations, each with the comments above it. */
export function declarationsOf(text: string): readonly Pick<Item, 'name' | 'from' | 'text'>[] {
  return itemsOf(text, []).filter(({ name }) => name !== '' && name !== 'imports')
}

function textsOf(items: readonly Item[]): readonly string[] {
  return items.flatMap((item) => [item.text, ...textsOf(item.members)])
}

function itemsOf(text: string, parts: readonly string[]): readonly Item[] {
  const read = (parent: SyntaxNode, owner: string): readonly Item[] => {
    const items: Item[] = []
    let from: number | undefined // where the comments above the next declaration start
    for (let node = parent.firstChild; node !== null; node = node.nextSibling) {
      if (node.name === '{' || node.name === '}') continue
      if (node.name === 'ImportDeclaration' && from !== undefined) {
        const to = text.lastIndexOf('\n', node.from)
        items.push({ from, to, text: text.slice(from, to), name: '', isField: false, members: [] })
        from = undefined
      }
      from ??= lineStart(text, node.from)
      if (node.name === 'LineComment' || node.name === 'BlockComment') continue
      const name = owner + nameOf(node, text)
      const body = declarationIn(node).getChild('ClassBody')
      const members = body !== null && parts.some((part) => part.startsWith(`${name}.`)) ? read(body, `${name}.`) : []
      const to = text.indexOf('\n', node.to) < 0 ? node.to : text.indexOf('\n', node.to)
      items.push({ from, to, text: text.slice(from, to), name, isField: node.name === 'PropertyDeclaration', members })
      from = undefined
    }
    return items
  }
  return read(typescriptLanguage.parser.parse(text).topNode, '')
}

function lineStart(text: string, at: number): number {
  return text.lastIndexOf('\n', at - 1) + 1
}

function declarationIn(node: SyntaxNode): SyntaxNode {
  if (node.name !== 'ExportDeclaration') return node
  return node.getChild('Declaration') ?? node.lastChild ?? node
}

/** Returns the names of the outermost declarations in a range, such as `'size, closed'`. */
export function namesBetween(tree: Tree, text: string, from: number, to: number): string {
  const found = new Set(from === 0 && text.startsWith('/') ? ['about this file'] : [])
  tree.iterate({
    from,
    to,
    enter({ node }) {
      if (node.from < from || node.to > to) return true
      const name = nameOf(node, text)
      if (name !== '') found.add(name)
      return false
    },
  })
  return [...found].join(', ')
}

const names = ['VariableDefinition', 'TypeDefinition', 'PropertyDefinition', 'PrivatePropertyDefinition']

function nameOf(node: SyntaxNode, text: string): string {
  if (node.name === 'ImportDeclaration') return 'imports'
  if (node.getChild('ExportGroup') !== null) return 'exports'
  const declaration = declarationIn(node)
  const [open, close] = [declaration.getChild('['), declaration.getChild(']')]
  if (open !== null && close !== null) return text.slice(open.from, close.to) // `[Symbol.asyncDispose]`
  const name = names.map((kind) => declaration.getChild(kind)).find((each) => each !== null)
  return name === undefined || name === null ? '' : text.slice(name.from, name.to)
}
