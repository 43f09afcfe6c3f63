/** Counts the checks in a JSON report from Vitest, `npm run alternatives` or `npm run mutants`, and rates the gate's duration. */
import { relative } from 'node:path'
import type { JsonAssertionResult, JsonTestResult } from 'vitest/node'
import { isExpectedSkip } from '../harness/expected-skip.ts'
import { isInSuite, type Suite } from '../harness/suites.ts'

interface TriedMistake {
  readonly trial: { readonly exercise: string; readonly name: string }
  readonly state: string
  readonly problem?: string
}

interface TestReport {
  readonly testResults: readonly JsonTestResult[]
  /** The first attempts of the browser tests' files that ran twice. */
  readonly repeated?: readonly JsonTestResult[]
}

export interface Tally {
  readonly passed: number
  readonly failed: number
  /** The number of tests that belong to the other suite. */
  readonly omitted: number
  /** One line for each failure, and for each failed first attempt. */
  readonly lines: readonly string[]
}

interface Check {
  readonly name: string
  /** Absent if the check has passed. */
  readonly failure: string | undefined
}

const FAILURE_LENGTH_MAX = 200

/** The gate's budget is a multiple of its stage `npm test`, so that it holds on a slow machine too. */
const RATIO_MAX = 15

/** Returns the summary's lines about the gate's duration. */
export function describeRatio(gateSeconds: number, testSeconds: number): readonly string[] {
  const ratio = (gateSeconds / Math.max(testSeconds, 1)).toFixed(1)
  const warning = `Warning: that is more than ${RATIO_MAX}. Delete repeated tests, or tag slow ones as exhaustive.`
  return [`The gate took ${ratio} times as long as npm test.`, ...(Number(ratio) > RATIO_MAX ? [warning] : [])]
}

/** A test file that could not be loaded counts as a failure, and so does an unexpected skip. */
export function tallyOf(report: TestReport | readonly TriedMistake[], suite: Suite = 'all'): Tally {
  const checksOf = (files: readonly JsonTestResult[] = []) => files.flatMap((file) => checksOfFile(file, suite))
  const tests = 'testResults' in report ? report.testResults.flatMap((file) => file.assertionResults) : []
  const checks = 'testResults' in report ? checksOf(report.testResults) : report.map(checkOfMistake)
  const firstAttempts = 'testResults' in report ? checksOf(report.repeated) : []
  const failures = describeFailures('failed', checks)
  return {
    passed: checks.length - failures.length,
    failed: failures.length,
    omitted: tests.filter((test) => isOmitted(test, suite)).length,
    lines: [...failures, ...describeFailures('first attempt', firstAttempts)],
  }
}

function checkOfMistake({ trial, state, problem }: TriedMistake): Check {
  const name = `planted mistake in ${trial.exercise} > ${trial.name}`
  return { name, failure: state === 'caught' ? undefined : (problem ?? state) }
}

function checksOfFile({ name, status, message, assertionResults }: JsonTestResult, suite: Suite): readonly Check[] {
  const file = relative('.', name)
  if (assertionResults.length === 0 && status === 'failed') return [{ name: file, failure: message || status }]
  const counted = assertionResults.filter((test) => !isOmitted(test, suite) && !isExpectedSkip(test.status, test.meta))
  return counted.map((test) => ({
    name: `${file} > ${test.title}`,
    failure: test.status === 'passed' ? undefined : (test.failureMessages?.[0] ?? test.status),
  }))
}

function isOmitted({ status, tags }: JsonAssertionResult, suite: Suite): boolean {
  return status === 'skipped' && !isInSuite(suite, tags)
}

function describeFailures(label: string, checks: readonly Check[]): readonly string[] {
  return checks.flatMap(({ name, failure }) =>
    failure === undefined ? [] : `  ${label}: ${name}: ${failure.split('\n')[0]?.slice(0, FAILURE_LENGTH_MAX)}`,
  )
}
