/**
 * Drains a node that is shutting down. The node waits for an operation that it is executing until the operation has an
 * outcome, because the client could not learn the outcome in any other way. It waits only briefly for a client that is
 * slow to send or to read, and for a majority that it has lost.
 */
import { REQUEST_TIMEOUT_MS } from '#key-value-service/limits/node-limits'
import type { RequestServer } from '#key-value-service/limits/request-server'
import { type Clock, sleep } from '#message-passing/clock'

/** How long a stopping node waits for a client to finish sending its request, or to read its responses. */
export const DRAIN_TIMEOUT_MS = 500

/** How long a leader postpones its transfer for its clients' requests. After that, it finishes them as a follower. */
export const ANSWER_TIMEOUT_MS = 1_500

/** The longest wait for the operations in flight. By then, a replica has timed them out. */
export const FINISH_TIMEOUT_MS = REQUEST_TIMEOUT_MS + 200

/** How long a stopping node waits for a lost quorum to return. */
export const NO_QUORUM_MS_MAX = 500

/** When the servers abort the connections that are still open. A node's process has exited by then. */
export const ABORT_AFTER_MS = 10_000

const POLL_MS = 2

/** What a `Drain` waits for. */
export interface DrainOptions {
  readonly clock: Clock
  /** The servers for clients, which have stopped accepting requests. */
  readonly clients: readonly RequestServer[]
  /** The server for requests that other nodes forward. It accepts them until `finish` rejects them. */
  readonly peers: RequestServer
  /** Resolves when all clients have disconnected. */
  readonly disconnected: Promise<unknown>
  hasQuorum(): boolean
}

/** The waits of one shutdown. Create it when the node stops accepting requests. */
export class Drain {
  readonly #options: DrainOptions
  readonly #servers: readonly RequestServer[]
  readonly #beganAtMs: number
  /** The last time at which a client's request was executing. */
  #executingAtMs: number
  #quorumLostAtMs: number | undefined

  constructor(options: DrainOptions) {
    this.#options = options
    this.#servers = [...options.clients, options.peers]
    this.#beganAtMs = options.clock.now()
    this.#executingAtMs = this.#beganAtMs
  }

  /** Whether any request is still waiting for the service. */
  get isExecuting(): boolean {
    return anyIsExecuting(this.#servers)
  }

  /** Waits for the clients' requests, including those that are queued behind others on their connection. */
  answer(): Promise<void> {
    return this.#whileExecuting(this.#options.clients, ANSWER_TIMEOUT_MS)
  }

  /** Gives slow clients the rest of their time, rejects the requests that have not begun, and waits for the others. */
  async finish(): Promise<void> {
    await this.#untilDisconnected(this.#beganAtMs + DRAIN_TIMEOUT_MS)
    for (const server of this.#servers) server.rejectUnstarted()
    await this.#whileExecuting(this.#servers, FINISH_TIMEOUT_MS)
  }

  /** Waits for the clients to read their last responses. */
  close(): Promise<void> {
    return this.#untilDisconnected(this.#executingAtMs + DRAIN_TIMEOUT_MS)
  }

  async #whileExecuting(servers: readonly RequestServer[], timeoutMs: number): Promise<void> {
    const { clock, clients, hasQuorum } = this.#options
    const deadlineMs = clock.now() + timeoutMs
    while (anyIsExecuting(servers) && clock.now() < deadlineMs) {
      if (anyIsExecuting(clients)) this.#executingAtMs = clock.now()
      this.#quorumLostAtMs = hasQuorum() ? undefined : (this.#quorumLostAtMs ?? clock.now())
      if (clock.now() - (this.#quorumLostAtMs ?? Infinity) >= NO_QUORUM_MS_MAX) return
      await sleep(clock, POLL_MS)
    }
  }

  #untilDisconnected(deadlineMs: number): Promise<void> {
    const { clock, disconnected } = this.#options
    return new Promise((resolve) => {
      const cancel = clock.schedule(Math.max(0, deadlineMs - clock.now()), resolve)
      void disconnected.then(() => {
        cancel()
        resolve()
      })
    })
  }
}

function anyIsExecuting(servers: readonly RequestServer[]): boolean {
  return servers.some(({ isExecuting }) => isExecuting)
}
