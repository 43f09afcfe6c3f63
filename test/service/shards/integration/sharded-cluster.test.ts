/** Tests sharded node processes with Redis clients. */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { createCluster } from 'redis'
import { expect, onTestFinished, test } from 'vitest'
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
