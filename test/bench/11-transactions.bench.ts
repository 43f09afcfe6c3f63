/** Chapter 11's benchmark: what a transaction across two shards costs, compared with one conditional write. */

import type { Client } from '#client/api'
import { connect } from '#client/connection/connect.node'
import { transactions } from '#client/transactions/transactions.node'
import { formatAddress } from '#networking/transport'
import { transfer } from '#transactions/simulated/bank'
import { NodeSet } from '../service/shards/node-set.ts'
import type { Table } from './measure.ts'

const CLIENTS = 4
const WARM_UP_MS = 1_500
const DURATION_MS = 3_000

/** Returns one client's operation. Clients with the same `id` use the same keys. */
type Workload = (client: Client, id: number) => () => Promise<unknown>

const WORKLOADS: Readonly<Record<string, Workload>> = {
  'read and conditional write': (client, id) => async () => {
    for (;;) {
      const entry = await client.get(`{a}${id}`)
      const written = await client.set(`{a}${id}`, 'value', { ifRevision: entry?.revision ?? 0 })
      if (written !== undefined) return
    }
  },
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

async function measure(workload: Workload, isContended: boolean): Promise<number> {
  const cluster = await NodeSet.start({ nodeCount: 3, shards: 8, copies: 3 })
  try {
    await cluster.untilReady()
    const client = await connect({ nodes: cluster.members.map(({ forHttp }) => formatAddress(forHttp)) })
    const operations = Array.from({ length: CLIENTS }, (_, id) => workload(client, isContended ? 0 : id))
    const startMs = performance.now() + WARM_UP_MS
    let completed = 0
    const repeat = async (operation: () => Promise<unknown>) => {
      for (await operation(); performance.now() < startMs + DURATION_MS; await operation())
        if (performance.now() >= startMs) completed += 1
    }
    await Promise.all(operations.map(repeat)).finally(() => client.close())
    return (1_000 * completed) / DURATION_MS
  } finally {
    await cluster.stop()
  }
}
