/** Typed helpers for `quorum/sim`, as users of earlier releases wrote them. The type check verifies that they compile. */
import type { FaultKind, SimulateOptions } from 'quorum/sim'

/** For 0.2.0, in which `faults` is a list. */
export function withoutCrashes(options: SimulateOptions): SimulateOptions {
  return { ...options, faults: (options.faults ?? []).filter((kind) => kind !== 'crash') }
}

/** For 0.3.0, in which it can also be `'all'`. */
export function withFaults(faults: readonly FaultKind[] | 'all' = 'all'): SimulateOptions {
  return { faults }
}

/** For 0.3.0. */
export function listedFaults({ faults = [] }: SimulateOptions): readonly FaultKind[] {
  return faults === 'all' ? [] : faults
}
