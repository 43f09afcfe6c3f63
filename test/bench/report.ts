/** Formats benchmark results as text tables, and as data for the pages to quote. */
import {
  type Case,
  mean,
  median,
  noiseBetween,
  type Outcomes,
  type Ratio,
  type Rounds,
  ratio,
  type Table,
} from './measure.ts'
import type { SavedTable } from './saved-results.ts'
import { aligned } from './text-table.ts'

/** Formats a table with one row per case, including the ratio of its baseline to it. */
export function printTable(table: Table, outcomes: Outcomes): string {
  const { figures, skipped } = outcomes
  const hasPairs = table.cases.some(({ comparedWith }) => comparedWith !== undefined)
  const first = table.cases[0]?.name ?? ''
  const names = besidesOf(table, outcomes)
  const rows = table.cases.flatMap((one) => {
    const measured = figures.get(one)
    if (measured === undefined) return skipped.has(one) ? [[one.name, '–', skipped.get(one) ?? '', '']] : []
    const spread = `[${round(Math.min(...measured), table)} .. ${round(Math.max(...measured), table)}]`
    const besides = names.map((name) => medianBeside(name, one, outcomes).toFixed(2))
    const base = figuresOf(one.comparedWith ?? first, table, figures)
    const compared = base === undefined || base === measured ? '' : ratioText(ratio(base, measured))
    return [[one.name, round(median(measured), table), spread, ...besides, compared]]
  })
  const header = [table.title, table.unit, '[rounds]', ...names, `${hasPairs ? 'ours' : 'first'} / this [rounds]`]
  const note = table.note === undefined ? '' : `  ${table.note}\n`
  return `\n${aligned([header, ...rows]).join('\n')}\n${note}${verdictText(table, figures)}`
}

/** Returns a table's results as plain data. */
export function resultsOf(table: Table, outcomes: Outcomes): SavedTable & Record<string, unknown> {
  const { figures } = outcomes
  const names = besidesOf(table, outcomes)
  const cases = table.cases.flatMap((one) => {
    const measured = figures.get(one)
    if (measured === undefined) return []
    const besides = Object.fromEntries(names.map((name) => [name, medianBeside(name, one, outcomes)]))
    return [{ name: one.name, median: median(measured), rounds: measured, ...(names.length > 0 && { besides }) }]
  })
  return { title: table.title, note: table.note, unit: table.unit, cases }
}

/** Returns the names of a table's secondary metrics. */
function besidesOf(table: Table, { besides }: Outcomes): readonly string[] {
  return [...new Set(table.cases.flatMap((one) => besides.get(one) ?? []).flatMap((each) => Object.keys(each)))]
}

function medianBeside(name: string, one: Case, { besides }: Outcomes): number {
  return median((besides.get(one) ?? []).map((each) => each[name] ?? Number.NaN))
}

/**
 * Returns a line that says whether our code is slower than the baseline, or nothing if the table has no such check or
 * its cases were not measured. It uses both of our runs, because either one may have been disturbed. It compares means,
 * because the median of short turns would hide occasional pauses, such as those for snapshots.
 */
function verdictText(table: Table, figures: Rounds): string {
  const { verdict } = table
  if (verdict === undefined) return ''
  const names = [verdict.ours, verdict.again, verdict.baseline]
  const [ours, again, baseline] = names.map((name) => figuresOf(name, table, figures))
  if (ours === undefined || again === undefined || baseline === undefined) return ''
  const figure = mean([...ours, ...again]) / mean(baseline)
  const noise = noiseBetween(ours, again)
  const same = `the noise between two runs of this version is ${(noise * 100).toFixed(0)} %`
  return `  ${figure >= 1 - noise ? 'no slower' : 'SLOWER'}: ${figure.toFixed(2)} times ${verdict.baseline}; ${same}\n`
}

function figuresOf(name: string, table: Table, figures: Rounds): readonly number[] | undefined {
  const one = table.cases.find((candidate) => candidate.name === name)
  return one === undefined ? undefined : figures.get(one)
}

/** A division by zero has no result, so it leaves out the ratio, or only its range if it affects only some rounds. */
function ratioText({ ofMedians, smallest, largest }: Ratio): string {
  if (!Number.isFinite(ofMedians)) return '–'
  if (!Number.isFinite(smallest + largest)) return ofMedians.toFixed(2)
  return `${ofMedians.toFixed(2)} [${smallest.toFixed(2)} .. ${largest.toFixed(2)}]`
}

function round(figure: number, table: Table): string {
  return figure.toFixed(table.digits)
}
