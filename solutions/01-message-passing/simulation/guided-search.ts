/**
 * A search that learns from its runs. A run reports the *features* of what happens in it, such as those of
 * `MessageFeatures`. For each feature, the search keeps one run and the point at which the feature appeared. Later runs
 * repeat such a run up to that point, and continue with other faults. They prefer the features that few runs have shown.
 *
 * Mallory guides Jepsen by similar feedback (Meng et al., "Greybox Fuzzing of Distributed Systems", 2023). A simulation
 * can also return to the exact moment, because its runs are deterministic.
 */
import { Random } from '#message-passing/random'
import type { Trial } from '#message-passing/simulation/explore'

/** A moment of a run, with whatever else the caller needs to attack it. */
export interface Point {
  readonly atMs: number
}

/** What the search gives to one run. */
export interface Guidance<Plan, At extends Point> {
  readonly random: Random
  /** If set, the run should repeat this plan up to the point. Otherwise it should start afresh. */
  readonly prefix: { readonly plan: Plan; readonly point: At } | undefined
  /** The share of the budget that is spent, from 0 to 1. */
  readonly share: number
  /**
   * Counts a feature, and returns how often it has appeared per run so far. Pass a point only if the feature is worth
   * returning to: it follows a fault, it is not part of the prefix, and the run has time left.
   */
  observe(feature: string, point?: At): number
}

/** What `guidedSearch` searches. */
export interface GuidedSearch<Plan, Outcome, At extends Point> {
  /** Determines all runs of the search. */
  readonly seed: number
  readonly runsMax: number
  /** The share of the runs that get a prefix, from 0 to 1. */
  readonly prefixShare: number
  /** Resolves with the outcome, and with a plan that repeats the run without any guidance. */
  run(guidance: Guidance<Plan, At>): Promise<Trial<Plan, Outcome>>
  /** Names the rule that a run broke, if any. */
  violation(outcome: Outcome): string | undefined
  /** A second bound on the search, which stops when the costs of its runs add up to 1. */
  cost?(outcome: Outcome): number
}

interface Entry<Plan, At> {
  count: number
  /** The number of runs that have offered a point for the feature. */
  runs: number
  /** How often a run has returned to the feature. */
  visits: number
  prefix?: { readonly plan: Plan; readonly point: At }
}

/** The first runs all start afresh, because every feature is rare until they have shown what is usual. */
const FRESH_RUNS = 5
/** A program may put its data into the types of its messages. Features beyond this number count as usual. */
const FEATURES_MAX = 5_000
/** How often a later point replaces a feature's point. An earlier one always does, because it leaves more time. */
const REPLACED_SHARE = 0.3

/** Runs until a run fails or the budget is spent. Pass a failed run to `minimize`. Rejects if `search.run` does. */
export async function guidedSearch<Plan, Outcome, At extends Point>(
  search: GuidedSearch<Plan, Outcome, At>,
): Promise<{ readonly runs: number; readonly found: Trial<Plan, Outcome> | undefined }> {
  const corpus = new Map<string, Entry<Plan, At>>()
  let runs = 0
  for (let cost = 0; runs < search.runsMax && cost < 1;) {
    const random = new Random(search.seed).fork(`guided run ${runs}`)
    const prefix = runs >= FRESH_RUNS && random.chance(search.prefixShare) ? visit(corpus, random) : undefined
    const share = Math.max(runs / search.runsMax, cost)
    const points = new Map<Entry<Plan, At>, At>()
    runs += 1
    const observe = (feature: string, point?: At): number => {
      if (!corpus.has(feature) && corpus.size < FEATURES_MAX) corpus.set(feature, { count: 0, runs: 0, visits: 0 })
      const entry = corpus.get(feature)
      if (entry === undefined) return Infinity
      if (point !== undefined && !points.has(entry)) points.set(entry, point)
      return ++entry.count / runs
    }
    const trial = await search.run({ random: random.fork('run'), prefix, share, observe })
    if (search.violation(trial.outcome) !== undefined) return { runs, found: trial }
    cost += search.cost?.(trial.outcome) ?? 0
    for (const [entry, point] of points) {
      entry.runs += 1
      if (point.atMs < (entry.prefix?.point.atMs ?? Infinity) || random.chance(REPLACED_SHARE))
        entry.prefix = { plan: trial.plan, point }
    }
  }
  return { runs, found: undefined }
}

/** Chooses a feature. Its weight falls with each run that has shown it, and with each visit. */
function visit<Plan, At>(corpus: ReadonlyMap<string, Entry<Plan, At>>, random: Random): Entry<Plan, At>['prefix'] {
  const entries = [...corpus.values()].filter(({ prefix }) => prefix !== undefined)
  const weightOf = ({ runs, visits }: Entry<Plan, At>): number => 1 / (runs * (1 + visits))
  let rest = random.uniform() * entries.reduce((sum, entry) => sum + weightOf(entry), 0)
  for (const entry of entries) {
    rest -= weightOf(entry)
    if (rest > 0) continue
    entry.visits += 1
    return entry.prefix
  }
  return undefined
}
