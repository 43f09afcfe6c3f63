/** Converts the results of Vitest's runner in a page to the input of `outcome.ts`. */
import type { File, Test } from '@vitest/runner'
import { getTests } from '@vitest/runner/utils'
import { processError } from '@vitest/utils/error'
import { parseErrorStacktrace } from '@vitest/utils/source-map'
import type { TestError } from 'vitest'
import { nameOf } from '../../../chapters/commands/exercise-runner/names.ts'
import type {
  RawCheckResult,
  RawFileResult,
  UnhandledError,
} from '../../../chapters/commands/exercise-runner/outcome.ts'
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import type { Evaluator } from './evaluator.ts'
import { nodeOnly } from './node-shims.ts'

const BOOK_PATH = /^\/?(?:chapters|solutions|test)\//

export function toRawFileResult(file: File, evaluator: Evaluator): RawFileResult {
  const errors = (file.result?.errors ?? []).map((error) => withStacks(error, evaluator))
  return { file: pathOf(file), checks: getTests(file).map((check) => toRawCheckResult(check, evaluator)), errors }
}

export function toRawCheckResult(check: Test, evaluator: Evaluator): RawCheckResult {
  const { result, meta, location } = check
  const source = location && { path: pathOf(check.file), line: location.line }
  const state = result?.state === 'pass' ? 'passed' : result?.state === 'fail' ? 'failed' : 'skipped'
  const note: string | undefined = result && Reflect.get(result, 'note') // the runner's types leave it out
  return {
    name: nameOfCheck(check),
    state,
    note,
    errors: (result?.errors ?? []).map((error) => withStacks(error, evaluator)),
    meta,
    source,
  }
}

/** Converts an uncaught exception or unhandled rejection, and attributes it to the current check. */
export function unhandledError(event: Event, current: Test | undefined, evaluator: Evaluator): UnhandledError {
  const isRejection = event instanceof PromiseRejectionEvent
  const thrown: unknown = isRejection
    ? event.reason
    : event instanceof ErrorEvent
      ? (event.error ?? event.message)
      : event
  const during = current && { check: nameOfCheck(current), file: pathOf(current.file) }
  const type = isRejection ? 'Unhandled Rejection' : 'Uncaught Exception'
  return { ...withStacks(processError(thrown), evaluator), type, ...(during && { during }) }
}

/** Returns a check's full name with its groups. The outermost group is the file, which reports omit. */
export function nameOfCheck(check: Test): string {
  const named = ({ name, suite }: Pick<Test, 'name' | 'suite'>): Parameters<typeof nameOf>[0] =>
    suite === undefined || 'filepath' in suite ? { name } : { name, suite: named(suite) }
  return nameOf(named(check))
}

type Outcome = Omit<CheckReport, 'printed' | 'durationMs'>

/** Counts an exercise as passed if only Node-only checks are left, and lists those checks in the report. */
export function withNodeOnly(outcome: Outcome): Outcome {
  const skipped = outcome.checks.filter((check) => check.failure === nodeOnly)
  const others = outcome.checks.filter((check) => !skipped.includes(check))
  if (outcome.state !== 'failed' || skipped.length === 0 || others.some(({ state }) => state !== 'passed'))
    return outcome
  const subject = skipped.length === 1 ? 'one check needs' : `${skipped.length} checks need`
  const names = skipped.map(({ name }) => `  ${name}`).join('\n')
  const problem = `${subject} Node, and cannot run in a browser:\n${names}`
  return { ...outcome, state: 'passed', problem }
}

function pathOf({ filepath }: File): string {
  return filepath.slice(1)
}

/** Parses the stack, and keeps only the frames in the book's files. Frames in the site's scripts would not help. */
function withStacks(error: TestError, evaluator: Evaluator): TestError {
  const frames = parseErrorStacktrace({ ...error, stack: evaluator.withModulePaths(error.stack ?? '') }).filter(
    ({ file }) => BOOK_PATH.test(file),
  )
  return { ...error, stacks: frames.map((frame) => (frame.method === 'eval' ? { ...frame, method: '' } : frame)) }
}
