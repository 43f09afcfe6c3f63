/** A Vitest runner that applies the limits of `time-limits.ts` to each check. */
import { BroadcastChannel } from 'node:worker_threads'
import { chai, inject, type RunnerTestCase, TestRunner } from 'vitest'
import {
  HEARTBEAT_CHANNEL,
  type Heartbeat,
  IDLE_MS_MAX,
  type TimeLimits,
  VALUE_CHARACTERS_MAX,
  WORK_MS_MAX,
} from './messages.ts'
import { nameOf } from './names.ts'
import { withTimeLimits } from './time-limits.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** Limits that replace those for the reader's files. */
    limits: TimeLimits | undefined
  }
}

chai.config.truncateThreshold = VALUE_CHARACTERS_MAX // the option `chaiConfig` would also change the checks' names

class BoundedRunner extends TestRunner {
  readonly #channel = new BroadcastChannel(HEARTBEAT_CHANNEL).unref()

  async runTask(check: RunnerTestCase): Promise<void> {
    if (inject('inspectPort') !== undefined) return await TestRunner.getTestFn(check)() // a debugger may pause it
    const limits = inject('limits') ?? { idleMsMax: IDLE_MS_MAX, workMsMax: WORK_MS_MAX }
    const heartbeat: Heartbeat = { doing: 'checking', check: nameOf(check) }
    try {
      await withTimeLimits(check.context, TestRunner.getTestFn(check), limits, () =>
        this.#channel.postMessage(heartbeat),
      )
    } catch (error) {
      removePackageFrames(error)
      throw error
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

export default BoundedRunner
