/** The connections and the session behind a client, and the work that has to end before they are closed. */
import { setMaxListeners } from 'node:events'
import type { Endpoint } from '#client/connection/endpoint.node'
import { QuorumError } from '#client/quorum-error'
import type { KeyValueClient } from '#key-value-service/client/client'

/** What a client shares with the clients that its `keepOpen` hands out. */
export class Connection {
  readonly requests: KeyValueClient
  readonly endpoint: Endpoint
  readonly #disconnect: () => Promise<void>
  readonly #pending = new Set<Promise<unknown>>()
  readonly #lingering = new Set<Promise<unknown>>()
  readonly #closing = new AbortController()
  #closed: Promise<void> | undefined

  constructor(requests: KeyValueClient, endpoint: Endpoint, disconnect: () => Promise<void>) {
    this.requests = requests
    this.endpoint = endpoint
    this.#disconnect = disconnect
    setMaxListeners(0, this.#closing.signal)
  }

  /** Aborted when `close` is called. Its reason is a `QuorumError` with the code `CLOSED`. */
  get closing(): AbortSignal {
    return this.#closing.signal
  }

  /** Runs `work`, and makes `close` wait for it. */
  async track<T>(work: () => Promise<T>): Promise<T> {
    const running = work()
    this.#pending.add(running)
    try {
      return await running
    } finally {
      this.#pending.delete(running)
    }
  }

  /** Keeps the session and the connections open until `work` has ended, but doesn't make `close` wait for that. */
  linger(work: Promise<unknown>): void {
    const forget = () => this.#lingering.delete(work)
    this.#lingering.add(work)
    work.then(forget, forget)
  }

  /** Waits for the tracked work, and closes the session and the connections. */
  close(): Promise<void> {
    this.#closed ??= Promise.resolve().then(() => this.#drain())
    this.#closing.abort(closedError())
    return this.#closed
  }

  async #drain(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending)
    if (this.#lingering.size > 0) {
      Promise.allSettled(this.#lingering)
        .then(() => this.#drain())
        .catch(() => {}) // `close` has already returned
      return
    }
    await this.requests.closeSession()
    await this.#disconnect()
  }
}

/** Returns the error for a call on a closed client. */
export function closedError(): QuorumError {
  return new QuorumError('CLOSED', 'the client is closed; call connect for a new one')
}
