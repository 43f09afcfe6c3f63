/** How the holder of a lock or of a saga renews its lease, and when it must stop relying on it. */
import { type Clock, sleep } from '#message-passing/clock'

/** Long enough to outlast the election of a new leader. */
export const DEFAULT_LEASE_MS = 10_000

/** The holder renews when this share of the lease has passed, which leaves the rest for a failover. */
const RENEWAL_SHARE = 1 / 3

/** The longest delay after a failed renewal, as a share of the lease. */
const RETRY_SHARE = 1 / 10

/** The resolution of Node's timers. */
const RETRY_MS_MIN = 1

/**
 * How long a saga's runner gets to renew a lease that may have expired during an outage of the store. It covers the
 * delay after a failed renewal, and the client's search for the new leader.
 */
export const GRACE_PERIOD_MS = 3_000

/** Cluster time can run 0.5% fast (see `cluster-time.ts`). The other 0.5% is for the machines' own clocks. */
export const DRIFT_SHARE = 0.01

/** How late the holder's timer may fire. A short lease allows a tenth of its duration instead. */
const TIMER_DELAY_MS = 100

/** How long a holder that has already failed waits for its release. If that is too short, the lease expires. */
export const LAST_RELEASE_MS = 1_000

/** Returns for how long a holder may rely on a lease, from the time at which it sent the write. */
export function reliableMsOf(leaseMs: number): number {
  return leaseMs * (1 - DRIFT_SHARE) - Math.min(TIMER_DELAY_MS, leaseMs / 10)
}

/** Returns how long after the start of a lease its holder renews it. */
export function renewalMsOf(leaseMs: number): number {
  return RENEWAL_SHARE * reliableMsOf(leaseMs)
}

/** A lease, as its holder sees it. */
export interface RenewableLease {
  readonly leaseMs: number
  /** Returns when the holder sent the write that last started the lease. */
  sentMs(): number
  renew(): Promise<void>
}

/** Renews a lease whenever that is due, and retries after a failure, until `over` is aborted. Never rejects. */
export async function keepRenewing(clock: Clock, lease: RenewableLease, over: AbortSignal): Promise<void> {
  let hasFailed = false
  while (!over.aborted) {
    const dueMs = lease.sentMs() + renewalMsOf(lease.leaseMs)
    try {
      await sleep(clock, hasFailed ? retryDelayMs(clock, lease) : Math.max(0, dueMs - clock.now()), over)
      await lease.renew()
      hasFailed = false
    } catch {
      hasFailed = true
    }
  }
}

/** Halves the delay as the holder runs out of time, so that it keeps the lease if an outage ends at the last moment. */
function retryDelayMs(clock: Clock, lease: RenewableLease): number {
  const leftMs = lease.sentMs() + reliableMsOf(lease.leaseMs) - clock.now()
  const halfMs = leftMs > RETRY_MS_MIN ? Math.max(RETRY_MS_MIN, leftMs / 2) : Infinity
  return Math.min(RETRY_SHARE * lease.leaseMs, halfMs)
}
