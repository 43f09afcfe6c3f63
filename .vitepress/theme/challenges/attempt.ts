/** Runs the levels of a challenge on the reader's code, and then the reference designs that the plots compare it with. */
import type { LevelProgress } from '#challenges/harness/level'
import type { Figures } from '#challenges/harness/settings'
import type { LevelVerdict } from '../../../chapters/commands/progress/level-progress.ts'
import type { ChallengeSummary } from '../../challenges.ts'
import type { Texts } from '../checks/messages.ts'
import { reasonOf } from '../download-advice.ts'
import { fetchDesigns, type LevelRunner, openRunner } from './level-runner.ts'
import type { LevelOutcome } from './messages.ts'

/** The results of one version of the reader's code. */
export interface Attempt {
  /** The outcomes so far. Level 1 comes first. */
  readonly outcomes: readonly LevelOutcome[]
  /** Set while the level after the last outcome runs. */
  readonly running?: LevelProgress
  /** Why the level after the last outcome has no verdict, such as a syntax error or an endless loop. */
  readonly problem?: string
}

/** A reference design's figures on one level. */
export interface DesignResult {
  /** The design's file name, without its extension. */
  readonly name: string
  readonly figures: Figures
}

/** Options of `runAttempt`. */
export interface AttemptOptions {
  /** The outcomes of the levels to skip. */
  readonly outcomes: readonly LevelOutcome[]
  readonly signal: AbortSignal
  readonly onChange: (attempt: Attempt) => void
}

const STARTING: LevelProgress = { phase: 'running', seed: 1, share: 0 }

/**
 * Runs the levels in order, until one finds the solution incorrect. Exceeding a budget doesn't stop the run, because the
 * next budget may suit the design. The first of `texts` exports `start`. Rejects only if the run is aborted.
 */
export async function runAttempt(
  { name, levels }: ChallengeSummary,
  texts: Texts,
  { outcomes: earlier, signal, onChange }: AttemptOptions,
): Promise<Attempt> {
  const [path = ''] = texts.keys()
  let outcomes = earlier
  let runner: LevelRunner | undefined
  try {
    for (const { number } of levels.slice(earlier.length)) {
      onChange({ outcomes, running: STARTING })
      runner ??= await openRunner({ challenge: name, path, texts, keepsReplays: true }, signal)
      const outcome = await runner.run(number, (running) => onChange({ outcomes, running }))
      outcomes = [...outcomes, outcome]
      if (outcome.figures === undefined) break
    }
    return { outcomes }
  } catch (error) {
    signal.throwIfAborted()
    return { outcomes, problem: reasonOf(error) }
  } finally {
    runner?.close()
  }
}

/** Returns the verdicts to record. A level that ended with a problem has failed. */
export function verdictsOf({ outcomes, problem }: Attempt): readonly LevelVerdict[] {
  const verdicts = outcomes.map(({ failure }, index) => ({ level: index + 1, isPassed: failure === undefined }))
  return problem === undefined ? verdicts : [...verdicts, { level: outcomes.length + 1, isPassed: false }]
}

/** Runs each reference design on a level. Omits a design that was not made for the level, and is incorrect there. */
export async function measureDesigns(
  challenge: string,
  level: number,
  signal: AbortSignal,
): Promise<readonly DesignResult[]> {
  const { paths, files } = await fetchDesigns(challenge)
  const texts = new Map(Object.entries(files))
  const results: DesignResult[] = []
  for (const path of paths) {
    const runner = await openRunner({ challenge, path, texts, keepsReplays: false }, signal)
    const { figures } = await runner.run(level).finally(() => runner.close())
    if (figures !== undefined) results.push({ name: path.slice(path.lastIndexOf('/') + 1, -'.ts'.length), figures })
  }
  return results
}
