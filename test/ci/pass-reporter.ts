/**
 * A Vitest reporter that records each test file as soon as it has passed. `CI_PLAN` names the file with the plan. It also
 * appends each file's duration to `$CI_PLAN.times`, because Vitest's JSON report leaves out the hooks.
 */
import { appendFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { Reporter, SerializedError, TestModule, Vitest } from 'vitest/node'
import { isExpectedSkip } from '../harness/expected-skip.ts'
import { isInSuite, type Suite } from '../harness/suites.ts'
import { readPlan, recordFailure, recordPass } from './plan.ts'

// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter's default export
export default class PassReporter implements Reporter {
  readonly #plan = readPlan(process.env.CI_PLAN ?? '')
  readonly #ended: string[] = []
  #vitest: Vitest | undefined

  onInit(vitest: Vitest): void {
    this.#vitest = vitest
  }

  onTestModuleEnd(module: TestModule): void {
    const name = relative(this.#plan.root, module.moduleId).replaceAll('\\', '/')
    this.#ended.push(name)
    appendFileSync(`${process.env.CI_PLAN}.times`, `${JSON.stringify([name, module.diagnostic().duration])}\n`)
    if (this.#vitest?.state.getUnhandledErrors().length !== 0) this.#forgetAll()
    else if (hasPassed(module, this.#plan.suite)) recordPass(this.#plan, name)
    else recordFailure(this.#plan, name)
  }

  onTestRunEnd(_modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    if (unhandled.length > 0) this.#forgetAll()
  }

  /** Files share a worker, so any file that has ended may have caused an unhandled error. */
  #forgetAll(): void {
    for (const name of this.#ended) recordFailure(this.#plan, name)
  }
}

/** In CI, an unexpected skip counts as a failure. */
function hasPassed(module: TestModule, selected: Suite): boolean {
  const tests = [...module.children.allTests()].filter(
    (test) => isInSuite(selected, test.tags) && !isExpectedSkip(test.result().state, test.meta()),
  )
  const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors())
  return module.state() === 'passed' && errors.length === 0 && tests.every((test) => test.result().state === 'passed')
}
