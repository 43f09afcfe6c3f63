/** The syntax trees of our finished program, and names for their nodes that don't depend on line numbers. */
import { createHash } from 'node:crypto'
import ts from 'typescript'
import { readSource } from '../../../chapters/commands/minikv/source.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'

const EXCERPT_LENGTH_MAX = 70

/** A file of the finished program. */
export interface ProgramFile {
  readonly tree: ts.SourceFile
  /** For each line, the checkpoint that wrote it. The starter's lines have an empty text. */
  readonly checkpoints: readonly string[]
}

/** A mutant or a branch. */
export interface Site {
  /** The file, the function and the code. `reasons.json` uses it. */
  readonly name: string
  /** A short hash of the name. */
  readonly id: string
  readonly node: ts.Node
  readonly file: string
  readonly line: number
  readonly checkpoint: string
}

export function readProgram(root: string): readonly ProgramFile[] {
  return [...readSource(root)].flatMap(([name, source]) => {
    const lines = source.filter(({ removedBy }) => removedBy === undefined)
    const tree = ts.createSourceFile(name, lines.map(({ text }) => `${text}\n`).join(''), ts.ScriptTarget.Latest, true)
    const checkpoints = lines.map(({ addedBy }) => CHECKPOINTS[addedBy.position]?.id ?? '')
    return lines.length === 0 ? [] : [{ tree, checkpoints }]
  })
}

/** Returns a node and all nodes within it, each before its children. */
export function descendants(node: ts.Node): readonly ts.Node[] {
  const all = [node]
  node.forEachChild((child) => void all.push(...descendants(child)))
  return all
}

export function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8)
}

/** Returns code as one short line, without comments. */
export function excerpt(code: string): string {
  const line = code
    .replace(/(^|\s)\/\/ .*/g, '')
    .replace(/\s+/g, ' ')
    .trim()
  return line.length > EXCERPT_LENGTH_MAX ? `${line.slice(0, EXCERPT_LENGTH_MAX)}…` : line
}

/** Returns a function that makes the sites of a file. It numbers those that would have the same name. */
export function siteMaker({ tree, checkpoints }: ProgramFile): (node: ts.Node, description: string) => Site {
  const counts = new Map<string, number>()
  return (node, description) => {
    const base = `${tree.fileName} ${ownerOf(node)}: ${description}`
    const count = (counts.get(base) ?? 0) + 1
    counts.set(base, count)
    const name = count === 1 ? base : `${base} (${count})`
    const { line } = tree.getLineAndCharacterOfPosition(node.getStart())
    return { name, id: hashOf(name), node, file: tree.fileName, line: line + 1, checkpoint: checkpoints[line] ?? '' }
  }
}

function ownerOf(node: ts.Node): string {
  const isConstant = (each: ts.Node) => ts.isVariableDeclaration(each) && ts.isSourceFile(each.parent.parent.parent)
  const owner = ts.findAncestor(
    node,
    (each) => ts.isClassElement(each) || ts.isFunctionDeclaration(each) || isConstant(each),
  )
  if (owner === undefined) return 'module'
  return ts.getNameOfDeclaration(owner as ts.Declaration)?.getText() ?? 'constructor' // all three are declarations
}
