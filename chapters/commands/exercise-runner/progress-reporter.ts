/**
 * A setup file that posts a heartbeat as soon as a check starts or ends. Vitest batches these events for 100 ms, so
 * they are lost if an infinite loop follows. A `BroadcastChannel` delivers them anyway.
 *
 * It also skips the remaining checks after several timeouts, because a bug that makes one check hang often makes thirty
 * hang, each until its time limit.
 */
import { BroadcastChannel } from 'node:worker_threads'
import { beforeEach, type TestError } from 'vitest'
import {
  HEARTBEAT_CHANNEL,
  type Heartbeat,
  TIMEOUT_ERROR_NAME,
  TIMEOUTS_MAX,
  TOO_MANY_TIMEOUTS_NOTE,
} from './messages.ts'
import { nameOf } from './names.ts'

class ProgressReporter {
  readonly #channel = new BroadcastChannel(HEARTBEAT_CHANNEL)
  #timeoutCount = 0
  /** Why the remaining checks are skipped, if they are. */
  skipNote: string | undefined

  constructor() {
    this.#channel.unref()
  }

  post(sign: Heartbeat): void {
    this.#channel.postMessage(sign)
  }

  ended(check: string, state: string | undefined, error: TestError | undefined): void {
    if (error?.name === TIMEOUT_ERROR_NAME) {
      if (error.message.endsWith('of CPU time')) this.skipNote = 'skipped, because an earlier check is still computing'
      else if (++this.#timeoutCount >= TIMEOUTS_MAX) this.skipNote = TOO_MANY_TIMEOUTS_NOTE
    }
    this.post({ doing: 'between checks', check, passed: state === 'pass' })
  }
}

const reporter = new ProgressReporter()
reporter.post({ doing: 'loading' })

beforeEach(({ task, skip, onTestFinished }) => {
  const check = nameOf(task)
  if (reporter.skipNote !== undefined) skip(reporter.skipNote)
  reporter.post({ doing: 'checking', check })
  onTestFinished(({ task: { result } }) => reporter.ended(check, result?.state, result?.errors?.[0]))
})
