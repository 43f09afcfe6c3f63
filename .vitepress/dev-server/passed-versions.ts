/** Keeps the reader's texts that passed their checks among their files' earlier versions. */
import type { CheckReport } from '../../chapters/commands/exercise-runner/report.ts'
import { withLineFeeds } from '../../chapters/commands/files/text-file.ts'
import { fingerprintOf, type Progress, textsOf } from '../../chapters/commands/progress/progress.ts'
import { VersionFolder } from './version-folder.ts'

/** An exercise or a challenge. */
export interface Work {
  /** Its key in the progress file. */
  readonly number: string
  readonly modules: readonly { readonly mine: string }[]
}

/** `file` is relative to `root`. It never throws, because every save warns if the versions can't be written. */
export function keepPassed(root: string, file: string, text: string): void {
  try {
    new VersionFolder(root, file).keepPassed(withLineFeeds(text))
  } catch {
    // The verdict must still reach the page.
  }
}

/** Runs the checks. It reads the texts first, because the reader may save others before the verdict arrives. */
export async function checkAndKeep(root: string, work: Work, check: () => Promise<CheckReport>): Promise<CheckReport> {
  const texts = readTexts(root, work)
  const report = await check()
  keepIfPassed(root, texts, report)
  return report
}

/** Keeps the present texts of all work that has a recorded pass for them, as after `npm run check`. */
export function keepRecordedPasses(root: string, works: readonly Work[], progress: Progress): void {
  for (const work of works) {
    const record = progress[work.number]
    if (record?.state === 'passed') keepIfPassed(root, readTexts(root, work), record)
  }
}

function readTexts(root: string, { modules }: Work): ReadonlyMap<string, string> {
  return new Map(modules.map(({ mine }) => [mine, textsOf(root, [mine]).join('')]))
}

/** A record of an early release has no fingerprint, so it may be of these texts. */
function keepIfPassed(
  root: string,
  texts: ReadonlyMap<string, string>,
  { state, files }: { readonly state: string; readonly files?: string | undefined },
): void {
  if (state !== 'passed' || (files !== undefined && files !== fingerprintOf([...texts.values()]))) return
  for (const [file, text] of texts) keepPassed(root, file, text)
}
