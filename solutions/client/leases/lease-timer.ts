/** The store times every lease as the TTL of a key. If that is not the key that names the holder, it is the lease's timer. */
import type { CallOptions, Client, SetOptions } from '#client/api'
import type { QuorumError } from '#client/quorum-error'
import { hasCode } from '#client/translate-error'

/** The requests that a lease needs. */
export type LeaseClient = Pick<Client, 'get' | 'set' | 'delete'>

/** A key that exists until a lease ends. */
export class LeaseTimer {
  readonly #client: LeaseClient
  readonly #key: string
  readonly #value: string

  constructor(client: LeaseClient, key: string, value = '') {
    this.#client = client
    this.#key = key
    this.#value = value
  }

  /** Starts or restarts the timer. It runs for at least `durationMs` from this call. */
  async start(durationMs: number, options: SetOptions = {}): Promise<void> {
    await setWithHeadroom(this.#client, this.#key, this.#value, { ...options, ttlMs: ttlOf(durationMs) })
  }

  async isRunning(options: CallOptions = {}): Promise<boolean> {
    return (await this.#client.get(this.#key, options)) !== undefined
  }

  async stop(options: CallOptions = {}): Promise<void> {
    await this.#client.delete(this.#key, options)
  }
}

/**
 * Like `set`, but asks for the headroom only after a full store has rejected the write. An application's wrapper or mock
 * of a client may not know that option.
 */
export async function setWithHeadroom(
  client: LeaseClient,
  key: string,
  value: string,
  { useHeadroom = false, ...options }: SetOptions,
): Promise<number | undefined> {
  try {
    return await client.set(key, value, options)
  } catch (error) {
    if (!useHeadroom || !isStoreFull(error) || error.mayHaveHappened) throw error
    return client.set(key, value, { ...options, useHeadroom })
  }
}

/** Returns whether a full store has rejected a write. */
export function isStoreFull(error: unknown): error is QuorumError {
  return hasCode(error, 'QUOTA_EXCEEDED')
}

/** Returns the shortest valid TTL that covers a duration. */
export function ttlOf(durationMs: number): number {
  return Math.min(Math.ceil(durationMs), Number.MAX_SAFE_INTEGER)
}
