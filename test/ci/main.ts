/**
 * The commands with which `.ci/run` uses its plan and reads its reports. `CI_PLAN` names the plan's file.
 *
 * - `plan SUITE [PATH...]` writes the plan, lists the jobs to run in `$CI_PLAN.jobs`, and prints what runs and what is
 *   skipped. `CI_TOOLS` has the versions of the external programs.
 * - `passed STAGE` and `failed STAGE` record a stage's result.
 * - `count SUITE REPORT` prints the numbers of passed, failed and omitted checks on one line, and then the failures.
 * - `omitted-files` prints the number of test files that the gate doesn't load.
 * - `slowest REPORT...` prints the slowest test files in Vitest's JSON reports and in `$CI_PLAN.times`.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { JsonTestResults } from 'vitest/node'
import { runMain } from '../../chapters/commands/command-line.ts'
import { parseSuite, type Suite } from '../harness/suites.ts'
import { countExhaustiveFiles } from './jobs.ts'
import { describePlan, readPlan, recordFailure, recordPass } from './plan.ts'
import { tallyOf } from './report.ts'

const SLOWEST_COUNT = 10

type Duration = readonly [name: string, ms: number]

function slowest(times: string, reports: readonly string[]): readonly string[] {
  const reported = reports
    .filter((report) => existsSync(report))
    .flatMap((report) => (JSON.parse(readFileSync(report, 'utf8')) as JsonTestResults).testResults) // Vitest wrote it
    .map(({ name, startTime, endTime }): Duration => [relative('.', name), endTime - startTime])
  const lines = existsSync(times) ? readFileSync(times, 'utf8').trim().split('\n') : []
  return [...new Map([...reported, ...lines.map((line): Duration => JSON.parse(line))])]
    .sort(([, left], [, right]) => right - left)
    .slice(0, SLOWEST_COUNT)
    .map(([name, ms]) => `  ${(ms / 1000).toFixed(0).padStart(5)} s  ${name}`)
}

function count(suite: Suite, report: string): readonly string[] {
  const { passed, failed, omitted, lines } = tallyOf(JSON.parse(readFileSync(report, 'utf8')), suite)
  return [`${passed} ${failed} ${omitted}`, ...lines]
}

async function run(file: string, [command, ...args]: readonly string[]): Promise<readonly string[]> {
  const [first = '', ...rest] = args
  if (command === 'count') return count(parseSuite(first), rest[0] ?? '')
  if (command === 'omitted-files') return [`${countExhaustiveFiles(process.cwd())}`]
  if (command === 'slowest') return slowest(`${file}.times`, args)
  if (command === 'passed') recordPass(readPlan(file), first)
  else if (command === 'failed') recordFailure(readPlan(file), first)
  else if (command === 'plan') {
    const { makePlan } = await import('./make-plan.ts') // loads a parser
    const plan = makePlan(process.cwd(), { suite: parseSuite(first), paths: rest, tools: process.env.CI_TOOLS })
    writeFileSync(file, JSON.stringify(plan))
    writeFileSync(`${file}.jobs`, plan.jobs.flatMap(({ name, runs }) => (runs ? [`${name}\n`] : [])).join(''))
    return describePlan(plan)
  } else throw new Error(`unknown command "${command}"`)
  return []
}

runMain(async () => {
  for (const line of await run(process.env.CI_PLAN ?? '', process.argv.slice(2))) console.log(line)
  return 0
})
