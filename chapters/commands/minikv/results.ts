/** Keeps each step's latest results in `.data/`, where the local site finds them. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type CheckReport, isCheckOf, type StepReport } from '#minikv-checks/report'
import type { TypeDiagnostic } from '../exercise-runner/report.ts'

/** The latest run of a step's checks. */
export interface StepResult {
  /** The fingerprint of the code that was checked. */
  readonly files: string
  /** The step's own checks, and the failed check of an earlier step if there was one. */
  readonly checks: readonly CheckReport[]
  readonly typeErrors?: readonly TypeDiagnostic[] | undefined
  /** Whether the earlier steps were still being checked. */
  readonly isUnfinished?: boolean | undefined
}

/** The folder of the results, relative to the root. */
export const RESULTS = '.data/minikv-results'

/** Saves the results of every checkpoint that the report reached. */
export function saveResults(
  root: string,
  report: StepReport & Pick<StepResult, 'typeErrors' | 'isUnfinished'>,
  files: string,
): void {
  const { typeErrors, isUnfinished } = report
  const ran = report.checks.filter(({ state }) => state !== 'skipped')
  const reached = new Set([report.step, ...ran.map(({ step, checkpoint }) => checkpoint ?? step)])
  try {
    mkdirSync(join(root, RESULTS), { recursive: true })
    for (const id of reached) {
      const checks = report.checks.filter(
        (check) => isCheckOf(check, id) || (id === report.step && check.state === 'failed'),
      )
      writeFileSync(
        join(root, RESULTS, `${id}.json`),
        JSON.stringify({ files, checks, typeErrors, isUnfinished } satisfies StepResult),
      )
    }
  } catch (error) {
    console.warn(`The site cannot show this result: ${error instanceof Error ? error.message : error}`)
  }
}

/** Returns a step's latest results, or `undefined` if there are none or they are being written. */
export function readResult(root: string, step: string): StepResult | undefined {
  try {
    const result: StepResult = JSON.parse(readFileSync(join(root, RESULTS, `${step}.json`), 'utf8'))
    return Array.isArray(result.checks) ? result : undefined
  } catch {
    return undefined
  }
}
