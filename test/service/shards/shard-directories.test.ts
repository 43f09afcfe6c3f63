/** How a node's shard replicas share its limits, and come and go. The directories are real, and the replicas are not. */
import { mkdirSync, readdirSync, rmSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { BackendContext, NodeContext } from '#key-value-service/node/extension'
import * as opener from '#key-value-service/node/open-replica.node'
import { PeerMultiplexer } from '#key-value-service/peers/multiplexer'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { sharding } from '#streams-and-shards/sharding/extension.node'
import { keepLatestLogs, LocalReplicas } from '#streams-and-shards/sharding/local-replicas.node'
import { NodeHeartbeats } from '#streams-and-shards/sharding/node-heartbeats'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const replicaOf = (shard: number, id = 'a.1') => ({ shard, id, founders: ['a.1'] })
const fakeReplica = () => ({
  replica: { start: vi.fn(), stop: vi.fn(), announceCapabilities: vi.fn() },
  watches: { stop: vi.fn() },
})

function setUp() {
  const directory = temporaryFolder('shards')
  const opened = new Map<number, ReturnType<typeof fakeReplica> & Parameters<typeof opener.openReplica>[0]>()
  const open = vi.spyOn(opener, 'openReplica').mockImplementation(async (options) => {
    const fake = fakeReplica()
    opened.set(Number(options.cluster?.at(-1)), { ...options, ...fake })
    return Object(fake)
  })
  onTestFinished(() => {
    open.mockRestore()
    rmSync(directory, { recursive: true })
  })
  const [clock, fail, hooks] = [new VirtualClock(), vi.fn(), { onChanges: vi.fn(), unwatchShard: vi.fn() }]
  const options = { id: 'a', cluster: 'main', directory, members: new Map(), maxMemoryBytes: 600 }
  const node = { options, clock, fail, log: () => {}, others: {}, onSameDisk: (each: unknown) => each }
  const heartbeats = new NodeHeartbeats({ clock, transport: new PeerMultiplexer(), atTurnEnd: queueMicrotask })
  const local = new LocalReplicas(Object(node), heartbeats, () => Object({ hooks }), vi.fn())
  const shard = (number: number) => opened.get(number) ?? expect.fail(`shard ${number} was not opened`)
  return { local, clock, shard, open, fail, hooks, pathOf: (shard: number) => join(directory, `shards/${shard}`) }
}

/** Resolves when the directory has no log folder left. */
function logsDeleted(path: string): Promise<void> {
  return new Promise((resolve) => {
    const check = () => readdirSync(path).some((name) => name.startsWith('log')) || resolve(watcher.close())
    const watcher = watch(path, check)
    check()
  })
}

test('replicas share the node’s quota equally, and count against one budget for requests', async () => {
  const { local, shard } = setUp()
  await local.startAll([replicaOf(0)], false)
  const first = shard(0)
  const shares = () => [first.maxMemoryBytes?.(), first.preferredBytes?.()]
  expect([shares(), first.cluster]).toEqual([[600, 600], 'main/0'])
  await local.startAll([replicaOf(1)], false)
  expect(shares()).toEqual([300, 300])
  expect(first.replica.announceCapabilities).toHaveBeenCalledOnce()
  first.room?.acquire(10)
  shard(1).room?.acquire(5)
  first.room?.release(3)
  expect([first.room?.bytes, local.room.bytes]).toEqual([7, 12])
})

test('a removed replica gives up its quota, its clients and its logs, and the shard can return later', async () => {
  const { local, clock, shard, hooks, fail, pathOf } = setUp()
  await local.startAll([replicaOf(0), replicaOf(1)], false)
  const [kept, gone] = [shard(0), shard(1)]
  mkdirSync(join(pathOf(1), 'log-900'))
  gone.onRemoved?.()
  gone.onRemoved?.()
  gone.onFatal(new Error('a late write failed'))
  expect([[...local.all.keys()], kept.maxMemoryBytes?.()]).toEqual([[0], 600])
  expect(hooks.onChanges.mock.calls).toMatchObject([[{ isAnew: true }]])
  await logsDeleted(pathOf(1))
  for (const call of [gone.watches.stop, gone.replica.stop, kept.replica.announceCapabilities, hooks.unwatchShard])
    expect(call).toHaveBeenCalledOnce()
  expect(Object.fromEntries(await local.scanDirectories())).toStrictEqual({ 0: replicaOf(0), 1: undefined })
  expect(await local.join(replicaOf(1, 'a.2'), [])).toBeUndefined()
  await clock.advance(0)
  expect(local.all.get(1)?.id).toBe('a.2')
  expect(fail).not.toHaveBeenCalled()
  kept.onFatal('the disk failed')
  kept.onIdentityMismatch?.('is a copy')
  expect(fail.mock.calls).toMatchObject([
    ['the disk failed', pathOf(0)],
    [{ code: 'STRANGER' }, pathOf(0)],
  ])
})

test('a node holds one replica of a shard, and can try again after it has failed to create one', async () => {
  const { local, clock, open, fail, pathOf } = setUp()
  mkdirSync(join(pathOf(0), '..'))
  writeFileSync(pathOf(0), '')
  expect(await local.join(replicaOf(0), [])).toContain(pathOf(0))
  rmSync(pathOf(0))
  const ids = ['a.2', 'a.2', 'a.3']
  const reasons = await Promise.all(ids.map((id) => local.join(replicaOf(0, id), ['b.4'])))
  expect(reasons).toEqual([undefined, undefined, 'shard 0 on a has not left yet'])
  expect(open.mock.calls.map(([{ members }]) => [...members.keys()])).toEqual([['a.1', 'b.4', 'a.2']])
  open.mockRejectedValueOnce('the log is damaged')
  await local.join(replicaOf(1), [])
  await clock.advance(0)
  expect(fail.mock.calls).toEqual([['the log is damaged', pathOf(1)]])
})

test('a shard that has lost its directory is not created again', async () => {
  await expect(setUp().local.startAll([replicaOf(0)], true)).rejects.toThrow('has lost its cluster.json')
})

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

test('the shard map has no quota, and a node without the map is not ready', async () => {
  const options = { id: 'a', shards: 2, members: new Map(), listen: { host: '127.0.0.1', port: 1 } }
  const node = Object({ options, clock: new VirtualClock(), others: {} })
  const openReplica = vi.fn().mockResolvedValue({ replica: { status: { leader: 'a' } } })
  const backend = await (await sharding.create?.(node, undefined))?.backend?.open(Object({ openReplica }))
  expect(openReplica.mock.lastCall?.[0].maxMemoryBytes()).toBe(0)
  expect(await backend?.probe?.()).toEqual([{ reason: 'this server has no shard map yet' }])
})

test.for([undefined, 3])('--copies is fixed when the cluster is created, even by default: %s', async (copies) => {
  const directory = temporaryFolder('shards')
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const identity = { cluster: 'main', id: 'a', members: ['a'] }
  const created = await openDataDirectory(directory, { ...identity, shards: 8, copies })
  await created.storageIdentity.write(new Map([['a', created.storageIdentity.directory]]))
  writeFileSync(join(created.logPath, '0000000000000001.wal'), 'x')
  await created.close()
  const reopen = async (division: object) => {
    const opened = await openDataDirectory(directory, { ...identity, ...division })
    await opened.close()
    return opened.identity.copies
  }
  await expect(reopen({ shards: 4 })).rejects.toThrow('has 8 shards, not 4')
  await expect(reopen({ copies: 5 })).rejects.toThrow('has 3 replicas per shard, not 5')
  expect(await reopen({})).toBe(3)
})
