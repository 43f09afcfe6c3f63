/** The faults that the torture test injects into a node, and how each is undone. */
import { appendFileSync, existsSync, readdirSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '#message-passing/random'
import { FULL_MS } from '#operations/dashboard/fault-injection/fault-injector.node'
import { readRecords } from '#serialization/record'

/** The node that a fault affects. */
export interface Target {
  readonly id: string
  readonly directory: string
  readonly pid: number
  readonly address: string
  /** The other nodes. */
  readonly others: readonly { readonly id: string; readonly address: string }[]
}

/** A fault. Without `end`, the node recovers by itself or is restarted by its supervisor. */
export interface Fault {
  readonly name: string
  begin(node: Target, random: Random): unknown
  end?(node: Target): unknown
  /** Whether the fault cannot be injected again. */
  isOver?(): boolean
}

export const FAULTS: readonly Fault[] = [
  { name: 'killed', begin: ({ pid }) => process.kill(pid, 'SIGKILL') },
  { name: 'killed while writing', begin: tearLog },
  { name: 'restarted', begin: ({ pid }) => process.kill(pid, 'SIGTERM') },
  {
    name: 'paused',
    begin: ({ pid }) => process.kill(pid, 'SIGSTOP'),
    end: ({ pid }) => process.kill(pid, 'SIGCONT'),
  },
  {
    name: 'full partition',
    begin: (node) => inject(node, { act: 'cut' }),
    end: (node) => inject(node, { act: 'join' }),
  },
  {
    name: 'partial partition',
    begin: (node) => injectLink(node, 'cut'),
    end: (node) => injectLink(node, 'join'),
  },
  {
    name: 'disk full',
    begin: (node, random) => inject(node, { act: 'fill', room: random.integer(0, ROOM_MAX) }),
    end: () => sleep(FULL_MS), // the node may exit at any time until space is available again
  },
]

/** Returns the faults whose name contains `part`, and throws if there are none. */
export function selectFaults(all: readonly Fault[], part: string): readonly Fault[] {
  const selected = all.filter(({ name }) => name.includes(part))
  if (selected.length > 0) return selected
  throw new Error(
    `--only must be part of a fault name, got "${part}"; the faults are: ${all.map(({ name }) => name).join(', ')}`,
  )
}

/** The most space that a filled disk has left. It is sometimes enough for the log, but not for a snapshot. */
const ROOM_MAX = 2_000_000

/** Kills a node, and leaves a torn record at the end of its log, as a crash can. With shards, it tears every log. */
function tearLog({ pid, directory }: Target): void {
  process.kill(pid, 'SIGKILL')
  tearLogIn(directory)
  const shards = join(directory, 'shards')
  if (existsSync(shards)) for (const shard of readdirSync(shards)) tearLogIn(join(shards, shard))
}

function tearLogIn(directory: string): void {
  const indexOf = (name: string) => Number(name.slice('log-'.length))
  const logs = readdirSync(directory).filter((name) => /^log(-\d+)?$/.test(name))
  const complete = logs.filter((name) => name === 'log' || readdirSync(join(directory, name)).includes('complete'))
  const log = complete.sort((one, other) => indexOf(one) - indexOf(other)).at(-1)
  if (log === undefined) return
  const segments = readdirSync(join(directory, log)).filter((name) => name.endsWith('.wal'))
  const latest = segments.sort().at(-1)
  if (latest === undefined) return
  const file = join(directory, log, latest)
  const bytes = readFileSync(file)
  const { end } = readRecords(bytes)
  const rest = bytes.subarray(end.offset)
  if (rest.some((byte) => byte !== 0)) return // the kill tore a record already, or the node must detect this damage
  truncateSync(file, end.offset)
  appendFileSync(file, Uint8Array.of(40, 0, 0, 0, 7))
}

/** Cuts or repairs the link between the node and one other node. Both still reach the third. */
async function injectLink(node: Target, act: 'cut' | 'join'): Promise<void> {
  const [other] = node.others
  if (other === undefined) return
  await Promise.all([inject(node, { act, from: other.id }), inject(other, { act, from: node.id })])
}

/** A fault injection request, as the dashboard sends it. */
interface FaultRequest {
  readonly act: 'cut' | 'join' | 'fill'
  readonly from?: string
  readonly room?: number
}

/** Injects a fault through the endpoint that `--playground` enables. */
async function inject({ id, address }: Pick<Target, 'id' | 'address'>, request: FaultRequest): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const body = JSON.stringify({ node: id, ...request })
  const { status } = await fetch(`${address}/playground`, { method: 'POST', headers, body })
  if (status !== 204) throw new Error(`${id} returned status ${status} for the action ${request.act}`)
}
