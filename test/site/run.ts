/**
 * `tsx test/site/run.ts REPORT [VITEST FLAGS]` runs the browser tests for CI, and writes a JSON report.
 *
 * A file that fails runs once more, because a real bug fails twice, and a flaky browser only once. Retrying only the test
 * would not work: it would find the files and the cluster as its first attempt left them. The repeat excuses only a test
 * that then passes. Any other failure, such as an unhandled rejection or a failed hook of a suite, fails the run at once.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { JsonTestResult, JsonTestResults } from 'vitest/node'

const vitest = join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs')
const [reportPath, ...flags] = process.argv.slice(2)
if (reportPath === undefined) throw new Error('usage: tsx test/site/run.ts REPORT [VITEST FLAGS]')
const folder = mkdtempSync(join(tmpdir(), 'quorum-builds-'))

/** Runs Vitest. If it fails, so does this program, whatever a later run finds. */
function run(name: string, args: readonly string[]): readonly JsonTestResult[] {
  const output = join(folder, name)
  const reporters = ['--reporter', 'default', '--reporter', 'json', '--outputFile.json', output]
  const { status } = spawnSync(process.execPath, [vitest, 'run', '--project', 'site', ...reporters, ...args], {
    stdio: 'inherit',
    env: { SITE_BUILDS: folder, ...process.env },
  })
  if (status !== 0) process.exitCode = 1
  return (JSON.parse(readFileSync(output, 'utf8')) as JsonTestResults).testResults // Vitest wrote the file
}

/** Returns the names of the tests with this status, each with its file. */
function testsOf(files: readonly JsonTestResult[], wanted: 'passed' | 'failed'): readonly string[] {
  return files.flatMap(({ name, assertionResults }) =>
    assertionResults.filter(({ status }) => status === wanted).map(({ fullName }) => `${name} > ${fullName}`),
  )
}

try {
  const first = run('first.json', ['--reporter', join(import.meta.dirname, 'failed-tests-reporter.ts'), ...flags])
  const repeated = process.exitCode === 1 ? [] : first.filter(({ status }) => status === 'failed')
  const filters = flags.filter((flag) => flag.startsWith('--tagsFilter='))
  const second =
    repeated.length === 0
      ? []
      : run('second.json', ['--maxWorkers', '1', ...filters, ...repeated.map(({ name }) => name)])
  const passed = testsOf(second, 'passed')
  for (const test of testsOf(first, 'failed').filter((each) => !passed.includes(each))) {
    console.error(`failed, and did not pass in a repeat: ${test}`)
    process.exitCode = 1
  }
  const testResults = [...first.filter((file) => !repeated.includes(file)), ...second]
  writeFileSync(reportPath, JSON.stringify({ testResults, repeated }))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
