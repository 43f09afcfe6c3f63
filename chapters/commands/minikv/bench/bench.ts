/** `npm run minikv bench` measures the reader's service, ours and etcd, one at a time. */
import { availableParallelism } from 'node:os'
import pc from 'picocolors'
import { formatCount } from '../ledger.ts'
import { isInMemory, ProcessGroup } from '../process-group.ts'
import { withStatusLine } from '../status-line.ts'
import { type Program, TemporaryCluster } from '../temporary-cluster.ts'
import { etcdServers, installedEtcd } from './etcd-servers.ts'
import { CONNECTIONS, KEYS, type Measurement, measure, PHASES, type StartServers, VALUE } from './load.ts'
import { minikvServers } from './minikv-servers.ts'

/** A row of the table. */
export interface System {
  readonly name: string
  readonly start: StartServers
  /** Follows the error if the system fails. */
  readonly advice?: string
}

const NO_ETCD = `To compare with etcd, put its program on your PATH. Homebrew has it as etcd,
Debian and Ubuntu as etcd-server. For other systems, see
https://github.com/etcd-io/etcd/releases`

/** Returns a minikv program as a system. Its nodes get only the flags of stage 5. */
export function minikvSystem(name: string, program: Program): System {
  return { name, start: async (group) => minikvServers(await TemporaryCluster.start(group, program)) }
}

/** Prints a row for each program, and one for etcd if it is installed. Throws if a system fails. */
export async function bench(programs: readonly System[], phases = PHASES): Promise<void> {
  const version = installedEtcd()
  const systems: readonly System[] = [
    ...programs,
    ...(version ? [{ name: `etcd ${version}`, start: etcdServers }] : []),
  ]
  console.log(`Three nodes and the clients share this machine's ${availableParallelism()} cores. ${CONNECTIONS} connections to the
leader write ${VALUE.length} bytes to each of ${formatCount(KEYS)} keys in turn, and then read them.
A majority syncs every write, and the reads are linearizable.\n`)
  console.log(pc.bold(row('', 'writes/s', 'p99', 'reads/s', 'p99', 'memory')))
  const notes = new Set([
    'p99 is the time within which 99 % of the commands were answered.',
    "Memory is the largest node's. For minikv, it includes the TypeScript loader.",
  ])
  const seconds = Object.values(phases).reduce((sum, phase) => sum + phase.warmUpMs + phase.measuredMs, 0) / 1_000
  for (const { name, start, advice } of systems) {
    const run = async (group: ProcessGroup) => {
      if (isInMemory(group.folder))
        notes.add('The data was in memory, where a sync is free. Set TMPDIR to a folder on a disk.')
      return measure(await start(group), phases)
    }
    const status = () => `Measuring ${name} for ${seconds} s…`
    const result = await withStatusLine(status, () => ProcessGroup.run(run)).catch((cause: Error) => {
      throw new Error(`${name} could not be measured: ${cause.message}${advice ? `\n${advice}` : ''}`, { cause })
    })
    console.log(rowOf(name, result))
    const refused = result.writes.refused + result.reads.refused
    if (refused > 0) notes.add(`${name} failed ${formatCount(refused)} of its commands, which are not counted.`)
  }
  console.log(['', ...notes, ...(version ? [] : [NO_ETCD])].join('\n'))
}

function rowOf(name: string, { writes, reads, memoryMb }: Measurement): string {
  const rates = [writes, reads].flatMap(({ perSecond, p99Ms }) => [formatCount(perSecond), `${p99Ms.toFixed(1)} ms`])
  return row(name, ...rates, Number.isNaN(memoryMb) ? 'unknown' : `${formatCount(memoryMb)} MB`)
}

function row(name: string, ...cells: readonly string[]): string {
  return name.padEnd(14) + cells.map((cell) => cell.padStart(11)).join('')
}
