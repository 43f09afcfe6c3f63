/** Compares the results with the stated reasons. */
import { type Reason, VERDICTS } from './reasons.ts'
import type { Site } from './syntax.ts'
import type { Measured, Trial } from './trial.ts'

export interface Results {
  readonly branches: readonly Site[]
  readonly mutants: readonly Site[]
  readonly runs: readonly Measured[]
  /** Undefined if the mutant has not been tried with today's checks. */
  trialOf(mutant: Site): Trial | undefined
}

/** Returns the lines to print. Each of the `problems` fails the command. */
export function report(
  { branches, mutants, runs, trialOf }: Results,
  reasons: ReadonlyMap<string, Reason>,
): { readonly problems: readonly string[]; readonly summary: readonly string[] } {
  const runsOf = ({ id }: Site) => runs.filter(({ hits }) => hits.has(id))
  const passedOf = (mutant: Site) => runsOf(mutant).flatMap(({ id }) => trialOf(mutant)?.passed[id] ?? [])
  const missed = branches.filter((branch) => runsOf(branch).length === 0)
  const untried = mutants.filter((mutant) => trialOf(mutant) === undefined)
  const survivors = mutants.filter((mutant) => !untried.includes(mutant) && trialOf(mutant)?.killer === undefined)
  const open = new Set([...missed, ...untried, ...survivors].map(({ name }) => name))
  const lacksReason = ({ name }: Site) => !reasons.has(name)
  const place = ({ name, line, checkpoint }: Site) => `${name} [line ${line}, ${checkpoint}]`
  const tried = (mutant: Site) =>
    `passed ${passedOf(mutant).length} of ${runsOf(mutant).length} runs, ${passedOf(mutant).filter(({ hasDiverged }) => hasDiverged).length} diverged`
  const byVerdict = (sites: readonly Site[]) =>
    VERDICTS.map((each) => `${sites.filter(({ name }) => reasons.get(name)?.verdict === each).length} ${each}`).join(
      ', ',
    )
  const uninfected = survivors.filter((mutant) => runsOf(mutant).length === 0).length
  const cutShort = survivors.filter((mutant) => passedOf(mutant).length < runsOf(mutant).length).length
  const killed = mutants.length - untried.length - survivors.length
  return {
    problems: [
      ...missed.filter(lacksReason).map((branch) => `No check runs: ${place(branch)}`),
      ...survivors.filter(lacksReason).map((mutant) => `Survives: ${place(mutant)} ${tried(mutant)}`),
      ...[...reasons.keys()].filter((name) => !open.has(name)).map((name) => `Needless reason: ${name}`),
      ...(untried.length > 0 ? [`Not tried yet: ${untried.length} mutants`] : []),
    ],
    summary: [
      `${runs.length} runs take ${branches.length - missed.length} of ${branches.length} branches. The rest: ${byVerdict(missed)}.`,
      `They kill ${killed} of ${mutants.length} mutants. The ${survivors.length} survivors: ${byVerdict(survivors)}.`,
      `No run infects ${uninfected} survivors, ${survivors.length - uninfected - cutShort} passed every run that does, and ${cutShort} used up their time.`,
    ],
  }
}
