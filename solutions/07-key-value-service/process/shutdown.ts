/**
 * A node's graceful shutdown, built on exercise 6.7. The steps' timeouts add up to less than the supervisor's grace
 * period, so the last step always runs before the supervisor kills the process.
 */
import { TRANSFER_TIMEOUT_MS } from '#key-value-service/peers/leader-transfer'
import { ANSWER_TIMEOUT_MS, DRAIN_TIMEOUT_MS, FINISH_TIMEOUT_MS } from '#key-value-service/process/drain'
import type { Clock } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { Shutdown, type StepEnd } from '#resilience/shutdown'

/** The steps of a node's shutdown, in order. */
export interface ShutdownSteps {
  /** Stops accepting connections and requests from clients. */
  refuse(): Promise<unknown>
  /** Completes the clients' requests. A leader does so before it hands over, or they would wait for the election. */
  answer(): Promise<unknown>
  /** Transfers leadership. */
  handOver(): Promise<unknown>
  /** Completes the remaining requests, such as those of slow clients and those that other nodes have forwarded. */
  finish(): Promise<unknown>
  /** Waits for the last responses to leave. */
  close(): Promise<unknown>
  /** Stops the backend. */
  end(): Promise<unknown>
}

/** Added to a step's own timeout, so that the step times out by itself before the shutdown sequence gives up on it. */
const MARGIN_MS = 20

/** Creates the shutdown sequence without starting it. */
export function nodeShutdown(clock: Clock, stop: ShutdownSteps): Shutdown {
  return new Shutdown(clock, [
    { name: 'refuse connections', msMax: MARGIN_MS, run: () => stop.refuse() },
    { name: 'answer clients', msMax: ANSWER_TIMEOUT_MS + MARGIN_MS, run: () => stop.answer() },
    { name: 'hand over', msMax: TRANSFER_TIMEOUT_MS + MARGIN_MS, run: () => stop.handOver() },
    { name: 'finish requests', msMax: DRAIN_TIMEOUT_MS + FINISH_TIMEOUT_MS + MARGIN_MS, run: () => stop.finish() },
    { name: 'close connections', msMax: DRAIN_TIMEOUT_MS + MARGIN_MS, run: () => stop.close() },
    { name: 'end', msMax: MARGIN_MS, run: () => stop.end() },
  ])
}

/** Returns a log line for each step that failed. */
export function shutdownWarnings(id: string, ends: readonly StepEnd[]): readonly string[] {
  return ends.flatMap(({ name, failure }) => {
    if (failure === undefined) return []
    return [`${id} has stopped, but could not ${name}: ${errorMessage(failure)}`]
  })
}

/** The message that asks a program to stop, on platforms without signals. */
export const STOP = 'stop'
