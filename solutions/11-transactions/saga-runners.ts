/**
 * Decides whether the runner that a saga's log names may still be running it.
 *
 * A lease can't be a key with a TTL: users may have permission only on their sagas' prefix, and clients of release 0.2.0
 * take every key there for a log. So the log holds the lease, and a waiting run times it. It counts only the time in
 * which the store responds, because a live runner can't renew during an outage.
 *
 * A lease has the time on its runner's monotonic clock. The leases of a crashed client all began within one renewal
 * interval, so the wait for the first one counts for the others: a client waits about once, not once per saga.
 */
import type { Clock } from '#message-passing/clock'
import { DEFAULT_LEASE_MS, DRIFT_SHARE } from '#transactions/lease-timing'
import type { SagaLease } from '#transactions/saga-records'

/** The most that the time between two reads counts. A longer gap may have been an outage. */
const READ_GAP_MS_MAX = 1_000

/** A silent client may only have been suspended, so what is known about it expires. */
const LAPSE_AGE_MS_MAX = 6 * DEFAULT_LEASE_MS

/** A lease that began at `atMs` on its runner's clock, and was seen to end at `seenMs` on this client's. */
interface Lapse {
  readonly atMs: number
  readonly seenMs: number
}

/** The runs of one client, and what that client knows about others. */
export class SagaRunners {
  readonly #clock: Clock
  readonly #client: string
  readonly #active = new Set<number>()
  /** The last lease that each other client has failed to renew. Oldest first. */
  readonly #lapses = new Map<string, Lapse>()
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

  /** Begins to watch one log. Call the result after each read: it returns whether the lease has certainly ended. */
  watch(): (lease: SagaLease) => boolean {
    let watched: SagaLease | undefined
    let [readMs, watchedMs] = [this.#clock.now(), 0]
    return (lease) => {
      const { client, run, atMs } = lease
      if (client === this.#client && !this.#active.has(run)) return true
      const gapMs = this.#clock.now() - readMs
      const isSame = watched?.client === client && watched.run === run && watched.atMs === atMs
      if (gapMs > READ_GAP_MS_MAX || (watched !== undefined && !isSame)) this.#lapses.delete(client)
      watchedMs = isSame ? watchedMs + Math.min(gapMs, READ_GAP_MS_MAX) * (1 - DRIFT_SHARE) : 0
      watched = lease
      readMs += gapMs
      if (watchedMs < DEFAULT_LEASE_MS) return this.#hasLapsedToo(lease)
      this.#lapses.delete(client)
      if (client !== this.#client) this.#lapses.set(client, { atMs, seenMs: readMs })
      return true
    }
  }

  /** Returns whether the lease has ended, and its renewal was due while another lease of its client was watched. */
  #hasLapsedToo({ client, atMs }: SagaLease): boolean {
    const nowMs = this.#clock.now()
    for (const [each, { seenMs }] of this.#lapses) {
      if (nowMs - seenMs < LAPSE_AGE_MS_MAX) break
      this.#lapses.delete(each)
    }
    const lapse = this.#lapses.get(client)
    if (lapse === undefined) return false
    return atMs - lapse.atMs <= Math.min(DEFAULT_LEASE_MS / 2, (nowMs - lapse.seenMs) * (1 - DRIFT_SHARE))
  }
}
