/** Tests sharded node processes with Redis clients, while a node is killed and another joins. */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { createClient, createCluster } from 'redis'
import { expect, onTestFinished, test } from 'vitest'
import { shardOf, slotOf } from '#streams-and-shards/sharding/slots'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { ClusterCommand, freePort } from '../../cluster-command.ts'
import { NodeSet } from '../node-set.ts'

const NODES = 5
const KEYS = 40
const WORKERS = 20
const INCREMENTS = 60

/** The errors after which a command has definitely not taken effect. */
const DEFINITE = /^(?:NOTDONE|MOVED|CLUSTERDOWN) /

test('a cluster client’s acknowledged increments apply exactly once, although a node is killed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorum-shards-'))
  const port = await freePort(NODES)
  const command = new ClusterCommand(directory, port, ['--nodes', String(NODES), '--shards', '8'])
  onTestFinished(async () => {
    await command.kill()
    await rm(directory, { recursive: true, force: true })
  })
  await command.says('In a browser')
  const client = createCluster({
    rootNodes: Array.from({ length: NODES }, (_, at) => ({ url: `redis://127.0.0.1:${port + at}` })),
  })
  client.on('error', () => {}) // the client reconnects
  await client.connect()
  onTestFinished(() => client.destroy())
  expect(new Set(client.masters.map(({ address }) => address)).size, 'each node leads some shards').toBe(NODES)

  const [confirmed, uncertain] = [new Array(KEYS).fill(0), new Array(KEYS).fill(0)]
  const count = async (worker: number) => {
    for (let turn = 0; turn < INCREMENTS; turn++) {
      const key = (worker * 7 + turn) % KEYS
      if (worker === 0 && turn === INCREMENTS / 3) command.killNode('b')
      try {
        await client.incr(`seat ${key}`)
        confirmed[key] += 1
      } catch (error) {
        if (!(error instanceof Error && DEFINITE.test(error.message))) uncertain[key] += 1
      }
    }
  }
  await Promise.all(Array.from({ length: WORKERS }, (_, worker) => count(worker)))
  await command.says('b  is back')

  const sum = (counts: readonly number[]) => counts.reduce((all, each) => all + each, 0)
  expect(sum(confirmed), 'most increments were acknowledged').toBeGreaterThan((WORKERS * INCREMENTS) / 2)
  for (let key = 0; key < KEYS; key++) {
    const value = Number(await client.get(`seat ${key}`))
    expect(value, `seat ${key}: no acknowledged increment is lost`).toBeGreaterThanOrEqual(confirmed[key])
    expect(value, `seat ${key}: no increment is applied twice`).toBeLessThanOrEqual(confirmed[key] + uncertain[key])
  }
}, 120_000)

test('a blocked reader is redirected when its shard moves to another node', {
  timeout: 60_000,
}, async () => {
  const folder = temporaryFolder('moving')
  const port = await freePort(2)
  const start = (flags: readonly string[], words: readonly string[] = []) => {
    const command = new ClusterCommand(folder, port, flags, words)
    onTestFinished(() => command.kill())
    return command
  }
  await start(['--nodes', '1', '--shards', '2', '--copies', '1']).says('curl')
  const streams = [0, 1].map((shard) => {
    const names = Array.from({ length: 100 }, (_, number) => `orders ${number}`)
    return names.find((name) => shardOf(slotOf(new TextEncoder().encode(name)), 2) === shard) ?? ''
  })
  const waiting = streams.map(async (stream) => {
    const client = createClient({ url: `redis://127.0.0.1:${port}` })
    client.on('error', () => {}) // the node stops after the test
    await client.connect()
    onTestFinished(() => client.destroy())
    return client.sendCommand(['XREAD', 'BLOCK', '0', 'STREAMS', stream, '$'])
  })
  const redirected = expect(Promise.race(waiting)).rejects.toThrow(`127.0.0.1:${port + 1}`)
  const addNode = start([], ['add-node'])
  await addNode.says('b has caught up')
  expect(addNode.said[0], 'the warning comes before the node joins').toContain('a node no longer stores every key')
  await redirected
})

test('MOVED writes an IPv6 address without brackets, as Redis does', {
  timeout: 120_000,
}, async () => {
  const nodes = await NodeSet.start({ nodeCount: 2, shards: 2, copies: 1, redisHost: '::1' })
  onTestFinished(() => nodes.stop())
  await nodes.untilReady()
  const [port = 0, otherPort] = nodes.ports
  const client = new Redis({ host: '::1', port })
  onTestFinished(() => client.disconnect())
  // The key "a" is in slot 15495, which belongs to the second node.
  await expect(client.get('a')).rejects.toThrow(`MOVED 15495 ::1:${otherPort}`)
})
