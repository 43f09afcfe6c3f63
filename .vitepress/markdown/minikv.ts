/**
 * The fence ` ```ts minikv 5b raft.ts ` shows what a step changes in a file of minikv: a new file whole, and otherwise
 * the changed lines with some context. A last word `FROM..TO` limits it to the part from the declaration or class member
 * FROM up to, and not including, TO. Either name may be empty, and a member may be written as `Class.member`.
 */
import type { MarkdownOptions } from 'vitepress'
import { type DiffLine, diffLines, hunksOf } from '../../chapters/commands/minikv/diff.ts'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import { OURS } from '../../chapters/commands/minikv/folder.ts'
import { programAfter, programBefore } from '../../chapters/commands/minikv/program.ts'
import { STEPS } from '../../chapters/commands/minikv/steps.ts'
import { firstLineOf } from './declarations.ts'
import type { Quoted } from './fences.ts'

type CodeTransformer = NonNullable<MarkdownOptions['codeTransformers']>[number]

/** What a step changes in a file. */
export interface StepChange {
  /** The file before the step. Empty if the step creates it, or replaces the starter. */
  readonly before: string
  readonly after: string
  /** The runs of adjacent lines to show. */
  readonly hunks: readonly (readonly DiffLine[])[]
}

/** Returns the change that a fence's words name. Throws if there is no such step, file, declaration or change. */
export function readStepChange(root: string, [id = '', file = '', range, surplus]: readonly string[]): StepChange {
  const step = findStep(id)
  const files = programAfter(root, step.id)
  const after = files.get(file)
  if (after === undefined) throw new Error(`step ${id} has no file "${file}"; it has ${[...files.keys()].join(', ')}`)
  const [from = '', to, more] = (range ?? '..').split('..')
  if (to === undefined || (more ?? surplus) !== undefined) throw new Error('only FROM..TO may follow the file’s name')
  const start = from === '' ? 0 : firstLineOf(after, from)
  const end = to === '' ? Number.POSITIVE_INFINITY : firstLineOf(after, to)
  const before = step === STEPS[0] ? '' : (programBefore(root, step.id).get(file) ?? '')
  const hunks = hunksOf(diffLines(before, after), (line) => line.new >= start && line.new < end)
  if (hunks.length === 0) throw new Error(`step ${id} changes nothing in ${range ? `${range} of ` : ''}${file}`)
  return { before, after, hunks }
}

/**
 * Returns the content of the fence. A hunk alone may start inside a comment or a class, and would get the wrong colours.
 * So the highlighter receives both versions whole, and `selectedRows` then keeps the rows that `info` lists.
 */
export function quoteStep(root: string, words: readonly string[]): Quoted {
  const [id, file, range] = words
  const { before, after, hunks } = readStepChange(root, words)
  const oldStart = after.split('\n').length
  const rowOf = (line: DiffLine) => {
    if (line.kind === 'removed') return `r${oldStart + line.old}`
    return `${line.kind === 'added' && before !== '' ? 'a' : 's'}${line.new}`
  }
  const rows = hunks.map((hunk) => hunk.map(rowOf).join('_')).join('_g_')
  const hasRemovals = hunks.flat().some(({ kind }) => kind === 'removed')
  const isContinued = range !== undefined && !range.startsWith('..')
  const what = before !== '' ? `changes in step ${id}` : isContinued ? 'continued' : 'a new file'
  return {
    file: `${OURS}/${file}`,
    text: hasRemovals ? `${after}\n${before}` : after,
    kind: 'step',
    caption: `<code>${file}</code>, ${what}`,
    info: `ts rows=${rows}`,
  }
}

/**
 * Keeps the lines that `rows=` lists after the language. A row is a letter and a line's index: `s` for a plain line, `a`
 * for an added and `r` for a removed one. `g` marks a gap.
 */
export const selectedRows: CodeTransformer = {
  name: 'selected-rows',
  code(node) {
    const rows = /\brows=(\w+)/.exec(this.options.meta?.__raw ?? '')?.[1]?.split('_')
    if (rows === undefined) return
    const lines = node.children.filter((child) => child.type === 'element')
    const text = (value: string) => ({ type: 'text', value }) as const
    node.children = rows.flatMap((row) => {
      const [tagName, classes] = ROW_ELEMENTS[row.charAt(0)] ?? ['span', 'line']
      const children = row === 'g' ? [text('⋯')] : (lines[Number(row.slice(1))]?.children ?? [])
      return [{ type: 'element', tagName, properties: { class: classes }, children }, text('\n')] as const
    })
    node.children.pop()
  },
}

/** VitePress's copy button skips the classes `diff remove` and `vp-copy-ignore`. */
const ROW_ELEMENTS: Readonly<Record<string, readonly [tagName: string, classes: string]>> = {
  a: ['ins', 'line diff add'],
  r: ['del', 'line diff remove'],
  g: ['span', 'line gap vp-copy-ignore'],
}
