/**
 * `npm run bench [N] [-- --rounds 5] [--only text] [--save] [--cpu-prof folder]` compares a chapter's code with its
 * alternatives and prints tables. `--save` also writes the results to `test/bench/results/`, where it replaces
 * the tables that were measured. `--cpu-prof` writes CPU profiles. N can also be any other `NAME.bench.ts`'s name.
 *
 * `npm run bench 7 -- --against COMMIT` compares the service with that of an earlier commit. Its default is one
 * round, because the versions alternate many times within a round.
 */
import { fork } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { readCommand, runMain } from '../../chapters/commands/command-line.ts'
import { type Case, type Measured, type Outcomes, shuffled, type Table } from './measure.ts'
import { printTable, resultsOf } from './report.ts'
import { checkRowsAreKept, mergeResults, type Run, type SavedResults, type SavedTable } from './saved-results.ts'
import { machine, programHash } from './versions.ts'

const CASE_TIME_MS_MAX = 120_000

/** What each `NN-name.bench.ts` exports. */
interface Bench {
  /** The number of rounds, if the default of 3 is too few. */
  readonly ROUNDS?: number
  /** Returns the tables. Programs that the cases start write their CPU profiles to the folder `profiles`. */
  tables(profiles?: string): readonly Table[]
  /** Returns tables that compare the current version with a commit. */
  against?(root: string, commit: string): readonly Table[]
}

/** A benchmark file. `number` is a chapter's number, or the name of a benchmark that belongs to no chapter. */
interface Subject {
  readonly number: string
  readonly folder: string
}

interface Place {
  readonly table: Table
  readonly one: Case
}

async function main(): Promise<number> {
  const { values, positionals } = readCommand(process.argv.slice(2), {
    name: 'npm run bench',
    positionals: [1, 'one chapter or name'],
    options: {
      rounds: { type: 'string' },
      only: { type: 'string', default: '' },
      save: { type: 'boolean', default: false },
      against: { type: 'string' },
      'cpu-prof': { type: 'string' },
      measure: { type: 'string' }, // internal: the `TITLE / CASE` that a forked process measures
    },
  })
  const root = join(import.meta.dirname, '../..')
  const chapter = findMeasured(positionals[0] ?? '1')
  const { tables, against, ROUNDS = 3 } = (await import(benchOf(chapter))) as Bench // every benchmark file exports this
  const profiles = values['cpu-prof']
  if (values.measure !== undefined) {
    await measureOne(tables(), values.measure)
    return 0
  }

  const rounds = Number(values.rounds ?? (values.against === undefined || values.save ? ROUNDS : 1))
  if (!Number.isSafeInteger(rounds) || rounds < 1) {
    throw new RangeError(`--rounds must be a positive integer, not ${values.rounds}`)
  }
  const measured = values.against === undefined ? tables(profiles) : tablesAgainst(chapter, against, values.against)
  const places = measured.flatMap((table) => table.cases.map((one) => ({ table, one })))
  const chosen = places.filter(({ table, one }) => `${table.title} ${one.name}`.includes(values.only))
  if (chosen.length === 0) throw new Error(`no case has "${values.only}" in its name`)
  const shown = [...new Set(chosen.map(({ table }) => table))]
  const partial = places.find((place) => shown.includes(place.table) && !chosen.includes(place))?.table
  if (values.save && partial !== undefined) {
    throw new Error(
      `--save replaces whole tables, but --only "${values.only}" selects only some cases of "${partial.title}". Use a part of the title.`,
    )
  }
  const saved = shown.map((table) => ({ ...table, cases: table.cases.filter((one) => !one.isOfEarlierCommit) }))
  const unusual = shown.find(({ cases }) => !cases.some((one) => one.isOfEarlierCommit))
  if (values.save && values.against !== undefined && unusual !== undefined) {
    throw new Error(`--save cannot be combined with --against for the table "${unusual.title}"`)
  }
  if (values.save) checkRowsAreKept(readResults(chapter), saved)

  const { node, processor, cores } = machine()
  const method = rounds === 1 ? 'one shuffled round' : `medians of ${rounds} shuffled rounds`
  process.stdout.write(`Node ${node}, ${processor}, ${cores} cores; ${method}; load ${loadavg()[0]?.toFixed(1)}\n`)
  const loadBefore = loadavg()[0]
  const program = programHash(root)
  const outcomes = await measureAll(chapter.number, chosen, rounds, profiles)
  if (programHash(root) !== program) {
    throw new Error(
      'solutions/ changed during the run, so the results mix two versions and were not saved. Run it again.',
    )
  }
  if (!values.save) return 0
  const run = { machine: machine(), program, load: { before: loadBefore, after: loadavg()[0] }, rounds }
  const results = saved.map((table) => resultsOf(table, outcomes))
  saveResults(chapter, run, results, values.against === undefined ? measured : tables())
  return 0
}

function resultsFileOf({ folder }: Subject): string {
  return join(import.meta.dirname, 'results', `${folder}.json`)
}

function readResults(chapter: Subject): SavedResults | undefined {
  const file = resultsFileOf(chapter)
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as SavedResults) : undefined // written below
}

function saveResults(chapter: Subject, run: Run, measured: readonly SavedTable[], all: readonly Table[]): void {
  const earlier = readResults(chapter)
  checkRowsAreKept(earlier, measured) // some cases find out only when they run that their peer is missing
  const titles = all.map(({ title }) => title)
  writeFileSync(resultsFileOf(chapter), `${JSON.stringify(mergeResults(earlier, run, measured, titles), null, 2)}\n`)
}

function tablesAgainst({ number }: Subject, against: Bench['against'], commit: string): readonly Table[] {
  if (against === undefined)
    throw new Error(`--against supports only chapters 7 and 11, minikv, demo and browsers, not ${number}`)
  return against(join(import.meta.dirname, '../..'), commit)
}

/** Returns the benchmark with this number or name, or throws if there is none. */
function findMeasured(number: string): Subject {
  const folders = readdirSync(import.meta.dirname).flatMap((file) => /^(.*)\.bench\.ts$/.exec(file)?.[1] ?? [])
  const subjects = folders.map((folder) => ({ folder, number: /^0?(\d+)-/.exec(folder)?.[1] ?? folder }))
  const chapter = subjects.find((candidate) => candidate.number === number)
  if (chapter !== undefined) return chapter
  throw new Error(`there is no bench ${number}; there are ${subjects.map((each) => each.number).join(', ')}`)
}

function benchOf({ folder }: Subject): string {
  return join(import.meta.dirname, `${folder}.bench.ts`)
}

/** Measures all rounds. The last round takes the tables in order, and prints each one when it is finished. */
async function measureAll(
  chapter: string,
  places: readonly Place[],
  rounds: number,
  profiles: string | undefined,
): Promise<Outcomes> {
  const figures = new Map<Case, number[]>()
  const besides = new Map<Case, Measured['besides'][]>()
  const skipped = new Map<Case, string>()
  const tables = [...new Set(places.map((place) => place.table))]
  for (let round = 1; round <= rounds; round++) {
    const started = new Set<Case>()
    for (const table of round === rounds ? tables : shuffled(tables)) {
      const groups = compared(places.filter((place) => place.table === table))
      const turns = Array.from({ length: table.turns ?? 1 }, () => shuffled(groups).flatMap(shuffled))
      for (const { one } of turns.flat()) {
        if (!started.has(one)) {
          showProgress(`round ${round} of ${rounds}, case ${started.add(one).size} of ${places.length}: ${one.name}`)
        }
        if (skipped.has(one)) continue
        const outcome = await (one.hasOwnProcesses ? one.measure() : measureInChild(chapter, table, one, profiles))
        if (typeof outcome !== 'number' && 'skipped' in outcome) {
          skipped.set(one, outcome.skipped)
          continue
        }
        const measured = typeof outcome === 'number' ? { figure: outcome, besides: {} } : outcome
        figures.set(one, [...(figures.get(one) ?? []), measured.figure])
        besides.set(one, [...(besides.get(one) ?? []), measured.besides])
      }
      await table.endRound?.() // idle servers would add noise to the next table
      showProgress('')
      if (round === rounds) process.stdout.write(printTable(table, { figures, besides, skipped }))
    }
  }
  return { figures, besides, skipped }
}

/** Groups the cases that are compared with each other. */
function compared(places: readonly Place[]): readonly (readonly Place[])[] {
  const groups = new Map<string, Place[]>()
  for (const place of places) {
    const name = `${place.table.title} / ${place.one.comparedWith ?? place.table.cases[0]?.name}`
    groups.set(name, [...(groups.get(name) ?? []), place])
  }
  return [...groups.values()]
}

type Outcome = Awaited<ReturnType<Case['measure']>>

/** Measures a case in a process of its own, with the same loader as this one. */
function measureInChild(chapter: string, table: Table, one: Case, profiles: string | undefined): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const name = `${table.title} / ${one.name}`
    const args = [String(chapter), '--measure', name]
    const profile = profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profiles}`]
    const execArgv = [...process.execArgv, ...profile]
    const child = fork(join(import.meta.dirname, 'run.ts'), args, { timeout: CASE_TIME_MS_MAX, execArgv })
    let outcome: Outcome | undefined
    child.on('message', (message) => {
      outcome = message as Outcome // what `measureOne` sends
    })
    child.on('exit', (code, signal) => {
      if (outcome === undefined) reject(new Error(`${name}: the process exited with ${signal ?? code}`))
      else resolve(outcome)
    })
  })
}

/** Measures one case in the forked process, and sends the result to the parent. */
async function measureOne(tables: readonly Table[], name: string): Promise<void> {
  const places = tables.flatMap((table) => table.cases.map((one) => ({ table, one })))
  const place = places.find(({ table, one }) => `${table.title} / ${one.name}` === name)
  if (place === undefined) throw new Error(`there is no case ${name}`)
  const outcome = await place.one.measure()
  await new Promise((sent) => process.send?.(outcome, sent))
}

/** Shows progress on one updating line in a terminal, and line by line elsewhere. */
function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`)
  else if (text !== '') process.stderr.write(`${text}\n`)
}

runMain(main)
