/** After a verdict, shows what the reader's mistake does to a client of their program. */
import { basename, join } from 'node:path'
import pc from 'picocolors'
import { errorMessage } from '#message-passing/error-message'
import type { Workers } from '#minikv-checks/check.node'
import { mayShowHarm } from '#minikv-checks/demonstrations/list'
import type { CheckReport, Harm } from '#minikv-checks/report'
import { rowsOf, terminalScreen } from '../../terminal/screen.ts'
import { type Files, fingerprintOfFiles, MINE, readSources, snapshotOf } from '../folder.ts'
import { fingerprintOfMine } from '../progress/passes.ts'
import { checkOptionsOf, readPosition } from '../progress/position.ts'
import { readResult, saveResults } from '../progress/results.ts'
import type { PrintOptions } from './check-once.ts'
import { formatEnding, type Subject, type Verdict } from './print.ts'
import { subjectOf } from './subject.ts'

/** The rows of the link to the run, and of what `next` or the watcher prints around it. */
const OTHER_ROWS = 3

/** The options of `showHarm`. */
export interface HarmOptions extends Pick<PrintOptions, 'hintsBelow'> {
  /** Ends the demonstrations. The verdict is unchanged. */
  readonly signal: AbortSignal
  /** They keep running afterwards. */
  readonly workers?: Workers | undefined
}

/**
 * Runs the failed task's demonstrations, prints the first harm, and adds it to the saved results. Call it after the
 * verdict was printed and saved. It resolves with that verdict, including any harm.
 */
export async function showHarm(root: string, verdict: Verdict, options: HarmOptions): Promise<Verdict> {
  if (!mayShowHarm(verdict)) return verdict
  const sources = readSources(join(root, MINE))
  const files = fingerprintOfFiles(sources)
  if (readResult(root, verdict.step)?.files !== files) return verdict // it is about code that has changed since
  const harm = await demonstrate(root, sources, verdict, options)
  if (harm === undefined || fingerprintOfMine(root) !== files) return verdict
  const addHarm = (check: CheckReport) => (check.failure ? { ...check, failure: { ...check.failure, harm } } : check)
  const whole = { ...verdict, checks: verdict.checks.map(addHarm) }
  saveResults(root, whole, files)
  console.log(formatHarm(harm, verdict, subjectOf(root, false), options.hintsBelow?.(verdict) ?? []))
  return whole
}

/** If the whole text would push the broken rule off a terminal's screen, one line replaces it. */
function formatHarm({ text, replayFile }: Harm, verdict: Verdict, subject: Subject, hints: readonly string[]): string {
  const whole = `\n${text.replace(/^Broken promise:/m, pc.red)}`
  if (replayFile === undefined) return whole
  const screen = terminalScreen()
  const above = [formatEnding(verdict, subject), ...hints].join('\n\n')
  const fits = !process.stdout.isTTY || rowsOf(above + whole, screen) + OTHER_ROWS <= screen.rows
  const shown = fits ? whole : pc.red('With this code, a client gets a wrong reply. See how:')
  return `${shown}\nwatch:  ${subject.site?.origin}/run/${basename(replayFile, '.jsonl')}`
}

async function demonstrate(
  root: string,
  sources: Files,
  verdict: Verdict,
  { signal, workers }: HarmOptions,
): Promise<Harm | undefined> {
  try {
    const { findHarm } = await import('#minikv-checks/find-harm.node') // loads the simulator
    const options = {
      ...checkOptionsOf(root, readPosition(root)),
      step: verdict.step,
      folder: join(root, MINE),
      snapshot: snapshotOf(sources),
      replayFolder: join(root, '.data/replays'),
      keepsWorkers: workers !== undefined,
      signal,
    }
    return await findHarm(verdict, options, workers)
  } catch (error) {
    if (!signal.aborted) console.warn(`The run that demonstrates this failure could not start: ${errorMessage(error)}`)
    return undefined
  }
}
