/** Quotes our minikv as it is after a checkpoint, for a reader who writes its core. */
import { type DiffLine, diffLines } from '../../chapters/commands/minikv/versions/diff.ts'
import { newReadersProgramAfter, programBefore } from '../../chapters/commands/minikv/versions/program.ts'
import { SOURCE } from '../../chapters/commands/minikv/versions/source.ts'
import { type QuoteStyle, quoteDeclarations } from './declarations.ts'
import { ROW_LETTERS } from './minikv.ts'
import type { Quoted } from './quoted.ts'

/** Returns the named declarations of a file. */
export function quoteExcerpt(root: string, words: readonly string[], style: QuoteStyle): Quoted {
  const [id = '', file = '', ...names] = words
  return {
    file: `${SOURCE}/${file}.txt`,
    text: quoteDeclarations(textAfter(root, id, file), names, style),
    kind: names.length > 0 && names.every((name) => name.includes('.')) ? 'members' : 'code',
    caption: `chapters/minikv/${file}`,
  }
}

/** Returns each top-level declaration that a checkpoint adds to a file or changes in it, with the changes marked. */
export function quoteSolution(root: string, [id = '', file = '']: readonly string[]): Quoted {
  const before = programBefore(root, id).get(file)
  const after = textAfter(root, id, file)
  const common = {
    file: `${SOURCE}/${file}.txt`,
    kind: 'step',
    caption: `our <code>${file}</code> · <MinikvFile step="${id}" file="${file}" />`,
  } as const
  const blocks = blocksOf(diffLines(before ?? '', after))
  const lines = blocks.filter((block) => block.some(({ kind, text }) => kind !== 'same' && text !== '')).flat()
  if (lines.length === 0) throw new Error(`checkpoint ${id} does not change ${file}`)
  if (lines.at(-1)?.text === '') lines.pop()
  const rows = lines.map(({ kind, text }, at) => ROW_LETTERS[before === undefined || text === '' ? 'same' : kind] + at)
  return { ...common, text: lines.map(({ text }) => text).join('\n'), info: `ts rows=${rows.join('_')}` }
}

function textAfter(root: string, id: string, file: string): string {
  const text = newReadersProgramAfter(root, id).get(file)
  if (text === undefined) throw new Error(`our minikv has no file "${file}" after ${id}`)
  return text
}

/** Splits a file before each line that follows a blank line and is not indented. */
function blocksOf(lines: readonly DiffLine[]): readonly (readonly DiffLine[])[] {
  const blocks: DiffLine[][] = []
  for (const [at, line] of lines.entries()) {
    if (at === 0 || (lines[at - 1]?.text === '' && /^\S/.test(line.text))) blocks.push([])
    blocks.at(-1)?.push(line)
  }
  return blocks
}
