/** `npm run kv -- --worker FILE`: real processes that bill orders while one of them is killed. */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { createClient } from 'redis'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

const ORDERS = 60
const BILLING = 'chapters/09-streams-and-shards/billing.ts'
/** The partition of each customer. */
const CUSTOMERS = { ada: 2, ben: 3, cleo: 4, dan: 5, eve: 2 }

/** Limits the polling. A killed node's partitions wait for up to 5 s, and a poll takes at least a millisecond. */
const POLLS_MAX = 20_000

/** Connects one client to each node. A client fails immediately while its node is down. */
async function clientsOf(port: number, count: number) {
  const clients = Array.from({ length: count }, (_, at) =>
    createClient({ url: `redis://127.0.0.1:${port + at}`, disableOfflineQueue: true }),
  )
  for (const client of clients) client.on('error', () => {}) // the client reconnects
  await Promise.all(clients.map((client) => client.connect()))
  onTestFinished(() => {
    for (const client of clients) client.destroy()
  })
  return clients
}

test.each([
  [3, []],
  [5, ['--nodes', '5', '--shards', '4']],
])(
  'on %i nodes with the flags %j, each order is billed once, although the leader is killed and orders are resent',
  async (count, flags) => {
    const directory = await mkdtemp(join(tmpdir(), 'quorum-workers-'))
    const port = await freePort(count)
    const command = new ClusterCommand(directory, port, ['--worker', BILLING, ...flags])
    onTestFinished(async () => {
      await command.kill()
      await rm(directory, { recursive: true, force: true })
    })
    await command.says('In a browser')
    const clients = await clientsOf(port, count)
    let turn = 0
    /** Tries the nodes in turn until one responds. */
    const ask = async (words: readonly string[]): Promise<unknown> => {
      for (;;) {
        turn += 1
        const answer = await clients[turn % count]?.sendCommand(words).catch(() => undefined)
        if (answer !== undefined) return answer
        await new Promise(setImmediate)
      }
    }
    const due = new Map<string, number>()
    const sell = async ([customer, partition]: readonly [string, number]) => {
      for (let serial = 1; serial <= ORDERS; serial++) {
        if (customer === 'ada' && serial === ORDERS / 3) command.killNode(command.leader)
        const event = JSON.stringify({ kind: serial % 5 === 0 ? 'returned' : 'bought', customer, price: serial })
        due.set(customer, (due.get(customer) ?? 0) + (serial % 5 === 0 ? -serial : serial))
        const order = ['XADD', `orders{${partition}}`, '*', 'sender', `till of ${customer}`, 'serial', `${serial}`]
        await ask([...order, 'event', event])
        if (serial % 7 === 0) await ask([...order, 'event', event])
      }
    }
    await Promise.all(Object.entries(CUSTOMERS).map(sell))
    const bills = async () => {
      const found = Object.entries(CUSTOMERS).map(async ([customer, partition]) => {
        const bill = await ask(['MGET', `billing{${partition}}:${customer}`])
        return [customer, Number(bill)] as const
      })
      return Object.fromEntries(await Promise.all(found))
    }
    const right = Object.fromEntries(due)
    let found = await bills()
    for (let polls = 1; polls < POLLS_MAX && !isDeepStrictEqual(found, right); polls++) found = await bills()
    expect(found).toEqual(right)
  },
  90_000,
)
