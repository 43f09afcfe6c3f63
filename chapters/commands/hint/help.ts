/** How hints are shown, one at a time, for every kind of work, by `npm run hint` and by both watchers. */
import pc from 'picocolors'
import type { HintFold } from '../contents/page-hints.ts'
import { plainText } from '../terminal/plain-text.ts'
import { rowsOf, terminalScreen } from '../terminal/screen.ts'
import { wrap } from '../terminal/wrap.ts'

/** The rows that a shortened failure needs at least, with the watcher's line of keys. */
const FAILURE_ROWS = 12

/** A hint, as plain text. */
export interface Hint {
  /** Such as `Hint 1 for lesson 6.2: where to look`. */
  readonly title: string
  readonly text: string
}

/** The help for one piece of work. */
export interface Help {
  /** In the order in which the reader gets them. */
  readonly hints: readonly Hint[]
  /** The lines that name the help which remains after the last hint. Without hints, they begin by saying so. */
  readonly remaining: readonly string[]
}

/** Converts a page's fold. `subject` is the work that it is about, such as `lesson 6.2`. */
export function hintOf({ title, markdown }: HintFold, subject: string): Hint {
  return { title: plainText(title).replace(/^[^:]*/, `$& for ${subject}`), text: plainText(markdown) }
}

/**
 * Returns the hint with this number, counted from 1, and then how to get the next one, or else the remaining help.
 * `howToContinue` completes a sentence, as `press h` does.
 */
export function formatHelp({ hints, remaining }: Help, number: number, howToContinue: string): string {
  const { columns } = terminalScreen()
  const hint = hints[number - 1]
  if (hint === undefined) return wrap(remaining.join('\n'), columns)
  const ending =
    number < hints.length ? [`For the next hint, ${howToContinue}`] : ['That was the last hint.', ...remaining]
  return `${formatHint(hint)}\n\n${wrap(ending.join('\n'), columns)}`
}

/** Returns the number of the hint that the key `h` shows after this one, or after 0. The first follows the last. */
export function numberAfter(number: number, count: number): number {
  return number < count ? number + 1 : 1
}

/** Formats a hint for repetition below a failure. Returns `undefined` if it would push the failure off the screen. */
export function formatRepeatedHint(hint: Hint, failureRows: number = FAILURE_ROWS): string | undefined {
  const text = formatHint(hint)
  const screen = terminalScreen()
  return rowsOf(text, screen) + Math.max(failureRows, FAILURE_ROWS) <= screen.rows ? text : undefined
}

function formatHint({ title, text }: Hint): string {
  return wrap(`${pc.bold(title)}\n${text}`, terminalScreen().columns)
}
