/**
 * `npm run mutants` applies each planted mistake to the reference in memory, and verifies that the checks catch it. It
 * also runs each exercise's checks on its stub. `npm run mutants 1` selects chapter 1.
 *
 * A run tries each mistake first with only the check that caught it last time.
 *
 * - `--all` ignores the saved results, and runs whole test files.
 * - `--save` saves the results.
 * - `--only text` selects the mistakes whose name contains the text.
 * - `--suite gate` selects the stubs and the first mistake in each file, and `--suite exhaustive` the other mistakes.
 * - `--json file` writes all outcomes to a file.
 * - `--lanes 1` tries one mistake at a time, instead of one for each CPU core.
 */
import { writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import pc from 'picocolors'
import { readCommand, runMain } from '../chapters/commands/command-line.ts'
import { type Chapter, findChapter, readBook } from '../chapters/commands/contents/exercises.ts'
import {
  expectedOf,
  type MutantResult,
  readResults,
  updateResults,
  writeResults,
} from '../chapters/commands/exercise-runner/mutant-results.ts'
import { ImportGraph } from './harness/import-graph.ts'
import type { MutantTrial, TrialOutcome } from './harness/mutant-outcome.ts'
import { MutantWorker, runOnWorkers } from './harness/mutant-worker.ts'
import { loadMutants, mutantTrial } from './harness/run-mutant.ts'
import { stubMutantTrial } from './harness/stub-mutant.ts'
import { isInSuite, itemsOfSuite, parseSuite } from './harness/suites.ts'

interface Tried extends TrialOutcome {
  readonly trial: MutantTrial
  readonly durationMs: number
}

const root = join(import.meta.dirname, '..')

/** Each lane has one busy process and several idle ones. More lanes would need too much memory. */
const LANES_MAX = 4

async function tryAll(
  trials: readonly MutantTrial[],
  results: readonly MutantResult[],
  lanes: readonly MutantWorker[],
): Promise<readonly Tried[]> {
  const tried: Tried[] = []
  const resultOf = ({ chapter, name }: MutantTrial) =>
    results.find((result) => result.chapter === chapter && result.name === name)
  const play = async (lane: MutantWorker, trial: MutantTrial): Promise<Tried> => {
    const startedMs = performance.now()
    const outcome = await trial.play(lane, resultOf(trial))
    return { trial, ...outcome, durationMs: Math.round(performance.now() - startedMs) }
  }
  await runOnWorkers(lanes, trials, play, (outcome) => {
    tried.push(outcome)
    console.log(describe(outcome))
  })
  return tried
}

function describe({ trial, state, failed, hung, problem }: Tried): string {
  const sources = trial.sources.length === 0 ? '' : pc.dim(`  ${trial.sources.join(', ')}`)
  const how = hung ? ', stopped by the watchdog' : ''
  const checks = failed.length === 1 ? '1 check' : `${failed.length} checks`
  const line = `${trial.exercise.padEnd(4)} ${trial.name}${sources}`
  if (state === 'caught') return `  ${pc.green('caught  ')} ${line} ${pc.dim(`(${checks}${how})`)}`
  if (state === 'survived')
    return `  ${pc.red('SURVIVED')} ${line}\n           ${problem ?? `no check of ${trial.exercise} failed`}`
  if (state === 'broken') return `  ${pc.red('BROKEN  ')} ${line}\n           ${problem}`
  const others = failed.slice(0, 3).map((check) => `\n             ${check}`)
  return `  ${pc.red('MISSED  ')} ${line}\n           ${problem}; failed checks${how}:${others.join('')}`
}

/** Saves the chapter's caught mistakes, and keeps the results of its other mistakes. */
async function save(chapter: Chapter, tried: readonly Tried[]): Promise<void> {
  const found = new Map(
    tried.flatMap(({ trial, caught }) => (caught === undefined ? [] : [[trial.name, caught] as const])),
  )
  const expected = expectedOf(chapter, await loadMutants(chapter))
  writeResults(root, updateResults(readResults(root), chapter.number, expected, found))
}

function readOptions() {
  const { values, positionals } = readCommand(process.argv.slice(2), {
    name: 'npm run mutants',
    options: {
      all: { type: 'boolean', default: false },
      json: { type: 'string' },
      lanes: { type: 'string', default: String(Math.min(availableParallelism(), LANES_MAX)) },
      only: { type: 'string', default: '' },
      save: { type: 'boolean', default: false },
      suite: { type: 'string', default: 'all' },
    },
    positionals: [1, 'one chapter'],
  })
  const laneCount = Number(values.lanes)
  if (!(Number.isInteger(laneCount) && laneCount >= 1 && laneCount <= 64))
    throw new RangeError(`--lanes must be an integer from 1 to 64, not ${values.lanes}`)
  return { ...values, laneCount, number: positionals[0], suite: parseSuite(values.suite) }
}

async function main(): Promise<number> {
  const { all, json, laneCount, number, only, save: saves, suite } = readOptions()
  process.env.CASES = '1' // with other random cases in each run, a property check would miss a mistake now and then
  const book = readBook(root)
  const chapters = number === undefined ? book : [findChapter(book, number)]
  const reach = new ImportGraph(root)
  const lanes = Array.from({ length: laneCount }, () => new MutantWorker())
  const outcomes: Tried[] = []
  for (const chapter of chapters) {
    const mutants = itemsOfSuite(suite, await loadMutants(chapter), ({ file }) => file)
    const trials = [
      ...mutants.map((mutant) => mutantTrial(reach, chapter, mutant, saves)),
      ...(isInSuite(suite) ? chapter.exercises.map((exercise) => stubMutantTrial(exercise)) : []),
    ].filter(({ name }) => name.includes(only))
    console.log(pc.bold(`${chapter.number} ${chapter.title}: ${trials.length} mistakes`))
    const tried = await tryAll(trials, all ? [] : readResults(root), lanes)
    outcomes.push(...tried)
    if (saves) await save(chapter, tried)
  }
  await Promise.all(lanes.map((lane) => lane.close()))
  if (json !== undefined) writeFileSync(json, `${JSON.stringify(outcomes, undefined, 2)}\n`)
  const caught = outcomes.filter((outcome) => outcome.state === 'caught').length
  console.log(`${caught} of ${outcomes.length} mistakes caught`)
  return caught === outcomes.length ? 0 : 1
}

runMain(main)
