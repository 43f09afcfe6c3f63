/** Runs a step's checks and prints their results. Exported projects get a bundle of this module. */
import pc from 'picocolors'
import { type CheckOptions, type CheckReport, checkStep, type StepReport } from '#minikv-checks/check.node'
import { isCheckOf } from '#minikv-checks/report'
import { CommandLineError } from '../command-line.ts'
import { terminalScreen } from '../screen.ts'
import type { Step } from './find-step.ts'
import { formatEnding, formatPass, type Subject } from './print.ts'

/** The flags that choose seeds, in the format of Node's `parseArgs`. */
export const SEED_FLAGS = { seed: { type: 'string' }, seeds: { type: 'string' } } as const

/** The seeds that the user asked for. */
export type Seeds = Pick<CheckOptions, 'seed' | 'seeds'>

/** Converts the values of `SEED_FLAGS`. `checkStep` validates their range. */
export function parseSeeds(values: { readonly seed?: string; readonly seeds?: string }): Seeds {
  if (values.seed !== undefined && values.seeds !== undefined)
    throw new CommandLineError('--seed replays one run, and --seeds tries many; use only one of them')
  const parse = (flag: 'seed' | 'seeds') => {
    const text = values[flag]
    if (text === undefined || /^\d+$/.test(text)) return text === undefined ? undefined : Number(text)
    throw new CommandLineError(`--${flag} must be a positive integer, not ${text}`)
  }
  return { seed: parse('seed'), seeds: parse('seeds') }
}

/** Prints each of the step's own checks as it passes, and then the verdict. */
export async function checkAndPrint(
  step: Step,
  subject: Subject,
  options: Omit<CheckOptions, 'step' | 'onResult'>,
): Promise<StepReport> {
  console.log(pc.bold(`Step ${step.id}: ${step.title}`))
  let hasReachedEarlier = false
  const onResult = (check: CheckReport) => {
    if (check.state === 'skipped') return
    const isOwn = isCheckOf(check, step.id)
    if (isOwn && check.state === 'passed') console.log(colored(formatPass(check)))
    if (!isOwn && !hasReachedEarlier) console.log(pc.dim('Checking the earlier steps…'))
    hasReachedEarlier ||= !isOwn
  }
  const report = await checkStep({ ...options, step: step.id, onResult })
  const { columns, rows } = terminalScreen()
  const screen = process.stdout.isTTY && options.seed === undefined ? { columns, rows: rows - 1 } : undefined // one row for a note
  const ending = formatEnding(report, subject, screen)
  console.log(`\n${report.passed ? pc.green(ending) : colored(ending)}`)
  return report
}

/** Returns a signal that aborts at Ctrl+C, so that the checks can end their processes and delete their files. */
export function untilInterrupted(): AbortSignal {
  const controller = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => controller.abort(new Error('The checks were interrupted.')))
  return controller.signal
}

function colored(text: string): string {
  return text.replace(/^✓/, pc.green).replace(/^✗ .*?(?=\n\n)/s, (name) => pc.red(pc.bold(name)))
}
