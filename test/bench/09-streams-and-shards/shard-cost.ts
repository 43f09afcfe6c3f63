/** Measures what several shards cost in comparison with one: CPU time under load, and CPU time and memory when idle. */
import { setTimeout as sleep } from 'node:timers/promises'
import { NO_SYNCS } from '../key-value/ablation.ts'
import { setCommand } from '../key-value/fill.ts'
import type { Change } from '../key-value/program.ts'
import type { Case, Skipped, Table } from '../measure.ts'
import { type Nodes, startNodes } from './nodes.ts'
import { CONNECTIONS, processorTimeOf } from './processor-time.ts'

const VALUE_BYTES = 256
const LOADED_SHARDS = 8
const IDLE_SHARDS = 16

/** After a start, the nodes elect leaders, and V8 compiles the code that runs periodically. */
const SETTLE_MS = 12_000
const IDLE_MS = 15_000

export function shardTables(): readonly Table[] {
  return [putTable(), ...idleTables()]
}

function describeShards(shards: number): string {
  return shards === 1 ? 'one shard' : `${shards} shards`
}

function putTable(): Table {
  const usual = `${CONNECTIONS} clients per node`
  const many = LOADED_SHARDS * CONNECTIONS
  const nameOf = (load: string, shards: number) => `${load}: ${describeShards(shards)}`
  const casesOf = (load: string, connections: number, changes: readonly Change[] = []): readonly Case[] =>
    [1, LOADED_SHARDS].map((shards) => ({
      name: nameOf(load, shards),
      comparedWith: nameOf(load, 1),
      measure: () => measurePuts(shards, connections, changes),
    }))
  return {
    title: 'CPU time of a put, three nodes together',
    note: `Values of ${VALUE_BYTES} bytes, one put at a time from each client, all on one machine.`,
    unit: 'µs',
    digits: 0,
    cases: [
      ...casesOf(usual, CONNECTIONS),
      ...casesOf(`${usual}, no syncs`, CONNECTIONS, NO_SYNCS),
      ...casesOf(`${many} clients per node`, many),
    ],
  }
}

async function measurePuts(shards: number, connections: number, changes: readonly Change[]): Promise<number | Skipped> {
  const nodes = await startNodes(shards, undefined, changes)
  try {
    return await processorTimeOf(nodes, (key) => setCommand(key, VALUE_BYTES), undefined, connections)
  } finally {
    await nodes.end()
  }
}

interface IdleCost {
  readonly cpuPercent: number | Skipped
  readonly megabytes: number | Skipped
}

/** Both tables take their figures from one measurement per round, in which the clusters run side by side. */
function idleTables(): readonly Table[] {
  const counts = [1, 3, IDLE_SHARDS] // with three shards, every node leads one
  const rounds: Promise<readonly IdleCost[]>[] = []
  const tableOf = (title: string, unit: string, figure: keyof IdleCost): Table => {
    let round = 0
    const measure = async (place: number) => {
      const costs = rounds[round] ?? measureIdle(counts)
      rounds[round] = costs
      return (await costs)[place]?.[figure] ?? Number.NaN
    }
    return {
      ...{ title, unit, digits: 1 },
      note: `Without keys or clients, from ${SETTLE_MS / 1_000} to ${(SETTLE_MS + IDLE_MS) / 1_000} seconds after the start.`,
      cases: counts.map((shards, place) => ({
        name: describeShards(shards),
        hasOwnProcesses: true,
        measure: () => measure(place),
      })),
      endRound: async () => {
        round += 1
      },
    }
  }
  return [
    tableOf('Idle CPU time, three nodes together', '% of a core', 'cpuPercent'),
    tableOf('Idle memory of a node', 'MB', 'megabytes'),
  ]
}

async function measureIdle(counts: readonly number[]): Promise<readonly IdleCost[]> {
  const clusters: Nodes[] = []
  try {
    for (const shards of counts) clusters.push(await startNodes(shards))
    await sleep(SETTLE_MS)
    return await Promise.all(clusters.map(idleCostOf))
  } finally {
    await Promise.all(clusters.map((nodes) => nodes.end()))
  }
}

async function idleCostOf(nodes: Nodes): Promise<IdleCost> {
  const [startMs, before] = [performance.now(), nodes.cpuMicros()]
  await sleep(IDLE_MS)
  const [micros, after] = [1_000 * (performance.now() - startMs), nodes.cpuMicros()]
  const cpuPercent = typeof before === 'number' && typeof after === 'number' ? (100 * (after - before)) / micros : after
  return { cpuPercent, megabytes: nodes.residentMegabytes() }
}
