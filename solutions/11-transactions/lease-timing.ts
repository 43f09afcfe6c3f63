/** When the holder of a lease renews it, and when it must stop relying on it. */

/** Long enough to outlast the election of a new leader. */
export const DEFAULT_LEASE_MS = 10_000

/** The holder renews when this share of the lease has passed, which leaves the rest for a failover. */
export const RENEWAL_SHARE = 1 / 3

/** The delay after a failed renewal, as a share of the lease. */
export const RETRY_SHARE = 1 / 10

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
