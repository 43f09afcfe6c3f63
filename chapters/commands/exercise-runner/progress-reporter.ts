/**
 * A setup file that posts a heartbeat as soon as a check starts or ends. Vitest batches these events for 100 ms, so
 * they are lost if an infinite loop follows. A `BroadcastChannel` delivers them anyway.
 *
 * It also skips the remaining checks after several timeouts, because a bug that makes one check hang often makes thirty
 * hang, each until its time limit.
 */
import { BroadcastChannel } from 'node:worker_threads'
import { beforeEach } from 'vitest'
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

  constructor() {
    this.#channel.unref()
  }

  post(sign: Heartbeat): void {
    this.#channel.postMessage(sign)
  }

  /** Whether the remaining checks should be skipped. */
  get hasTooManyTimeouts(): boolean {
    return this.#timeoutCount >= TIMEOUTS_MAX
  }

  ended(check: string, state: string | undefined, error: string | undefined): void {
    if (error === TIMEOUT_ERROR_NAME) this.#timeoutCount++
    this.post({ doing: 'between checks', check, passed: state === 'pass' })
  }
}

const reporter = new ProgressReporter()
reporter.post({ doing: 'loading' })

beforeEach(({ task, skip, onTestFinished }) => {
  const check = nameOf(task)
  if (reporter.hasTooManyTimeouts) skip(TOO_MANY_TIMEOUTS_NOTE)
  reporter.post({ doing: 'checking', check })
  onTestFinished(({ task: { result } }) => reporter.ended(check, result?.state, result?.errors?.[0]?.name))
})
