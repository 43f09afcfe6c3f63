/**
 * A Vitest runner that limits each check by CPU time and idle time instead of elapsed time, so that correct code also
 * passes on a busy machine.
 *
 * A check times out if its event loop has been idle for too long, which means that a promise will never settle, or if
 * it has used more CPU time than any check needs.
 */
import { performance } from 'node:perf_hooks'
import { chai, inject, type RunnerTestCase, TestRunner } from 'vitest'
import { TIMEOUT_ERROR_NAME, VALUE_CHARACTERS_MAX } from './messages.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** How long a check may be idle (default: 1,000). */
    idleMsMax: number | undefined
  }
}

const IDLE_MS_MAX = 1_000
/** The CPU time limit, as a multiple of the idle time limit. */
const WORK_PER_IDLE = 3
const POLL_MS = 50

chai.config.truncateThreshold = VALUE_CHARACTERS_MAX // the option `chaiConfig` would also change the checks' names

class BoundedRunner extends TestRunner {
  async runTask(check: RunnerTestCase): Promise<void> {
    if (inject('inspectPort') !== undefined) return await TestRunner.getTestFn(check)() // a debugger may pause it
    const watchdog = startWatchdog(inject('idleMsMax') ?? IDLE_MS_MAX)
    try {
      await Promise.race([TestRunner.getTestFn(check)(), watchdog.timeout])
    } catch (error) {
      removePackageFrames(error)
      throw error
    } finally {
      watchdog.stop()
    }
  }
}

/**
 * Removes the stack frames in `node_modules`, which no report shows. Vitest would otherwise search each of those files
 * for a source map, which takes longer than the check.
 */
function removePackageFrames(error: unknown): void {
  if (!(error instanceof Error) || error.stack === undefined) return
  const lines = error.stack.split('\n')
  Reflect.set(error, 'stack', lines.filter((line) => !/^\s+at .*[\\/]node_modules[\\/]/.test(line)).join('\n'))
}

/** Polls the thread's idle time and CPU time. `timeout` rejects when either exceeds its limit. */
function startWatchdog(idleMsMax: number): { readonly timeout: Promise<never>; stop(): void } {
  const idleBefore = performance.eventLoopUtilization()
  const workBefore = process.cpuUsage()
  const { promise, reject } = withReject()
  const polls = setInterval(() => {
    const { idle } = performance.eventLoopUtilization(idleBefore)
    const { user, system } = process.cpuUsage(workBefore) // for the whole process, whose other threads are mostly idle
    const workMs = (user + system) / 1_000
    if (idle > idleMsMax) reject('a promise never settles: the check is waiting, and no pending work can resolve it')
    else if (workMs > idleMsMax * WORK_PER_IDLE) {
      reject(`the check did not finish within ${(workMs / 1_000).toFixed(0)} s of CPU time`)
    }
  }, POLL_MS)
  return { timeout: promise, stop: () => clearInterval(polls) }
}

function withReject(): { readonly promise: Promise<never>; reject(reason: string): void } {
  let rejectWith: (error: Error) => void = () => {}
  const promise = new Promise<never>((_resolve, reject) => {
    rejectWith = reject
  })
  return { promise, reject: (reason) => rejectWith(Object.assign(new Error(reason), { name: TIMEOUT_ERROR_NAME })) }
}

export default BoundedRunner
