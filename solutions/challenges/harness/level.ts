/** Runs a level in the simulator with each of its seeds, and shrinks the first failure. */

import type { Challenge, Level } from '#challenges/harness/challenge'
import { simulatedNodes } from '#challenges/harness/cluster'
import { planRun, stallMsOf, withStall } from '#challenges/harness/plan'
import { ReplayTrace } from '#challenges/harness/replay'
import { type Failure, failureOf } from '#challenges/harness/report'
import { type RunResult, runScenario, type Test } from '#challenges/harness/run'
import type { Figures } from '#challenges/harness/settings'
import { DEFAULT_SETTINGS, type RunSettings } from '#challenges/harness/settings'
import type { NodeProgram } from '#challenges/node'
import type { Scenario } from '#message-passing/simulation/scenario'
import { shrink } from '#message-passing/simulation/shrink'

/** How far a level has come. */
export interface LevelProgress {
  readonly phase: 'running' | 'shrinking'
  readonly seed: number
  /** The finished share of the phase, from 0 to 1. */
  readonly share: number
}

/** Options of `runLevel`. */
export interface LevelOptions {
  /** How many seeds to run, instead of the level's number. */
  readonly seeds?: number | undefined
  /** The only seed to run. */
  readonly seed?: number | undefined
  /** Whether to shrink a failure, which takes most of a failing level's time. Default: true. */
  readonly shrinks?: boolean
  /** Called for every 100 ms of simulated time, so a long silence means that a node is in an endless loop. */
  readonly onProgress?: (progress: LevelProgress) => void
}

/** The verdict on a level. */
export interface LevelResult {
  /** Counts from 1. */
  readonly level: number
  /** Undefined if the level is passed. */
  readonly failure: Failure | undefined
  /** The highest value of each figure in any run. */
  readonly figures: Figures
  readonly runs: number
  readonly simulatedMs: number
}

/** Shrinking stops after this many runs or events, which bounds its time without making it depend on the machine. */
const SHRINK_MAX = { runs: 400, events: 250_000 } as const

/** Returns a level, counting from 1. Throws a `RangeError` if the challenge has no such level. */
export function levelOf({ name, levels }: Challenge, number: number): Level & RunSettings {
  const level = levels[number - 1]
  if (level === undefined)
    throw new RangeError(`${name} has no level ${number}; its levels go from 1 to ${levels.length}`)
  return { ...DEFAULT_SETTINGS, ...level }
}

/** Runs a level of a challenge on a program from `loadSolution`. The result depends only on the arguments. */
export async function runLevel(
  challenge: Challenge,
  number: number,
  program: NodeProgram,
  options: LevelOptions = {},
): Promise<LevelResult> {
  const level = levelOf(challenge, number)
  const test: Test = { workload: challenge.workload, settings: level, runtime: simulatedNodes(program) }
  const seeds =
    options.seed === undefined
      ? Array.from({ length: options.seeds ?? level.seeds }, (_, index) => index + 1)
      : [options.seed]
  const figures: Record<string, number> = {}
  let simulatedMs = 0
  for (const [index, seed] of seeds.entries()) {
    const onTime = (nowMs: number): void =>
      options.onProgress?.({
        phase: 'running',
        seed,
        share: (index + Math.min(1, nowMs / level.durationMs)) / seeds.length,
      })
    const found = await runScenario({ ...test, onTime }, planRun(level, seed))
    simulatedMs += found.simulatedMs
    for (const [name, value] of Object.entries(found.figures)) figures[name] = Math.max(figures[name] ?? 0, value)
    if (found.violation === undefined) continue
    const onShrink = (share: number): void => options.onProgress?.({ phase: 'shrinking', seed, share })
    const trace = new ReplayTrace()
    const smallest = await runScenario(
      { ...test, onTime: () => onShrink(1) },
      options.shrinks === false ? found.scenario : await smallestFailing(test, found, onShrink),
      trace,
    )
    const failure = failureOf(repeated(smallest, found), trace, {
      name: `${challenge.name}-level-${number}`,
      check: `${challenge.name}, level ${number}: ${level.title}`,
      command: `npm run challenge ${challenge.name} -- --level ${number} --seed ${seed}`,
      found: found.scenario,
      lesson: level.lesson,
    })
    return { level: number, failure, figures, runs: index + 1, simulatedMs }
  }
  return { level: number, failure: undefined, figures, runs: seeds.length, simulatedMs }
}

/** Cuts off what follows the evidence. Then removes faults and nodes, which are few, and last the clients' actions. */
async function smallestFailing(test: Test, found: RunResult, onProgress: (share: number) => void): Promise<Scenario> {
  if (found.violation?.isStatistical) return found.scenario
  const spent = { runs: 0, events: 0 }
  const share = (): number => Math.min(1, Math.max(spent.runs / SHRINK_MAX.runs, spent.events / SHRINK_MAX.events))
  const fails = async (scenario: Scenario): Promise<boolean> => {
    if (share() === 1) return false
    const { violation, events } = await runScenario({ ...test, onTime: () => onProgress(share()) }, scenario)
    spent.runs += 1
    spent.events += events
    return violation?.rule === found.violation?.rule
  }
  const unstalled = {
    ...found.scenario,
    faults: found.scenario.faults.map((fault) => (stallMsOf(fault) > 0 ? withStall(fault, 0) : fault)),
  }
  const whole = found.scenario.faults.some(stallMsOf) && (await fails(unstalled)) ? unstalled : found.scenario
  const evidenceMs = (found.violation?.operations ?? [])
    .filter(({ isFinal }) => !isFinal)
    .map(({ endMs }) => Math.ceil(endMs))
  const cut = { ...whole, durationMs: Math.min(whole.durationMs, Math.max(1, ...evidenceMs)) }
  const { actions = [], ...withoutActions } = evidenceMs.length > 0 && (await fails(cut)) ? cut : whole
  const options = {
    runsMax: SHRINK_MAX.runs,
    hostsMin: Math.min(test.settings.nodeCountMin, withoutActions.hosts.length),
  }
  const coarse = await shrink(withoutActions, (smaller) => fails({ ...smaller, actions }), options)
  const plain = { ...coarse.scenario, actions: actions.filter(({ atMs }) => atMs <= coarse.scenario.durationMs) }
  // Which messages a random fault hits changes with every removal, so a fault that hits all of them shrinks further.
  const certain = {
    ...plain,
    faults: plain.faults.map((fault) => ('probability' in fault ? { ...fault, probability: 1 } : fault)),
  }
  const isRandom = plain.faults.some((fault) => 'probability' in fault)
  return (await shrink(isRandom && (await fails(certain)) ? certain : plain, fails, options)).scenario
}

/** A failing scenario fails again, unless the program has a source of nondeterminism that the simulator doesn't control. */
function repeated(again: RunResult, found: RunResult): RunResult {
  if (again.violation?.rule === found.violation?.rule) return again
  const seen = `one run broke the rule "${found.violation?.rule}", and a repetition didn't. Does the program keep state outside its own files?`
  return { ...again, violation: { rule: 'runs with the same seed are identical', seen } }
}
