/** Records the verdicts on a challenge's levels in `.progress.json`, beside the exercises, under the challenge's name. */

import { withLineFeeds } from '../files/text-file.ts'
import { isPristine } from '../reader-files/fingerprint.ts'
import { starterOf } from '../reader-files/starters.ts'
import { type LevelVerdict, withVerdicts } from './level-progress.ts'
import { fingerprintOf, forgetProgress, readProgress, storeOutcome } from './progress.ts'

/** A run of some or all levels of a challenge, with all of their seeds. */
export interface ChallengeRun {
  readonly name: string
  /** How many levels the challenge has. */
  readonly levelCount: number
  /** The text of the reader's file when the run started. */
  readonly text: string
  /** Empty if the file could not be loaded. */
  readonly verdicts: readonly LevelVerdict[]
}

/** Records a run. Levels that passed earlier with the same text stay passed. An unedited starter gets no record. */
export function recordChallenge(root: string, run: ChallengeRun, warn: (message: string) => void = console.warn): void {
  const text = withLineFeeds(run.text)
  if (isPristine(text)) return forgetProgress(root, run.name, warn)
  const before = readProgress(root, warn)[run.name]
  const outcome = withVerdicts(before, fingerprintOf([text]), run.levelCount, run.verdicts)
  storeOutcome(root, run.name, outcome, warn, { texts: { [starterOf(run.name).mine]: text } })
}
