/** The node's main program with shards: each feature reaches the shards' replicas. */
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { digestOf } from '#production/auth/token.node'
import { InProcessNodes } from '../node/in-process-nodes.ts'

/** For each order, writes a bill and then a receipt, for which a client can wait. */
const WORKER = `export const worker = {
  group: 'billing', log: 'orders', partitions: 2, keyOf: String,
  decide: ({ event }) => ({ writes: [['eve', 30]], events: event.length > 0 ? [{ partition: 1, event: new Uint8Array() }] : [] }),
}`

test('each shard has its own directory, quota and watches, and one can be full while the other accepts writes', async () => {
  const nodes = await InProcessNodes.create()
  await nodes.start('a', '--shards=2', '--replicas=5', '--max-memory=1mb')
  await nodes.logs('the storage quota of shards 0, 1 on a is 512')
  const directory = join(nodes.folder, 'a')
  expect(JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8'))).toMatchObject({
    format: 2,
    shards: 2,
    copies: 5,
  })
  expect(readdirSync(join(directory, 'shards/1'))).toEqual(expect.arrayContaining(['cluster.json', 'log']))
  expect(await nodes.redis('CLUSTER NODES')).toContain(` 127.0.0.1:${nodes.member('a').forClients.port}@`)
  await nodes.redis('SETRANGE a 524288 x')
  expect(await nodes.http('a PUT /keys/%7Ba%7D', 'x')).toMatchObject([507, { type: '/problems/out-of-memory' }])
  expect(await nodes.redis('HSET b f 1 g 2')).toBe(':2')
  for (const line of ['XADD {b} 5-1 f v', 'XDEL {b} 5-1']) await nodes.redis(line)
  const summaries = [
    { key: 'b', type: 'hash', value: '2' },
    { key: '{b}', type: 'stream', value: '5-1' },
  ]
  for (const summary of summaries) {
    const listing = await nodes.http(`a GET /keys?prefix=${encodeURIComponent(summary.key)}`)
    expect(listing).toMatchObject([200, { keys: [summary] }])
  }
  expect(await nodes.http('a GET /shards')).toMatchObject([200, { shards: [{ keys: 2 }, { keys: 1 }] }])
  expect(nodes.stdout).toContainEqual(expect.stringMatching(/(?=.*shard 1).*leads/))

  const watch = new WebSocket(`ws://127.0.0.1:${nodes.member('a').forHttp.port}/watch?prefix=%7Ba%7D`)
  const messages: string[] = []
  watch.on('message', (message) => messages.push(String(message)))
  await nodes.finish(once(watch, 'open'))
  expect([await nodes.redis('FLUSHALL'), await nodes.redis('SET {a}new x')]).toEqual(['+OK', '+OK'])
  await nodes.runUntil(() => messages.some((message) => message.includes('{a}new')))
  watch.terminate()
})

test.each([1, 2])(
  'with %i shards and users, a worker writes its keys, and its event wakes a blocked client',
  async (shards) => {
    const nodes = await InProcessNodes.create()
    const [worker, operator] = [join(nodes.folder, 'billing.mjs'), join(nodes.folder, 'operator')]
    writeFileSync(worker, WORKER)
    writeFileSync(operator, digestOf('secret'))
    await nodes.start('a', `--shards=${shards}`, `--worker=${worker}`, `--operator=${operator}`)
    await nodes.logs('handles orders{2}, orders{1}')
    const lines = ['AUTH secret', 'XADD orders{2} * event x', 'XREAD BLOCK 0 STREAMS orders{1} 0', 'GET billing{2}:eve']
    let replies = ''
    nodes.send(lines.join('\r\n')).on('data', (chunk) => {
      replies += chunk
    })
    await nodes.runUntil(() => replies.endsWith('\r\n30\r\n'))
    expect(replies).toContain('orders{1}')
  },
)
