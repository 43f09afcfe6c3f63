/** Formats the results of minikv's checks for a terminal. Exported projects get a bundle of this module. */
import { basename } from 'node:path'
import { type CheckReport, isCheckOf, rerunFlags, type StepReport } from '#minikv-checks/report'
import { capitalLabelOf, labelOf } from '#minikv-checks/step-order'
import type { TypeDiagnostic } from '../../exercise-runner/report.ts'
import { forShell } from '../../terminal/for-shell.ts'
import { fitOnScreen, rowsOf, type Screen } from '../../terminal/screen.ts'
import { adviceWithoutSite, type Site } from '../../terminal/site-address.ts'
import { wrap } from '../../terminal/wrap.ts'

/** A report, with the program's type errors. They are advice, and never fail a step. */
export interface Verdict extends StepReport {
  readonly typeErrors?: readonly TypeDiagnostic[]
}

/** Where the checked program is, and how the user checks it. */
export interface Subject {
  /** The program's folder, as the user would type it. */
  readonly folder: string
  /** The book's site, which shows a failed run. An exported project has none. */
  readonly site?: Site
  /** Where the user can read how to debug a failure. */
  readonly help: string
  /** Returns the command that runs a step's checks. `flags` may be empty. */
  command(step: string, flags: string): string
}

/** The section of the book that explains how to debug a failure. */
export const DEBUGGING = '/debugging#minikv'

/** Matches the line with which a failure links to its lesson. */
const LESSON = /^Read (\/\d\d-\S+)$/m
const COLUMNS = 80
const OUTPUT_LINES_MAX = 5
/** The room that a failure's name and its 16 lines leave on a screen of 24, with the prompt. */
const FOOTER_LINES = 5
const GAP = '    … the rerun command prints every line'

/** Returns a failed check's name and message, in 80 columns. The pages quote this text. */
export function formatFailure({ name, failure }: Pick<CheckReport, 'name' | 'failure'>): string {
  const heading = failure?.isLoadError ? 'no check could run' : name
  return `${wrap(`✗ ${heading}`, COLUMNS)}\n\n${failure?.text.trimEnd() ?? ''}`
}

/** Returns the first lines of `formatEnding` for a check whose failure begins with this finding of a direct check. */
export function formatDiagnosis(name: string, finding: string, { site }: Subject): string {
  const lines = formatFailure({ name, failure: { text: finding } }).split('\n')
  return lines.map((line) => withAddress(line, site)).join('\n')
}

/** Returns the line for a check that has passed, or its warning. */
export function formatPass({ name, warning }: CheckReport): string {
  return warning === undefined ? wrap(`✓ ${name}`, COLUMNS) : `! ${warning}`
}

/** Returns what the reader's code printed during a check, as one text or none. A pass gets only a few lines by default. */
export function formatOutput({ output, state }: CheckReport, isWhole = state === 'failed'): readonly string[] {
  if (output === undefined) return []
  const lines = output.split('\n')
  const isCut = !isWhole && lines.length > OUTPUT_LINES_MAX + 1
  const shown = isCut ? [...lines.slice(0, OUTPUT_LINES_MAX), '… select this check with -t NAME to see more'] : lines
  const heading = state === 'failed' ? '\nBefore the failure below, your program printed:' : '  Your program printed:'
  return [[heading, ...shown.map((line) => `  │ ${line}`)].join('\n')]
}

/** Returns the line that ends a report in which everything has passed. */
export function formatSuccess({ step, checks }: StepReport): string {
  const earlier = checks.filter((check) => !isCheckOf(check, step)).length
  const own = checks.length - earlier
  return `${capitalLabelOf(step)} passes: ${count(own, 'check')}${earlier === 0 ? '' : `, and ${earlier} of the earlier steps`}.`
}

/**
 * Returns the end of a report. That of a failed one has the first failure, its place, its replay and the command that
 * reruns it. If that doesn't fit on the `screen`, the middle of the message is left out.
 */
export function formatEnding(report: Verdict, subject: Subject, screen?: Screen, isPartial = false): string {
  const failed = report.checks.find(({ state }) => state === 'failed')
  const types = remindOfTypeErrors(report)
  if (failed === undefined) {
    const partial = `${capitalLabelOf(report.step)} passes this partial run: ${count(report.checks.length, 'check')}.`
    return [isPartial ? partial : formatSuccess(report), ...types].join('\n')
  }
  const { replayFile, isUnwritten, text = '' } = failed.failure ?? {}
  const { site } = subject
  const where = formatPlace(failed, subject)
  if (isUnwritten) {
    const task = text
      .trimEnd()
      .split('\n')
      .map((line) => withAddress(line, site))
    return [...task, '', ...types, ...where].join('\n')
  }
  const lines = [
    ...types,
    `${summarize(report, failed)} See ${subject.help}`,
    ...where,
    ...(site && replayFile ? [`watch:  ${site.origin}/run/${basename(replayFile, '.jsonl')}`] : []),
    ...(site === undefined ? [] : adviceWithoutSite(site, LESSON.exec(text)?.[1] ?? DEBUGGING)),
    formatRerun(failed, subject),
  ]
  const footer = [...(lines.length < FOOTER_LINES ? [''] : []), ...lines].join('\n')
  const [head = '', ...body] = formatFailure(failed)
    .split('\n')
    .map((line) => withAddress(line, site))
  if (screen === undefined) return [head, ...body, footer].join('\n')
  // A direct check's finding says what to change, so only the lines after it are cut.
  const { finding } = failed.failure ?? {}
  const kept = finding && text.startsWith(finding) ? body.indexOf('') + 1 + finding.split('\n').length : 0
  return fitOnScreen(screen, [[head, ...body.slice(0, kept)].join('\n'), body.slice(kept), footer], GAP)
}

/**
 * Returns the end of a report that shares the `screen` with a hint. If the whole doesn't fit, a failure keeps what went
 * wrong, its place and its command, and loses its reasons and its links.
 */
export function formatEndingAboveHint(report: Verdict, subject: Subject, screen: Screen): string {
  const whole = formatEnding(report, subject)
  const failed = report.checks.find(({ state }) => state === 'failed')
  if (failed === undefined || failed.failure?.isUnwritten || rowsOf(whole, screen) <= screen.rows) return whole
  const footer = [...remindOfTypeErrors(report), ...formatPlace(failed, subject), formatRerun(failed, subject)].join(
    '\n',
  )
  const { finding, text = '' } = failed.failure ?? {}
  if (finding && text.startsWith(finding))
    return `${formatFailure({ name: failed.name, failure: { text: finding.replace(/\nWhy: .*/s, '') } })}\n${footer}`
  const [head = '', ...body] = formatFailure(failed)
    .split('\n')
    .map((line) => withAddress(line, subject.site))
  return fitOnScreen(screen, [head, body, footer], GAP)
}

/** Returns the summary of an earlier step's check that fails while the current step does too. */
export function formatRegression({ name, step, checkpoint = step, failure }: CheckReport, subject: Subject): string {
  return [
    `The earlier ${labelOf(checkpoint)} fails too:`,
    wrap(`✗ ${name}`, COLUMNS),
    `rerun:  ${forShell(subject.command(checkpoint, rerunFlags(failure)))}`,
  ].join('\n')
}

/** Returns the lines that name the check which stops the checkpoint after those that pass. */
export function formatObstacle({ name, step, checkpoint = step }: CheckReport): string {
  return wrap(`${capitalLabelOf(checkpoint)} does not pass yet. It stops at this check:\n  ${name}`, COLUMNS)
}

function formatPlace({ failure }: CheckReport, { folder }: Subject): readonly string[] {
  return failure?.place === undefined ? [] : [`place:  ${folder}/${failure.place.file}:${failure.place.line}`]
}

function formatRerun({ step, checkpoint = step, failure }: CheckReport, subject: Subject): string {
  return `rerun:  ${forShell(subject.command(checkpoint, failure?.isLoadError ? '' : rerunFlags(failure)))}`
}

/** Completes the link to the lesson, of which a check knows only the path. The longest leave no room for `Read`. */
function withAddress(line: string, site: Site | undefined): string {
  const path = LESSON.exec(line)?.[1]
  if (site === undefined || path === undefined) return line
  const whole = `Read ${site.origin}${path}`
  return whole.length <= COLUMNS ? whole : `${site.origin}${path}`
}

function summarize({ step, checks }: StepReport, failed: CheckReport): string {
  const id = failed.checkpoint ?? failed.step
  if (!isCheckOf(failed, step)) return `The earlier ${labelOf(id)} fails.`
  const own = checks.filter((check) => isCheckOf(check, step))
  const passed = own.filter(({ state }) => state === 'passed').length
  return own.length === 1 || failed.failure?.isLoadError
    ? `${capitalLabelOf(id)} fails.`
    : `${capitalLabelOf(id)} fails check ${passed + 1} of ${own.length}.`
}

/** The list of passed checks may have scrolled the errors out of view. */
function remindOfTypeErrors({ typeErrors = [] }: Verdict): readonly string[] {
  const [first] = typeErrors
  if (first === undefined) return []
  const which = typeErrors.length > 1 ? ', the first' : ''
  return [`Your code has ${count(typeErrors.length, 'type error')}${which} at ${first.file}:${first.line}.`]
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}
