/** Declares a check of a cluster, and shrinks its failures. */
import { Random } from '#message-passing/random'
import { Cluster } from '#minikv-checks/cluster/cluster.node'
import { type Check, simulated } from '#minikv-checks/harness/check'

/** A run fails after this many timers and packets. */
export const EVENTS_MAX = 400_000
const SHRINK_RUNS_MAX = 40

type Size = 1 | 2 | 3 | 4 | 5

/** A run of a scenario. */
export interface Plan {
  readonly seed: number
  /** The numbers of the actions to leave out, in ascending order. */
  readonly skipped: readonly number[]
}

/** A check in which a script aims faults and commands at a cluster. */
export interface Scenario {
  readonly name: string
  readonly checkpoint?: number
  readonly seeds: number
  /** The number of members at the start, or the numbers at which the seeds take turns. Default: 3. */
  readonly size?: Size | readonly Size[]
  /** The number of further hosts, which can join. Default: 0. */
  readonly spares?: 0 | 1 | 2 | 3
  /** The promise that a wrong reply breaks. Default: that the replies are linearizable. */
  readonly promise?: string
  /** No node has been started. The seeds count from 1, so a script can take turns at its variants. */
  run(cluster: Cluster, seed: number): Promise<void>
}

/** Returns the variant that a seed takes. */
export function variant<const T>(seed: number, variants: readonly T[]): T {
  return variants[(seed - 1) % variants.length] as T // the index is in range
}

/** Returns the check. Every run also checks the terms, the leaders, and that the replies are linearizable. */
export function scenario({ run, ...settings }: Scenario): Check {
  return scenarioWith<Plan>(settings, {
    plan: (_, seed) => ({ seed, skipped: [] }),
    run: (cluster, { seed }) => run(cluster, seed),
  })
}

/** Like `scenario`, for a check that makes its own plans. */
export function scenarioWith<Own extends Plan>(
  {
    name,
    checkpoint,
    seeds,
    size = 3,
    spares = 0,
    promise = 'the cluster behaves like one store',
  }: Omit<Scenario, 'run'>,
  { run, ...planning }: Pick<Check<Own>, 'plan' | 'guide'> & { run(cluster: Cluster, plan: Own): Promise<void> },
): Check {
  const hosts = [...'abcdefgh'].slice(0, Math.max(...[size].flat()) + spares)
  /** How many actions the run of each plan has reached. */
  const reached = new WeakMap<Plan, number>()
  return simulated<Own>({
    name,
    ...(checkpoint && { checkpoint }),
    seeds,
    hosts,
    eventsMax: EVENTS_MAX,
    shrinkRunsMax: SHRINK_RUNS_MAX,
    ...planning,
    async run(lab, plan) {
      let count = 0
      const acts = () => {
        reached.set(plan, ++count)
        return !plan.skipped.includes(count)
      }
      const founders = hosts.slice(0, typeof size === 'number' ? size : variant(plan.seed, size))
      const nodes = hosts.slice(0, founders.length + spares)
      await run(new Cluster(lab, nodes, new Random(plan.seed).fork(name), acts, founders), plan)
      lab.requireLinearizable(promise)
    },
    *smaller(plan) {
      for (let action = (plan.skipped.at(-1) ?? 0) + 1; action <= (reached.get(plan) ?? 0); action++)
        yield { ...plan, skipped: [...plan.skipped, action] }
    },
  })
}
