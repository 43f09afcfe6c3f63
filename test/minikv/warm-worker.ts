/** One worker for all checks of a test file. A new one would spend seconds on its bundle and on V8's optimizations. */
import { afterAll } from 'vitest'
import { type CheckOptions, checkStep, type StepReport, Workers } from '#minikv-checks/check.node'

/**
 * Returns a `checkStep` for tests that run one after another. Call it outside a test. By default, `skipsShrinking`
 * implies `skipsRepeating`.
 */
export function checkStepInWarmWorker(): (options: CheckOptions) => Promise<StepReport> {
  let workers: Workers | undefined
  let isReusable = false
  afterAll(() => workers?.end())
  return async (options) => {
    // A test that timed out leaves the worker busy.
    if (workers === undefined || !isReusable) {
      await workers?.end()
      workers = new Workers(1)
    }
    const used = workers
    isReusable = false
    const report = await checkStep({ skipsRepeating: options.skipsShrinking, ...options, keepsWorkers: true }, used)
    if (used === workers) isReusable = true
    return report
  }
}
