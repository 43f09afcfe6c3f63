/**
 * Decides whether the runner that a saga's log names may still be running it.
 *
 * A lease can't be a key with a TTL: users may have permission only on their sagas' prefix, and clients of release 0.2.0
 * take every key there for a log. So the log holds the lease, with the time on the runner's monotonic clock. Reading such
 * a time proves that the runner's clock has reached it, and the reader's own clock tells how much has passed since.
 * After a crash, a client thus waits for about one lease in all, not for one lease per saga.
 */
import type { Clock } from '#message-passing/clock'
import { DEFAULT_LEASE_MS, DRIFT_SHARE } from '#transactions/lease-timing'
import type { SagaLease } from '#transactions/saga-records'

/** A machine's clock stands still while it is suspended, so what is known about it expires. */
const SIGHTING_AGE_MS_MAX = 6 * DEFAULT_LEASE_MS

/** The runs of one client, and what that client knows about the clocks of others. */
export class SagaRunners {
  readonly #clock: Clock
  readonly #client: string
  readonly #active = new Set<number>()
  /** For each other client: a time on its clock, and when this client read that time. Oldest first. */
  readonly #sightings = new Map<string, { readonly theirMs: number; readonly ownMs: number }>()
  #runs = 0

  /** `client` must be unique among all clients of the store. */
  constructor(clock: Clock, client: string) {
    this.#clock = clock
    this.#client = client
  }

  /** Begins a run, and returns its number. */
  begin(): number {
    this.#active.add(++this.#runs)
    return this.#runs
  }

  /** Ends a run. This client can then resume the saga at once, even if the lease could not be released. */
  end(run: number): void {
    this.#active.delete(run)
  }

  /** Returns a lease that begins now. */
  leaseFor(run: number): SagaLease {
    return { client: this.#client, run, atMs: Math.floor(this.#clock.now()) }
  }

  /** Returns whether the lease belongs to this run. */
  isOwn(lease: SagaLease | undefined, run: number): boolean {
    return lease?.client === this.#client && lease.run === run
  }

  /** Returns whether a lease that was just read has certainly ended. */
  hasEnded({ client, run, atMs }: SagaLease): boolean {
    if (client === this.#client) return !this.#active.has(run) || this.#clock.now() >= atMs + DEFAULT_LEASE_MS
    const nowMs = this.#clock.now()
    for (const [each, { ownMs }] of this.#sightings) {
      if (nowMs - ownMs < SIGHTING_AGE_MS_MAX) break
      this.#sightings.delete(each)
    }
    const seen = this.#sightings.get(client)
    const theirMs = seen === undefined ? -Infinity : seen.theirMs + (nowMs - seen.ownMs) * (1 - DRIFT_SHARE)
    if (atMs > theirMs) {
      this.#sightings.delete(client)
      this.#sightings.set(client, { theirMs: atMs, ownMs: nowMs })
    }
    return theirMs >= atMs + DEFAULT_LEASE_MS
  }
}
