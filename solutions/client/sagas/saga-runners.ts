/**
 * Decides whether the runner that a saga's log names may still be running it. `solutions/client/README.md` lists the
 * ways in which a lease ends. The leases of a crashed client all began within one renewal interval, so the wait for the
 * first one counts for the others.
 */

import { DEFAULT_LEASE_MS, DRIFT_SHARE, GRACE_PERIOD_MS, reliableMsOf } from '#client/leases/lease-timing'
import type { SagaLease } from '#client/sagas/saga-records'
import type { Clock } from '#message-passing/clock'

/** The most that the time between two reads counts. A longer gap may have been an outage. */
const READ_GAP_MS_MAX = 1_000

/** A silent client may only have been suspended, so what is known about it expires. */
const LAPSE_AGE_MS_MAX = 6 * DEFAULT_LEASE_MS

/** A lease that began at `atMs` on its runner's clock, and had run its whole length at `seenMs` on this client's. */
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

  /** Whether any run has yet to end. */
  get isBusy(): boolean {
    return this.#active.size > 0
  }

  /** Returns a lease that begins now. */
  leaseFor(run: number): SagaLease {
    return { client: this.#client, run, atMs: Math.floor(this.#clock.now()) }
  }

  /** Returns whether the lease belongs to this run. */
  isOwn(lease: SagaLease | undefined, run: number): boolean {
    return lease?.client === this.#client && lease.run === run
  }

  /**
   * Begins to watch one log. Call the result after each read of the log and then of its lease's timer. It returns whether
   * the caller may take over.
   */
  watch(): (lease: SagaLease, timer?: 'running' | 'ended') => boolean {
    let watched: SagaLease | undefined
    let [readMs, watchedMs, availableMs, hasSeenGap] = [this.#clock.now(), 0, 0, false]
    return (lease, timer) => {
      const { client, run, atMs } = lease
      if (client === this.#client) return !this.#active.has(run)
      const gapMs = this.#clock.now() - readMs
      const isGap = gapMs > READ_GAP_MS_MAX
      const isSame = watched?.client === client && watched.run === run && watched.atMs === atMs
      if (isGap || (watched !== undefined && !isSame)) this.#lapses.delete(client)
      watchedMs = isSame ? watchedMs + Math.min(gapMs, READ_GAP_MS_MAX) * (1 - DRIFT_SHARE) : 0
      availableMs = isGap ? 0 : availableMs + gapMs
      hasSeenGap ||= isGap && watched !== undefined
      watched = lease
      readMs += gapMs
      const hadGrace = availableMs >= GRACE_PERIOD_MS * (1 - DRIFT_SHARE) || (lease.timer?.isGracePeriod && !hasSeenGap)
      if (watchedMs < DEFAULT_LEASE_MS && !(timer === 'ended' && hadGrace))
        return timer !== 'ended' && this.#hasLapsedToo(lease)
      // A live runner deletes its timer when its run ends, so a missing timer says nothing about its other leases.
      if (watchedMs < reliableMsOf(DEFAULT_LEASE_MS)) return true
      this.#lapses.delete(client)
      this.#lapses.set(client, { atMs, seenMs: readMs })
      return true
    }
  }

  /**
   * Notes that this client has replaced a lease in the log. The runner may have deleted the lease's timer early, so the
   * lease counts for that client's other leases only after its whole length has passed.
   */
  noteTakeover({ client, atMs }: SagaLease): void {
    if (client === this.#client || this.#lapses.has(client)) return
    this.#lapses.set(client, { atMs, seenMs: this.#clock.now() + DEFAULT_LEASE_MS })
  }

  /** Returns whether the lease has ended, and its renewal was due while another lease of its client was watched. */
  #hasLapsedToo({ client, atMs }: SagaLease): boolean {
    const nowMs = this.#clock.now()
    for (const [each, { seenMs }] of this.#lapses) {
      if (nowMs - seenMs < LAPSE_AGE_MS_MAX) break
      this.#lapses.delete(each)
    }
    const lapse = this.#lapses.get(client)
    if (lapse === undefined || nowMs < lapse.seenMs) return false
    return atMs - lapse.atMs <= Math.min(DEFAULT_LEASE_MS / 2, (nowMs - lapse.seenMs) * (1 - DRIFT_SHARE))
  }
}
