/** The result of a torture test, and its text report. */
import { grouped } from '../bench/text-table.ts'
import type { Machine } from '../bench/versions.ts'

export interface ChaosResult {
  readonly machine: Machine
  /** A hash of the solutions that ran. */
  readonly program: string
  readonly minutes: number
  /** The number of completed operations, by protocol. */
  readonly completed: Readonly<Record<'HTTP' | 'RESP', number>>
  /** The number of operations with an unknown outcome. */
  readonly unknownOutcomes: number
  readonly faults: readonly FaultTally[]
  /** The number of large values written. Absent in older results. */
  readonly large?: number
  /** The number of updates that every watcher received, and the first violation, if any. */
  readonly watched?: { readonly received: number; readonly violation?: string | undefined }
  /** The number of acknowledged stream events, and the violations. Absent in older results. */
  readonly streamed?: { readonly events: number; readonly violations: readonly string[] }
  /** Absent without shards. */
  readonly sharding?: ShardingResult
  readonly replicasMatch: boolean
  /** The number of operations checked, and of keys whose history is not linearizable. */
  readonly checked: number
  readonly violations: number
  /** Explanations of the first violations. */
  readonly explanations: readonly string[]
}

/** The results that are specific to a sharded cluster. */
export interface ShardingResult {
  readonly nodes: number
  readonly shards: number
  /** The number of nodes that joined and left, and of shard replicas that moved to or from them. */
  readonly temporaryNodes: number
  readonly moves: number
  /** The number of acknowledged increments of the counters that exist for the whole run. */
  readonly counted: number
  /** The violations in those counters, or in the replicas of any key. */
  readonly violations: readonly string[]
}

/** The statistics for one kind of fault. */
export interface FaultTally {
  readonly name: string
  readonly count: number
  /** The longest time in which no client got a response, between the fault and the recovery of all nodes. */
  readonly downtimeMs: number
}

export function reportOf(torture: ChaosResult): string {
  const {
    machine,
    program,
    minutes,
    completed,
    unknownOutcomes,
    faults,
    replicasMatch,
    checked,
    violations,
    explanations,
    large,
    watched,
    sharding,
    streamed,
  } = torture
  const names = Math.max(...faults.map(({ name }) => name.length))
  return [
    `${minutes} minutes, solutions ${program}; Node ${machine.node}, ${machine.processor}, ${machine.cores} cores`,
    `${grouped(completed.HTTP)} operations over HTTP, ${grouped(completed.RESP)} over RESP; ${grouped(unknownOutcomes)} with an unknown outcome`,
    '',
    `${'fault'.padEnd(names)}   count   longest time without any response`,
    ...faults.map(
      ({ name, count, downtimeMs }) =>
        `${name.padEnd(names)}${grouped(count).padStart(8)}   ${grouped(Math.round(downtimeMs))} ms`,
    ),
    '',
    ...(large === undefined ? [] : [`${grouped(large)} large values were written`]),
    ...(watched === undefined ? [] : [formatWatches(watched, sharding !== undefined)]),
    ...(streamed === undefined ? [] : [formatStreams(streamed)]),
    ...(sharding === undefined ? [] : formatSharding(sharding)),
    `the nodes ${replicasMatch ? 'have the same data' : 'DIFFER'}`,
    violations === 0
      ? `${grouped(checked)} operations are linearizable`
      : `${grouped(violations)} KEYS ARE NOT LINEARIZABLE\n${explanations.join('\n')}`,
  ].join('\n')
}

function formatSharding({
  nodes,
  shards,
  temporaryNodes,
  moves,
  counted,
  violations,
}: ShardingResult): readonly string[] {
  return [
    `${nodes} nodes with ${shards} shards; ${grouped(temporaryNodes)} more nodes joined and left, and shard replicas moved ${grouped(moves)} times`,
    ...(violations.length > 0
      ? [`DATA LOSS: ${violations.join('; ')}`]
      : [`${grouped(counted)} increments took effect exactly once`]),
  ]
}

function formatStreams({ events, violations }: NonNullable<ChaosResult['streamed']>): string {
  if (violations.length > 0) return `STREAM VIOLATION: ${violations.join('; ')}`
  return `${grouped(events)} stream events were stored exactly once, and workers received all of them`
}

function formatWatches({ received, violation }: NonNullable<ChaosResult['watched']>, isSharded: boolean): string {
  if (violation !== undefined) return `WATCH VIOLATION: ${violation}`
  return isSharded
    ? `all watchers of a shard received the same ${grouped(received)} updates`
    : `each watcher received ${grouped(received)} updates`
}
