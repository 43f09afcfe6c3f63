/** Records a challenge's progress: in `.progress.json` under `npm start`, and in the browser on a published site. */
import { withVerdicts } from '../../../chapters/commands/progress/level-progress.ts'
import type { ChallengeSummary } from '../../challenges.ts'
import { progressAddress, type RecordedRun } from '../../dev-server/file-address.ts'
import { BrowserFiles } from '../editor/browser-files.ts'
import { fingerprintOf } from '../editor/fingerprint.ts'
import { recordOutcome } from '../editor/record-outcome.ts'
import type { Live } from '../live.ts'

/** Returns a warning, which is empty if the verdicts were recorded. An unedited starter has no record. */
export async function recordVerdicts(
  live: Live,
  { name, levels }: ChallengeSummary,
  { path, text, helpers, verdicts, isStarter }: RecordedRun & { readonly path: string; readonly isStarter: boolean },
): Promise<string> {
  if (import.meta.hot) {
    return fetch(progressAddress + name, { method: 'POST', body: JSON.stringify({ text, helpers, verdicts }) }).then(
      (response) => response.text(),
      () => 'The dev server is not running, so this result was not saved. Run npm start again.',
    )
  }
  const checked = { files: fingerprintOf([text]) } // a published site has no helper files
  const outcome = withVerdicts(live.state.value.progress[name], checked, levels.length, verdicts)
  const files = new BrowserFiles(import.meta.env.BASE_URL, () => '')
  await recordOutcome(live, files, name, isStarter ? undefined : outcome, new Map([[path, text]]))
  return ''
}
