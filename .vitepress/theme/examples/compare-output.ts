/** Compares a run's output with the original, and selects the part that the page discusses. */
import { diff } from '@codemirror/merge'
import type { LineMark } from '../../markdown/program-output.ts'
import { headingOf, scenesOf } from '../../markdown/scenes.ts'
import type { Placement } from './placement.ts'

export interface Row {
  readonly text: string
  readonly mark: LineMark | undefined
}

/** Returns the output's lines, with the original's missing lines in their places. */
export function compareLines(original: string, output: string): readonly Row[] {
  const before = linesOf(original)
  const after = linesOf(output)
  // The library compares characters, so each distinct line becomes one.
  const characters = new Map([...before, ...after].map((line, index) => [line, String.fromCharCode(index)]))
  const encode = (lines: readonly string[]) => lines.map((line) => characters.get(line)).join('')
  const marked = (lines: readonly string[], mark?: LineMark) => lines.map((text) => ({ text, mark }))
  const rows: Row[] = []
  let done = 0
  for (const { fromA, toA, fromB, toB } of diff(encode(before), encode(after))) {
    rows.push(...marked(after.slice(done, fromB)))
    rows.push(...marked(before.slice(fromA, toA), 'del'), ...marked(after.slice(fromB, toB), 'ins'))
    done = toB
  }
  return [...rows, ...marked(after.slice(done))]
}

/** More original lines than this would bury the new output. */
const FEW_LINES_MAX = 5

/** Whether lines have vanished, which no mark on the output can show, and are few enough to list unasked. */
export function hasLostFewLines(rows: readonly Row[]): boolean {
  const missing = rows.filter(({ mark }) => mark === 'del').length
  return missing <= FEW_LINES_MAX && missing > rows.filter(({ mark }) => mark === 'ins').length
}

/** Says in a sentence how the output differs. */
export function summarize(rows: readonly Row[]): string {
  const changed = rows.filter(({ mark }) => mark === 'ins').length
  const missing = rows.filter(({ mark }) => mark === 'del').length
  if (rows.length === missing) return 'The program printed nothing.'
  const lines = (count: number) => (count === 1 ? '1 line' : `${count} lines`)
  const shorter = missing > changed ? `, and is ${lines(missing - changed)} shorter` : ''
  if (changed > 0) return `The output differs in ${lines(changed)}${shorter}.`
  if (missing > 0) return `The output is missing ${lines(missing)}.`
  return 'Same output as the original.'
}

/**
 * Returns the quoted part of the original and of the output. Returns undefined if the page quotes everything, if the
 * output lacks that part, or if only its other parts have changed.
 */
export function excerptsOf(
  original: string,
  output: string,
  { scene, lines }: Pick<Placement, 'scene' | 'lines'>,
): readonly [original: string, output: string] | undefined {
  const select = (text: string): string | undefined => {
    if (scene !== undefined) return scenesOf(text).find((each) => headingOf(each).includes(scene))
    if (lines === undefined || linesOf(text).length !== linesOf(original).length) return undefined
    const [first = 1, last = first] = lines.split('-').map(Number)
    return linesOf(text)
      .slice(first - 1, last)
      .join('\n')
  }
  const before = select(original)
  const after = select(output)
  if (before === undefined || after === undefined || (before === after && original !== output)) return undefined
  return [before, after]
}

function linesOf(text: string): readonly string[] {
  return text === '' ? [] : text.split('\n')
}
