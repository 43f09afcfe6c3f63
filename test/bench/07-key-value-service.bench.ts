/**
 * The benchmarks of the key-value service: against etcd with three local servers each, and
 * against one Redis server.
 */
import { ABLATIONS, type Ablation, NO_SYNCS } from './key-value/ablation.ts'
import { profilesOf, startCluster } from './key-value/cluster.ts'
import { comparisonTables, type NamedWorkload, programOf } from './key-value/compare-commit.ts'
import { Contender } from './key-value/contender.ts'
import { cpuProfileTable } from './key-value/cpu-profile.ts'
import { ETCD_PACKAGES, etcdLoad, etcdVersion, startEtcd } from './key-value/etcd.ts'
import { httpLoad, respLoad, type Workload } from './key-value/load-generators.ts'
import { manyConnectionsTable } from './key-value/many-connections.ts'
import { redisVersion, startRedis } from './key-value/redis.ts'
import { sizeTables } from './key-value/sizes.ts'
import type { Case, Table } from './measure.ts'

type Clients = Omit<Workload, 'operation'>

const ONE: Clients = { connections: 1, inFlight: 1 }
const SIXTEEN: Clients = { connections: 16, inFlight: 1 }
const SIXTY_FOUR: Clients = { connections: 64, inFlight: 1 }
const MANY: Clients = { connections: 256, inFlight: 1 }
const MANY_ON_ONE: Clients = { connections: 1, inFlight: 256 }

const PROFILED = [SIXTY_FOUR, MANY_ON_ONE].map((clients) => ({ operation: 'put', ...clients }) as const)

/** Returns the tables. With `profiles`, each of our servers writes a CPU profile to that folder when it exits. */
export function tables(profiles?: string): readonly Table[] {
  const version = etcdVersion()
  const ours = new Contender(() => startCluster({ profiles }), respLoad())
  const etcd = version === undefined ? undefined : new Contender(startEtcd, etcdLoad())
  const oursName = (workload: Workload) => `${describeWorkload(workload)}: ours`
  const etcdName = (workload: Workload) => `${describeWorkload(workload)}: etcd ${version}`

  const casesOf = (operation: 'put' | 'get') =>
    casesFor(
      [ONE, SIXTEEN, SIXTY_FOUR, MANY, MANY_ON_ONE].map((clients) => ({ operation, ...clients })),
      { contender: ours, nameOf: oursName },
      { contender: etcd, nameOf: etcdName },
    )
  const endRound = async () => {
    const [leader] = await Promise.all([ours.end(), etcd?.end()])
    if (profiles === undefined || leader === undefined) return
    process.stderr.write(`the leader's profiles are in ${profilesOf(profiles, leader)}\n`)
  }
  const missing = etcd === undefined ? ` Install ${ETCD_PACKAGES} to compare with etcd.` : ''
  return [
    {
      title: 'Puts, three servers',
      note: `Values of 256 bytes, 10,000 keys, each write synced by a majority; clients connect to the leader.${missing}`,
      unit: 'puts/s',
      digits: 0,
      cases: casesOf('put'),
      endRound,
    },
    {
      title: 'Linearizable gets, three servers',
      unit: 'gets/s',
      digits: 0,
      cases: casesOf('get'),
      endRound,
    },
    httpTable(profiles, version),
    manyConnectionsTable(version),
    redisTable(ours),
    ...PROFILED.map((workload) => cpuProfileTable(`Leader CPU profile: ${describeWorkload(workload)}`, workload)),
    ablationTable,
    noSyncsTable,
    ...sizeTables(),
  ]
}

const AGAINST: readonly NamedWorkload[] = [
  ...[ONE, SIXTY_FOUR, MANY_ON_ONE].map((clients) => ({ operation: 'put', ...clients, protocol: 'resp' }) as const),
  { operation: 'get', ...SIXTY_FOUR, protocol: 'resp' } as const,
  { operation: 'put', ...SIXTY_FOUR, protocol: 'http' } as const,
].map((workload) => ({
  ...workload,
  name: `${describeWorkload(workload)}${workload.protocol === 'http' ? ', HTTP' : ''}`,
}))

/** Returns tables that compare the throughput and CPU profile of the current service with those of a commit. */
export function against(root: string, commit: string): readonly Table[] {
  const earlier = programOf(root, commit)
  const programs = new Map([
    ['this version', undefined],
    [earlier.name, earlier],
  ])
  return [
    ...comparisonTables(earlier, AGAINST),
    ...PROFILED.map((workload) =>
      cpuProfileTable(`Leader CPU profile: ${describeWorkload(workload)}`, workload, programs),
    ),
  ]
}

/** One side of a comparison. A peer's contender is `undefined` if the peer is not installed. */
interface Side<T> {
  readonly contender: T
  nameOf(workload: Workload): string
}

/** Returns our case for each workload, followed by the peer's case. */
function casesFor(
  workloads: readonly Workload[],
  ours: Side<Contender>,
  { contender: peer, nameOf }: Side<Contender | undefined>,
): readonly Case[] {
  return workloads.flatMap((workload): readonly Case[] => {
    const shared = { comparedWith: ours.nameOf(workload), hasOwnProcesses: true }
    const own = { ...shared, name: ours.nameOf(workload), measure: () => ours.contender.measure(workload) }
    return peer === undefined
      ? [own]
      : [own, { ...shared, name: nameOf(workload), measure: () => peer.measure(workload) }]
  })
}

/** Compares puts over HTTP with etcd's JSON gateway. */
function httpTable(profiles: string | undefined, version: string | undefined): Table {
  const ours = new Contender(() => startCluster({ profiles, protocol: 'http' }), httpLoad('ours'))
  const etcd = version === undefined ? undefined : new Contender(startEtcd, httpLoad('etcd'))
  const workloads = [ONE, SIXTY_FOUR, MANY].map((clients) => ({ operation: 'put', ...clients }) as const)
  const oursName = (workload: Workload) => `${describeWorkload(workload)}, HTTP: ours`
  const etcdName = (workload: Workload) => `${describeWorkload(workload)}, HTTP: etcd ${version}`
  return {
    title: 'Puts over HTTP, three servers',
    note: 'The same values and keys. etcd is measured through its JSON gateway, which encodes bytes as Base64.',
    unit: 'puts/s',
    digits: 0,
    cases: casesFor(workloads, { contender: ours, nameOf: oursName }, { contender: etcd, nameOf: etcdName }),
    endRound: async () => void (await Promise.all([ours.end(), etcd?.end()])),
  }
}

/** Shows the cost of replication, by comparing three servers with one Redis server that also syncs every write. */
function redisTable(ours: Contender): Table {
  const version = redisVersion()
  const redis = version === undefined ? undefined : new Contender(startRedis, respLoad())
  const workloads = [ONE, SIXTY_FOUR, MANY_ON_ONE].map((clients) => ({ operation: 'put', ...clients }) as const)
  return {
    title: 'Compared with one Redis server',
    note: 'Redis syncs each write (appendfsync always), and has no other server to wait for.',
    unit: 'puts/s',
    digits: 0,
    cases: casesFor(
      workloads,
      { contender: ours, nameOf: (workload) => `${describeWorkload(workload)}: three of ours` },
      { contender: redis, nameOf: (workload) => `${describeWorkload(workload)}: redis ${version}` },
    ),
    endRound: async () => void (await Promise.all([ours.end(), redis?.end()])),
  }
}

/** Shows what each optimization gains. */
const ablationTable: Table = {
  title: 'One optimization turned off',
  note: 'Each row turns off one optimization. Compare it with the baseline row above it.',
  unit: 'per second',
  digits: 0,
  cases: ablationCases(ABLATIONS),
}

/** Shows the most that a faster disk could gain. */
const noSyncsTable: Table = {
  title: 'Puts without syncs',
  unit: 'puts/s',
  digits: 0,
  cases: ablationCases(
    [ONE, SIXTY_FOUR].map((clients) => ({
      instead: 'no syncs',
      workload: { operation: 'put', ...clients },
      changes: NO_SYNCS,
    })),
  ),
}

/**
 * Returns a case for each ablation, after a baseline for its workload. Each case stops its servers, because idle ones
 * would slow the other cases.
 */
function ablationCases(ablations: readonly Ablation[]): readonly Case[] {
  return ablations.flatMap((ablation, place): readonly Case[] => {
    const load = describeWorkload(ablation.workload)
    const baseline = `${load}: baseline`
    const caseOf = (name: string, without?: Ablation): Case => ({
      name,
      comparedWith: baseline,
      hasOwnProcesses: true,
      async measure() {
        const contender = new Contender(() => startCluster(without && { without }), respLoad())
        try {
          return await contender.measure(ablation.workload)
        } finally {
          await contender.end()
        }
      },
    })
    const isFirst = ablations.findIndex(({ workload }) => describeWorkload(workload) === load) === place
    return [...(isFirst ? [caseOf(baseline)] : []), caseOf(`${load}: ${ablation.instead}`, ablation)]
  })
}

function describeWorkload({ operation, connections, inFlight }: Workload): string {
  const words = connections === 1 ? '1 connection' : `${connections} connections`
  return `${operation}, ${inFlight === 1 ? words : `${inFlight} in flight on ${words}`}`
}
