/** What `npm run challenge` prints. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pc from 'picocolors'
import { formatFigure } from '#challenges/harness/figures'
import type { Failure } from '#challenges/harness/report'
import type { Figures } from '#challenges/harness/settings'
import { root } from '../files/root.ts'
import { forShell } from '../terminal/for-shell.ts'
import { cutToRows, fitOnScreen, rowsOf, type Screen, terminalScreen } from '../terminal/screen.ts'
import { adviceWithoutSite, findSite, type Site } from '../terminal/site-address.ts'

const REDRAW_MS = 100

/** A line at the bottom of a terminal that shows progress. It prints nothing into a pipe. */
export class ProgressLine {
  #drawnMs = 0

  show(text: string, share: number): void {
    if (!process.stdout.isTTY || performance.now() - this.#drawnMs < REDRAW_MS) return
    this.#drawnMs = performance.now()
    process.stdout.write(
      `\r\u001b[K${pc.dim(`${Math.round(share * 100)}% ${text}`.slice(0, (process.stdout.columns || 80) - 1))}`,
    )
  }

  clear(): void {
    if (process.stdout.isTTY) process.stdout.write('\r\u001b[K')
  }
}

/** Replaces control characters in text that comes from a node, so that it can't command the terminal. */
export function printable(text: string): string {
  return text.replaceAll('\r\n', '\n').replaceAll(/[^\P{Cc}\n\t]/gu, '\uFFFD')
}

/** Returns a verdict, and the named figures below it. */
export function formatVerdict(
  title: string,
  isPassed: boolean,
  figures: Figures,
  names: readonly string[],
  budget: Figures = {},
): string {
  const lines = names
    .filter((name) => name in figures)
    .map((name) => `${formatFigure(name, figures[name] ?? 0)}${name in budget ? ` (limit: ${budget[name]})` : ''}`)
  return [`${isPassed ? pc.green('✓') : pc.red('✗')} ${title}`, ...formatDetails(lines)].join('\n')
}

/** Formats further lines below a verdict. */
export function formatDetails(lines: readonly string[]): readonly string[] {
  return lines.map((line) => pc.dim(`    ${printable(line)}`))
}

/** A failure as the terminal shows it. */
export interface ShownFailure {
  readonly verdict: string
  /** The rule, what happened instead, and the run. */
  readonly lines: readonly string[]
  /** The commands and the page that help with it. */
  readonly advice: readonly string[]
}

/** Lays out a failure, and saves its replay where the replay page finds it. `file` is the solution's path. */
export function showFailure(verdict: string, { text, command, lesson, replay }: Failure, file?: string): ShownFailure {
  const site = findSite(root)
  const advice = [
    ...(file === undefined ? [] : [`file:   ${printable(file)}`]),
    `rerun:  ${forShell(command)}`,
    `replay: ${saveReplay(replay, site)}`,
    ...(lesson === undefined ? [] : [`read:   ${site.origin}${lesson}`]),
    ...adviceWithoutSite(site, lesson ?? '/challenges/reference'),
  ]
  return { verdict, lines: printable(text).split('\n').map(indented), advice: advice.map(indented) }
}

function indented(line: string): string {
  return line === '' ? line : `  ${line}`
}

/** Returns a failure in full. */
export function formatFailure({ verdict, lines, advice }: ShownFailure): string {
  return [verdict, '', ...lines, '', ...advice, ''].join('\n')
}

/**
 * Returns the end of a failed run: `summary`, preceded by the first failure if that has scrolled off the screen. `below`
 * is what was printed after the failure.
 */
export function formatEnding(
  failure: ShownFailure,
  below: readonly string[],
  summary: readonly string[],
  screen: Screen = terminalScreen(),
): readonly string[] {
  if (rowsOf([formatFailure(failure), ...below, ...summary].join('\n'), screen) <= screen.rows) return summary
  const [rule = '', seen = '', ...rest] = failure.lines
  const [verdict] = failure.verdict.split('\n')
  const head = [
    `${pc.bold('The first failure:')} ${verdict}`,
    rule,
    cutToRows(seen, Math.floor(screen.rows / 3), screen),
  ]
  const body = rest.filter((line) => line !== '')
  return [
    '',
    fitOnScreen(screen, [head.join('\n'), body, [...failure.advice, ...summary].join('\n')], '  … (in full above)'),
  ]
}

/** Prints lines without word wrap, which would break the commands that the reader copies. */
export function printLines(lines: readonly string[]): void {
  for (const line of lines) console.log(line)
}

function saveReplay({ name, lines }: Failure['replay'], { origin }: Site): string {
  try {
    mkdirSync(join(root, '.data/replays'), { recursive: true })
    writeFileSync(join(root, '.data/replays', `${name}.jsonl`), lines)
    return `${origin}/replay?run=${name}`
  } catch (error) {
    return `not saved (${error instanceof Error ? error.message : error})`
  }
}
