/**
 * Hands partitions over between workers. The old owner finishes its work before
 * it releases a partition. The new owner starts when the partition is free, or
 * when the old owner's lease has expired.
 *
 * Kafka's group coordinator does the same for its consumers: they wait for
 * partitions *which have not been revoked by their previous owners yet*.
 * (https://github.com/apache/kafka/blob/trunk/group-coordinator/src/main/java/org/apache/kafka/coordinator/group/modern/MemberState.java)
 */
import type { Clock } from '#message-passing/clock'
import type { Leases } from '#streams-and-shards/workers/leases'

/** The running work on a partition. */
export interface Work {
  /** Stops the work. Resolves when the work in progress has finished. */
  stop(): Promise<void>
}

/** A partition that this worker owns. */
interface Owned {
  readonly work: Work
  /**
   * The worker may work on the partition until this time, measured by the
   * worker's own clock.
   */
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

  /**
   * The partitions that this worker owns, including those that it is releasing.
   */
  get own(): readonly number[] {
    return [...this.#owned.keys()]
  }

  /**
   * Returns whether this worker may work on the partition now. The code that
   * handles the partition's events calls this before each event.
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
    // Don't await the releases. A release can be slow, and meanwhile the other
    // leases must still be renewed.
    for (const partition of release) void this.#release(partition)
    await Promise.all(take.map((partition) => this.#take(partition)))
  }

  /**
   * Requests the partition's lease, and starts work if the lease is granted.
   * The response may be slow, so part of the lease's time may have passed when
   * the response arrives. As long as this worker believes that it holds the
   * lease, it must be impossible for another worker to hold it.
   *
   * @exercise 9.4b Start once you hold the lease, and record when it ends.
   */
  async #take(partition: number): Promise<void> {
    const askedAtMs = this.#clock.now()
    if (!(await this.#leases.take(partition))) return
    this.#owned.set(partition, {
      work: this.#begin(partition),
      untilMs: askedAtMs + this.#leases.leaseMs,
      ending: undefined,
    })
  }

  /**
   * Renews a lease, even for a partition whose release has begun but not
   * finished. If the lease is lost, the worker must stop working on the
   * partition immediately, and releases it.
   *
   * @exercise 9.4b Keep the partition, or detect that it is lost.
   */
  async #renew(partition: number, owned: Owned): Promise<void> {
    const askedAtMs = this.#clock.now()
    const isMine = await this.#leases.renew(partition)
    owned.untilMs = isMine ? askedAtMs + this.#leases.leaseMs : 0
    if (!isMine) void this.#release(partition)
  }

  /**
   * Releases a partition. Other workers can take the partition as soon as this
   * worker has finished its work on it, and not before. This method may be
   * called again while a release is in progress. Every call resolves when the
   * release is complete.
   *
   * @exercise 9.4c Finish, then release.
   */
  async #release(partition: number): Promise<void> {
    const owned = this.#owned.get(partition)
    if (owned === undefined) return
    owned.ending ??= owned.work.stop().then(async () => {
      // Delete first: another worker may take the partition before the response
      // to `release` arrives.
      this.#owned.delete(partition)
      // If the store rejects the release, the lease expires on its own.
      await this.#leases.release(partition).catch(() => {})
    })
    await owned.ending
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
  return {
    release: own.filter((partition) => !wanted.includes(partition)),
    take: wanted.filter((partition) => !own.includes(partition) && !leased.includes(partition)),
  }
}
