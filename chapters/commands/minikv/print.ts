/** Formats the results of minikv's checks for a terminal. Exported projects get a bundle of this module. */
import { basename } from 'node:path'
import type { CheckReport, StepReport } from '#minikv-checks/report'
import { forShell } from '../for-shell.ts'
import { wrap } from '../wrap.ts'

/** Where the checked program is, and how the user checks it. */
export interface Subject {
  /** The program's folder, as the user would type it. */
  readonly folder: string
  /** Returns the command that runs a step's checks, with one seed if it is given. */
  command(step: string, seed: number | undefined): string
}

const COLUMNS = 80

/** Returns a failed check's name and message, in 80 columns. The pages quote this text. */
export function formatFailure({ name, failure }: CheckReport): string {
  return `${wrap(`✗ ${name}`, COLUMNS)}\n\n${failure?.text.trimEnd() ?? ''}`
}

/** Returns the line for a check that has passed. */
export function formatPass({ name }: CheckReport): string {
  return wrap(`✓ ${name}`, COLUMNS)
}

/** Returns the line that ends a report in which everything has passed. */
export function formatSuccess({ step, checks }: StepReport): string {
  const earlier = checks.filter((check) => check.step !== step).length
  const own = checks.length - earlier
  return `Step ${step} passes: ${count(own, 'check')}${earlier === 0 ? '' : `, and ${earlier} of the earlier steps`}.`
}

/**
 * Returns the end of a failed report: the first failure, its place, a count of the rest, and the command that replays
 * it. If that needs more than `rowsMax` lines, the middle of the message is left out.
 */
export function formatEnding(report: StepReport, subject: Subject, rowsMax = Number.POSITIVE_INFINITY): string {
  const failed = report.checks.find(({ state }) => state === 'failed')
  if (failed === undefined) return formatSuccess(report)
  const { place, seed, replayFile } = failed.failure ?? {}
  const passed = report.checks.filter(({ state }) => state === 'passed').length
  const rest = report.checks.length - passed - 1
  const which = failed.step === report.step ? `Step ${failed.step} fails` : `Step ${failed.step}, an earlier step, fails`
  const footer = [
    '',
    `${which}. ${count(passed, 'check')} passed, and ${rest} more did not run.`,
    ...(place === undefined ? [] : [`place:  ${subject.folder}/${place.file}:${place.line}`]),
    ...(replayFile === undefined ? [] : [`view:   npm start, then /replay?run=${basename(replayFile, '.jsonl')}`]),
    `replay: ${forShell(subject.command(failed.step, seed))}`,
  ]
  return [...shorten(formatFailure(failed).split('\n'), rowsMax - footer.length), ...footer].join('\n')
}

/** Keeps the start, which says what broke, and the last events before it. */
function shorten(lines: readonly string[], rowsMax: number): readonly string[] {
  const kept = Math.max(rowsMax - 1, 8)
  if (lines.length <= kept + 1) return lines
  const head = Math.ceil(kept / 2)
  const note = `    … ${lines.length - kept} more lines, which the replay command prints`
  return [...lines.slice(0, head), note, ...lines.slice(head - kept)]
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}
