/** Typed helpers for `quorum/sim`, as users of earlier releases wrote them. The type check verifies that they compile. */
import type { FaultKind, SimulateOptions } from 'quorum/sim'

/** For 0.3.0. */
export function seedsFor(faults: NonNullable<SimulateOptions['faults']>): number {
  return typeof faults === 'string' ? { all: 100 }[faults] : 20 * faults.length
}

/** For 0.3.0. */
export function withFaults(faults: readonly FaultKind[] | 'all' = 'all'): SimulateOptions {
  return { faults }
}

/** For 0.3.0. */
export function listedFaults({ faults = [] }: SimulateOptions): readonly FaultKind[] {
  return faults === 'all' ? [] : faults
}
