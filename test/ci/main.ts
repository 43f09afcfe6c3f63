/**
 * The commands with which `.ci/run` plans a run and reads its reports.
 *
 * - `jobs SUITE [PATH...]` prints the jobs to run.
 * - `count SUITE REPORT` prints the numbers of passed, failed and omitted checks on one line, and then the failures.
 * - `omitted-files` prints the number of test files that the gate doesn't load.
 * - `ratio GATE TEST` compares the seconds of the gate with those of its stage `npm test`.
 * - `slowest REPORT...` prints the slowest test files in Vitest's JSON reports and in `$CI_PLAN.times`.
 */
import { existsSync, readFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { JsonTestResults } from 'vitest/node'
import { runMain } from '../../chapters/commands/command-line.ts'
import { parseSuite, type Suite } from '../harness/suites.ts'
import { countExhaustiveFiles, jobsOfSuite } from './jobs.ts'
import { describeRatio, tallyOf } from './report.ts'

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

function run([command, ...args]: readonly string[]): readonly string[] {
  const [first = '', ...rest] = args
  if (command === 'count') return count(parseSuite(first), rest[0] ?? '')
  if (command === 'omitted-files') return [`${countExhaustiveFiles(process.cwd())}`]
  if (command === 'ratio') return describeRatio(Number(first), Number(rest[0]))
  if (command === 'slowest') return slowest(`${process.env.CI_PLAN}.times`, args)
  if (command === 'jobs') return jobsOfSuite(process.cwd(), parseSuite(first), rest)
  throw new Error(`unknown command "${command}"`)
}

runMain(async () => {
  for (const line of run(process.argv.slice(2))) console.log(line)
  return 0
})
