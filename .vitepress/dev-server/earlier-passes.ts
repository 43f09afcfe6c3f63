/** Keeps the texts whose pass an earlier release has recorded, in case it didn't keep them. */
import { ownFiles, ownTexts } from '../../chapters/commands/minikv/progress/own-files.ts'
import { hasPassed } from '../../chapters/commands/minikv/progress/passes.ts'
import { stateOfFolder } from '../../chapters/commands/minikv/progress/state.ts'
import { modifiedMs } from '../../chapters/commands/progress/known-code.ts'
import { peekStored } from '../../chapters/commands/progress/progress.ts'
import { fingerprintOf, textsByPath } from '../../chapters/commands/progress/work-files.ts'
import { type Texts, VersionFolder } from '../../chapters/commands/reader-files/version-folder.ts'

/** An exercise or a challenge. */
export interface Work {
  /** Its key in the progress file. */
  readonly number: string
  readonly modules: readonly { readonly mine: string }[]
}

/** Call it before a page can edit the files. */
export function keepEarlierPasses(root: string, works: readonly Work[]): void {
  const stored = peekStored(root).exercises
  for (const { number, modules } of works) {
    const record = stored[number]
    if (record?.state !== 'passed') continue
    const files = modules.map(({ mine }) => mine)
    const texts = textsByPath(root, files)
    // A record of an early release has no fingerprint, so it may be of these texts.
    if (record.files === undefined || record.files === fingerprintOf(Object.values(texts))) keep(root, texts)
  }
  const minikv = stateOfFolder(root, stored)
  if (minikv.position !== undefined && hasPassed(minikv, minikv.checkpoint))
    keep(root, ownTexts(root, minikv, ownFiles(minikv.position, minikv.sources)))
}

function keep(root: string, texts: Texts): void {
  for (const [file, text] of Object.entries(texts))
    new VersionFolder(root, file).keepEarlierPass(text, modifiedMs(root, [file]))
}
