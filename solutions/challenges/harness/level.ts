/** Runs a level in the simulator with each of its seeds, then its search, and shrinks the first failure. */

import { search } from '#challenges/adversary/search'
import type { Challenge, Level } from '#challenges/harness/challenge'
import { simulatedNodes } from '#challenges/harness/cluster'
import { Coverage } from '#challenges/harness/coverage'
import { diagnose } from '#challenges/harness/lesson'
import { type Plan, planSeed, THOROUGH_SEED_MIN } from '#challenges/harness/plan'
import { reductions } from '#challenges/harness/reductions'
import { ReplayTrace } from '#challenges/harness/replay'
import { type Failure, failureOf } from '#challenges/harness/report'
import { type RecordedRun, type RunResult, runPlan, type Test } from '#challenges/harness/run'
import { DEFAULT_SETTINGS, type Figures, type RunSettings } from '#challenges/harness/settings'
import type { NodeProgram } from '#challenges/node'
import { explore, minimize } from '#message-passing/simulation/explore'

/** How far a level has come. */
export interface LevelProgress {
  readonly phase: 'running' | 'shrinking'
  readonly seed: number
  /** The number of the search, if the run belongs to one. */
  readonly search?: number | undefined
  /** The finished share of the phase, from 0 to 1. */
  readonly share: number
  /** Whether the time until the next call belongs to the checker and the report, and not to the nodes. */
  readonly isChecking?: boolean
}

/** Options of `runLevel`. */
export interface LevelOptions {
  /** How many seeds to run, instead of the level's seeds and its search. */
  readonly seeds?: number | undefined
  /** The only seed to run. */
  readonly seed?: number | undefined
  /** The only search to run. The level must have a search, and its own is number 1. */
  readonly search?: number | undefined
  /** The result of the level's own search, from another process. Without it, or if it is undefined, the search runs here. */
  readonly passedSearch?: Promise<LevelResult | undefined> | undefined
  /** Whether to shrink a failure, which takes most of a failing level's time. Default: true. */
  readonly shrinks?: boolean
  /** Appended to the command that repeats a failure, such as a flag that names the solution's file. */
  readonly commandSuffix?: string
  /** Called for every 100 ms of simulated time, so a long silence means that a node is in an endless loop. */
  readonly onProgress?: (progress: LevelProgress) => void
  /** Receives each line that the nodes log in the first run or, with `search`, in the run that fails. */
  readonly onLog?: (line: string) => void
}

/** The verdict on a level. */
export interface LevelResult {
  /** Counts from 1. */
  readonly level: number
  /** Undefined if the level is passed. */
  readonly failure: Failure | undefined
  /** The highest value of each figure in any run without an adversary. */
  readonly figures: Figures
  readonly runs: number
  readonly simulatedMs: number
  /** The runs, requests and faults that the verdict rests on, as lines of text. */
  readonly tried?: readonly string[]
}

/** Runs a plan, and counts it for the verdict. */
type Run = (plan: Plan, extras: Pick<Test, 'drive' | 'onTime' | 'onLog'>) => Promise<RecordedRun>

/** The seeds take about this share of the time of a level that has a search. */
const SEEDS_SHARE = 0.6
/** Shrinking stops after this many runs or events, which bounds its time without making it depend on the machine. */
const SHRINK_MAX = { runs: 400, events: 250_000 } as const
/** How many further seeds, with how many events, may look for a violation of safety. */
const SAFETY_MAX = { seeds: 60, events: 200_000 } as const

/** Returns a level, counting from 1. Throws a `RangeError` if the challenge has no such level. */
export function levelOf({ name, levels }: Challenge, number: number): Level & RunSettings {
  const level = levels[number - 1]
  if (level === undefined)
    throw new RangeError(`${name} has no level ${number}; its levels go from 1 to ${levels.length}`)
  return { ...DEFAULT_SETTINGS, ...level }
}

/**
 * Runs a level of a challenge on a program from `loadSolution`. The result depends only on the arguments. Throws a
 * `RangeError` if the options ask for a search, and the level has none.
 */
export async function runLevel(
  challenge: Challenge,
  number: number,
  program: NodeProgram,
  options: LevelOptions = {},
): Promise<LevelResult> {
  const hasSearch = levelOf(challenge, number).adversary?.hasSearch === true
  if (options.search !== undefined && !hasSearch)
    throw new RangeError(`level ${number} of ${challenge.name} has no search`)
  if (!hasSearch || (options.seed ?? options.seeds ?? options.search) !== undefined)
    return runPart(challenge, number, program, options)
  const between = (start: number, end: number): LevelOptions => ({
    ...options,
    onProgress: (now) =>
      options.onProgress?.(now.phase === 'running' ? { ...now, share: start + now.share * (end - start) } : now),
  })
  const seeds = await runPart(challenge, number, program, between(0, SEEDS_SHARE))
  if (seeds.failure !== undefined) return seeds
  const searched =
    (await options.passedSearch) ??
    (await runPart(challenge, number, program, { ...between(SEEDS_SHARE, 1), search: 1, onLog: () => {} }))
  return {
    ...seeds,
    failure: searched.failure,
    runs: seeds.runs + searched.runs,
    simulatedMs: seeds.simulatedMs + searched.simulatedMs,
    tried: [...(seeds.tried ?? []), ...(searched.tried ?? []).map((line) => `search, ${line}`)],
  }
}

/** Runs either seeds or a search. */
async function runPart(
  challenge: Challenge,
  number: number,
  program: NodeProgram,
  options: LevelOptions,
): Promise<LevelResult> {
  const level = levelOf(challenge, number)
  const test: Test = { workload: challenge.workload, settings: level, runtime: simulatedNodes(program) }
  const coverage = new Coverage()
  const figures: Record<string, number> = {}
  let runs = 0
  let simulatedMs = 0
  const run: Run = async (plan, extras) => {
    const result = await runPlan({ ...test, ...extras }, plan)
    coverage.add(result)
    runs += 1
    simulatedMs += result.simulatedMs
    for (const [name, value] of Object.entries(plan.isAdversarial ? {} : result.figures))
      figures[name] = Math.max(figures[name] ?? 0, value)
    return result
  }
  const found = await (options.search === undefined
    ? runSeeds(level, run, options)
    : search(level, options.search, (plan, drive, share) =>
        run(plan, { drive, onTime: heartbeat(options, { phase: 'running', seed: plan.seed, share }) }),
      ))
  const tried = [coverage.describeRuns(), coverage.describeFaults(), ...skippedBudget(level, options.seed)]
  const failure = found && (await report(challenge, number, test, found, options))
  return { level: number, failure, figures, runs, simulatedMs, tried }
}

/** Returns the run that failed, if any did. */
async function runSeeds(level: Level & RunSettings, run: Run, options: LevelOptions): Promise<RecordedRun | undefined> {
  const count = options.seed === undefined ? (options.seeds ?? level.seeds) : 1
  let furtherEvents = 0
  let found: RecordedRun | undefined
  await explore<Plan, RecordedRun>({
    seeds: options.seed === undefined ? count : [options.seed],
    plan: (seed) => planSeed(level, seed),
    async run(plan, { seed, share }) {
      const onTime = (nowMs: number, isChecking = false): void =>
        options.onProgress?.({
          phase: 'running',
          seed,
          share: share + Math.min(1, nowMs / level.durationMs) / count,
          isChecking,
        })
      const result = await run(plan, { onTime, onLog: share === 0 ? options.onLog : undefined })
      if (found !== undefined) furtherEvents += result.events
      if (result.violation !== undefined && (found === undefined || isAboutSafety(result))) found = result
      return result
    },
    violation: ({ scenario: { seed } }) =>
      mayImprove(found, seed, furtherEvents) ? undefined : found?.violation?.rule,
    smaller: [],
  })
  return found
}

/** Returns a run's `onTime`, which reports the same progress throughout. */
function heartbeat({ onProgress, search }: LevelOptions, progress: LevelProgress): NonNullable<Test['onTime']> {
  return (_nowMs, isChecking = false) => onProgress?.({ ...progress, search, isChecking })
}

/** After a lack of progress under faults, the seeds continue for a while, for a run that shows the cause. */
function mayImprove(found: RecordedRun | undefined, seed: number, furtherEvents: number): boolean {
  if (!found?.violation?.isLiveness || found.scenario.faults.length === 0) return false
  return seed < found.scenario.seed + SAFETY_MAX.seeds && furtherEvents < SAFETY_MAX.events
}

/** Shrinks and describes a failed run. */
async function report(
  challenge: Challenge,
  number: number,
  test: Test,
  found: RecordedRun,
  options: LevelOptions,
): Promise<Failure> {
  const level = levelOf(challenge, number)
  const { search: searched, onLog } = options
  if (searched !== undefined && onLog !== undefined) {
    const onTime = heartbeat(options, { phase: 'running', seed: found.scenario.seed, share: 1 })
    await runPlan({ ...test, onTime, onLog }, found.scenario)
  }
  const trace = new ReplayTrace()
  const smallest = await recordSmallest(test, found, options, trace)
  const selector = searched === undefined ? `--seed ${found.scenario.seed}` : `--search ${searched}`
  // A level's own lesson is about its faults, if it has any.
  const needsNoFault = smallest.scenario.faults.length === 0 && found.scenario.faults.length > 0
  return failureOf(smallest, trace, {
    name: `${challenge.name}-level-${number}`,
    check: `${challenge.name}, level ${number}: ${level.title}`,
    command: `npm run challenge ${challenge.name} -- --level ${number} ${selector}${options.commandSuffix ?? ''}`,
    search: searched,
    found: found.scenario,
    lesson: needsNoFault ? undefined : level.lesson,
  })
}

function skippedBudget({ budget }: RunSettings, seed = 1): readonly string[] {
  const isSkipped = seed >= THOROUGH_SEED_MIN && Object.keys(budget).length > 0
  return isSkipped ? ['skipped: the budget, which the seeds of --thorough do not check'] : []
}

function isAboutSafety({ violation }: RunResult): boolean {
  return !violation?.isLiveness && !violation?.isStatistical
}

/** Shrinks a failed run, and repeats the result into `trace`. */
async function recordSmallest(
  test: Test,
  found: RecordedRun,
  options: LevelOptions,
  trace: ReplayTrace,
): Promise<RunResult> {
  const { seed } = found.scenario
  const reporting = (share: number): Test => ({
    ...test,
    onTime: heartbeat(options, { phase: 'shrinking', seed, share }),
  })
  const shrinks = options.shrinks !== false && !found.violation?.isStatistical
  const { smallest } = await minimize<Plan, RunResult>(
    {
      run: (plan, { share }) => runPlan(reporting(share), plan),
      violation: ({ violation }) => violation?.rule,
      smaller: shrinks ? reductions(test.settings.nodeCountMin) : [],
      shrinkRunsMax: SHRINK_MAX.runs,
      shrinkCost: ({ events }) => events / SHRINK_MAX.events,
    },
    seed,
    { plan: found.scenario, outcome: found },
  )
  const result = repeated(await runPlan(reporting(1), smallest.plan, trace), found)
  if (!shrinks || result.violation === undefined) return result
  return { ...result, violation: await diagnose(reporting(1), smallest.plan, result.violation) }
}

/** A failing scenario fails again, unless the program has a source of nondeterminism that the simulator doesn't control. */
function repeated(again: RunResult, found: RunResult): RunResult {
  if (again.violation?.rule === found.violation?.rule) return again
  const seen = `one run broke the rule "${found.violation?.rule}", and a repetition didn't. Does the program keep state outside its own files?`
  return { ...again, violation: { rule: 'runs with the same seed are identical', seen } }
}
