/** Finds every seed that fails, in one simulation: the checks only record their violations. */
import { type CheckResult, type Setup, type SimulateOptions, simulate } from 'quorum/sim'

/** Returns the seed of each run, in order, and the seeds that violated an invariant. Rejects if there is none. */
export async function findFailingSeeds(options: SimulateOptions, setup: Setup) {
  const failing = new Set<number>()
  const runs: number[] = []
  await simulate(options, (sim) => {
    if (sim.seed > 0) runs.push(sim.seed)
    const record = (result: CheckResult) => void (result === true || result === undefined || failing.add(sim.seed))
    return setup({
      ...sim,
      always: (name, holds) => sim.always(name, () => record(holds())),
      atEnd: (name, holds) => sim.atEnd(name, async () => record(await holds())),
    })
  })
  if (failing.size === 0) throw new Error(`none of ${options.seeds} seeds found the bug`)
  return { runs, failing }
}
