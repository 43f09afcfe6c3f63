/** Formats the results of minikv's checks for a terminal. Exported projects get a bundle of this module. */
import { basename } from 'node:path'
import { type CheckReport, isCheckOf, type StepReport } from '#minikv-checks/report'
import { forShell } from '../for-shell.ts'
import { fitOnScreen, type Screen } from '../screen.ts'
import { wrap } from '../wrap.ts'
import { findStep } from './find-step.ts'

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

/** Returns the line for a check that has passed, or its warning. */
export function formatPass({ name, warning }: CheckReport): string {
  return warning === undefined ? wrap(`✓ ${name}`, COLUMNS) : `! ${warning}`
}

/** Returns the line that ends a report in which everything has passed. */
export function formatSuccess({ step, checks }: StepReport): string {
  const earlier = checks.filter((check) => !isCheckOf(check, step)).length
  const own = checks.length - earlier
  return `Step ${step} passes: ${count(own, 'check')}${earlier === 0 ? '' : `, and ${earlier} of the earlier steps`}.`
}

/**
 * Returns the end of a failed report: the first failure, its place, a count of the rest, and the command that replays
 * it. If that doesn't fit on the `screen`, the middle of the message is left out.
 */
export function formatEnding(report: StepReport, subject: Subject, screen?: Screen): string {
  const failed = report.checks.find(({ state }) => state === 'failed')
  if (failed === undefined) return formatSuccess(report)
  const { place, seed, replayFile, canPlay } = failed.failure ?? {}
  const passed = report.checks.filter(({ state }) => state === 'passed').length
  const rest = report.checks.length - passed - 1
  const id = failed.checkpoint ?? failed.step
  const which = isCheckOf(failed, report.step) ? `Step ${id} fails` : `Step ${id}, an earlier step, fails`
  const footer = [
    '',
    `${which}. ${count(passed, 'check')} passed, and ${rest} more did not run.`,
    ...(place === undefined ? [] : [`place:  ${subject.folder}/${place.file}:${place.line}`]),
    ...(replayFile === undefined ? [] : [`replay: npm start, then\n  /replay?run=${basename(replayFile, '.jsonl')}`]),
    ...(canPlay ? [`  /${findStep(id).page}?check=${basename(replayFile ?? '')}`] : []),
    `rerun:  ${forShell(subject.command(id, seed))}`,
  ].join('\n')
  const [head = '', ...body] = formatFailure(failed).split('\n')
  if (screen === undefined) return [head, ...body, footer].join('\n')
  return fitOnScreen(screen, [head, body, footer], '    … the rerun command prints every line')
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}
