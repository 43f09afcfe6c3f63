/** HTTP requests of operator commands, with retries and time limits. No call here waits forever. */

import { type Clock, sleep } from '#message-passing/clock'
import { type AdminClient, AdminRequestError } from '#operations/admin/admin-client.node'

/**
 * How long a request is retried. This is long enough for a crashed node to restart, or for the other nodes to elect a
 * leader.
 */
export const RETRY_MS_MAX = 13_000
const BACKOFF_MS_MAX = 1_600

/** Reading a response body fails if no data arrives for this long. */
const IDLE_MS_MAX = 30_000

export class ClusterRequests {
  readonly clock: Clock
  readonly #nodes: Pick<AdminClient, 'ask'>
  /** Counts failed requests. Each failure moves later requests on to the next node. */
  #failures = 0

  constructor(nodes: Pick<AdminClient, 'ask'>, clock: Clock) {
    this.#nodes = nodes
    this.clock = clock
  }

  /** Sends a request once. Throws `AdminRequestError` unless it succeeds. */
  async send(path: string, init: RequestInit = {}): Promise<Response> {
    const failures = this.#failures
    try {
      return await this.#nodes.ask(path, init, failures)
    } catch (error) {
      this.#failures = failures + 1
      throw error
    }
  }

  /**
   * Sends a request that is safe to repeat, and retries after a 503 or a 504. With `awaitsRestart`, it also retries
   * while no node responds.
   */
  async retrying(path: string, init: RequestInit = {}, { awaitsRestart = false } = {}): Promise<Response> {
    const byMs = this.clock.now() + RETRY_MS_MAX
    for (let backoffMs = 100; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MS_MAX)) {
      try {
        return await this.send(path, init)
      } catch (error) {
        if (!(error instanceof AdminRequestError)) throw error
        const isTransient = error.status === undefined ? awaitsRestart : error.status === 503 || error.status === 504
        if (!isTransient || this.clock.now() >= byMs) throw error
      }
      await sleep(this.clock, backoffMs)
    }
  }

  /** Returns the JSON at a path. `T` is the type that the route documents. */
  async get<T>(path: string): Promise<T> {
    return this.json(await this.retrying(path))
  }

  /** Posts JSON, with retries, and returns the JSON of the response. */
  async post<T>(path: string, body: object, more: Readonly<Record<string, string>> = {}): Promise<T> {
    const headers = { 'content-type': 'application/json', ...more }
    return this.json(await this.retrying(path, { method: 'POST', headers, body: JSON.stringify(body) }))
  }

  /** Reads a response body as JSON. */
  json<T>(response: Response): Promise<T> {
    return this.#receive(response.json())
  }

  /** Yields a response body chunk by chunk. Throws `AdminRequestError` if the transfer breaks off or stalls. */
  async *chunks({ body }: Response): AsyncGenerator<Uint8Array, void> {
    if (body === null) return
    const reader = body.getReader()
    try {
      for (let chunk = await this.#receive(reader.read()); !chunk.done; chunk = await this.#receive(reader.read()))
        yield chunk.value
    } finally {
      reader.cancel().catch(() => {}) // a broken stream rejects with the error that was already reported
    }
  }

  #receive<T>(reading: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (cause: string) => reject(new AdminRequestError(`the node stopped sending its response: ${cause}`))
      const cancel = this.clock.schedule(IDLE_MS_MAX, () => fail(`no data for ${IDLE_MS_MAX / 1_000} s`))
      reading.then(resolve, (error: Error) => fail(error.message)).finally(cancel)
    })
  }
}
