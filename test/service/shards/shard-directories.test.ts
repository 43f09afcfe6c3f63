import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { BackendContext, NodeContext } from '#key-value-service/node/extension'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { sharding } from '#streams-and-shards/sharding/extension.node'
import { keepLatestLogs } from '#streams-and-shards/sharding/local-replicas.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

test('a node deletes a shard’s incomplete log at startup, to free its disk space', async () => {
  const directory = temporaryFolder('shards')
  onTestFinished(() => rmSync(directory, { recursive: true }))
  mkdirSync(join(directory, 'shards'))
  const shard = join(directory, 'shards/3')
  const held = await openDataDirectory(shard, { cluster: 'main/3', id: 'a.1', members: ['a.1'] })
  await held.close()
  mkdirSync(join(shard, 'log-900'))
  await keepLatestLogs(directory)
  expect(readdirSync(shard).toSorted()).toEqual(['cluster.json', 'log'])
})

test('a watch needs a hash tag, and gets 503 from a node without a directory for its shard', async () => {
  const options = { id: 'a', shards: 2, members: new Map(), listen: { host: '127.0.0.1', port: 1 } }
  const node = { options, clock: new VirtualClock(), others: {} } as unknown as NodeContext // it is never started
  // Opening the backend uses nothing else.
  const context = { openReplica: async () => ({ replica: { members: ['a'] } }) } as unknown as BackendContext
  const backend = await (await sharding.create?.(node, undefined))?.backend?.open(context)
  const found = ['', 'orders:', '{orders}:'].map((prefix) => backend?.feeds.find(new TextEncoder().encode(prefix)))
  expect(found).toMatchObject([{ status: 400 }, { status: 400 }, { status: 503 }])
})
