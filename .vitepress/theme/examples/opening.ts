/** Decides which declarations of an example's file are unfolded, and where the editor opens. */
import { declarationsOf } from '../editor/fold-ranges.ts'
import type { ExampleEntry } from './example-assets.ts'
import type { Placement } from './placement.ts'

const LINES_ABOVE = 5

export interface Opening {
  /** The names of the declarations under discussion, and of those that they use. */
  readonly unfolded: readonly string[]
  /** The offset of the line that prints the scene's heading, or else of a line in the first such declaration. */
  readonly offset: number
}

/** In a file of which the page discusses no part, only the imports are folded. */
export function openingOf(
  path: string,
  text: string,
  { file, exportName }: Pick<ExampleEntry, 'file' | 'exportName'>,
  { opensAt, line, scene }: Pick<Placement, 'opensAt' | 'line' | 'scene'>,
): Opening {
  const all = declarationsOf(text)
  const find = (clue: string) => all.find(({ name }) => name === clue) ?? all.find((each) => each.text.includes(clue))
  const heading = scene && text.split('\n').find((each) => each.includes('heading(') && each.includes(scene))
  const clues = [
    opensAt?.file === path ? opensAt.text : undefined,
    ...(path === file ? [line, heading ?? scene ?? exportName] : []),
  ]
  const discussed = clues.flatMap((clue) => (clue === undefined ? [] : (find(clue) ?? [])))
  const unfolded = new Set(discussed.length > 0 ? discussed : all)
  for (const declaration of unfolded) {
    const words = new Set(declaration.text.match(/[\w$]+/g))
    for (const other of all) if (words.has(other.name)) unfolded.add(other)
  }
  const offset = heading ? text.indexOf(heading) : offsetAbove(discussed[0], opensAt?.text)
  return { unfolded: Array.from(unfolded, ({ name }) => name), offset }
}

/** Returns the declaration's start, or in a long one an offset a few lines above the clue. */
function offsetAbove({ from, text } = { from: 0, text: '' }, clue = ''): number {
  const lines = text.split('\n')
  const skipped = lines.slice(0, Math.max(0, lines.findIndex((line) => line.includes(clue)) - LINES_ABOVE))
  return skipped.reduce((offset, line) => offset + line.length + 1, from)
}
