/**
 * Runs a simulation with many seeds, each of them twice, and shrinks the first failure. This module does not depend on
 * the test runner, so it runs anywhere.
 */

import { Simulation } from '#message-passing/simulation'
import { explore as exploreSeeds } from '#message-passing/simulation/explore'
import { RuleBroken } from '#message-passing/simulation/invariants'
import type { NetworkOptions } from '#message-passing/simulation/network'
import { HostFailed } from '#message-passing/simulation/run-failures'
import {
  type Action,
  applyScenario,
  planScenario,
  type Scenario,
  type ScenarioOptions,
} from '#message-passing/simulation/scenario'
import { smallerScenarios } from '#message-passing/simulation/shrink'
import type { Trace } from '#message-passing/simulation/trace'
import { type Difference, firstDifference } from './determinism.ts'
import { CountingTrace, newTally, type Tally, tallyRun } from './tally.ts'

/** Selects the runs. */
export interface ExploreOptions<M> extends ScenarioOptions, NetworkOptions<M> {
  /** The number of seeds, counting from 1 (default: 200), or a list of seeds. */
  readonly seeds?: number | readonly number[]
  /** Every nth seed is run a second time and compared (default: 1, which means every seed). */
  readonly twiceEvery?: number
  /** The maximum number of smaller scenarios to try after a failure (default: 200). */
  readonly shrinkRunsMax?: number
  /** Formats a message for the failure report and the replay. */
  readonly inWords?: (message: M) => string
}

/**
 * Adds programs and invariants to a simulation. It is called for each run, with the hosts that faults are injected
 * into. It may add further hosts, which get no faults. If the options define actions, it schedules each at its time.
 */
export type SimulationSetup<M> = (
  simulation: Simulation<M>,
  hosts: readonly string[],
  actions: readonly Action[],
) => void | Promise<void>

/** An invariant violation (`broken`), or a difference between two runs with the same seed (`differs`). */
export type Failure =
  | {
      readonly kind: 'broken'
      readonly error: unknown
      /** The smallest run that fails in this way. */
      readonly scenario: Scenario
      readonly trace: Trace
      /** The run that first failed, and the number of smaller runs that were tried. */
      readonly found: Scenario
      readonly shrinkRuns: number
      /** The number of events until the first run failed. */
      readonly events: number
    }
  | {
      readonly kind: 'differs'
      readonly difference: Difference
      readonly scenario: Scenario
      readonly trace: Trace
      readonly events: number
    }

interface Outcome {
  readonly events: number
  readonly trace: Trace
  readonly nowMs: number
  readonly error?: unknown
}

/**
 * Returns the first failure, or undefined if all runs passed. Rejects as soon as a run throws `Unimplemented`. Adds the
 * statistics of the runs to `tally`, and calls `onRunPassed` after each run that passes.
 */
export async function explore<M>(
  options: ExploreOptions<M>,
  world: SimulationSetup<M>,
  tally: Tally = newTally(),
  onRunPassed: () => void = () => {},
): Promise<Failure | undefined> {
  const { seeds = 200, twiceEvery = 1, shrinkRunsMax, hosts } = options
  const result = await exploreSeeds<Scenario, Outcome, Difference>({
    seeds,
    plan: (seed) => planScenario(seed, options),
    run: async (scenario, { phase }) => {
      const outcome = await run(scenario, options, world, phase === 'running' ? tally : undefined)
      if (phase !== 'shrinking' && !('error' in outcome)) onRunPassed()
      return outcome
    },
    violation: (outcome) => ('error' in outcome ? reasonOf(outcome.error) : undefined),
    repeats: (outcome, index) => index % twiceEvery === 0 || 'error' in outcome,
    diverges: (first, second) => firstDifference(first.trace.events(), second.trace.events()),
    trim: ({ plan, outcome }) => ({
      ...plan,
      durationMs: Math.min(plan.durationMs, Math.max(1, Math.ceil(outcome.nowMs))),
    }),
    smaller: [({ plan }) => smallerScenarios(plan, typeof hosts === 'number' ? hosts : hosts[0])],
    shrinkRunsMax,
  })
  if (result.kind === 'passed') return undefined
  const { found } = result
  const { plan, outcome } = result.kind === 'failed' ? result.smallest : found
  const evidence = { trace: withFormattedMessages(outcome.trace, options), events: found.outcome.events }
  if (result.kind === 'diverged') return { kind: 'differs', difference: result.divergence, scenario: plan, ...evidence }
  return {
    kind: 'broken',
    error: outcome.error,
    scenario: lastingUntil(plan, outcome.nowMs),
    found: lastingUntil(found.plan, found.outcome.nowMs),
    shrinkRuns: result.shrinkRuns,
    ...evidence,
  }
}

function withFormattedMessages<M>(trace: Trace, { inWords }: ExploreOptions<M>): Trace {
  return inWords === undefined ? trace : trace.told((message) => inWords(message as M)) // the hosts send only M
}

async function run<M>(
  scenario: Scenario,
  options: ExploreOptions<M>,
  world: SimulationSetup<M>,
  tally: Tally = newTally(),
): Promise<Outcome> {
  const trace = new CountingTrace()
  const simulation = new Simulation<M>({ ...options, seed: scenario.seed, trace })
  applyScenario(simulation, scenario)
  try {
    await world(simulation, scenario.hosts, scenario.actions ?? [])
    await simulation.run(scenario.durationMs)
    return { trace, nowMs: simulation.nowMs, events: simulation.happened }
  } catch (error) {
    throwUnimplemented(error)
    return { trace, nowMs: simulation.nowMs, events: simulation.happened, error }
  } finally {
    tallyRun(tally, simulation, scenario, trace.faults)
  }
}

/** A world that advances the simulation itself can run past the scenario's duration. The report states how long it ran. */
function lastingUntil(scenario: Scenario, endMs: number): Scenario {
  return { ...scenario, durationMs: Math.max(scenario.durationMs, Math.ceil(endMs)) }
}

/** Names the reason for a failure. A smaller run must fail for the same reason as the original. */
function reasonOf(error: unknown): string {
  if (error instanceof RuleBroken) return `${error.name}: ${error.rule}`
  if (error instanceof HostFailed) return `${error.name}: ${reasonOf(error.cause)}`
  return error instanceof Error ? error.name : typeof error
}

const CAUSES_MAX = 8

/** Rethrows an `Unimplemented` error. It is not an invariant violation, so shrinking it would not help. */
function throwUnimplemented(error: unknown): void {
  let cause = error
  for (let depth = 0; depth < CAUSES_MAX && cause instanceof Error; depth++) {
    if ('code' in cause && cause.code === 'UNIMPLEMENTED') throw cause
    cause = cause.cause
  }
}
