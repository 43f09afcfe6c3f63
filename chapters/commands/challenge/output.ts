/** What `npm run challenge` prints. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pc from 'picocolors'
import { formatFigure } from '#challenges/harness/figures'
import type { Failure } from '#challenges/harness/report'
import type { Figures } from '#challenges/harness/settings'
import { forShell } from '../for-shell.ts'
import { root } from '../root.ts'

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

/** Prints a verdict, and the named figures below it. */
export function printVerdict(
  title: string,
  isPassed: boolean,
  figures: Figures,
  names: readonly string[],
  budget: Figures = {},
): void {
  console.log(`${isPassed ? pc.green('✓') : pc.red('✗')} ${title}`)
  for (const name of names)
    if (name in figures)
      console.log(
        pc.dim(`    ${formatFigure(name, figures[name] ?? 0)}${name in budget ? ` (limit: ${budget[name]})` : ''}`),
      )
}

/** Prints further lines below a verdict. */
export function printDetails(lines: readonly string[]): void {
  for (const line of lines) console.log(pc.dim(`    ${printable(line)}`))
}

/** Prints a failure, and saves its replay where the replay page finds it. */
export function printFailure({ text, command, lesson, replay }: Failure): void {
  const lines = [printable(text), '', `rerun:  ${forShell(command)}`, `replay: ${saveReplay(replay)}`]
  if (lesson !== undefined) lines.push(`read:   docs${lesson.replace(/#.*/, '').replace(/\/$/, '/index')}.md`)
  console.log(`\n${lines.join('\n').replaceAll(/^(?=.)/gm, '  ')}\n`)
}

function saveReplay({ name, lines }: Failure['replay']): string {
  try {
    mkdirSync(join(root, '.data/replays'), { recursive: true })
    writeFileSync(join(root, '.data/replays', `${name}.jsonl`), lines)
    return `npm start, then /replay?run=${name}`
  } catch (error) {
    return `not saved (${error instanceof Error ? error.message : error})`
  }
}
