/** Records the outcome of an exercise or a challenge on a published site. */
import type { ExerciseProgress } from '../../../chapters/commands/progress/progress.ts'
import type { Live } from '../live.ts'
import type { BrowserFiles } from './browser-files.ts'

/** Stores the outcome of these texts, and keeps them as earlier versions if they passed. No outcome clears the record. */
export async function recordOutcome(
  live: Live,
  files: Pick<BrowserFiles, 'keepPass'>,
  key: string,
  outcome: ExerciseProgress | undefined,
  texts: ReadonlyMap<string, string>,
): Promise<void> {
  const { [key]: _before, ...others } = live.state.value.progress
  live.note({ progress: outcome === undefined ? others : { ...others, [key]: outcome } })
  if (outcome?.state === 'passed') await Promise.all(Array.from(texts, ([path, text]) => files.keepPass(path, text)))
}
