/** The stated reasons for surviving mutants and for branches that no check runs. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** README.md defines them. */
export const VERDICTS = ['equivalent', 'harmless', 'not demanded', 'harmful'] as const

export interface Reason {
  readonly verdict: (typeof VERDICTS)[number]
  readonly reason: string
  /** The names of mutants and branches. */
  readonly sites: readonly string[]
}

/** Returns the reason of each site, by the site's name. */
export function readReasons(): ReadonlyMap<string, Reason> {
  const all: readonly Reason[] = JSON.parse(readFileSync(join(import.meta.dirname, 'reasons.json'), 'utf8'))
  const reasons = new Map<string, Reason>()
  for (const each of all) {
    if (!VERDICTS.includes(each.verdict) || !each.reason)
      throw new Error(`reasons.json: "${each.sites[0]}" needs a reason, and one of the verdicts ${VERDICTS.join(', ')}`)
    for (const name of each.sites) {
      if (reasons.has(name)) throw new Error(`reasons.json lists "${name}" twice`)
      reasons.set(name, each)
    }
  }
  return reasons
}
