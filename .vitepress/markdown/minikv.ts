/**
 * The fence ` ```ts minikv 5b.2 raft.ts commit ` shows one listing of our minikv: the lines that the marked source gives
 * this checkpoint and name, among those that the reader has typed in from the listings before it.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { MarkdownOptions } from 'vitepress'
import { type DiffLine, hunksOf } from '../../chapters/commands/minikv/diff.ts'
import { findStep } from '../../chapters/commands/minikv/find-step.ts'
import { diffOfListing, readSource, SOURCE } from '../../chapters/commands/minikv/source.ts'
import { CHECKPOINTS, type Step } from '../../chapters/commands/minikv/steps.ts'
import { readText } from '../../chapters/commands/text-file.ts'
import type { Quoted } from './quoted.ts'

type CodeTransformer = NonNullable<MarkdownOptions['codeTransformers']>[number]

/** Returns the listings of a checkpoint in the order of its page, each as the words after the checkpoint's ID. */
export function walkOf(root: string, { id, page }: Step): readonly (readonly [file: string, name: string])[] {
  const path = join(root, `docs/${page}.md`)
  const fences = (existsSync(path) ? readText(path) : '').matchAll(/^`{3,}ts minikv (\S+) (\S+) *(\S*)/gm)
  return [...fences].flatMap(([, each, file = '', name = '']) => (each === id ? [[file, name] as const] : []))
}

/** Returns the whole file, with the lines that a fence's listing adds and removes. Throws if there is no such listing. */
export function readListing(
  root: string,
  [id = '', file = '', name = '', surplus]: readonly string[],
): readonly DiffLine[] {
  const checkpoint = findStep(id)
  const position = CHECKPOINTS.indexOf(checkpoint)
  if (position < 0) throw new Error(`step ${id} is divided; name one of its checkpoints, such as ${id}.1`)
  if (surplus !== undefined) throw new Error('only the name of a listing may follow the file’s name')
  const source = readSource(root).get(file)
  if (source === undefined) throw new Error(`${SOURCE}/ has no file "${file}.txt"`)
  const names = walkOf(root, checkpoint).flatMap((listing) => (listing[0] === file ? [listing[1]] : []))
  const earlier = names.slice(0, Math.max(0, names.indexOf(name)))
  const lines = diffOfListing(source, { position, name }, earlier)
  if (lines.some(({ kind }) => kind !== 'same')) return lines
  throw new Error(`${SOURCE}/${file}.txt has no marker for ${`${id} ${name}`.trim()}`)
}

/**
 * Returns the content of the fence. A hunk alone may start inside a comment or a class, and would get the wrong colours.
 * So the highlighter receives the file from its start, and `selectedRows` then keeps the rows that `info` lists.
 */
export function quoteStep(root: string, words: readonly string[]): Quoted {
  const [id, file] = words
  const lines = readListing(root, words)
  const hunks = hunksOf(lines)
  const isNew = lines.every(({ kind }) => kind === 'added')
  const letters = { same: 's', added: isNew ? 's' : 'a', removed: 'r' }
  const rows = hunks.map((hunk) => hunk.map((line) => letters[line.kind] + lines.indexOf(line)).join('_')).join('_g_')
  const shown = new Set(hunks.flat())
  return {
    file: `${SOURCE}/${file}.txt`,
    text: lines
      .slice(0, lines.findLastIndex((line) => shown.has(line)) + 1)
      .map(({ text }) => text)
      .join('\n'),
    kind: 'step',
    caption: `<code>${file}</code>, ${placeOf(lines)} · <MinikvFile step="${id}" file="${file}" />`,
    info: `ts rows=${rows}`,
  }
}

function placeOf(lines: readonly DiffLine[]): string {
  const first = lines.findIndex(({ kind }) => kind !== 'same')
  if (lines.every(({ kind }) => kind === 'added')) return 'a new file'
  if (lines.slice(first).every(({ kind }) => kind === 'added')) return 'at the end'
  return first === 0 ? 'from the top' : `from line ${first + 1}`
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
