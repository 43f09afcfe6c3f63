/**
 * `npm run campaign 5 -- --seeds 100 [--only text] [--save]` runs every simulated check of a chapter with that many
 * seeds, or a multiple of it, and reports the simulated hours, events, faults and violations. Checks with real processes
 * inject faults for that many seconds instead. `--only` selects the checks whose name matches. `--save` writes the
 * results to `test/soak/results/`.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { type CliOptions, createVitest, type TestCase } from 'vitest/node'
import { readCommand, runMain } from '../../chapters/commands/command-line.ts'
import { findChapter, readBook } from '../../chapters/commands/contents/exercises.ts'
import { PageOrder } from '../../chapters/commands/exercise-runner/sequencer.ts'
import { viteTransformOptions } from '../../chapters/commands/exercise-runner/settings.ts'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { machine, programHash } from '../bench/versions.ts'
import type {} from '../harness/simulated.ts' // declares the metadata that a check records
import type {} from './meter.ts'
import { reportOf, type SoakCheckResult, type SoakResult } from './report.ts'

/** Matches the imports by which a test file runs a seeded simulation or real processes. */
const SIMULATION_IMPORT =
  /from '\.[./\w-]*\/(?:simulated|scripted-scenario|byzantine-member|hostile[\w-]*|processes\/cluster|(?<='\.\.\/|simulation\/)play)\.ts'/

/** The folders of `test/service/` whose simulations belong to a chapter's campaign. */
const SERVICE_FOLDERS: Readonly<Record<number, readonly string[]>> = {
  7: ['membership', 'node', 'replica', 'simulation', 'upgrades'],
  9: ['shards', 'streams', 'workers'],
}

const CHECK_TIME_MS_MAX = 3_600_000

async function main(): Promise<number> {
  const { values, positionals } = readCommand(process.argv.slice(2), {
    name: 'npm run campaign',
    positionals: [1, 'one chapter'],
    options: {
      seeds: { type: 'string', default: '100' },
      only: { type: 'string' },
      save: { type: 'boolean', default: false },
    },
  })
  if (!/^[1-9]\d{0,6}$/.test(values.seeds))
    throw new RangeError(`--seeds must be an integer from 1 to 9999999, got "${values.seeds}"`)
  const root = join(import.meta.dirname, '../..')
  const { number, folder } = findChapter(readBook(root), positionals[0] ?? '5')
  const program = programHash(root)
  process.env.SEEDS = values.seeds // the processes of the checks inherit it
  process.env.PROCESS_SECONDS = values.seeds // real processes have no seeds, so this is a duration
  const checks = await runChecks(root, filesOf(root, number, folder), values.only)
  if (checks.length === 0) throw new Error('no simulated check ran; check the chapter number and --only')
  const campaign: SoakResult = { machine: machine(), program, chapter: number, checks }
  process.stdout.write(`${reportOf(campaign)}\n`)
  if (programHash(root) !== program) {
    throw new Error('solutions/ changed during the run, so the results mix two versions; run the campaign again')
  }
  if (values.save && values.only !== undefined) throw new Error('--save needs the results of all checks; remove --only')
  if (values.save) save(folder, campaign)
  return checks.length > 0 && checks.every(({ violation }) => violation === undefined) ? 0 : 1
}

/** Returns the test files of a chapter, and of its part of the service, that run seeded simulations or real processes. */
function filesOf(root: string, chapter: number, folder: string): readonly string[] {
  const folders = [folder, ...(SERVICE_FOLDERS[chapter] ?? []).map((feature) => `service/${feature}`)]
  const files = folders.flatMap((each) =>
    filesBelow(join(root, 'test', each), '.test.ts').map((name) => `test/${each}/${name}`),
  )
  return files.filter((file) => SIMULATION_IMPORT.test(readFileSync(join(root, file), 'utf8')))
}

/** Runs the files as `npm test` does, but each in its own process, so that its CPU time can be measured. */
async function runChecks(root: string, files: readonly string[], only?: string): Promise<readonly SoakCheckResult[]> {
  const results: SoakCheckResult[] = []
  const reporter = {
    onTestCaseResult: (test: TestCase) => {
      const check = checkOf(test)
      if (check === undefined) return
      results.push(check)
      process.stderr.write(`${check.violation === undefined ? 'passed' : 'FAILED'}  ${check.file}: ${check.name}\n`)
    },
  }
  const options: CliOptions = {
    root,
    config: false,
    include: [...files],
    reporters: [reporter],
    setupFiles: ['test/soak/meter.ts', 'chapters/commands/exercise-runner/replays.ts'],
    strictTags: false, // `vitest-projects.ts` defines them
    pool: 'forks',
    maxWorkers: availableParallelism(),
    testTimeout: CHECK_TIME_MS_MAX,
    sequence: { sequencer: PageOrder },
    watch: false,
    update: 'none',
    ...(only === undefined ? {} : { testNamePattern: only }),
  }
  const vitest = await createVitest('test', options, viteTransformOptions)
  try {
    const { unhandledErrors, testModules } = await vitest.start()
    const errors = [...unhandledErrors, ...testModules.flatMap((module) => [...module.errors()])]
    for (const error of errors) throw error
  } finally {
    await vitest.close()
  }
  const indexOf = (check: SoakCheckResult) => files.findIndex((file) => file.endsWith(`/${check.file}.test.ts`))
  return results.sort((left, right) => indexOf(left) - indexOf(right))
}

/** Returns a check's result, or `undefined` if it was not selected, or passed without running any seed. */
function checkOf(test: TestCase): SoakCheckResult | undefined {
  const { tally, cpuMicros = 0, broken, measurements } = test.meta()
  const result = test.result()
  if (tally === undefined && result.state !== 'failed') return undefined
  const file = basename(test.module.moduleId, '.test.ts')
  const [error] = result.errors ?? []
  const seed = broken === undefined ? '' : `seed ${broken.seed}, after ${broken.events} events: `
  return {
    file,
    name: test.name,
    tally: tally ?? { seeds: 0, simulatedMs: 0, events: 0, faults: {} },
    cpuSeconds: cpuMicros / 1e6,
    ...(measurements && { measurements }),
    ...(result.state === 'failed' && { violation: seed + stripVTControlCharacters(error?.message ?? 'it failed') }),
  }
}

function save(folder: string, campaign: SoakResult): void {
  const results = join(import.meta.dirname, 'results')
  mkdirSync(results, { recursive: true })
  writeFileSync(join(results, `${folder}.json`), `${JSON.stringify(campaign, null, 2)}\n`)
}

runMain(main)
