/** Renders one failed check for the terminal, within a given number of rows. */
import pc from 'picocolors'
import { cutToRows, rowsOf, type Screen } from '../terminal/screen.ts'
import { wrap } from '../terminal/wrap.ts'
import { type Explanation, explain } from './explanation.ts'
import { type CheckResult, isUnwritten } from './report.ts'

/** The column at which the text after a label starts. */
const TEXT_COLUMN = 12
/** An input is cut to this many rows before the report gives up its less useful lines. */
const INPUT_ROWS_PREFERRED = 6
/** The first row, the gap and the last row. */
const INPUT_ROWS_MIN = 3

/** The lines below a failure. `short` replaces `whole` on a small screen. */
export interface Footer {
  readonly whole: readonly string[]
  readonly short: readonly string[]
  /** The command that shows what was left out. Vitest and `learn` have no such flag of their own. */
  readonly listCommand: string
}

/**
 * Renders the failure and the footer. To fit the screen, it leaves out the figure, then the middle of the input, and then
 * shortens the places and the footer.
 */
export function renderFailure(check: CheckResult, footer: Footer, screen: Screen): string {
  const parts = explain(check)
  const title = `${check.state === 'skipped' ? pc.yellow('–') : pc.red('✗')} ${pc.bold(check.name)}`
  const gap = `… (${footer.listCommand} shows every line)`
  const render = (inputRows: number, figure: readonly string[], isShort = false) =>
    [
      title,
      ...renderFinding(parts, inputRows, gap, screen),
      ...figure,
      ...renderPlaces(check, parts, isShort, screen),
      ...(isShort ? footer.short : footer.whole),
    ].join('\n')
  const fits = (text: string) => rowsOf(text, screen) <= screen.rows
  const whole = render(Number.POSITIVE_INFINITY, parts.figure === '' ? [] : ['', parts.figure, ''])
  if (fits(whole)) return whole
  const omitted = `(${footer.listCommand} shows ${figureNameOf(check, parts)})`
  const note = parts.figure === '' ? [] : labelled('', pc.dim(omitted))
  for (let rows = screen.rows; rows >= INPUT_ROWS_PREFERRED; rows--) {
    const text = render(rows, note)
    if (fits(text)) return text
  }
  for (let rows = Math.max(screen.rows, INPUT_ROWS_MIN); ; rows--) {
    const text = render(rows, [], true)
    if (rows === INPUT_ROWS_MIN || fits(text)) return text
  }
}

function figureNameOf({ broken }: CheckResult, { replay }: Explanation): string {
  if (broken !== undefined) return 'a diagram of the run'
  return replay === '' ? 'a diff' : 'the events of the run'
}

/** Returns the rows of a labelled text, wrapped at `columns`, or none if the text is empty. */
export function labelled(label: string, text: string, columns = Number.POSITIVE_INFINITY): readonly string[] {
  if (text === '') return []
  const first = pc.dim((label === '' ? '' : `  ${label}:`).padEnd(TEXT_COLUMN))
  const rows = wrap(text, columns - TEXT_COLUMN).split('\n')
  return rows.map((row, index) => (index === 0 ? first : ' '.repeat(TEXT_COLUMN)) + row)
}

/** Renders what went wrong. No part takes more than `rowsMax` rows. */
function renderFinding(parts: Explanation, rowsMax: number, gap: string, screen: Screen): readonly string[] {
  const field = (label: string, text: string) => cutMiddle(labelled(label, text, screen.columns), rowsMax, gap)
  const reason = parts.reason === '' ? [] : parts.reason.split('\n')
  return [
    ...cutMiddle(
      reason.map((line) => `  ${pc.red(cutToRows(line, rowsMax, screen))}`),
      rowsMax,
      gap,
    ),
    ...labelled('Rule', cutToRows(parts.rule, rowsMax, screen), screen.columns),
    ...field('Input', parts.input),
    ...field('Actual', parts.actual),
    ...field('Expected', parts.expected),
    ...field('Also', parts.also),
  ]
}

/** The start of an input has the initial state, and its end has the last steps before the failure. */
function cutMiddle(rows: readonly string[], rowsMax: number, gap: string): readonly string[] {
  if (rows.length <= rowsMax) return rows
  const top = Math.ceil((rowsMax - 1) / 3)
  return [...rows.slice(0, top), ...labelled('', pc.dim(gap)), ...rows.slice(top + 1 - rowsMax)]
}

function renderPlaces(
  check: CheckResult,
  parts: Explanation,
  isShort: boolean,
  { columns }: Screen,
): readonly string[] {
  if (isUnwritten(check)) return labelled('Look at', parts.thrownAt)
  const { suspects = [] } = check
  return [
    ...labelled('Thrown', parts.thrownAt && `at ${parts.thrownAt}`),
    ...(isShort ? labelled('Look at', inOneLine(suspects), columns) : labelled('Look at', suspects.join('\n'))),
    ...labelled('Check', isShort && suspects.length > 0 ? '' : parts.checkAt),
    ...labelled('Rerun', parts.rerun),
  ]
}

/** Names a file only once for consecutive places in it: `a.ts:31, in start; line 83, in stop`. */
function inOneLine(places: readonly string[]): string {
  const fileOf = (place = '') => place.slice(0, place.indexOf(':') + 1)
  const shortened = places.map((place, index) =>
    fileOf(place) === fileOf(places[index - 1]) ? place.replace(fileOf(place), 'line ') : place,
  )
  return shortened.join('; ')
}
