/** The tables about our minikv as a service: its speed beside etcd's, its footprint, and its snapshots. */
import { minikvSystem } from '../../chapters/commands/minikv/bench/bench.ts'
import { etcdServers, installedEtcd } from '../../chapters/commands/minikv/bench/etcd-servers.ts'
import { CONNECTIONS, measure, type Rate, type StartServers } from '../../chapters/commands/minikv/bench/load.ts'
import { formatCount } from '../../chapters/commands/minikv/cluster/ledger.ts'
import { ProcessGroup } from '../../chapters/commands/minikv/cluster/process-group.ts'
import { Contender } from './key-value/contender.ts'
import { etcdLoad, etcdVersion, startEtcd } from './key-value/etcd.ts'
import type { Measured, Skipped, Table } from './measure.ts'
import { type Disturbance, disturbanceWith, etcdMemoryAfter, footprintAfter, OUR_PROGRAM } from './minikv-growth.ts'

const WRITES = [100_000, 1_000_000]
const DATA_MB = [20, 40, 80]

/** A row of several tables, and the run that gives all of its figures. */
type Subject<T> = readonly [name: string, run: () => Promise<T | Skipped>, isOfEarlierCommit?: boolean]

/** A table that shows one figure of each run. */
interface View<T> extends Omit<Table, 'cases'> {
  figureOf(result: T): number | Measured
}

interface Speed {
  readonly writes: Measured
  readonly reads: Measured
}

/** Returns the tables. etcd is left out if it is not installed. */
export function serviceTables(): readonly Table[] {
  const version = installedEtcd()
  return [...speedTables(), ...footprintTables(), ...(version ? [etcdMemoryTable(version)] : []), ...snapshotTables()]
}

/** Returns the tables of writes and reads. `earlier` adds a row for the program in a checkout of another commit. */
export function speedTables(earlier?: { readonly commit: string; readonly folder: string }): readonly Table[] {
  const version = installedEtcd()
  const subjects: Subject<Speed>[] = [['minikv', () => speedOf(minikvSystem('minikv', OUR_PROGRAM).start)]]
  if (earlier !== undefined) {
    const { name, start } = minikvSystem(`minikv of ${earlier.commit}`, { ...OUR_PROGRAM, cwd: earlier.folder })
    subjects.push([name, () => speedOf(start), true])
  }
  if (version !== undefined) subjects.push([`etcd ${version}`, () => speedOf(etcdServers)])
  if (etcdVersion() !== undefined) subjects.push([`etcd ${version}, with its Go client`, speedWithGoClient])
  const missing = version === undefined ? ' Install etcd-server to compare with etcd.' : ''
  const note = `Values of 256 bytes, 10,000 keys, each write synced by a majority; clients connect to the leader.${missing}`
  return tablesOf(subjects, [
    { title: 'Writes on 64 connections', note, unit: 'writes/s', digits: 0, figureOf: ({ writes }) => writes },
    { title: 'Linearizable reads on 64 connections', unit: 'reads/s', digits: 0, figureOf: ({ reads }) => reads },
  ])
}

function footprintTables(): readonly Table[] {
  const subjects = WRITES.map((writes) => [`${formatCount(writes)} writes`, () => footprintAfter(writes)] as const)
  return tablesOf(subjects, [
    {
      title: 'Memory after writes to 10,000 keys',
      note: 'The resident memory (RSS) of the largest of the three nodes, including the TypeScript loader.',
      ...{ unit: 'MB', digits: 0, figureOf: ({ memoryMb }) => memoryMb },
    },
    {
      title: 'Restart time after writes to 10,000 keys',
      note: "From a follower's start, after kill -9, to its reply to a GET. It includes loading the program.",
      ...{ unit: 'ms', digits: 0, figureOf: ({ restartMs }) => restartMs },
    },
    {
      title: 'Directory size during writes to 10,000 keys',
      note: 'The largest of any node, sampled every 50 ms. The keys and values have 2.6 MB.',
      ...{ unit: 'MB', digits: 1, figureOf: ({ directoryMb }) => directoryMb },
    },
  ])
}

function etcdMemoryTable(version: string): Table {
  return {
    title: "etcd's memory",
    note: 'The RSS of the largest server, after writes to 10,000 keys. By default, etcd keeps every earlier value.',
    unit: 'MB',
    digits: 0,
    cases: WRITES.map((writes) => ({
      name: `etcd ${version}, ${formatCount(writes)} writes`,
      hasOwnProcesses: true,
      measure: () => etcdMemoryAfter(writes),
    })),
  }
}

function snapshotTables(): readonly Table[] {
  // A size beyond the limit may stop the cluster, which is a result too.
  const run = (dataMb: number) => disturbanceWith(dataMb).catch((error: Error) => ({ skipped: error.message }))
  const subjects = DATA_MB.map((dataMb): Subject<Disturbance> => [`${dataMb} MB of data`, () => run(dataMb)])
  return tablesOf(subjects, [
    {
      title: 'Longest pause during snapshots',
      note: '64 connections write until the leader has begun and finished one snapshot. Values have 256 bytes.',
      ...{ unit: 'ms', digits: 0, figureOf: ({ pauseMs }) => pauseMs },
    },
    { title: 'Elections during snapshots', unit: 'elections', digits: 0, figureOf: ({ elections }) => elections },
  ])
}

/** In each round, a subject runs once for all of the tables. */
function tablesOf<T extends object>(
  subjects: readonly Subject<T>[],
  views: readonly View<NoInfer<T>>[],
): readonly Table[] {
  const results = new Map<string, T | Skipped>()
  return views.map(({ figureOf, ...table }) => ({
    ...table,
    cases: subjects.map(([name, run, isOfEarlierCommit = false]) => {
      let round = 0
      const measure = async () => {
        const key = `${round++} ${name}`
        const result = results.get(key) ?? (await run())
        results.set(key, result)
        return 'skipped' in result ? result : figureOf(result)
      }
      return { name, hasOwnProcesses: true, isOfEarlierCommit, measure }
    }),
  }))
}

async function speedOf(start: StartServers): Promise<Speed> {
  const { writes, reads } = await ProcessGroup.run(async (group) => measure(await start(group)))
  const measured = ({ perSecond, p50Ms, p99Ms, clientCores }: Rate) => ({
    figure: perSecond,
    besides: { 'p50 ms': p50Ms, 'p99 ms': p99Ms, 'client cores': clientCores },
  })
  return { writes: measured(writes), reads: measured(reads) }
}

/** Shows whether the command's own gRPC client is fair to etcd. Go needs no long warm-up. */
async function speedWithGoClient(): Promise<Speed> {
  const contender = new Contender(startEtcd, etcdLoad(), { rampMs: 500, measuredMs: 4_000, warmUpRunsMax: 0 })
  const run = (operation: 'put' | 'get') => contender.measure({ operation, connections: CONNECTIONS, inFlight: 1 })
  try {
    return { writes: await run('put'), reads: await run('get') }
  } finally {
    await contender.end()
  }
}
