/**
 * A Vitest reporter for the first attempt of `run.ts`. It resets the exit code if nothing but single tests has failed, so
 * the exit code then reports only what a repeat can't excuse, such as an unhandled rejection or a failed `afterAll`.
 */
import type { Reporter, SerializedError, TestModule, TestRunEndReason } from 'vitest/node'

// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter's default export
export default class FailedTestsReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[], reason: TestRunEndReason): void {
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
    const errors = [...unhandled, ...suites.flatMap((suite) => suite.errors())]
    if (reason === 'failed' && modules.length > 0 && errors.length === 0) process.exitCode = 0
  }
}
