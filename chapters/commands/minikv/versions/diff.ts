/** Compares two versions of a source file line by line, for `npm run minikv compare` and for the pages. */
import { matches } from '../../../update/merge.ts'

/** A line of the old or the new version, or of both. */
export interface DiffLine {
  readonly kind: 'same' | 'added' | 'removed'
  readonly text: string
  /** The line's index in the old version. For an added line, the index of the old line that follows it. */
  readonly old: number
  /** The same for the new version. */
  readonly new: number
}

/** The number of unchanged lines that a hunk shows before and after a change. */
const CONTEXT_LINES = 2
/** The comparison takes the product of the line counts in time and memory. Above this, all lines count as changed. */
const CELLS_MAX = 25_000_000

/** Returns the lines of both versions in order. In each change, the removed lines come first. */
export function diffLines(oldText: string, newText: string): readonly DiffLine[] {
  const [before, after] = [linesOf(oldText), linesOf(newText)]
  const lines: DiffLine[] = []
  let [old, next] = [0, 0]
  const take = (kind: DiffLine['kind']) => {
    lines.push({ kind, text: (kind === 'removed' ? before[old] : after[next]) ?? '', old, new: next })
    if (kind !== 'added') old++
    if (kind !== 'removed') next++
  }
  for (const [oldEnd, newEnd] of [...anchorsOf(before, after), [before.length, after.length] as const]) {
    const both = Math.min(oldEnd - old, newEnd - next)
    let [head, tail] = [0, 0]
    while (head < both && before[old + head] === after[next + head]) head++
    while (tail < both && before[oldEnd - 1 - tail] === after[newEnd - 1 - tail]) tail++
    if (head + tail > both) {
      // The change fits in several places. It reads best after a blank line, where a declaration or paragraph starts.
      const blank = before.slice(old, old + head).lastIndexOf('') + 1
      if (blank > 0 && blank >= both - tail) head = blank
      tail = both - head
    }
    for (let count = 0; count < head; count++) take('same')
    while (old < oldEnd - tail) take('removed')
    while (next < newEnd - tail) take('added')
    while (old <= oldEnd && old < before.length) take('same')
  }
  return lines
}

/** Pairs the unchanged lines that contain a word. A brace or a blank line would also pair up with unrelated code. */
function anchorsOf(before: readonly string[], after: readonly string[]): readonly (readonly [number, number])[] {
  const worded = (lines: readonly string[]) => lines.flatMap((text, at) => (/\w/.test(text) ? [{ text, at }] : []))
  const [left, right] = [worded(before), worded(after)]
  if (left.length * right.length > CELLS_MAX) return []
  const found = matches(
    left.map(({ text }) => text),
    right.map(({ text }) => text),
  )
  return left.flatMap(({ at }, index) => {
    const other = right[found[index] ?? -1]
    return other === undefined ? [] : [[at, other.at] as const]
  })
}

function linesOf(text: string): readonly string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n')
}

/**
 * Returns the changes as runs of adjacent lines: each change with its context, and the first lines of the class and the
 * function that it is in.
 */
export function hunksOf(lines: readonly DiffLine[]): readonly (readonly DiffLine[])[] {
  const isShown = lines.map((_, index) =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ kind }) => kind !== 'same'),
  )
  for (const [index, line] of lines.entries()) {
    const isStart = line.kind !== 'same' && lines[index - 1]?.kind === 'same'
    if (isStart) for (const at of enclosingLines(lines, index)) isShown[at] = true
  }
  const hunks: DiffLine[][] = []
  for (const [index, line] of lines.entries()) {
    const isTinyGap = isShown[index - 1] && isShown[index + 1] && line.kind === 'same' // as long as its marker would be
    if (!isShown[index] && !isTinyGap) continue
    const open = hunks.at(-1)
    if (open !== undefined && open.at(-1) === lines[index - 1]) open.push(line)
    else hunks.push([line])
  }
  return hunks.map(withoutBlankEnds).filter((hunk) => hunk.length > 0)
}

/** Returns the indexes of the unchanged lines that open the two outermost blocks around a line. */
function enclosingLines(lines: readonly DiffLine[], index: number): readonly number[] {
  const found: number[] = []
  let indent =
    lines
      .slice(index)
      .find(({ text }) => text !== '')
      ?.text.search(/\S/) ?? 0
  for (let at = index - 1; at >= 0 && indent > 0; at--) {
    const depth = lines[at]?.kind === 'removed' ? undefined : /^ *(?=[\w#])/.exec(lines[at]?.text ?? '')?.[0].length
    if (depth === undefined || depth >= indent) continue
    indent = depth
    found.unshift(at)
  }
  const isClass = /\bclass\b/.test(lines[found[0] ?? -1]?.text ?? '')
  return found.slice(0, isClass ? 2 : 1).filter((at) => lines[at]?.kind === 'same')
}

function withoutBlankEnds(hunk: readonly DiffLine[]): readonly DiffLine[] {
  const isWanted = ({ text, kind }: DiffLine) => text !== '' || kind === 'removed'
  return hunk.slice(Math.max(0, hunk.findIndex(isWanted)), hunk.findLastIndex(isWanted) + 1)
}
