/** The status data that nodes send to the dashboard. */

import type { Measurements, SlowRequest } from '#key-value-service/measurements'
import type { Status } from '#key-value-service/service'
import type { Event } from '#operations/dashboard/event-log'
import type { ServerId } from '#raft/core/messages'

/** A snapshot of one node's status. */
export interface Report extends Omit<Status, 'members' | 'leader'>, Measurements {
  readonly pid: number
  /** A process name that is unique across machines. Absent if the node can't determine its start time. */
  readonly process?: string | undefined
  readonly leader: ServerId | null
  /** The latest slow and failed requests of this node's clients. Absent if the node doesn't trace requests. */
  readonly slow?: readonly SlowRequest[] | undefined
  readonly events: readonly Event[]
  /** Whether fault injection has partitioned this node from all others. */
  readonly isCut: boolean
  /** The nodes whose link to this node has been cut by fault injection. */
  readonly cutFrom: readonly ServerId[]
  /** Whether the node supports network and disk fault injection. */
  readonly isPlayground: boolean
  /** The nodes to which this node has a peer connection. */
  readonly connectedTo: readonly ServerId[]
}

/** The faults currently injected into this node. */
export interface InjectedFaults {
  readonly network: { readonly isCut: boolean }
  readonly cutFrom: readonly ServerId[]
}

/** The result of polling one node. */
export interface NodeObservation {
  readonly id: ServerId
  /** The URL of the node's dashboard. */
  readonly address: string
  /** Absent if the node did not respond. */
  readonly report?: Report
  /** The node's recent operations per second. */
  readonly rate?: number
  /** The number of entries that were committed a second ago and that the node has not applied. Absent if unknown. */
  readonly lag?: number | undefined
  /**
   * The node's process, as the polling node sees it. Absent if the observed node has never sent a report to any other
   * node.
   */
  readonly process?: { readonly pid: number; readonly state: 'runs' | 'paused' | 'ended' | 'elsewhere' } | undefined
}

/** One sample of the timeline, which covers about a second. */
export interface TimelineSample {
  /** The end of the sample's interval, in Unix milliseconds. */
  readonly atMs: number
  /** Operations per second. `writes` and `reads` include the failed operations. */
  readonly writes: number
  readonly reads: number
  readonly failed: number
  /** The p50 (`half`) and p99 (`most`) latency in milliseconds. Absent if no operation succeeded. */
  readonly half?: number | undefined
  readonly most?: number | undefined
}

/** Everything that the dashboard displays. */
export interface Overview {
  /** The node that produced this overview. */
  readonly from: ServerId
  /** Whether fault injection is enabled, such as killing or partitioning nodes. */
  readonly isPlayground: boolean
  /** Whether the operating system has a signal that pauses a process. Windows has none. */
  readonly canPause: boolean
  readonly nodes: readonly NodeObservation[]
  /**
   * How many node failures the cluster tolerates. Absent if the number differs from key to key, as it does with shards.
   */
  readonly sparedMax?: number | undefined
  /** The samples of the last two minutes, oldest first. */
  readonly moments: readonly TimelineSample[]
  readonly events: readonly Event[]
}

/**
 * The maximum number of slow requests per report. A small number is enough, because the dashboard polls every second
 * and shows only the latest few slow requests across all nodes.
 */
const SLOW_MAX = 5

/** Builds this node's report. */
export function reportOf(
  { members, leader, ...status }: Status,
  events: readonly Event[],
  { writes, reads, failed }: Measurements,
  slow: readonly SlowRequest[] | undefined,
  pid: number,
  playground?: InjectedFaults,
): Omit<Report, 'process' | 'connectedTo'> {
  const faults = { isCut: playground?.network.isCut ?? false, cutFrom: playground?.cutFrom ?? [] }
  const isPlayground = playground !== undefined
  return {
    ...status,
    leader: leader ?? null,
    pid,
    writes,
    reads,
    failed,
    slow: slow?.slice(-SLOW_MAX),
    events,
    ...faults,
    isPlayground,
  }
}
