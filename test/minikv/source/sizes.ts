/** Measures how much a checkpoint asks a reader to type. The pages' fences may be out of date. */
import { linesOfCode } from '../../../.vitepress/line-counts.ts'
import { walkOf } from '../../../.vitepress/markdown/minikv.ts'
import { CHECKPOINTS, type Step } from '../../../chapters/commands/minikv/steps.ts'
import type { DiffLine } from '../../../chapters/commands/minikv/versions/diff.ts'
import { diffOfListing, SOURCE, type SourceLine } from '../../../chapters/commands/minikv/versions/source.ts'

const LISTING_LINES_MAX = 28
const CHECKPOINT_LINES_MAX = 120

export interface ListingSize {
  readonly file: string
  readonly name: string
  /** The number of the listing's first line in the marked source. */
  readonly firstLine: number
  /** The added lines that are neither blank nor comments. */
  readonly lines: number
  /** The runs of adjacent changed lines. A new file has none. */
  readonly edits: number
  readonly isNewFile: boolean
}

export interface CheckpointSize {
  readonly id: string
  readonly listings: readonly ListingSize[]
}

/** Measures each listing that the source marks for a checkpoint. */
export function sizeOf(
  root: string,
  source: ReadonlyMap<string, readonly SourceLine[]>,
  checkpoint: Step,
): CheckpointSize {
  const position = CHECKPOINTS.indexOf(checkpoint)
  const walk = walkOf(root, checkpoint)
  const listings = [...source].flatMap(([file, lines]) => {
    const marks = lines.flatMap(({ addedBy, removedBy, number }) =>
      [addedBy, removedBy].flatMap((each) => (each?.position === position ? [{ name: each.name, number }] : [])),
    )
    const shown = walk.flatMap(([each, name]) => (each === file ? [name] : []))
    const names = [...new Set([...shown, ...marks.map(({ name }) => name)])]
    return names.flatMap((name, index) => {
      const firstLine = marks.find((mark) => mark.name === name)?.number
      if (firstLine === undefined) return [] // only the page still has this listing
      return [{ file, name, firstLine, ...measure(diffOfListing(lines, { position, name }, names.slice(0, index))) }]
    })
  })
  return { id: checkpoint.id, listings }
}

function measure(diff: readonly DiffLine[]): Pick<ListingSize, 'lines' | 'edits' | 'isNewFile'> {
  const added = diff.filter(({ kind }) => kind === 'added')
  const isNewFile = added.length === diff.length
  const starts = diff.filter(({ kind }, index) => kind !== 'same' && (diff[index - 1]?.kind ?? 'same') === 'same')
  return {
    lines: linesOfCode(added.map(({ text }) => text).join('\n')),
    edits: isNewFile ? 0 : starts.length,
    isNewFile,
  }
}

/** Adds up one measure of the listings. For `isNewFile`, that is the number of new files. */
export function totalOf(listings: readonly ListingSize[], measure: 'lines' | 'edits' | 'isNewFile'): number {
  return listings.reduce((sum, listing) => sum + Number(listing[measure]), 0)
}

/** Returns a message for the checkpoint, and for each listing, that adds too many lines. */
export function sizeProblems({ id, listings }: CheckpointSize): readonly string[] {
  const problems = listings
    .filter(({ lines }) => lines > LISTING_LINES_MAX)
    .map(({ file, name, firstLine, lines }) => {
      const listing = `${id} ${name}`.trim()
      return `${SOURCE}/${file}.txt:${firstLine}: the listing "${listing}" adds ${lines} lines; the limit is ${LISTING_LINES_MAX}`
    })
  const total = totalOf(listings, 'lines')
  if (total > CHECKPOINT_LINES_MAX)
    problems.push(`checkpoint ${id} adds ${total} lines; the limit is ${CHECKPOINT_LINES_MAX}`)
  return problems
}
