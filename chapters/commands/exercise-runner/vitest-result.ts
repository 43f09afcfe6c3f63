/** Converts the results of Vitest's Node API to the types of `outcome.ts`. */
import type { SerializedError } from 'vitest'
import type { TestCase, TestModule, TestRunResult, TestSuite } from 'vitest/node'
import type { BookFiles } from './failure.ts'
import { nameOf } from './names.ts'
import type { RawCheckResult, RawRunResult, UnhandledError } from './outcome.ts'

/** Converts the result of a whole run. */
export function toRawRunResult(book: BookFiles, { testModules, unhandledErrors }: TestRunResult): RawRunResult {
  const loaded = testModules.flatMap((module) => Object.keys(module.diagnostic().importDurations))
  return {
    files: testModules.map((module) => ({
      file: book.fromRoot(module.moduleId),
      checks: [...module.children.allTests()].map(toRawCheckResult),
      errors: module.errors(),
    })),
    evaluated: new Set(loaded.map((file) => book.fromRoot(file))),
    unhandled: unhandledErrors.map((error) => unhandledOf(error, testModules, book)),
  }
}

/** Converts the result of one check. */
export function toRawCheckResult(check: TestCase): RawCheckResult {
  const result = check.result()
  return {
    name: nameOf(asNamed(check)),
    state: result.state === 'pending' ? 'skipped' : result.state,
    ...(result.state === 'skipped' && { note: result.note }),
    errors: result.errors ?? [],
    meta: check.meta(),
    source: check.location && { path: check.module.relativeModuleId, line: check.location.line },
  }
}

/** An unhandled error as Vitest reports it. It names the running check without its groups. */
interface Reported extends SerializedError {
  readonly type?: string
  readonly VITEST_TEST_NAME?: string
  readonly VITEST_TEST_PATH?: string
}

function unhandledOf(error: unknown, modules: readonly TestModule[], book: BookFiles): UnhandledError {
  const reported = asReported(error)
  const { VITEST_TEST_NAME: name, VITEST_TEST_PATH: path } = reported
  const module = name === undefined ? undefined : modules.find(({ moduleId }) => moduleId === path)
  if (module === undefined) return reported
  const check = [...module.children.allTests()].find((each) => each.name === name)
  return {
    ...reported,
    during: { check: check ? toRawCheckResult(check).name : '', file: book.fromRoot(module.moduleId) },
  }
}

function asReported(error: unknown): Reported {
  if (typeof error === 'object' && error !== null && 'message' in error) return error as Reported // as Vitest sends it
  return { message: String(error) }
}

function asNamed(check: TestCase | TestSuite): { name: string; suite?: ReturnType<typeof asNamed> } {
  return check.parent.type === 'suite' ? { name: check.name, suite: asNamed(check.parent) } : { name: check.name }
}
