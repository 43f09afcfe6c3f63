/** Divides a listing of minikv into its separate edits, and says where in the reader's file each one goes. */
import { type DiffLine, hunksOf } from '../../chapters/commands/minikv/versions/diff.ts'

/** The place of an edit that is a whole new file. */
export const NEW_FILE = 'Create this file'

/** Adjacent lines that a listing adds or removes. */
export interface Edit {
  /** Such as `Replace lines 3 to 5`. The numbers are those of the file after the listing's earlier edits. */
  readonly place: string
  readonly lines: readonly DiffLine[]
}

/** What a listing shows: an edit, a line that the file has already, or a gap in place of other such lines. */
export type Part = Edit | DiffLine | 'gap'

/** `lines` is the whole file, with the listing's changes. */
export function partsOf(lines: readonly DiffLine[]): readonly Part[] {
  const context = new Set(hunksOf(lines).flat())
  const parts: Part[] = []
  let isAfterGap = false
  for (const [index, line] of lines.entries()) {
    if (line.kind === 'same' && !context.has(line)) {
      isAfterGap = parts.length > 0
      continue
    }
    if (isAfterGap) parts.push('gap')
    isAfterGap = false
    if (line.kind === 'same') parts.push(line)
    else if (index === 0 || lines[index - 1]?.kind === 'same') parts.push(editAt(lines, index))
  }
  return parts
}

function editAt(file: readonly DiffLine[], start: number): Edit {
  const following = file.findIndex(({ kind }, index) => index > start && kind === 'same')
  const lines = file.slice(start, following < 0 ? undefined : following)
  const removed = lines.filter(({ kind }) => kind === 'removed').length
  const first = (lines[0]?.new ?? 0) + 1
  const range = removed === 1 ? `line ${first}` : `lines ${first} to ${first + removed - 1}`
  const isWholeFile = lines.length === file.length
  if (removed === lines.length) return { place: isWholeFile ? 'Delete this file' : `Delete ${range}`, lines }
  if (removed > 0) return { place: `Replace ${range}`, lines }
  if (isWholeFile) return { place: NEW_FILE, lines }
  return { place: following < 0 ? 'Add at the end of the file' : `Insert above line ${first}`, lines }
}
