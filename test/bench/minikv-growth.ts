/** Measures how our minikv behaves as its history and its data grow. Values have 256 bytes. */
import { readdirSync, type Stats, statSync } from 'node:fs'
import { join } from 'node:path'
import { etcdServers } from '../../chapters/commands/minikv/bench/etcd-servers.ts'
import { KEYS, keyOf, type Servers, VALUE, withClients } from '../../chapters/commands/minikv/bench/load.ts'
import { largestMemoryMb } from '../../chapters/commands/minikv/bench/memory.ts'
import { minikvServers } from '../../chapters/commands/minikv/bench/minikv-servers.ts'
import { Connection, request, textOf } from '../../chapters/commands/minikv/cluster/connection.ts'
import { PATIENCE_MS, retry } from '../../chapters/commands/minikv/cluster/membership.ts'
import { ProcessGroup } from '../../chapters/commands/minikv/cluster/process-group.ts'
import {
  type Program,
  TemporaryCluster,
  type TemporaryNode,
} from '../../chapters/commands/minikv/cluster/temporary-cluster.ts'
import { OURS } from '../../chapters/commands/minikv/folder.ts'
import { median } from './measure.ts'

/** Our finished program, as `npm run minikv cluster ours` starts it. */
export const OUR_PROGRAM: Program = {
  args: ['--import', 'tsx', `${OURS}/main.ts`],
  cwd: join(import.meta.dirname, '../..'),
}

const RESTARTS = 5
const SAMPLE_MS = 50
const BYTES_PER_KEY = keyOf(0).length + VALUE.length
const KEYS_PER_BATCH = 2_000
const SNAPSHOT_WAIT_MS_MAX = 90_000

/** The state of a cluster after some writes to 10,000 keys. */
export interface Footprint {
  /** The resident memory of the largest node. */
  readonly memoryMb: number
  /** The largest size that any node's directory had during the writes. */
  readonly directoryMb: number
  /** The median time from a follower's start, after kill -9, to its reply to a `GET`. */
  readonly restartMs: number
}

/** What clients notice while the nodes take snapshots. */
export interface Disturbance {
  /** The longest time in which no write was acknowledged. */
  readonly pauseMs: number
  /** The number of terms that began. */
  readonly elections: number
}

export function footprintAfter(writes: number): Promise<Footprint> {
  return ProcessGroup.run(async (group) => {
    const cluster = await TemporaryCluster.start(group, OUR_PROGRAM)
    const servers = minikvServers(cluster)
    let bytes = 0
    const sizeOf = (node: TemporaryNode) => filesOf(node).reduce((sum, { size }) => sum + size, 0)
    const sample = () => {
      bytes = Math.max(bytes, ...cluster.nodes.map(sizeOf))
    }
    await whileSampling(sample, () => write(servers, KEYS, (sent) => sent < writes))
    const memoryMb = await largestMemoryMb(servers.pids())
    const restartsMs: number[] = []
    while (restartsMs.length < RESTARTS) restartsMs.push(await restartFollower(cluster, group.signal))
    return { memoryMb, directoryMb: bytes / 1e6, restartMs: median(restartsMs) }
  })
}

export function etcdMemoryAfter(writes: number): Promise<number> {
  return ProcessGroup.run(async (group) => {
    const servers = await etcdServers(group)
    await write(servers, KEYS, (sent) => sent < writes)
    return largestMemoryMb(servers.pids())
  })
}

/**
 * Overwrites the keys of a store of this size, with the default `--log-bytes`, for one snapshot of the leader. In a
 * fixed time, a small store would take more snapshots than a large one, and have more chances of a long pause.
 */
export function disturbanceWith(dataMb: number): Promise<Disturbance> {
  return ProcessGroup.run(async (group) => {
    const keys = Math.ceil((dataMb * 1e6) / BYTES_PER_KEY)
    // With the default, the fill would write the growing snapshot dozens of times.
    const cluster = await TemporaryCluster.start(group, OUR_PROGRAM, Math.ceil((dataMb * 1e6) / 2))
    await fill(cluster, keys, group.signal)
    cluster.logBytes = undefined
    await Promise.all(cluster.nodes.map((node) => node.server?.kill()))
    for (const node of cluster.nodes) cluster.launch(node)
    for (const node of cluster.nodes) await untilReadable(node, group.signal)

    const { id, term } = await cluster.leader()
    const watched = cluster.nodes.filter((node) => node.id === id)
    const startMs = Date.now() // a snapshot that began before the load doesn't count
    let hasSnapshot = false
    const sample = () => {
      const [largest] = watched.flatMap(filesOf).sort((one, other) => other.size - one.size)
      hasSnapshot ||= largest !== undefined && largest.birthtimeMs > startMs
    }
    const goesOn = () => !hasSnapshot && Date.now() - startMs < SNAPSHOT_WAIT_MS_MAX
    const pauseMs = await whileSampling(sample, () => write(minikvServers(cluster), keys, goesOn))
    if (!hasSnapshot) throw new Error(`no snapshot was finished within ${SNAPSHOT_WAIT_MS_MAX / 1_000} s`)
    return { pauseMs, elections: (await cluster.leader()).term - term }
  })
}

/** Writes the keys in turn on 64 connections, and retries a refused write. Returns the longest pause. */
async function write(servers: Servers, keys: number, goesOn: (sent: number) => boolean): Promise<number> {
  let [sent, pauseMs] = [0, 0]
  let acknowledgedMs: number | undefined
  await withClients(servers, async (client) => {
    acknowledgedMs ??= performance.now()
    while (goesOn(sent)) {
      const key = keyOf(sent++ % keys)
      while (!(await client.put(key)))
        if (performance.now() - acknowledgedMs > PATIENCE_MS) throw new Error('the servers refuse every write')
      pauseMs = Math.max(pauseMs, performance.now() - acknowledgedMs)
      acknowledgedMs = performance.now()
    }
  })
  return pauseMs
}

async function fill(cluster: TemporaryCluster, keys: number, signal: AbortSignal): Promise<void> {
  const connection = await Connection.open((await cluster.leader()).port)
  for (let first = 0; first < keys; first += KEYS_PER_BATCH) {
    const length = Math.min(KEYS_PER_BATCH, keys - first)
    const commands = Array.from({ length }, (_, index) => ['SET', keyOf(first + index), VALUE])
    const send = async () => (await connection.pipeline(commands)).every((reply) => textOf(reply) === 'OK') || undefined
    if (!(await retry(signal, send))) throw new Error(`the cluster stopped accepting writes after ${first} keys`)
  }
  connection.close()
}

async function restartFollower(cluster: TemporaryCluster, signal: AbortSignal): Promise<number> {
  const { id } = await cluster.leader()
  const node = cluster.nodes.find((each) => each.id !== id) as TemporaryNode // there are three nodes
  await node.server?.kill()
  const startMs = performance.now()
  cluster.launch(node)
  await untilReadable(node, signal)
  return performance.now() - startMs
}

async function untilReadable({ id, port }: TemporaryNode, signal: AbortSignal): Promise<void> {
  const read = async () => (await request(port, ['GET', keyOf(0)])) === VALUE || undefined
  if (!(await retry(signal, read, 10))) throw new Error(`${id} did not return a value after its restart`)
}

function filesOf({ directory }: TemporaryNode): readonly Stats[] {
  return readdirSync(directory).flatMap((name) => statSync(join(directory, name), { throwIfNoEntry: false }) ?? [])
}

async function whileSampling<T>(sample: () => void, work: () => Promise<T>): Promise<T> {
  sample()
  const timer = setInterval(sample, SAMPLE_MS).unref()
  const result = await work().finally(() => clearInterval(timer))
  sample()
  return result
}
