/** Chapter 11's benchmark: what a transaction across two shards costs, compared with one conditional write. */

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Client } from '#client/api'
import { connect } from '#client/connection/connect.node'
import { transactions } from '#client/transactions/transactions.node'
import { formatAddress } from '#networking/transport'
import { transfer } from '#transactions/simulated/bank'
import { NodeSet } from '../service/shards/node-set.ts'
import type { Case, Table } from './measure.ts'
import { checkOut } from './minikv-checks.ts'

const CLIENTS = 4
const TURNS = 30
const RUN: Timing = { warmUpMs: 1_500, durationMs: 3_000 }
const TURN: Timing = { warmUpMs: 200, durationMs: 500 }

interface Timing {
  readonly warmUpMs: number
  readonly durationMs: number
}

/** Returns one client's operation. Clients with the same `id` use the same keys. */
type Workload = (client: Client, id: number) => () => Promise<unknown>

const readAndWrite: Workload = (client, id) => async () => {
  for (;;) {
    const entry = await client.get(`{a}${id}`)
    const written = await client.set(`{a}${id}`, 'value', { ifRevision: entry?.revision ?? 0 })
    if (written !== undefined) return
  }
}

const WORKLOADS: Readonly<Record<string, Workload>> = {
  'read and conditional write': readAndWrite,
  'transaction on two shards': (client, id) => {
    const bank = transactions(client, { attemptsMax: 1_000 })
    return () => bank.run((each) => transfer(each, `{a}${id}`, `{b}${id}`, 1)) // slots 15495 and 3300
  },
}

export function tables(): readonly Table[] {
  return [false, true].map((isContended) => ({
    title: `Updates per second, ${isContended ? 'all clients on the same keys' : 'each client on its own keys'}`,
    note: `${CLIENTS} clients, and three nodes with eight shards, all on one machine. Retries are not counted.`,
    unit: 'updates/s',
    digits: 0,
    cases: Object.entries(WORKLOADS).map(([name, workload]) => ({
      name,
      measure: () => measure(workload, isContended),
    })),
  }))
}

/** Compares `quorum/client` with a commit's. The clients take short turns on one cluster of the current version. */
export function against(root: string, commit: string): readonly Table[] {
  const earlier = pathToFileURL(join(checkOut(root, commit), 'chapters/client.ts')).href
  let cluster: NodeSet | undefined
  const caseOf = (name: string, load: () => Promise<{ connect: typeof connect }>): Case => ({
    name,
    hasOwnProcesses: true,
    async measure() {
      cluster ??= await startCluster()
      return rateOf(await (await load()).connect(optionsFor(cluster)), readAndWrite, false, TURN)
    },
  })
  const verdict = { ours: 'this client', again: 'this client, second run', baseline: `the client of ${commit}` }
  const table: Table = {
    title: 'Reads and conditional writes through quorum/client',
    unit: 'updates/s',
    digits: 0,
    turns: TURNS,
    verdict,
    cases: [
      ...[verdict.ours, verdict.again].map((name) => caseOf(name, async () => ({ connect }))),
      caseOf(verdict.baseline, () => import(earlier)),
    ],
    async endRound() {
      await cluster?.stop()
      cluster = undefined
    },
  }
  return [table]
}

async function measure(workload: Workload, isContended: boolean): Promise<number> {
  const cluster = await startCluster()
  try {
    return await rateOf(await connect(optionsFor(cluster)), workload, isContended, RUN)
  } finally {
    await cluster.stop()
  }
}

async function startCluster(): Promise<NodeSet> {
  const cluster = await NodeSet.start({ nodeCount: 3, shards: 8, copies: 3 })
  try {
    await cluster.untilReady()
    return cluster
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

function optionsFor({ members }: NodeSet): { readonly nodes: readonly string[] } {
  return { nodes: members.map(({ forHttp }) => formatAddress(forHttp)) }
}

/** Returns the operations per second, and closes the client. */
async function rateOf(client: Client, workload: Workload, isContended: boolean, timing: Timing): Promise<number> {
  const operations = Array.from({ length: CLIENTS }, (_, id) => workload(client, isContended ? 0 : id))
  const startMs = performance.now() + timing.warmUpMs
  let completed = 0
  const repeat = async (operation: () => Promise<unknown>) => {
    for (await operation(); performance.now() < startMs + timing.durationMs; await operation())
      if (performance.now() >= startMs) completed += 1
  }
  await Promise.all(operations.map(repeat)).finally(() => client.close())
  return (1_000 * completed) / timing.durationMs
}
