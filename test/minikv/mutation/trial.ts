/** Tries a mutant with the runs that infect it, the likeliest for their cost first. */
import { stepOf } from '#minikv-checks/step-order'
import { type Mutant, mutated } from './mutants.ts'
import type { Run, Runner } from './runner.ts'

/** What loading a program and starting a run cost at least. */
const OVERHEAD_MS = 30
/** How much likelier a run is to kill a mutant, for each of these reasons. They only decide the order. */
const WEIGHTS = { ownCheckpoint: 10, ownStep: 4, killedNeighbour: 8, killedInFile: 2, killedBefore: 100, sameRun: 1e6 }
const NEIGHBOUR_LINES = 12

/** A run, as it went with our own program. */
export interface Measured extends Run {
  /** A new measurement gets a new ID, which outdates the earlier trials with this run. */
  readonly id: string
  readonly cpuMs: number
  readonly events: number
  readonly hits: ReadonlySet<string>
}

/** What the runs of a mutant have shown so far. */
export interface Trial {
  /** The runs that it has passed, by their IDs. One has *diverged* if it had other events than with our program. */
  readonly passed: Readonly<Record<string, { readonly cpuMs: number; readonly hasDiverged: boolean }>>
  readonly killer?: { readonly id: string; readonly name: string; readonly check: string; readonly failure: string }
}

/** The place of a mutant, and the run that killed it. */
export type Kill = Pick<Mutant, 'id' | 'file' | 'line'> & Pick<Run, 'name' | 'check'>

/** Continues a trial until a run fails, no run is left, or these runs have used `budgetMs` of CPU time in all. */
export async function tryMutant(
  runner: Runner,
  mutant: Mutant,
  earlier: Trial | undefined,
  runs: readonly Measured[],
  kills: readonly Kill[],
  budgetMs: number,
): Promise<Trial> {
  const passed = { ...earlier?.passed }
  let cpuMs = runs.reduce((sum, { id }) => sum + (passed[id]?.cpuMs ?? 0), 0)
  let isLoaded = false
  for (const run of inOrder(mutant, runs, kills)) {
    if (cpuMs >= budgetMs) break
    if (run.id in passed) continue
    if (!isLoaded) runner.use(new Map([[mutant.file, mutated(mutant)]]))
    isLoaded = true
    const { failure, ...outcome } = await runner.run(run)
    cpuMs += outcome.cpuMs
    const { id, name, check } = run
    if (failure !== undefined) return { passed, killer: { id, name, check, failure } }
    passed[id] = { cpuMs: outcome.cpuMs, hasDiverged: outcome.events !== run.events }
  }
  return { passed }
}

function inOrder(mutant: Mutant, runs: readonly Measured[], kills: readonly Kill[]): readonly Measured[] {
  const inFile = kills.filter(({ file }) => file === mutant.file)
  const seedsSoFar = new Map<string, number>()
  const weightOf = ({ name, check, checkpoint }: Measured): number => {
    const own = inFile.filter((kill) => kill.check === check)
    const reasons: Record<keyof typeof WEIGHTS, boolean> = {
      ownCheckpoint: checkpoint === mutant.checkpoint,
      ownStep: stepOf(checkpoint) === stepOf(mutant.checkpoint),
      killedNeighbour: own.some(({ line }) => Math.abs(line - mutant.line) <= NEIGHBOUR_LINES),
      killedInFile: own.length > 0,
      killedBefore: own.some(({ id }) => id === mutant.id),
      sameRun: own.some((kill) => kill.id === mutant.id && kill.name === name),
    }
    return Object.entries(WEIGHTS).reduce((all, [reason, weight]) => all * (Object(reasons)[reason] ? weight : 1), 1)
  }
  return runs
    .filter(({ hits }) => hits.has(mutant.id))
    .map((run) => {
      // Each further seed of a check is less likely to show something new.
      const rank = (seedsSoFar.get(run.check) ?? 0) + 1
      seedsSoFar.set(run.check, rank)
      return { run, value: weightOf(run) / rank ** 1.5 / (run.cpuMs + OVERHEAD_MS) }
    })
    .sort((a, b) => b.value - a.value)
    .map(({ run }) => run)
}
