/**
 * `npm run torture -- --minutes 5` injects faults into a cluster of real processes under load, and checks every
 * client's responses. `faults.ts` lists the faults, which affect one node at a time. At the end, all nodes must have
 * the same data.
 *
 * With `--shards 8`, the cluster has five nodes, and more nodes join and leave so that shards move.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '#message-passing/random'
import { NODE_NAMES } from '#operations/local-cluster/options'
import { parseSharding } from '#streams-and-shards/sharding/settings'
import { readCommand, runMain } from '../../chapters/commands/command-line.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { machine, programHash } from '../bench/versions.ts'
import { ClusterCommand, freePort } from '../service/cluster-command.ts'
import { operationsAt } from './admin-operations.ts'
import { FAULTS, type Fault, selectFaults, type Target } from './faults.ts'
import { Histories } from './histories.ts'
import { Keys } from './keys.ts'
import { type Endpoints, Load } from './load.ts'
import { type ChaosResult, type FaultTally, reportOf } from './report.ts'
import { connectCluster, connectNode } from './resp-clients.ts'
import { ShardedWorkload } from './sharded.ts'
import { StreamWorkload } from './stream-workload.ts'
import { WatchWorkload } from './watch-workload.ts'

/** The files to which `--save` writes the results that the pages show, without and with shards. */
const RESULTS = join(import.meta.dirname, 'results.json')
const SHARDED_RESULTS = join(import.meta.dirname, 'sharded-results.json')

/** The number of nodes. A sharded cluster has more nodes than replicas per key. */
const NODE_COUNT = 3
const SHARDED_NODE_COUNT = 5

/** How long all nodes run undisturbed between two faults. */
const CALM_MS = 1_000
/** The timeout of one readiness probe, after which the probe is retried. */
const READY_MS = 2_000
/** A node that is not ready after this long is stuck, which is a bug in the service. */
const RECOVERY_MS_MAX = 60_000
const FAULT_MS_MAX = 3_000

/** Keeps snapshots frequent: a node takes one when its log reaches this size, and at least the size of its store. */
const LOG_BYTES = 1_000_000

interface FaultContext {
  readonly faults: readonly Fault[]
  readonly random: Random
  readonly load: Load
  readonly histories: Histories
}

/** Injects faults into one node at a time until `untilMs`. */
async function injectFaults(
  { http }: Endpoints,
  data: string,
  untilMs: number,
  { faults, random, load, histories }: FaultContext,
): Promise<readonly FaultTally[]> {
  const tallies = faults.map((fault) => ({ fault, count: 0, downtimeMs: 0 }))
  while (performance.now() < untilMs) {
    const possible = tallies.filter(({ fault }) => !fault.isOver?.())
    const tally = possible[random.integer(0, possible.length)] as (typeof tallies)[number] // the index is in range
    const { fault } = tally
    const node = await targetAt(random.integer(0, http.length), http, data)
    load.takeDowntimeMs()
    await fault.begin(node, random)
    await sleep(FAULT_MS_MAX * random.uniform())
    await fault.end?.(node)
    await allReady(http, fault.name)
    tally.count += 1
    tally.downtimeMs = Math.max(tally.downtimeMs, load.takeDowntimeMs())
    await histories.checkFinished()
  }
  return tallies.map(({ fault: { name }, count, downtimeMs }) => ({ name, count, downtimeMs }))
}

/** Fetches from a running node. Retries once, because the first connection may date from before the node was killed. */
function fetchWithRetry(url: string): Promise<Response> {
  return fetch(url).catch(() => fetch(url))
}

async function targetAt(index: number, http: readonly string[], data: string): Promise<Target> {
  const address = http[index] ?? ''
  const { id, pid }: { readonly id: string; readonly pid: number } = await (
    await fetchWithRetry(`${address}/cluster`)
  ).json()
  const all = http.map((each, at) => ({ id: NODE_NAMES[at] ?? '', address: each }))
  const others = all.filter((other) => other.id !== id)
  return { id, pid, address, others, directory: join(data, id) }
}

/** Resolves when every node serves clients again, and has had time to catch up. */
async function allReady(http: readonly string[], after: string): Promise<void> {
  const deadlineMs = performance.now() + RECOVERY_MS_MAX
  for (const node of http) {
    for (let isReady = false; !isReady; await sleep(100)) {
      if (performance.now() > deadlineMs)
        throw new Error(`${node} is still not ready a minute after the fault: ${after}`)
      isReady = await fetch(`${node}/ready`, { signal: AbortSignal.timeout(READY_MS) }).then(
        ({ ok }) => ok,
        () => false,
      )
    }
  }
  await sleep(CALM_MS)
}

/** Returns each node's whole state as text, and its key names. Call it once all nodes have applied the same entries. */
async function finalStates({ http }: Endpoints) {
  return Promise.all(
    http.map(async (node) => {
      const pages: string[] = []
      const names: string[] = []
      for (let next: string | undefined = '/keys?limit=1000'; next !== undefined;) {
        const page: { readonly keys: readonly { readonly key: string }[]; readonly next?: string } = await (
          await fetchWithRetry(`${node}${next}`)
        ).json()
        pages.push(JSON.stringify(page.keys))
        names.push(...page.keys.map(({ key }) => key))
        next = page.next
      }
      return { state: pages.join(), names }
    }),
  )
}

/** The command-line options. */
interface TortureOptions {
  readonly minutes: number
  readonly clients: number
  readonly seed: number
  readonly history: string | undefined
  readonly only: string
  readonly shards: number
}

async function torture(options: TortureOptions): Promise<ChaosResult> {
  const { minutes, clients, seed, shards } = options
  const members = NODE_NAMES.slice(0, shards === 1 ? NODE_COUNT : SHARDED_NODE_COUNT)
  const port = await freePort(NODE_NAMES.length)
  const faults = selectFaults([...FAULTS, ...operationsAt(port, shards)], options.only)
  const directory = mkdtempSync(join(tmpdir(), 'quorum-torture-'))
  const data = join(directory, 'data')
  const shardFlags = shards === 1 ? [] : [`--nodes=${members.length}`, `--shards=${shards}`]
  const cluster = new ClusterCommand(data, port, ['--playground', `--log-bytes=${LOG_BYTES}`, ...shardFlags])
  const keys = new Keys(shards)
  const histories = new Histories(options.history)
  const load = new Load(histories, keys)
  const watching = keys.prefixesFor(shards).map((prefix) => ({ prefix, watch: new WatchWorkload() }))
  try {
    await cluster.says('Ctrl-C')
    const endpoints = {
      http: members.map((_, index) => `http://127.0.0.1:${port + 2_000 + index}`),
      resp: members.map((_, index) => port + index),
    }
    void cluster.readOn()
    const host = { port, directory: data, members, shards }
    const sharded =
      shards === 1 ? undefined : new ShardedWorkload(host, endpoints, keys, new Random(seed).fork('newcomers'))
    for (const { prefix, watch } of watching) watch.start(endpoints.http, prefix, shards === 1 ? members.length : 2)
    load.start(endpoints, clients, seed)
    const streaming = new StreamWorkload(keys.streams, (index) =>
      shards === 1 ? connectNode(endpoints.resp[index] ?? 0) : connectCluster(endpoints.resp),
    )
    const program = programHash(root)
    const context = { faults, random: new Random(seed), load, histories }
    const tallies = await injectFaults(endpoints, data, performance.now() + 60_000 * minutes, context)
    await sharded?.settle()
    await load.stop()
    await streaming.stop()
    await Promise.all(watching.map(({ watch }) => watch.stop()))
    await histories.checkFinished(true)
    const [first, ...others] = await finalStates(endpoints)
    const { checked, unknownOutcomes, violations, explanations } = histories
    return {
      ...{ machine: machine(), program, minutes },
      watched: mergeWatches(watching.map(({ watch }) => watch)),
      ...{ checked, unknownOutcomes, violations, explanations },
      replicasMatch: others.every(({ state }) => state === first?.state),
      ...{ faults: tallies, completed: load.completed, large: load.large },
      streamed: { events: streaming.confirmed, violations: streaming.violations },
      ...(sharded && { sharding: await sharded.check(first?.names ?? []) }),
    }
  } catch (error) {
    console.error(cluster.said.slice(-30).join('\n'), error)
    throw error
  } finally {
    await cluster.kill()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Combines the results of the watch workloads, one per shard. */
function mergeWatches(all: readonly WatchWorkload[]) {
  return {
    received: all.reduce((sum, { received }) => sum + received, 0),
    violation: all.find(({ violation }) => violation !== undefined)?.violation,
  }
}

async function main(): Promise<number> {
  const { values } = readCommand(process.argv.slice(2), {
    name: 'npm run torture',
    options: {
      minutes: { type: 'string', default: '1' },
      clients: { type: 'string', default: '8' },
      seed: { type: 'string', default: '1' },
      shards: { type: 'string', default: '1' },
      history: { type: 'string' },
      only: { type: 'string', default: '' },
      save: { type: 'boolean', default: false },
    },
    positionals: [0, 'no arguments'],
  })
  const { shards = 1 } = parseSharding({ shards: values.shards })
  const [minutes, clients, seed] = [Number(values.minutes), Number(values.clients), Number(values.seed)]
  const result = await torture({ minutes, clients, seed, history: values.history, only: values.only, shards })
  console.log(reportOf(result))
  const file = shards === 1 ? RESULTS : SHARDED_RESULTS
  if (values.save) writeFileSync(file, `${JSON.stringify(result, null, 2)}\n`)
  const isLost = [result.sharding, result.streamed].some((part) => part !== undefined && part.violations.length > 0)
  return result.replicasMatch && result.violations === 0 && result.watched?.violation === undefined && !isLost ? 0 : 1
}

runMain(main)
