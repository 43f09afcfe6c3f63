/** After a verdict, shows what the reader's mistake does to a client of their program. */
import { basename, join } from 'node:path'
import pc from 'picocolors'
import { errorMessage } from '#message-passing/error-message'
import type { Workers } from '#minikv-checks/check.node'
import { mayShowHarm } from '#minikv-checks/demonstrations/list'
import type { CheckReport, Harm } from '#minikv-checks/report'
import { findSite } from '../site-address.ts'
import { checkOptionsOf, readPosition } from './core/position.ts'
import { MINE } from './folder.ts'
import { fingerprintOfMine } from './passes.ts'
import type { Verdict } from './print.ts'
import { readResult, saveResults } from './results.ts'

/** The options of `showHarm`. */
export interface HarmOptions {
  /** Ends the demonstrations. The verdict stands. */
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
  const files = fingerprintOfMine(root)
  if (readResult(root, verdict.step)?.files !== files) return verdict // it is about code that has changed since
  const harm = await demonstrate(root, verdict, options)
  if (harm === undefined || fingerprintOfMine(root) !== files) return verdict
  const addHarm = (check: CheckReport) => (check.failure ? { ...check, failure: { ...check.failure, harm } } : check)
  const whole = { ...verdict, checks: verdict.checks.map(addHarm) }
  saveResults(root, whole, files)
  console.log(`\n${harm.text.replace(/^Broken promise:/m, pc.red)}`)
  if (harm.replayFile) console.log(`watch:  ${findSite(root).origin}/run/${basename(harm.replayFile, '.jsonl')}`)
  return whole
}

async function demonstrate(
  root: string,
  verdict: Verdict,
  { signal, workers }: HarmOptions,
): Promise<Harm | undefined> {
  try {
    const { findHarm } = await import('#minikv-checks/find-harm.node') // loads the simulator
    const options = {
      ...checkOptionsOf(readPosition(root)),
      step: verdict.step,
      folder: join(root, MINE),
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
