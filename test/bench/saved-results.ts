/** The contents of a file in `test/bench/results/`, and how a run of some tables updates it. */
import type { Machine } from './versions.ts'

/** The conditions of one run of `npm run bench`. */
export interface Run {
  readonly machine: Machine
  /** The hash of the solutions. */
  readonly program: string
  /** The one-minute load averages. */
  readonly load: { readonly before: number | undefined; readonly after: number | undefined }
  readonly rounds: number
}

export interface SavedTable {
  readonly title: string
  readonly cases: readonly { readonly name: string }[]
  /** The run that measured this table, if it was not the file's run. */
  readonly run?: Run
}

export interface SavedResults extends Run {
  readonly tables: readonly SavedTable[]
}

/**
 * Returns the results to save after `run` has measured the tables `measured`. `titles` lists all tables of the
 * benchmark, in order. The other tables keep their earlier results, and a table that no longer exists is dropped.
 */
export function mergeResults(
  earlier: SavedResults | undefined,
  run: Run,
  measured: readonly SavedTable[],
  titles: readonly string[],
): SavedResults {
  if (earlier === undefined || measured.length === titles.length) return { ...run, tables: measured }
  const candidates = [...measured.map((table) => ({ ...table, run })), ...earlier.tables]
  return { ...earlier, tables: titles.flatMap((title) => candidates.find((table) => table.title === title) ?? []) }
}

/**
 * Throws if saving `tables` would drop a row of the earlier results. A benchmark omits a peer that isn't installed, and
 * the pages would then compare with nothing. A peer's new version counts as the same row.
 */
export function checkRowsAreKept(earlier: SavedResults | undefined, tables: readonly SavedTable[]): void {
  const withoutVersion = (name: string) => name.replace(/\d+\.\d+\.\d+/g, '')
  for (const { title, cases } of tables) {
    const kept = new Set(cases.map(({ name }) => withoutVersion(name)))
    const saved = earlier?.tables.find((table) => table.title === title)?.cases ?? []
    const lost = saved.find(({ name }) => !kept.has(withoutVersion(name)))
    if (lost === undefined) continue
    throw new Error(
      `--save would drop the row "${lost.name}" from "${title}". Install that peer as test/bench/README.md describes, or delete the row from test/bench/results/ if the benchmark no longer has it.`,
    )
  }
}
