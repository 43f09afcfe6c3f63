/**
 * Searches seeds for a run that fails, verifies that the failure repeats, and minimizes it.
 *
 * The exercises' checks, the challenges and `quorum/sim` all use this search. Each has its own *plan*, which describes a
 * run as JSON data, and its own *outcome*.
 *
 * Minimizing is greedy, as in delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing
 * Input", 2002). The result is a local minimum: every further reduction that was tried makes the failure disappear.
 */

/** A plan, and what happened when it ran. */
export interface Trial<Plan, Outcome> {
  readonly plan: Plan
  readonly outcome: Outcome
}

/** Why a plan is being run, and how far the search has come. */
export interface Progress {
  /** `running` is a seed's first run. */
  readonly phase: 'running' | 'repeating' | 'shrinking'
  readonly seed: number
  /** The share of the seeds that is finished, or of the budget for shrinking that is spent, from 0 to 1. */
  readonly share: number
}

/** Yields reductions of a failing plan, the largest first. */
export type Reducer<Plan, Outcome> = (failed: Trial<Plan, Outcome>) => Iterable<Plan>

/** What `explore` searches. */
export interface Search<Plan, Outcome, Divergence> {
  /** The number of seeds, counting from 1, or a list of seeds. */
  readonly seeds: number | readonly number[]
  plan(seed: number): Plan
  run(plan: Plan, progress: Progress): Promise<Outcome>
  /** Names the rule that a run broke, if any. Two runs fail in the same way if they break the same rule. */
  violation(outcome: Outcome): string | undefined
  /** Returns how two runs of one plan differ, if they do. Without this function, no run is repeated. */
  diverges?(first: Outcome, second: Outcome): Divergence | undefined
  /** Whether to repeat the run of the seed at `index`. By default, only a run that fails is repeated. */
  repeats?(outcome: Outcome, index: number): boolean
  /** Removes the part of a plan that the failed run never reached. The result is not run again. */
  trim?(failed: Trial<Plan, Outcome>): Plan
  /** The passes of shrinking, in order. A pass ends when none of its reductions fails. */
  readonly smaller: readonly Reducer<Plan, Outcome>[]
  /** The maximum number of runs in all passes together. Defaults to 200. */
  readonly shrinkRunsMax?: number | undefined
  /** A second bound on shrinking, which stops when the costs of its runs add up to 1. */
  shrinkCost?(outcome: Outcome): number
}

/** The verdict, and the number of seeds that were run. `found` is the first run of the seed that failed. */
export type Exploration<Plan, Outcome, Divergence> = { readonly runs: number } & (
  | { readonly kind: 'passed' }
  | {
      readonly kind: 'diverged'
      readonly seed: number
      readonly found: Trial<Plan, Outcome>
      readonly divergence: Divergence
    }
  | {
      readonly kind: 'failed'
      readonly seed: number
      readonly found: Trial<Plan, Outcome>
      readonly smallest: Trial<Plan, Outcome>
      readonly shrinkRuns: number
    }
)

const SHRINK_RUNS_MAX = 200

/** Runs the seeds in order, until one fails. Rejects if a function of `search` throws. */
export async function explore<Plan, Outcome, Divergence = never>(
  search: Search<Plan, Outcome, Divergence>,
): Promise<Exploration<Plan, Outcome, Divergence>> {
  const [count, listed] = typeof search.seeds === 'number' ? [search.seeds, []] : [search.seeds.length, search.seeds]
  for (let index = 0; index < count; index++) {
    const [seed, share, runs] = [listed[index] ?? index + 1, index / count, index + 1]
    const plan = search.plan(seed)
    const outcome = await search.run(plan, { phase: 'running', seed, share })
    const found = { plan, outcome }
    const hasFailed = search.violation(outcome) !== undefined
    if (search.diverges !== undefined && (search.repeats?.(outcome, index) ?? hasFailed)) {
      const divergence = search.diverges(outcome, await search.run(plan, { phase: 'repeating', seed, share }))
      if (divergence !== undefined) return { kind: 'diverged', runs, seed, found, divergence }
    }
    if (hasFailed) return { kind: 'failed', runs, seed, found, ...(await minimize(search, seed, found)) }
  }
  return { kind: 'passed', runs: count }
}

/** Reduces a failing plan for as long as its run breaks the same rule. No plan is tried twice. */
export async function minimize<Plan, Outcome>(
  search: Omit<Search<Plan, Outcome, unknown>, 'seeds' | 'plan'>,
  seed: number,
  found: Trial<Plan, Outcome>,
): Promise<{ readonly smallest: Trial<Plan, Outcome>; readonly shrinkRuns: number }> {
  const { shrinkRunsMax = SHRINK_RUNS_MAX } = search
  const rule = search.violation(found.outcome)
  const tried = new Set<string>()
  let smallest = { ...found, plan: search.trim?.(found) ?? found.plan }
  let cost = 0
  const reduce = async (smaller: Reducer<Plan, Outcome>): Promise<boolean> => {
    for (const plan of smaller(smallest)) {
      if (tried.size >= shrinkRunsMax || cost >= 1) return false
      const key = JSON.stringify(plan)
      if (tried.has(key)) continue
      const share = Math.max(tried.size / shrinkRunsMax, cost)
      tried.add(key)
      const outcome = await search.run(plan, { phase: 'shrinking', seed, share })
      cost += search.shrinkCost?.(outcome) ?? 0
      if (search.violation(outcome) !== rule) continue
      smallest = { plan, outcome }
      return true
    }
    return false
  }
  for (const pass of search.smaller) while (await reduce(pass));
  return { smallest, shrinkRuns: tried.size }
}

/** Yields copies of the list with one chunk removed, largest chunks first. */
export function* sublists<T>(list: readonly T[]): Generator<readonly T[]> {
  for (let size = list.length; size >= 1; size = Math.floor(size / 2)) {
    for (let start = 0; start < list.length; start += size) {
      yield list.filter((_, index) => index < start || index >= start + size)
    }
  }
}
