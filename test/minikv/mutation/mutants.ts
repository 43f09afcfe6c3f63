/** Lists the mutants of the lines that stages 6 and 7 write: Stryker's, deleted statements and deleted `await`s. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import ts from 'typescript'
import { stageOf } from '#minikv-checks/step-order'
import { descendants, excerpt, hashOf, type ProgramFile, type Site, siteMaker } from './syntax.ts'

const STRYKER = '@stryker-mutator/instrumenter'
/** The last major version that runs on Node 20. */
const STRYKER_VERSION = '9.6.1'
const FIRST_STAGE = 6

/** A program in which `replacement` takes the place of `node`. */
export interface Mutant extends Site {
  readonly replacement: string
}

/** Both numbers count from 0. */
type Position = { readonly line: number; readonly column: number }

interface StrykerMutant {
  readonly fileName: string
  readonly location: { readonly start: Position; readonly end: Position }
  readonly replacement: string
}

type Change = readonly [node: ts.Node, replacement: string]

/** Installs Stryker into `cache` if it isn't there. */
export async function listMutants(program: readonly ProgramFile[], cache: string): Promise<readonly Mutant[]> {
  const found = await askStryker(program, cache)
  return program.flatMap((file) => {
    const [nodes, siteOf] = [descendants(file.tree), siteMaker(file)]
    const own = found.filter(({ fileName }) => fileName === file.tree.fileName)
    return [
      ...own.map((each): Change => [nodeOf(each, file.tree, nodes), each.replacement]),
      ...nodes.flatMap(deletions),
    ]
      .filter(isUseful)
      .map(([node, replacement]) => {
        const description = `${excerpt(node.getText())} → ${replacement === ';' ? 'nothing' : excerpt(replacement)}`
        return { ...siteOf(node, description), replacement }
      })
      .filter(({ checkpoint }) => checkpoint !== '' && stageOf(checkpoint) >= FIRST_STAGE)
  })
}

/** Returns the text of `within`, which contains the mutant's node, with the mutant applied. */
export function mutated({ node, replacement }: Mutant, within: ts.Node = node.getSourceFile()): string {
  const { text } = node.getSourceFile()
  const isOperand = ts.isBinaryExpression(node) && ts.isBinaryExpression(node.parent)
  const [before, after] = [text.slice(within.getStart(), node.getStart()), text.slice(node.end, within.end)]
  return `${before}${isOperand ? `(${replacement})` : replacement}${after}`
}

function deletions(node: ts.Node): readonly Change[] {
  if (ts.isAwaitExpression(node)) return [[node, node.expression.getText()]]
  if (!ts.isExpressionStatement(node) && !ts.isBreakStatement(node)) return []
  // Stryker already empties a block, and makes a condition false.
  const { parent } = node
  const hasSiblings = (ts.isBlock(parent) || ts.isCaseClause(parent)) && parent.statements.length > 1
  return hasSiblings ? [[node, ';']] : []
}

/** Leaves out the text of messages, Stryker's filler values, and mutants that equal one of a condition. */
function isUseful([node, replacement]: Change): boolean {
  const { parent } = node
  if (replacement.includes('Stryker was here')) return false
  if (ts.isBlock(node) && ts.isIfStatement(parent) && parent.elseStatement === undefined) return false
  if (!ts.isStringLiteralLike(node) && !ts.isTemplateExpression(node)) return true
  const isCompared =
    ts.isCaseClause(parent) || (ts.isBinaryExpression(parent) && /^[=!]==$/.test(parent.operatorToken.getText()))
  return !isCompared && !node.getText().includes(' ')
}

function nodeOf({ location }: StrykerMutant, tree: ts.SourceFile, nodes: readonly ts.Node[]): ts.Node {
  const offsetOf = ({ line, column }: Position) => tree.getPositionOfLineAndCharacter(line, column)
  const [start, end] = [offsetOf(location.start), offsetOf(location.end)]
  const node = nodes.findLast((each) => each.end === end && each.getStart() === start)
  if (node === undefined)
    throw new Error(`${tree.fileName}:${location.start.line + 1} has no node for Stryker's mutant`)
  return node
}

/** Stryker takes seconds, so its answer for each version of the program is saved. */
async function askStryker(program: readonly ProgramFile[], cache: string): Promise<readonly StrykerMutant[]> {
  const folder = join(cache, `stryker-${STRYKER_VERSION}`)
  const files = program.map(({ tree }) => ({ name: tree.fileName, content: tree.text, mutate: true }))
  const saved = join(folder, `mutants-${hashOf(JSON.stringify(files))}.json`)
  if (existsSync(saved)) return JSON.parse(readFileSync(saved, 'utf8'))
  const entry = join(folder, 'entry.mjs')
  if (!existsSync(entry)) {
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ dependencies: { [STRYKER]: STRYKER_VERSION } }))
    const options = { cwd: folder, stdio: 'inherit', shell: process.platform === 'win32' } as const
    execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], options)
    writeFileSync(entry, `export * from '${STRYKER}'\n`)
  }
  const { Instrumenter } = await import(pathToFileURL(entry).href)
  const logger = { debug: () => {}, info: () => {}, isDebugEnabled: () => false }
  const settings = { plugins: null, excludedMutations: [], ignorers: [] }
  const { mutants } = await new Instrumenter(logger).instrument(files, settings)
  writeFileSync(`${saved}.new`, JSON.stringify(mutants))
  renameSync(`${saved}.new`, saved)
  return mutants
}
