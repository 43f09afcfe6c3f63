/**
 * Three real nodes have 2,000 writes in flight each, and leaders are killed in turn, while a three-stage pipeline reads
 * the change feed. The pipeline's output must equal the nodes' data.
 */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createClient } from 'redis'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { watchKeys } from '#key-value-service/client/watch.node'
import { toBinaryString } from '#key-value-service/store/binary-string'
import type { Change, Changes } from '#key-value-service/store/change-feed'
import { Channel } from '#message-passing/channel'
import { fetchFrom } from '#operations/admin/admin-client.node'
import { type Member, membersAt } from '#operations/local-cluster/options'
import { ClusterCommand, freePort } from '../../cluster-command.ts'

const IN_FLIGHT = 2_000
const KEYS = 500
const CAPACITY = 16

let directory = ''
let command: ClusterCommand | undefined
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-feed-'))
})
afterEach(async () => {
  await command?.kill()
  await rm(directory, { recursive: true })
})

/** Keeps `IN_FLIGHT` writes in flight at one node. */
class Load {
  acknowledged = 0
  #isOver = false

  async run({ id, forClients }: Member): Promise<void> {
    const client = createClient({ socket: { ...forClients, reconnectStrategy: () => 50 } })
    client.on('error', () => {}) // each command reports its own outcome
    await client.connect()
    const write = async (writer: number) => {
      for (let count = 0; !this.#isOver; count++) {
        const done = await client.set(`key${(writer + count) % KEYS}`, `${id}${writer}.${count}`).catch(() => undefined)
        if (done !== undefined) this.acknowledged += 1
      }
    }
    await Promise.all(Array.from({ length: IN_FLIGHT }, (_, writer) => write(writer)))
    client.destroy()
  }

  stop(): void {
    this.#isOver = true
  }
}

/** Reads all keys and values of a node, page by page. */
async function keysOf(member: Member): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>()
  for (let path = '/keys?limit=200'; path !== undefined;) {
    const page = await (await fetchFrom(member, path)).json()
    for (const { key, value } of page.keys) found.set(key, value)
    path = page.next
  }
  return found
}

test('a pipeline receives every change exactly once while nodes are killed under load', async () => {
  const port = await freePort()
  const cluster = new ClusterCommand(directory, port)
  command = cluster
  await cluster.says('curl')
  const members = membersAt(port, ['a', 'b', 'c'])

  const updates = new Channel<Changes>(CAPACITY)
  const changes = new Channel<Change>(CAPACITY)
  const copy = new Map<string, string>()
  let last = 1
  const read = async () => {
    for await (const batch of watchKeys(
      members.map(({ forHttp }) => forHttp),
      { after: last },
    ))
      for (const update of batch.updates) {
        await updates.send(update)
        if (update.changes.some(({ key }) => toBinaryString(key) === 'end')) return updates.close()
      }
  }
  const split = async () => {
    for await (const update of updates) {
      expect(update.revision, 'revisions must be consecutive').toBe(last + 1)
      last = update.revision
      for (const change of update.changes) await changes.send(change)
    }
    changes.close()
  }
  const fold = async () => {
    for await (const { key, value } of changes)
      if (value !== undefined) copy.set(toBinaryString(key), toBinaryString(value))
  }
  const first = members[0] ?? expect.fail('the cluster has no members')
  await fetchFrom(first, '/keys') // this enables revisions
  const pipeline = Promise.all([read(), split(), fold()])

  const load = new Load()
  const running = Promise.all(members.map((member) => load.run(member)))
  for (const _ of [1, 2]) {
    const killed = cluster.leader
    cluster.killNode(killed)
    await cluster.says(`${killed}  is back`)
  }
  load.stop()
  await running
  await fetchFrom(first, '/keys/end', { method: 'PUT', body: 'x' })
  await pipeline
  expect(load.acknowledged).toBeGreaterThan(IN_FLIGHT)
  for (const member of members) expect(await keysOf(member)).toEqual(copy)
}, 120_000)
