/** Compares three nodes of our minikv with three of etcd, and times the checks of each stage and the playground. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { pollRole } from '../../chapters/commands/minikv/role.ts'
import { CHECKPOINTS, STEPS } from '../../chapters/commands/minikv/steps.ts'
import { flagsOf, folderOnDisk, freeAddresses, keep } from './key-value/child-processes.ts'
import type { Cluster } from './key-value/cluster.ts'
import { Contender } from './key-value/contender.ts'
import { ETCD_PACKAGES, etcdLoad, etcdVersion, startEtcd } from './key-value/etcd.ts'
import { type LoadGenerator, respLoad } from './key-value/load-generators.ts'
import type { Case, Table } from './measure.ts'
import { checkOut, secondsAfterSave, secondsToCheck } from './minikv-checks.ts'
import { playgroundTable } from './minikv-playground.ts'

const root = join(import.meta.dirname, '../..')
const run = promisify(execFile)

const IDS = ['a', 'b', 'c']
const WORKLOAD = { operation: 'put', connections: 64, inFlight: 1 } as const
/** A fill writes each of 10,000 keys once. */
const FILLS = 10
const LEADER_MS_MAX = 20_000
/** The last step of each stage. */
const LAST_STEPS = [...new Map(STEPS.map(({ stage, id }) => [stage, id])).values()]

interface System {
  readonly name: string
  start(): Promise<Cluster>
  readonly load: LoadGenerator
}

/** Returns the tables. etcd is left out if it is not installed. */
export function tables(): readonly Table[] {
  const version = etcdVersion()
  const systems: System[] = [{ name: 'minikv', start: startMinikv, load: respLoad(findLeader) }]
  if (version !== undefined) systems.push({ name: `etcd ${version}`, start: startEtcd, load: etcdLoad() })
  const missing = version === undefined ? ` Install ${ETCD_PACKAGES} to compare with etcd.` : ''
  const casesOf = (measure: (system: System) => ReturnType<Case['measure']>): readonly Case[] =>
    systems.map((system) => ({ name: system.name, hasOwnProcesses: true, measure: () => measure(system) }))
  return [
    {
      title: 'Writes on 64 connections',
      note: `Values of 256 bytes, 10,000 keys, each write synced by a majority; clients connect to the leader.${missing}`,
      unit: 'writes/s',
      digits: 0,
      cases: casesOf(measureWrites),
    },
    {
      title: 'Memory after 100,000 writes',
      note: 'The resident memory (RSS) of the largest of the three nodes. For minikv, it includes the TypeScript loader.',
      unit: 'MB',
      digits: 0,
      cases: casesOf(measureMemory),
    },
    {
      title: 'Time from a save to a result',
      note: "In npm run minikv, until the checkpoint's own checks have passed, on our code for that checkpoint.",
      unit: 's',
      digits: 1,
      cases: CHECKPOINTS.map((checkpoint) => ({
        name: `checkpoint ${checkpoint.id}`,
        hasOwnProcesses: true,
        measure: () => secondsAfterSave(root, checkpoint),
      })),
    },
    {
      title: 'Time to a verdict',
      note: 'The whole command, for the last step of each stage and all earlier steps, on our program.',
      unit: 's',
      digits: 1,
      cases: LAST_STEPS.map((step) => ({
        name: `step ${step}`,
        hasOwnProcesses: true,
        measure: () => secondsToCheck(root, step),
      })),
    },
    playgroundTable(root),
  ]
}

/** Returns a table that compares the time to a verdict with that of a commit. */
export function against(book: string, commit: string): readonly Table[] {
  const versions = Object.entries({ [commit]: checkOut(book, commit), 'this version': book })
  const cases = LAST_STEPS.flatMap((step) =>
    versions.map(([version, folder]) => ({
      name: `step ${step}, ${version}`,
      comparedWith: `step ${step}, ${commit}`,
      hasOwnProcesses: true,
      measure: () => secondsToCheck(folder, step),
    })),
  )
  const note = 'The whole command. Each version runs its own checks on its own finished program.'
  return [{ title: 'Time to a verdict', note, unit: 's', digits: 1, cases }]
}

async function measureWrites({ start, load }: System): ReturnType<Case['measure']> {
  const contender = new Contender(start, load)
  try {
    return await contender.measure(WORKLOAD)
  } finally {
    await contender.end()
  }
}

async function measureMemory({ start, load }: System): Promise<number> {
  const cluster = await start()
  try {
    for (let fills = 0; fills < FILLS; fills++) await load.fill(cluster.servers)
    const { stdout } = await run('ps', ['-ww', '-eo', 'rss=,args='])
    const isNode = (line: string) => cluster.servers.some((server) => line.includes(`${portOf(server)} --`))
    const kibibytes = stdout.split('\n').flatMap((line) => (isNode(line) ? [Number.parseInt(line, 10)] : []))
    return (Math.max(...kibibytes) * 1024) / 1e6
  } finally {
    await cluster.end()
  }
}

async function startMinikv(): Promise<Cluster> {
  const addresses = await freeAddresses(2 * IDS.length)
  const servers = addresses.slice(IDS.length)
  const peers = IDS.map((id, index) => `${id}=${addresses[index]}`).join(',')
  const program = [process.execPath, '--import', 'tsx', join(root, 'solutions/minikv/main.ts')]
  const nodes = IDS.map((id, index) => {
    const dir = folderOnDisk()
    return keep(dir, [...program, ...flagsOf({ port: portOf(servers[index] ?? ''), dir, id, peers })])
  })
  return { servers, end: async () => void (await Promise.all(nodes.map((node) => node.end()))) }
}

async function findLeader(servers: readonly string[]): Promise<string> {
  const stops: (() => void)[] = []
  try {
    return await new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`none of ${servers.join(', ')} is the leader`)), LEADER_MS_MAX)
      stops.push(() => clearTimeout(timer))
      for (const server of servers)
        stops.push(pollRole(portOf(server), ({ role }) => role === 'leader' && resolve(server)))
    })
  } finally {
    for (const stop of stops) stop()
  }
}

function portOf(address: string): number {
  return Number(address.split(':')[1])
}
