/** Aligns the logs of a failed case by index, and leaves out the uniform stretches of long ones. */
import { range } from '#minikv-checks/contracts/inputs'
import type { LogCell, LogTable } from '#minikv-checks/report'

/** A log, or the part of one that a message carries. */
export interface ShownLog {
  readonly label: string
  readonly terms: readonly number[]
  /** The index of the first of `terms`. Default: 1. */
  readonly firstIndex?: number
  readonly commitIndex?: number
  readonly isWrong?: (index: number) => boolean
}

/** With its gaps, a table of this many indexes fits a terminal. */
const INDEXES_MAX = 6

/** Returns the table for a report. */
export function logTableOf(logs: readonly ShownLog[]): LogTable {
  const shown = chooseIndexes(logs)
  const columns = shown.flatMap((index, at) => {
    const hasGap = index > (shown[at - 1] ?? 0) + 1
    return [...(hasGap ? [{ index: index - 1, isGap: true }] : []), { index, isGap: false }]
  })
  return {
    indexes: columns.map(({ index, isGap }) => (isGap ? null : index)),
    rows: logs.map((log) => ({
      label: log.label,
      cells: columns.map(({ index }) => cellAt(log, index)),
      note: noteOn(log),
    })),
  }
}

/** Returns aligned rows for a terminal, in which each entry is its term in brackets. */
export function formatLogTable({ indexes, rows }: LogTable): readonly string[] {
  const format = (cell: LogCell | null, at: number) => {
    if (cell === null) return ''
    return indexes[at] === null ? '…' : `[${cell.term ?? '?'}]`
  }
  const heading = ['index', ...indexes.map((index) => (index === null ? '…' : `${index}`.padStart(2))), '[term]']
  const lines = [
    ...(indexes.length > 0 ? [heading] : []),
    ...rows.map(({ label, cells, note }) => [label, ...cells.map(format), note]),
  ]
  const widthOf = (at: number) => Math.max(...lines.map((line) => line[at]?.length ?? 0))
  return lines.map((line) => `  ${line.map((text, at) => text.padEnd(widthOf(at))).join(' ')}`.trimEnd())
}

/** Of long logs, shows where each ends, then the first wrong entry, and then where anything else changes. */
function chooseIndexes(logs: readonly ShownLog[]): readonly number[] {
  const ends = logs.map(({ terms, firstIndex = 1 }) => firstIndex + terms.length - 1)
  const all = range(1, Math.max(...ends))
  if (all.length <= INDEXES_MAX) return all
  const columnAt = (index: number) => JSON.stringify(logs.map((log) => cellAt(log, index)))
  const changes = all.filter((index) => columnAt(index) !== columnAt(index - 1))
  const firstWrong = changes.find((index) => logs.some((log) => cellAt(log, index)?.isWrong)) ?? 0
  const wanted = [...ends, firstWrong, ...changes, ...changes.map((index) => index - 1)].filter((index) => index > 0)
  return [...new Set(wanted)].slice(0, INDEXES_MAX).sort((one, other) => one - other)
}

function cellAt({ terms, firstIndex = 1, commitIndex = 0, isWrong }: ShownLog, index: number): LogCell | null {
  if (index < firstIndex || index >= firstIndex + terms.length) return null
  const term = terms[index - firstIndex]
  return {
    term: term !== undefined && Number.isInteger(term) ? term : null,
    isCommitted: index <= commitIndex,
    isWrong: isWrong?.(index) ?? false,
  }
}

function noteOn({ terms, commitIndex }: ShownLog): string {
  const notes = terms.length === 0 ? ['empty'] : []
  if (commitIndex !== undefined) notes.push(`commit index ${commitIndex}`)
  return notes.join(', ')
}
