/** Finds the link to the replay in a simulated check's failure message. */

export interface ReplayLink {
  /** The name of the saved run. */
  readonly run: string
  /** `'a server votes at most once per term'` */
  readonly rule: string
  /** `'b voted for b and then for c in term 1'` */
  readonly seen: string
}

/** Such a message starts with the invariant and the observed violation, and ends with the replay's URL. */
export function replayOf(failure: string | undefined): ReplayLink | undefined {
  const run = /\/replay\?run=([a-z0-9.-]+)/.exec(failure ?? '')?.[1]
  if (failure === undefined || run === undefined) return undefined
  const [rule = '', seen = ''] = failure.split('\n')
  return {
    run,
    rule: rule.trim(),
    seen: seen.trim().replace(/^but (?:at [\d.,]+ ms: )?/, ''),
  }
}
