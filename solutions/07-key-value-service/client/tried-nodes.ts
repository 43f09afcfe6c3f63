/** Remembers which nodes a client has tried, and how they failed, for the error of an operation that gets no result. */

import { STATUS_PATH } from '#key-value-service/client/leader-router'
import { type NodeResponse, parseProblemDetail, type SendRequest } from '#key-value-service/client/request'
import type { Clock } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'
import { RpcError, type StatusCode } from '#networking/rpc/status'
import { CallRefused } from '#resilience/call'

/** The codes of the errors that mean that no node has given a result. */
const NO_RESULT: ReadonlySet<StatusCode> = new Set(['DEADLINE_EXCEEDED', 'UNAVAILABLE', 'UNKNOWN'])

/** A proxy may respond with a whole page. */
const REPLY_LENGTH_MAX = 200

/** All operations of a client share this record, because a write may wait for a session that another write opens. */
export class TriedNodes {
  readonly #clock: Clock
  readonly #send: SendRequest
  readonly #triedAtMs = new Map<string, number>()
  readonly #failures = new Map<string, { readonly atMs: number; readonly text: string }>()

  constructor(clock: Clock, send: SendRequest) {
    this.#clock = clock
    this.#send = send
  }

  /** Sends a request, and records the attempt unless it belongs to a search for the leader. */
  readonly ask: SendRequest = (node, request, context) => {
    const response = this.#send(node, request, context)
    if (request.path === STATUS_PATH) return response
    this.#triedAtMs.set(node, this.#clock.now())
    response.then(
      (received) => {
        if (received.status >= 500) this.#noteFailure(node, describe(received))
      },
      (error) => {
        // Neither a timeout nor an open circuit may replace what the node last replied.
        if (!context.signal.aborted && !(error instanceof CallRefused)) this.#noteFailure(node, errorMessage(error))
      },
    )
    return response
  }

  /** Adds the nodes that were tried since `startMs` to an error that reports no result. Returns any other error as it is. */
  explain(error: unknown, startMs: number): unknown {
    if (!(error instanceof RpcError && NO_RESULT.has(error.code))) return error
    const tried: string[] = []
    for (const [node, atMs] of this.#triedAtMs) {
      const failure = this.#failures.get(node)
      if (failure !== undefined && failure.atMs >= startMs) tried.push(`${node} (${failure.text})`)
      else if (atMs >= startMs) tried.push(node)
    }
    if (tried.length === 0) return error
    const { code, message, mayHaveHappened } = error
    return new RpcError(code, `${message}; tried ${tried.join(', ')}`, { mayHaveHappened, cause: error })
  }

  #noteFailure(node: string, text: string): void {
    this.#failures.set(node, { atMs: this.#clock.now(), text })
  }
}

function describe({ status, body }: NodeResponse): string {
  const text = new TextDecoder().decode(body)
  return `${status}: ${(parseProblemDetail(text) ?? text).slice(0, REPLY_LENGTH_MAX)}`
}
