/** Records the verdicts on a challenge's levels in `.progress.json`, beside the exercises, under the challenge's name. */

import { withLineFeeds } from '../files/text-file.ts'
import { isPristine } from '../reader-files/fingerprint.ts'
import { readStarters, starterOf } from '../reader-files/starters.ts'
import type { Texts } from '../reader-files/version-folder.ts'
import { type LevelVerdict, withVerdicts } from './level-progress.ts'
import { forgetProgress, readProgress, storeOutcome } from './progress.ts'
import { type ExerciseProgress, type Fingerprints, type Progress, withLatest } from './progress-record.ts'
import { fingerprintsIn, readWithImports } from './work-files.ts'

/** A run of some or all levels of a challenge, with all of their seeds. */
export interface ChallengeRun {
  readonly name: string
  /** How many levels the challenge has. */
  readonly levelCount: number
  /** The text of the reader's file when the run started. */
  readonly text: string
  /** The texts that the run loaded for that file's imports, by their paths from the root. */
  readonly helpers?: Texts | undefined
  /** Empty if the file could not be loaded. */
  readonly verdicts: readonly LevelVerdict[]
}

/** Records a run. Levels that passed earlier with the same texts stay passed. An unedited starter gets no record. */
export function recordChallenge(root: string, run: ChallengeRun, warn: (message: string) => void = console.warn): void {
  const text = withLineFeeds(run.text)
  if (isPristine(text)) return forgetProgress(root, run.name, warn)
  const before = readProgress(root, warn)[run.name]
  const { mine } = starterOf(run.name)
  const checked = fingerprintsOfChallenge(root, mine, { ...run.helpers, [mine]: text })
  const outcome = withVerdicts(before, checked, run.levelCount, run.verdicts)
  storeOutcome(root, run.name, outcome, warn, { texts: { [mine]: text } })
}

/**
 * Whether the challenge's file, or a file that it imports, has changed since the record's run. A record without a
 * fingerprint of such files says nothing about them, so it holds only for a solution that imports none.
 */
export function isChallengeStale(root: string, name: string, record: ExerciseProgress | undefined): boolean {
  if (record?.files === undefined) return false
  const present = fingerprintsOfChallenge(root, starterOf(name).mine)
  return record.files !== present.files || record.helpers !== present.helpers
}

/** Returns the records without those of stale challenges. */
export function withoutStaleChallenges(root: string, progress: Progress): Progress {
  const names = readStarters(root).map(({ name }) => name)
  const stale = names.filter((name) => isChallengeStale(root, name, progress[name]))
  return withLatest(progress, {}, stale)
}

/**
 * `loaded` has the texts that ran. A file that only provides types is never loaded, so it comes from the disk. A run
 * gets its texts without a byte-order mark, so the fingerprints ignore one.
 */
function fingerprintsOfChallenge(root: string, mine: string, loaded: Texts = {}): Fingerprints {
  const contents = readWithImports(root, [mine], loaded)
  const plain = Array.from(contents, ([file, bytes = '']) => [file, Buffer.from(withLineFeeds(`${bytes}`))] as const)
  return fingerprintsIn(new Map(plain), [mine])
}
