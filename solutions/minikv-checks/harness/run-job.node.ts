/** Runs some seeds of a check in the simulator, and shrinks the first failure. */
import { dirname, sep } from 'node:path'
import { Random } from '#message-passing/random'
import { explore, minimize, type Trial } from '#message-passing/simulation/explore'
import { guidedSearch } from '#message-passing/simulation/guided-search'
import type { Check, Reaction } from '#minikv-checks/harness/check'
import { watchingExceptions } from '#minikv-checks/harness/exceptions.node'
import { type Job, SEEDS_PER_JOB } from '#minikv-checks/harness/job'
import { CLIENT_HOST, Lab } from '#minikv-checks/harness/lab.node'
import { DIR } from '#minikv-checks/harness/program.node'
import { Broken } from '#minikv-checks/harness/story'
import type { Sim } from '#sim/api'
import type { Violation } from '#sim/failure'
import type { FaultInjector } from '#sim/faults/injector'
import type { SharedState } from '#sim/intercept/interception.node'
import { settingsOf } from '#sim/options'
import { type Outcome, runOnce } from '#sim/run.node'
import type { World } from '#sim/world.node'

const EVENTS_MAX = 100_000
const SHRINK_RUNS_MAX = 60
/** Shrinking also stops when its runs have done this much work. So the report doesn't depend on the machine's speed. */
const SHRINK_WORK_MAX = 80_000
/** A run with more work ends the shrinking, and is repeated only for a debugger. */
const REPEATED_WORK_MAX = 16_000
/** Writing this many bytes takes about as long as one event. */
const BYTES_PER_WORK = 10_000
/** The share of a search's runs that begin like an earlier run. */
const PREFIX_SHARE = 0.4

/** What all jobs of a worker share. */
export interface Session {
  readonly shared: SharedState
  /** Tells the watchdog that the run of this seed is advancing. */
  beat(seed: number): void
  /** Ends the current run, which then rejects. */
  readonly signal?: AbortSignal
  /** Performs the run that a failure describes. Default: `watchingExceptions`. */
  readonly watch?: typeof watchingExceptions | undefined
  /** Called when a run has failed, before it is shrunk. */
  readonly onShrinking?: () => void
  /** See `Lab.aimsAt`. */
  readonly requiresAims?: boolean | undefined
}

/** How a run has ended. */
export interface Result extends Outcome {
  /** What the run has cost, in events. */
  readonly work: number
  /** Undefined if the run ended before its setup. */
  readonly lab: Lab | undefined
}

/** The seed by which a reader names a run, and that of its simulation. They differ only in a search. */
interface Seeds {
  readonly seed: number
  readonly simulationSeed: number
}

interface Failed extends Seeds {
  readonly found: Trial<unknown, Result>
}

/** The smallest run that was found to break the same promise as the first run that failed. */
export interface Shrunk extends Seeds {
  readonly plan: unknown
  readonly outcome: Result
  readonly violation: Violation
}

/** Resolves with the first seed's failure, or with undefined if all seeds pass. `id` is the check's step or checkpoint. */
export async function runJob(shared: Session, check: Check, job: Job, id?: string): Promise<Shrunk | undefined> {
  const session = { ...shared, requiresAims: job.requiresAims }
  const failed = await (check.guide === undefined ? trySeeds : trySearch)(session, check, job, id)
  if (failed === undefined) return undefined
  session.onShrinking?.()
  const { seed, simulationSeed } = failed
  const limited = { ...check, eventsMax: Math.min(check.eventsMax ?? EVENTS_MAX, REPEATED_WORK_MAX + 1) }
  const { smallest } = await minimize<unknown, Result>(
    {
      run: (plan) => run(session, limited, job.file, plan, { seed, simulationSeed }, id),
      violation: ruleOf,
      smaller: [({ plan }) => check.smaller?.(plan) ?? []],
      shrinkRunsMax:
        job.skipsShrinking || isCostly(failed.found.outcome) ? 0 : (check.shrinkRunsMax ?? SHRINK_RUNS_MAX),
      shrinkCost: (outcome) => (isCostly(outcome) ? 1 : outcome.work / SHRINK_WORK_MAX),
    },
    seed,
    failed.found,
  )
  const repeat = () => run(session, check, job.file, smallest.plan, { seed, simulationSeed }, id)
  const watch = session.watch ?? (job.skipsRepeating || isCostly(smallest.outcome) ? undefined : watchingExceptions)
  const watched = (await watch?.(repeat)) ?? smallest.outcome
  const outcome = ruleOf(watched) === ruleOf(smallest.outcome) ? watched : smallest.outcome
  return outcome.violation && { seed, simulationSeed, plan: smallest.plan, outcome, violation: outcome.violation }
}

function isCostly({ work, violation }: Result): boolean {
  return work > REPEATED_WORK_MAX || (violation !== undefined && brokenOf(violation).topic === 'flood')
}

function ruleOf({ violation }: Result): string | undefined {
  return violation?.rule
}

async function trySeeds(session: Session, check: Check, job: Job, id?: string): Promise<Failed | undefined> {
  const result = await explore<unknown, Result>({
    seeds: job.seeds,
    plan: (seed) => check.plan?.(new Random(seed).fork(check.name), seed),
    run: (plan, { seed }) => run(session, check, job.file, plan, { seed, simulationSeed: seed }, id),
    violation: ruleOf,
    smaller: [],
  })
  return result.kind === 'failed' ? { seed: result.seed, simulationSeed: result.seed, found: result.found } : undefined
}

/** The seeds of a whole job are the runs of one search. So to repeat one of them, the job starts from its first. */
async function trySearch(session: Session, check: Check, job: Job, id?: string): Promise<Failed | undefined> {
  const last = Math.max(...job.seeds)
  const first = last - ((last - 1) % SEEDS_PER_JOB)
  let seeds: Seeds = { seed: first - 1, simulationSeed: 0 }
  const { found } = await guidedSearch<unknown, Result, Reaction>({
    seed: first,
    runsMax: last - first + 1,
    prefixShare: PREFIX_SHARE,
    async run(guidance) {
      const plan = check.guide?.(guidance)
      seeds = { seed: seeds.seed + 1, simulationSeed: plan?.seed ?? 0 }
      return { plan, outcome: await run(session, check, job.file, plan, seeds, id) }
    },
    violation: ruleOf,
  })
  return found && { ...seeds, found }
}

/** Runs a check once. `id` is its step or checkpoint. */
export async function run(
  session: Session,
  check: Check,
  file: string,
  plan: unknown,
  seeds: Seeds,
  id?: string,
): Promise<Result> {
  const { seed, simulationSeed } = seeds
  const { hosts = ['minikv'], eventsMax = EVENTS_MAX } = check
  let inside: readonly [World, FaultInjector] | undefined
  let used: Lab | undefined
  const setup = (sim: Sim) => {
    if (inside === undefined) throw new Error('the run has no world')
    const lab = new Lab(sim, ...inside, hosts, file)
    used = lab
    lab.checkpoint = id
    lab.requiresAims = session.requiresAims ?? false
    lab.afterEachEvent(() => {
      session.beat(seed)
      if (session.signal?.aborted) lab.record(new Broken('the run is not cancelled', ''))
    })
    sim.client(CLIENT_HOST, async () => {
      lab.adoptOutput()
      await check.run(lab, plan)
      for (const host of hosts) lab.program(host).mayExit = true
    })
  }
  const onWorld = (world: World, injector: FaultInjector) => {
    inside = [world, injector]
    world.onTurn = () => {} // the checks change no built-in object, so every change is the program's
  }
  const settings = settingsOf({ faults: [], settleMs: 0, eventsMax })
  const experiment = {
    ...session.shared,
    setup,
    settings,
    onWorld,
    notImporting: new Set(hosts),
    workers: new Set(hosts),
  }
  session.beat(seed)
  const outcome = await runOnce(experiment, simulationSeed, [], false)
  session.signal?.throwIfAborted()
  const work = workOf(outcome.recording, used?.world.happened ?? 0)
  return { ...outcome, work, lab: used }
}

/** A timer is an event that is not recorded, and one event can record many writes. Debugging must not change a report. */
function workOf(recording: Outcome['recording'], events: number): number {
  const bytes = recording.reduce((sum, entry) => sum + (entry.kind === 'write' ? entry.bytes.length : 0), 0)
  const entries = recording.reduce((sum, entry) => sum + Number(entry.kind !== 'log' || !('isDebug' in entry)), 0)
  return Math.max(events, entries) + bytes / BYTES_PER_WORK
}

/** Returns the promise that a violation breaks. */
export function brokenOf({ kind, seen, cause }: Violation): Broken {
  if (cause instanceof Broken) return cause
  if (kind !== 'stuck') return new Broken('the program throws no exception', String(cause ?? seen), { cause })
  const advice = 'Look for a loop that retries or polls without a pause.'
  return new Broken(
    'the program waits when it has nothing to do',
    `${seen.split(/[.?] /)[0]?.replace(/^it/, 'The run')}. ${advice}`,
  )
}

/** Removes what differs between machines. */
export function withoutPaths(text: string, { folder, file }: Pick<Job, 'folder' | 'file'>): string {
  return text
    .replaceAll(DIR + sep, 'DIR/')
    .replaceAll(DIR, 'DIR')
    .replaceAll(folder + sep, '')
    .replaceAll(dirname(file) + sep, '')
}
