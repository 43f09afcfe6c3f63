/** Formats the tables in the reports of the benchmarks and the long runs. */

/** Aligns the first column to the left and the others to the right. Rows of one cell do not affect the widths. */
export function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const tabular = rows.filter((row) => row.length > 1)
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...tabular.map((row) => row[column]?.length ?? 0)))
  return rows.map((row) =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join('  ')
      .trimEnd(),
  )
}

/** Formats a count as `12,345,678`. */
export function grouped(count: number): string {
  return count.toLocaleString('en')
}
