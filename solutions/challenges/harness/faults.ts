/** The faults of a run, and their injection into the cluster. */
import type { Cluster } from '#challenges/harness/cluster'
import { type InjectedFault, injectFault } from '#message-passing/simulation/fault'

/** A fault of the simulator. */
export type Fault = InjectedFault & {
  /** Before a crash, the node's disk may stall: from this time on, no sync completes. */
  readonly stallAtMs?: number | undefined
  /** Whether a hold applies only to the first message, which the others then overtake. */
  readonly isStraggler?: boolean
}

/** A fault whose times can still move. */
export interface ScheduledFault {
  readonly fault: Fault
  /** Replaces times that have not come yet. */
  move(times: { readonly atMs?: number; readonly untilMs: number }): void
}

/** Returns the node that a fault crashes or pauses, if it does. */
export function stoppedHost(fault: InjectedFault): string | undefined {
  return fault.kind === 'crash' || fault.kind === 'pause' ? fault.host : undefined
}

type OnFault = (node: string, fault: 'crash' | 'pause' | 'resume') => void

/** Starts and ends faults. Services are never partitioned, and their messages are never duplicated. */
export class FaultInjector {
  readonly #cluster: Cluster
  readonly #onFault: OnFault
  readonly #scheduled: ScheduledFault[] = []

  constructor(cluster: Cluster, onFault: OnFault) {
    this.#cluster = cluster
    this.#onFault = onFault
  }

  /** All faults, by their start. */
  get faults(): readonly Fault[] {
    return this.#scheduled.map(({ fault }) => fault).sort((left, right) => left.atMs - right.atMs)
  }

  /** The faults that have started and not ended. */
  get active(): readonly ScheduledFault[] {
    const { nowMs } = this.#cluster.simulation
    return this.#scheduled.filter(({ fault }) => fault.atMs <= nowMs && nowMs < fault.untilMs)
  }

  schedule(fault: Fault): ScheduledFault {
    const { simulation, nodes, services } = this.#cluster
    let heal: (() => void) | undefined
    const start = (): void => {
      if (simulation.nowMs !== scheduled.fault.atMs) return // it has moved
      heal =
        fault.kind === 'hold' && fault.isStraggler
          ? simulation.delayNext(fault.from, fault.to)
          : injectFault(simulation, fault.kind === 'duplication' ? nodes : [...nodes, ...services], fault)
      if (fault.kind === 'crash' || fault.kind === 'pause') this.#onFault(fault.host, fault.kind)
      simulation.at(scheduled.fault.untilMs, end)
    }
    const end = (): void => {
      if (simulation.nowMs !== scheduled.fault.untilMs) return
      if (fault.kind === 'pause') this.#onFault(fault.host, 'resume')
      heal?.()
    }
    const scheduled = {
      fault,
      move(times: Parameters<ScheduledFault['move']>[0]): void {
        scheduled.fault = { ...scheduled.fault, ...times }
        if (times.atMs !== undefined) simulation.at(times.atMs, start)
        else if (heal !== undefined) simulation.at(times.untilMs, end)
      },
    }
    if (fault.kind === 'crash' && fault.stallAtMs !== undefined)
      simulation.at(fault.stallAtMs, () => this.#cluster.stallDisk(fault.host))
    simulation.at(fault.atMs, start)
    this.#scheduled.push(scheduled)
    return scheduled
  }
}
