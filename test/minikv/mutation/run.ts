/** Finds the branches of our minikv that no check runs, and the mutants that no check kills. See README.md. */
import { randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { CommandLineError, readCommand, runMain } from '../../../chapters/commands/command-line.ts'
import { Journal } from './journal.ts'
import { listMutants, type Mutant } from './mutants.ts'
import { instrument, listBranches } from './probes.ts'
import { readReasons } from './reasons.ts'
import { report } from './report.ts'
import { type Outcome, type Run, Runner } from './runner.ts'
import { hashOf, readProgram, type Site } from './syntax.ts'
import { type Kill, type Measured, type Trial, tryMutant } from './trial.ts'

const root = join(import.meta.dirname, '../../..')

const OPTIONS = {
  seconds: { type: 'string', default: '1' },
  only: { type: 'string', default: '' },
  checks: { type: 'string', default: '' },
  unexplained: { type: 'boolean' },
  again: { type: 'boolean' },
  cache: { type: 'string', default: join(homedir(), '.cache', 'quorum-mutation') },
} as const

type Measurement = Outcome & Pick<Measured, 'id'>

/** Performs the runs that the journal lacks. The runner must have the program with the probes. */
async function measure(
  runner: Runner,
  runs: readonly Run[],
  journal: Journal<Measurement>,
): Promise<readonly Measured[]> {
  const measured: Measured[] = []
  for (const run of runs) {
    const saved = journal.get(run.name)
    if (saved === undefined && run.seeds[0] === 1) console.log(`Measuring ${run.checkpoint} ${run.check}`)
    const outcome = saved ?? { ...(await runner.run(run)), id: hashOf(randomUUID()) }
    const { id, failure, cpuMs, events, hits } = outcome
    if (failure !== undefined) throw new Error(`With probes, our program fails ${run.name}: ${failure}`)
    if (saved === undefined) journal.set(run.name, outcome)
    measured.push({ ...run, id, cpuMs, events, hits: new Set(hits) })
  }
  return measured
}

runMain(async () => {
  const name = 'npx tsx test/minikv/mutation/run.ts'
  const { values } = readCommand(process.argv.slice(2), { name, options: OPTIONS, positionals: [0, 'only flags'] })
  const budgetMs = 1_000 * Number(values.seconds)
  if (!(budgetMs >= 0)) throw new CommandLineError(`--seconds must be a number from 0, got "${values.seconds}"`)
  const [only, checks, cache] = [new RegExp(values.only), new RegExp(values.checks), resolve(values.cache)]
  const [reasons, program] = [readReasons(), readProgram(root)]
  const [branches, mutants] = [program.flatMap(listBranches), await listMutants(program, cache)]
  const probed = new Map(program.map((file) => [file.tree.fileName, instrument(file, branches, mutants)]))
  const folder = join(cache, `results-${hashOf([...probed.values()].join())}`)
  mkdirSync(folder, { recursive: true })
  const coverage = new Journal<Measurement>(join(folder, 'coverage.jsonl'))
  const trials = new Journal<Trial>(join(folder, 'trials.jsonl'))
  const runner = new Runner(join(folder, 'scratch'), join(root, 'solutions/minikv'))
  try {
    const listed = await runner.start()
    if (values.again) for (const run of listed) if (checks.test(run.name)) coverage.set(run.name)
    runner.use(probed)
    const runs = await measure(runner, listed, coverage)
    const [ids, selected] = [new Set(runs.map(({ id }) => id)), runs.filter((run) => checks.test(run.name))]
    const trialOf = ({ name }: Site) => {
      const trial = trials.get(name)
      return trial?.killer === undefined || ids.has(trial.killer.id) ? trial : undefined
    }
    const killOf = (mutant: Mutant): readonly Kill[] => {
      const killer = trials.get(mutant.name)?.killer
      return killer === undefined ? [] : [{ ...mutant, name: killer.name, check: killer.check }]
    }
    for (const mutant of budgetMs === 0 ? [] : mutants) {
      if (!only.test(mutant.name) || trialOf(mutant)?.killer !== undefined) continue
      if (values.unexplained && reasons.has(mutant.name)) continue
      const earlier = trials.get(mutant.name)
      const trial = await tryMutant(runner, mutant, earlier, selected, mutants.flatMap(killOf), budgetMs)
      if (JSON.stringify(trial) === JSON.stringify(earlier)) continue
      trials.set(mutant.name, trial)
      console.log(`${mutant.name}\n    ${trial.killer === undefined ? 'survives' : `killed by ${trial.killer.name}`}`)
    }
    const { problems, summary } = report({ branches, mutants, runs, trialOf }, reasons)
    console.log([...problems, ...summary].join('\n'))
    return problems.length === 0 ? 0 : 1
  } finally {
    await runner.end()
  }
})
