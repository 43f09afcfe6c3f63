/** Renders a report for the terminal. */
import pc from 'picocolors'
import type { Exercise } from '../exercises.ts'
import { type CheckReport, type CheckResult, countChecks, isUnwritten, type TypeCheck } from './report.ts'

/**
 * The number of failures that are shown in full. One bug often fails many checks, and the first ones explain it best.
 */
const failuresMax = 4
const typeErrorsMax = 8
/** The limits for console output if several checks have printed. */
const printedChecksMax = 4
const printedLinesMax = 20

/** Renders the report, with colours if the terminal supports them. */
export function renderReport(exercise: Exercise, report: CheckReport): string {
  const parts = [
    pc.bold(`${exercise.number} ${exercise.title}`),
    renderTypes(report.types),
    renderChecks(report.checks),
    renderPrinted(report),
    report.problem === undefined ? '' : pc.red(indent(report.problem, 2)),
    [renderSummary(exercise, report), ...remindOfTypeErrors(report.types)].join('\n'),
  ]
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`
}

function renderTypes({ errors, unavailable }: TypeCheck = { errors: [] }): string {
  if (unavailable !== undefined) return pc.dim(`  Types were not checked: ${unavailable}`)
  const lines = errors
    .slice(0, typeErrorsMax)
    .flatMap(({ file, line, column, message, source }) => [
      pc.yellow(`  Type error at ${file}:${line}:${column}`),
      indent(message, 6),
      pc.dim(indent(source, 8)),
    ])
  const omitted = errors.length - typeErrorsMax
  return [...lines, ...(omitted > 0 ? [pc.dim(`  (${counted(omitted, 'more type error')} not shown)`)] : [])].join('\n')
}

/** Returns a closing line about type errors, because a long list of checks scrolls them out of view. */
function remindOfTypeErrors(types: TypeCheck | undefined): readonly string[] {
  const count = types?.errors.length ?? 0
  return count === 0 ? [] : [pc.yellow(`  Your code has ${counted(count, 'type error')}: see the top of this report.`)]
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

function renderChecks(checks: readonly CheckResult[]): string {
  const chosen = chooseFailures(checks)
  const detailed = new Set<string>()
  const lines = checks.flatMap((check) => renderCheck(check, chosen, detailed, checks))
  const omitted = checks.filter(({ state, failure }) => state === 'failed' && !detailed.has(failure ?? '')).length
  if (omitted === 0) return lines.join('\n')
  const fail = omitted === 1 ? '1 failure is' : `${omitted} failures are`
  return [...lines, pc.dim(`  (${fail} not shown in full; fix the others first)`)].join('\n')
}

/** Selects the failures to show in full: unimplemented parts, the first few others, and the first in a simulation. */
function chooseFailures(checks: readonly CheckResult[]): ReadonlySet<string> {
  const failed = checks.filter(({ state, failure }) => state === 'failed' && failure !== undefined)
  const failures = [...new Set(failed.map(({ failure = '' }) => failure))]
  const unwritten = failures.filter(isUnwritten)
  const others = failures.filter((failure) => !unwritten.includes(failure)).slice(0, failuresMax)
  const world = failed.find(({ broken }) => broken !== undefined)?.failure
  return new Set([...unwritten, ...others, ...(world === undefined ? [] : [world])])
}

/** Returns the check's lines, or none if it only needs an unimplemented part that was already reported. */
function renderCheck(
  check: CheckResult,
  chosen: ReadonlySet<string>,
  detailed: Set<string>,
  all: readonly CheckResult[],
): readonly string[] {
  if (check.state === 'passed') return [`  ${pc.green('✓')} ${pc.dim(check.name)}`]
  const mark = check.state === 'skipped' ? pc.yellow('–') : pc.red('✗')
  const line = `  ${mark} ${check.name}`
  const failure = check.failure ?? ''
  const [reason = '', ...rest] = failure.split('\n')
  if (detailed.has(failure))
    return isUnwritten(failure) ? [] : [`${line} ${pc.dim(`(same failure: ${summarize(reason)})`)}`]
  if (!chosen.has(failure)) return [line]
  detailed.add(failure)
  const more = isUnwritten(failure) ? all.filter((other) => other.failure === failure).length - 1 : 0
  const waiting = more === 0 ? [] : [`${more} more ${more === 1 ? 'check needs' : 'checks need'} this part`]
  const details = [...rest, ...waiting].map((detail) => pc.dim(indent(detail, 6)))
  return [line, pc.red(indent(reason, 6)), ...details]
}

/** Returns the message without its values: `the key is gone` for `the key is gone: expected 1 to be 0`. */
function summarize(reason: string): string {
  return reason.startsWith('expected ') ? reason : (reason.split(':', 1)[0] ?? reason)
}

/** Renders the console output by check, failed checks first. If only one check printed, all its kept lines are shown. */
function renderPrinted({ exercise, checks, printed }: CheckReport): string {
  if (printed.length === 0) return ''
  const linesMax = printed.length === 1 ? Number.POSITIVE_INFINITY : printedLinesMax
  const groups = printed.slice(0, printedChecksMax).flatMap(({ check, lines, isCut }) => {
    const hasPassed = checks.find(({ name }) => name === check)?.state === 'passed'
    const title = check === undefined ? 'outside any check' : `${hasPassed ? pc.green('✓') : pc.red('✗')} ${check}`
    const shown = lines.slice(0, linesMax)
    const cut = isCut || lines.length > shown.length ? [pc.dim(`      … cut after ${shown.length} lines`)] : []
    return [`    ${title}`, indent(shown.join('\n'), 6), ...cut]
  })
  const omitted = printed.length - printedChecksMax
  const notes = [
    ...(omitted > 0 ? [`The output of ${counted(omitted, 'more check')} is not shown.`] : []),
    ...(omitted > 0 || printed.some(({ lines }) => lines.length > linesMax)
      ? [`To see more of one check's output: npm run check ${exercise} -- -t "part of its name"`]
      : []),
  ]
  return ['  Console output:', ...groups, ...notes.map((note) => pc.dim(`  ${note}`))].join('\n')
}

function renderSummary(exercise: Exercise, report: CheckReport): string {
  const { passed } = countChecks(report)
  const seconds = `${(report.durationMs / 1000).toFixed(1)} s`
  const nowhere = report.hung || report.crashed ? 'before the run stopped' : 'and none of your files ran'
  const files = report.tested.length === 0 ? nowhere : `on ${report.tested.join(', ')}`
  if (report.state === 'passed')
    return pc.green(`  ${passed === 1 ? '1 check' : `All ${passed} checks`} passed in ${seconds}, ${files}.`)
  const counts = `${passed} of ${counted(report.checks.length, 'check')} passed in ${seconds}, ${files}.`
  const next = `Hints: ${exercise.page}`
  if (report.state === 'failed') return `  ${pc.bold(counts)}\n  ${pc.dim(next)}`
  return `  ${pc.bold(pc.red('This run does not count.'))} ${counts}`
}

function indent(text: string, columns: number): string {
  return text.replaceAll(/^(?=.)/gm, ' '.repeat(columns))
}
