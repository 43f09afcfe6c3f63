/** Chooses the run and the viewer that show a failure best. */
import type { Failure } from '#minikv-checks/report'

export interface View {
  readonly kind: 'playground' | 'replay'
  /** The name of the run's replay file, without its extension. */
  readonly run: string
  /** Set if the report describes an example other than this run. */
  readonly note?: string
}

/**
 * Prefers a run in which a client gets a wrong reply to the failed check's run, and the playground to the replay. A direct
 * check's example is never one of these runs, because it calls a function without the rest of the program.
 */
export function bestViewOf({ harm, replayFile, canPlay, violation }: Failure): View | undefined {
  const demonstration = runNameOf(harm?.replayFile)
  if (demonstration !== undefined)
    return { kind: 'playground', run: demonstration, note: 'In another run, where a client gets a wrong reply.' }
  const run = runNameOf(replayFile)
  if (run === undefined) return undefined
  const kind = canPlay ? 'playground' : 'replay'
  return violation === undefined ? { kind, run } : { kind, run, note: 'In another run, not the example above.' }
}

/** Returns the name of a replay file, without its folder and extension. */
export function runNameOf(replayFile = ''): string | undefined {
  return /([^\\/]+)\.jsonl$/.exec(replayFile)?.[1]
}
