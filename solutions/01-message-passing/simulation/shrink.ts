/**
 * Minimizes a failing scenario. A run with one fault and three hosts is much easier to debug than a run with seven
 * faults and five hosts.
 */
import { minimize, sublists } from '#message-passing/simulation/explore'
import type { InjectedFault } from '#message-passing/simulation/fault'
import type { Scenario } from '#message-passing/simulation/scenario'

export interface ShrinkOptions {
  /** The maximum number of candidate scenarios to run. Defaults to 200. */
  readonly runsMax?: number
  /** The minimum number of hosts to keep. Defaults to 1. */
  readonly hostsMin?: number
}

/** The smallest failing scenario found, and the number of candidates that were run. */
export interface ShrinkResult {
  readonly scenario: Scenario
  readonly runs: number
}

/**
 * Minimizes `scenario`. `fails` is called with each reduced scenario, and must return whether that scenario fails in
 * the same way as the original.
 */
export async function shrink(
  scenario: Scenario,
  fails: (smaller: Scenario) => Promise<boolean>,
  { runsMax = 200, hostsMin = 1 }: ShrinkOptions = {},
): Promise<ShrinkResult> {
  const { smallest, shrinkRuns } = await minimize<Scenario, boolean>(
    {
      run: (plan) => fails(plan),
      violation: (hasFailed) => (hasFailed ? 'fails' : undefined),
      smaller: [({ plan }) => smallerScenarios(plan, hostsMin)],
      shrinkRunsMax: runsMax,
    },
    scenario.seed,
    { plan: scenario, outcome: true },
  )
  return { scenario: smallest.plan, runs: shrinkRuns }
}

/** Yields reduced scenarios, largest reductions first. */
export function* smallerScenarios(scenario: Scenario, hostsMin: number): Generator<Scenario> {
  const { hosts, faults, actions = [], durationMs } = scenario
  for (const fewer of sublists(actions)) yield { ...scenario, actions: fewer }
  for (const fewer of sublists(faults)) yield { ...scenario, faults: fewer }
  if (hosts.length > hostsMin) {
    for (const host of hosts.toReversed()) yield withoutHost(scenario, host)
  }
  for (const share of [1 / 2, 3 / 4, 7 / 8]) {
    const shorterMs = Math.ceil(durationMs * share)
    if (shorterMs < durationMs) yield { ...scenario, durationMs: shorterMs }
  }
}

function withoutHost(scenario: Scenario, host: string): Scenario {
  return {
    ...scenario,
    hosts: scenario.hosts.filter((each) => each !== host),
    faults: scenario.faults.flatMap((fault) => faultWithout(fault, host)),
  }
}

/**
 * Returns the fault without `host`, or an empty list if the fault cannot exist without that host. A partition continues
 * among the remaining hosts.
 */
export function faultWithout<Fault extends InjectedFault>(fault: Fault, host: string): readonly Fault[] {
  if ('some' in fault) {
    const some = fault.some.filter((each) => each !== host)
    const others = fault.others.filter((each) => each !== host)
    return some.length > 0 && others.length > 0 ? [{ ...fault, some, others }] : []
  }
  if ('host' in fault) return fault.host === host ? [] : [fault]
  if ('from' in fault) return fault.from === host || fault.to === host ? [] : [fault]
  return [fault]
}
