/** The whole service, with real processes, disks and connections, and a third-party client. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createClient } from 'redis'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { lock } from '#key-value-service/process/data-directory-lock.node'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import { ClusterCommand, freePort, STOPPED } from '../../cluster-command.ts'

const WRITES_MAX = 100_000

let directory = ''
let command: ClusterCommand | undefined
let clients: Client[] = []
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-cluster-'))
})
afterEach(async () => {
  for (const client of clients) client.destroy()
  clients = []
  await command?.kill()
  await rm(directory, { recursive: true })
})

type Client = Awaited<ReturnType<typeof connect>>

/** Connects to a node. While the node is down, the client keeps reconnecting and queues its commands. */
async function connect(port: number) {
  const client = createClient({ socket: { host: '127.0.0.1', port, reconnectStrategy: () => 50 } })
  client.on('error', () => {}) // each command reports its own outcome
  return client.connect()
}

async function start(): Promise<ClusterCommand> {
  const port = await freePort()
  command = new ClusterCommand(directory, port)
  await command.says('redis-cli')
  clients = await Promise.all([0, 1, 2].map((index) => connect(port + index)))
  return command
}

/** Appends unique numbers to one value, and records which were acknowledged. */
class Writer {
  readonly acknowledged: number[] = []
  #next = 0
  #isOver = false

  async write(client: Client): Promise<void> {
    for (let writes = 0; !this.#isOver && writes < WRITES_MAX; writes++) {
      const number = this.#next++
      await client.append('written', `${number};`).then(
        () => this.acknowledged.push(number),
        () => {}, // the outcome is unknown
      )
    }
  }

  stop(): void {
    this.#isOver = true
  }

  /** Resolves when `count` more writes have been acknowledged. */
  async untilAcknowledged(client: Client, count = 20): Promise<void> {
    const target = this.acknowledged.length + count
    while (this.acknowledged.length < target) await client.ping()
  }
}

/** Asserts that a node has every acknowledged number, and no number twice. */
async function requireAll(client: Client, { acknowledged }: Writer): Promise<void> {
  const numbers = (await client.get('written'))?.split(';').slice(0, -1) ?? []
  const found = new Set(numbers)
  expect(
    acknowledged.filter((number) => !found.has(String(number))),
    'acknowledged but lost',
  ).toEqual([])
  expect(numbers.length, 'written twice').toBe(found.size)
}

test('every node serves clients while others are killed, and no acknowledged write is lost or duplicated', {
  tags: 'exhaustive',
  timeout: 180_000, // it starts a cluster several times
}, async () => {
  const cluster = await start()
  const [a, b, c] = clients
  if (a === undefined || b === undefined || c === undefined) throw new Error('expected three clients')
  await a.set('greeting', 'hello')
  expect(await b.get('greeting')).toBe('hello')
  expect([await a.incr('visits'), await b.incr('visits'), await c.incr('visits')]).toEqual([1, 2, 3])

  const writer = new Writer()
  const writing = clients.map((client) => writer.write(client))
  await writer.untilAcknowledged(a)
  const killed = cluster.leader
  cluster.killNode(killed)
  await cluster.says('leads now')
  const survivor = killed === 'a' ? b : a
  await writer.untilAcknowledged(survivor)
  await cluster.says(`${killed}  is back`)
  await writer.untilAcknowledged(survivor)

  for (const id of cluster.pids.keys()) cluster.killNode(id)
  for (const _ of cluster.pids) await cluster.says('is back')
  await writer.untilAcknowledged(a)
  writer.stop()
  await Promise.all(writing)
  for (const client of clients) await requireAll(client, writer)

  for (const client of clients) client.destroy()
  await cluster.stop('SIGKILL') // its nodes exit by themselves, and the next command waits for them
  const again = await start()
  for (const client of clients) await requireAll(client, writer)
  expect(await again.stop()).toBe(STOPPED)
  const pids = [...cluster.pids.values(), ...again.pids.values()]
  const names = await Promise.all(pids.map((pid) => processIdentity(pid)))
  expect(names, 'no process is left').toEqual(pids.map(() => undefined))
})

test('a data directory that another service uses is rejected, with advice on stopping that service', async () => {
  const unlock = await lock(directory)
  command = new ClusterCommand(directory, await freePort())
  await command.readOn()
  expect(await command.stop()).toBe(3)
  expect(command.said.join('')).toMatch(/ is used by process \d+\n.* stop it there with Ctrl-C/)
  await unlock()
})
