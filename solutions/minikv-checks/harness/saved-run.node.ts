/** Keeps a failed check's shrunk run next to its replay file, so that the playground can repeat it on changed code. */
import { readFileSync, writeFileSync } from 'node:fs'
import type { SavedRun } from '#minikv-checks/harness/job'

const VERSION = 1

function pathOf(replayFile: string): string {
  return replayFile.replace(/\.jsonl$/, '.run.json')
}

/** Returns whether the file was written. */
export function saveRun(replayFile: string, run: SavedRun): boolean {
  try {
    writeFileSync(pathOf(replayFile), JSON.stringify({ version: VERSION, ...run }))
    return true
  } catch {
    return false // the failure matters more
  }
}

/** Returns undefined if the file is missing, damaged or of another version. */
export function readSavedRun(replayFile: string): SavedRun | undefined {
  try {
    const { version, step, name, plan, simulationSeed, showsRule } = JSON.parse(
      readFileSync(pathOf(replayFile), 'utf8'),
    )
    const isValid = typeof step === 'string' && typeof name === 'string' && Number.isInteger(simulationSeed)
    return version === VERSION && isValid
      ? { step, name, plan, simulationSeed, showsRule: showsRule === true }
      : undefined
  } catch {
    return undefined
  }
}
