/** An alternative solution to 9.4, which computes each lease's deadline before it sends the request. */
import type { Clock } from '#message-passing/clock'
import type { Leases } from '#streams-and-shards/workers/leases'

/** The running work on a partition. */
interface Work {
  /** Stops the work. Resolves when the work in progress has finished. */
  stop(): Promise<void>
}

/** A partition that this worker owns. */
interface Owned {
  readonly work: Work
  /** The worker may work on it until this time, by its own clock. */
  untilMs: number
  /** Set when the release begins. Resolves when the release is complete. */
  ending: Promise<void> | undefined
}

/** Manages the partitions that one worker owns. */
export class Handover {
  readonly #clock: Clock
  readonly #leases: Leases
  readonly #begin: (partition: number) => Work
  readonly #owned = new Map<number, Owned>()

  /** `begin` starts the work on a partition. */
  constructor(clock: Clock, leases: Leases, begin: (partition: number) => Work) {
    this.#clock = clock
    this.#leases = leases
    this.#begin = begin
  }

  /** The partitions that it owns, including those that it is releasing. */
  get own(): readonly number[] {
    return [...this.#owned.keys()]
  }

  /**
   * Returns whether this worker may work on the partition now. The work checks
   * this before each event.
   */
  mayWork(partition: number): boolean {
    return this.#clock.now() < (this.#owned.get(partition)?.untilMs ?? 0)
  }

  /**
   * Takes and releases partitions to converge on `wanted`, which is empty for a
   * shutdown. Call it several times per `leaseMs`, each time after the previous
   * call has finished.
   */
  async look(wanted: readonly number[]): Promise<void> {
    await Promise.all(Array.from(this.#owned, ([partition, owned]) => this.#renew(partition, owned)))
    const { release, take } = next(this.own, wanted, [...(await this.#leases.all()).keys()])
    for (const partition of release) void this.#release(partition) // not awaited: other leases need renewing
    await Promise.all(take.map((partition) => this.#take(partition)))
  }

  /**
   * Starts work on a partition if it gets the lease. The response may be slow,
   * and the lease is already running down in the store. As long as this worker
   * believes that it holds the lease, no other worker may be able to hold it.
   *
   * @exercise 9.4b Start once you hold the lease, and record when it ends.
   */
  async #take(partition: number): Promise<void> {
    const untilMs = this.#clock.now() + this.#leases.leaseMs
    const isMine = await this.#leases.take(partition)
    if (isMine) this.#owned.set(partition, { work: this.#begin(partition), untilMs, ending: undefined })
  }

  /**
   * Renews a lease, even for a partition whose release has begun but not
   * finished. If the lease is lost, the worker must stop working on the
   * partition immediately, and releases it.
   *
   * @exercise 9.4b Keep the partition, or detect that it is lost.
   */
  async #renew(partition: number, owned: Owned): Promise<void> {
    const untilMs = this.#clock.now() + this.#leases.leaseMs
    if (await this.#leases.renew(partition)) owned.untilMs = untilMs
    else {
      owned.untilMs = Number.NEGATIVE_INFINITY
      this.#release(partition).catch(() => {})
    }
  }

  /**
   * Releases a partition. Other workers can take it as soon as this worker has
   * finished, and not before. It may be called again in the meantime, and
   * resolves when the release is complete.
   *
   * @exercise 9.4c Finish, then release.
   */
  async #release(partition: number): Promise<void> {
    const owned = this.#owned.get(partition)
    if (owned !== undefined && owned.ending === undefined) owned.ending = this.#finish(partition, owned)
    await owned?.ending
  }

  async #finish(partition: number, { work }: Owned): Promise<void> {
    await work.stop()
    this.#owned.delete(partition)
    await Promise.allSettled([this.#leases.release(partition)])
  }
}

/**
 * Returns the partitions that a worker must release and take to reach `wanted`.
 * `own` are those that it owns, and `leased` those that any worker owns,
 * including this one.
 *
 *     own 1, 2    wanted 2, 3, 4    leased 1, 2, 3    release 1, take 4
 *
 * @exercise 9.4a Move towards `wanted`, without disturbing another worker.
 */
export function next(
  own: readonly number[],
  wanted: readonly number[],
  leased: readonly number[],
): { readonly release: readonly number[]; readonly take: readonly number[] } {
  const isOwn = new Set(own)
  const isFree = (partition: number) => !leased.includes(partition)
  return {
    release: own.filter((partition) => wanted.indexOf(partition) < 0),
    take: wanted.filter(isFree).filter((partition) => !isOwn.has(partition)),
  }
}
