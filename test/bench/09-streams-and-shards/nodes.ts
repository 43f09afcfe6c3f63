/** Runs three local nodes with their logs on disk, and reports their CPU time and memory. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { V8_FLAGS } from '#operations/local-cluster/node-argv.node'
import type { ProgramExit } from '#operations/local-cluster/supervisor'
import { startProcess } from '#operations/local-cluster/supervisor-process.node'
import { freeAddresses } from '../../harness/ephemeral-ports.ts'
import { flagsOf, folderOnDisk } from '../key-value/child-processes.ts'
import { leaderAmong } from '../key-value/leader.ts'
import { type Change, programIn } from '../key-value/program.ts'
import type { Skipped } from '../measure.ts'

const IDS = ['a', 'b', 'c']

/** The length of a clock tick in Linux's `/proc`, regardless of the processor. */
const TICK_MICROS = 10_000

export interface Nodes {
  /** The addresses for Redis clients. */
  readonly addresses: readonly string[]
  /** The leader's address, if there is one shard. */
  readonly leader: string
  /** The CA certificate, if the nodes use TLS. */
  readonly ca: string | undefined
  /** Returns the total CPU time of all nodes in microseconds. Only Linux is supported. */
  cpuMicros(): number | Skipped
  /** Returns the mean resident memory of a node in MB. Only Linux is supported. */
  residentMegabytes(): number | Skipped
  end(): Promise<void>
}

/** Issues each node a certificate in `folder/ID`, and returns the CA certificate. */
type Sign = (folder: string, ids: readonly string[]) => Promise<string>

/** Starts the nodes with the V8 flags of `npm run kv`. With `sign`, they use TLS. `changes` edits their program. */
export async function startNodes(shards = 1, sign?: Sign, changes?: readonly Change[]): Promise<Nodes> {
  const folder = folderOnDisk()
  const file = programIn(folder, changes)
  const ports = await freeAddresses(2 * IDS.length)
  const addresses = ports.slice(IDS.length)
  const members = IDS.map((id, place) => `${id}=${ports[place]}`).join(',')
  const ca = await sign?.(join(folder, 'tls'), IDS)
  const nodes = addresses.map((listen, place) => {
    const id = `${IDS[place]}`
    const flags = flagsOf({
      id,
      data: join(folder, id),
      cluster: 'bench',
      members,
      listen,
      shards,
      ...(ca && { tls: join(folder, 'tls', id) }),
    })
    const { promise: ended, resolve: onEnd } = Promise.withResolvers<ProgramExit>()
    const running = startProcess({ args: [...V8_FLAGS, file, ...flags], onMessage: () => {}, onEnd })
    return { running, ended }
  })
  const end = async () => {
    for (const { running } of nodes) running.kill()
    await Promise.all(nodes.map(({ ended }) => ended))
    rmSync(folder, { recursive: true })
  }
  try {
    const leader = await leaderAmong(addresses, undefined, ca)
    const pids = nodes.map(({ running }) => running.pid ?? 0)
    return {
      addresses,
      leader,
      ca,
      cpuMicros: () => cpuMicrosOf(pids),
      residentMegabytes: () => meanResidentMegabytes(pids),
      end,
    }
  } catch (error) {
    await end()
    throw error
  }
}

function meanResidentMegabytes(pids: readonly number[]): number | Skipped {
  if (process.platform !== 'linux') return { skipped: 'reading the memory of a process needs Linux' }
  const kibibytesOf = (pid: number) =>
    Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1])
  return (pids.reduce((sum, pid) => sum + kibibytesOf(pid), 0) * 1_024) / 1e6 / pids.length
}

function cpuMicrosOf(pids: readonly number[]): number | Skipped {
  if (process.platform !== 'linux') return { skipped: 'reading the CPU time of a process needs Linux' }
  return pids.reduce((sum, pid) => {
    // After the program's name in parentheses, user time is the 12th field and system time the 13th.
    const fields = readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').at(-1)?.split(' ') ?? []
    return sum + TICK_MICROS * (Number(fields[11]) + Number(fields[12]))
  }, 0)
}
