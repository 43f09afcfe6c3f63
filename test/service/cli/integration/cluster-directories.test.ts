/** The options of `npm run kv`, and its errors for directories that it cannot use. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openDataDirectory, retireDirectory } from '#key-value-service/process/data-directory.node'
import { lock } from '#key-value-service/process/data-directory-lock.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { prepareCluster } from '#operations/local-cluster/directories.node'
import { clusterOptionsOf, membersAt, NODE_NAMES } from '#operations/local-cluster/options'

let parent = ''
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'quorum-directories-'))
})
afterEach(() => rm(parent, { recursive: true }))

/** Prepares the directories as a new run of `npm run kv` would, after the previous run has exited. */
async function prepare(nodeCount?: number) {
  const { close, ...prepared } = await prepareCluster(parent, nodeCount, new VirtualClock())
  await close()
  return prepared
}

test('by default, the nodes use .data and the ports from 6380', () => {
  const { nodeCount, directory, port } = clusterOptionsOf({})
  expect([nodeCount, directory, port]).toEqual([undefined, '.data', 6_380])
  expect(clusterOptionsOf({ nodes: '5', data: 'd', port: '7000' })).toEqual({
    nodeCount: 5,
    directory: 'd',
    port: 7_000,
    layout: {},
    forNodes: [],
  })
  expect(clusterOptionsOf({ leases: '', 'log-bytes': '500000' }).forNodes).toEqual(['--leases', '--log-bytes=500000'])
  expect(membersAt(7_000, ['a', 'b']).map(({ forClients, forPeers }) => [forClients.port, forPeers.port])).toEqual([
    [7_000, 17_000],
    [7_001, 17_001],
  ])
})

test('peer ports are outside the ephemeral port range of every system', { tags: 'exhaustive' }, () => {
  for (let port = 1; port <= 55_529; port += 11) {
    const members = membersAt(port, NODE_NAMES)
    const ports = members.flatMap(({ forClients, forHttp, forPeers }) => [forClients.port, forHttp.port, forPeers.port])
    expect(new Set(ports).size, `port ${port}`).toBe(3 * NODE_NAMES.length)
    for (const { forPeers } of members) {
      expect(forPeers.port, `port ${port}`).toBeGreaterThan(1_023)
      expect(forPeers.port, `port ${port}`).toBeLessThan(32_768) // Linux's ephemeral ports are 32,768 to 60,999
    }
  }
})

test.each([
  [{ nodes: '4' }, '--nodes must be 1, 3, 5 or 7, got 4'],
  [{ nodes: '9' }, 'got 9'],
  [{ port: '0' }, '--port must be a number from 1 to 55529, got 0'],
  [{ port: '55530' }, 'got 55530'],
  [{ port: '6e3' }, 'got 6e3'],
  [{ 'log-bytes': '64M' }, '--log-bytes must be a number of at least 100000, not "64M"'],
  [{ 'log-bytes': '99999' }, 'not "99999"'],
])('%j is rejected with an error that names the value', (flags, message) => {
  expect(() => clusterOptionsOf(flags)).toThrow(message)
})

test('an existing cluster keeps its identity and its number of nodes', async () => {
  const first = await prepare(5)
  expect(first.members).toEqual(['a', 'b', 'c', 'd', 'e'])
  expect(await prepare()).toEqual(first)
  await expect(prepare(3)).rejects.toThrow(`${parent} was created for 5 nodes, not for 3`)
  expect((await prepare(5)).refused.size).toBe(0)
})

test('directories that a crash omitted at the first start are created at the next', async () => {
  const first = await prepare()
  await rm(join(parent, 'b'), { recursive: true })
  expect(await prepare()).toEqual(first)
  expect(await readdir(join(parent, 'b'))).toContain('cluster.json')
})

test('once the cluster has run, a node that lost its directory is rejected, and the others are not', async () => {
  await prepare()
  await writeFile(join(parent, 'a', 'log', '1.wal'), 'a vote')
  await rm(join(parent, 'b'), { recursive: true })
  const { refused } = await prepare()
  expect(Array.from(refused, ([id, { code }]) => `${id} ${code}`)).toEqual(['b LOST'])
  expect((await readdir(parent)).toSorted(), 'no directory was created').toEqual(['a', 'c'])
  await rm(join(parent, 'a', 'cluster.json'))
  await expect(prepare(), 'only one of three nodes is intact').rejects.toMatchObject({
    code: 'LOST',
    path: join(parent, 'a'),
  })
})

test('a lost directory of a node that joined later is also reported, until the node is removed', async () => {
  const { founders, cluster } = await prepare(1)
  const joined = await openDataDirectory(join(parent, 'b'), { cluster, id: 'b', members: founders })
  for (const id of ['a', 'c', 'd']) {
    const directory = await openDataDirectory(join(parent, id), { cluster, id, members: founders })
    await writeFile(join(directory.logPath, '1.wal'), '')
    await directory.storageIdentity.write(new Map([['b', joined.storageIdentity.directory]]))
    await directory.close()
  }
  await joined.close()
  await rm(joined.path, { recursive: true })
  const { members, refused } = await prepare()
  expect(members).toEqual(['a', 'b', 'c', 'd'])
  expect(Array.from(refused, ([id, { code }]) => `${id} ${code}`)).toEqual(['b LOST'])
  await retireDirectory(joined.path)
  expect((await prepare()).members).toEqual(['a', 'c', 'd'])
})

test('once the cluster exists, a file in place of a directory blocks only that node', async () => {
  await prepare()
  await rm(join(parent, 'b'), { recursive: true })
  await writeFile(join(parent, 'b'), '')
  await expect(prepare(), 'bootstrapping needs all nodes').rejects.toMatchObject({ code: 'UNUSABLE' })
  await writeFile(join(parent, 'a', 'log', '1.wal'), 'a vote')
  const { refused } = await prepare()
  expect(Array.from(refused, ([id, { message }]) => [id, message])).toEqual([
    ['b', expect.stringContaining('expected a directory, but found a file')],
  ])
})

test('a whole directory is rejected if it is in use, belongs to a single node, or is from a newer release', async () => {
  const { close } = await prepareCluster(parent, undefined, new VirtualClock())
  await expect(prepare()).rejects.toMatchObject({ code: 'IN_USE' })
  await close()
  await expect(prepareCluster(join(parent, 'a'), undefined, new VirtualClock())).rejects.toThrow(
    'is the directory of node a',
  )
  for (const id of ['a', 'b', 'c']) await writeFile(join(parent, id, 'cluster.json'), '{ "format": 3 }')
  await expect(prepare()).rejects.toMatchObject({ code: 'NEWER_FORMAT' })
})

test('startup waits for nodes whose parent process was killed a moment ago', async () => {
  await prepare()
  const unlock = await lock(join(parent, 'a'))
  const clock = new VirtualClock()
  const prepared = prepareCluster(parent, undefined, clock)
  while (clock.pending === 0) await mkdir(parent, { recursive: true }) // until it starts to wait
  await unlock()
  await clock.runUntilIdle()
  const { refused, close, cluster, members } = await prepared
  expect(refused.size).toBe(0)
  await (await openDataDirectory(join(parent, 'a'), { cluster, members, id: 'a' })).close()
  await close()
})

test('the sharding layout is recorded, and a different layout is rejected', async () => {
  const prepareSharded = async (layout: Parameters<typeof prepareCluster>[3]) => {
    const { close } = await prepareCluster(parent, undefined, new VirtualClock(), layout)
    await close()
  }
  await expect(prepareSharded({ copies: 3 })).rejects.toThrow('(3) requires a cluster with several shards')
  await prepareSharded({ shards: 8, copies: 3 })
  const identity = JSON.parse(await readFile(join(parent, 'a', 'cluster.json'), 'utf8'))
  expect(identity).toMatchObject({ format: 2, shards: 8, copies: 3 })
  const named = { ...identity, directories: { a: identity.directory } } // marks the node as a member
  for (const id of ['a', 'b', 'c']) await writeFile(join(parent, id, 'cluster.json'), JSON.stringify({ ...named, id }))
  for (const id of ['a', 'b', 'c']) await writeFile(join(parent, id, 'log', '0000000000000001.wal'), 'x')
  await expect(prepareSharded({ shards: 4 })).rejects.toThrow('a has 8 shards, not 4')
  await expect(prepareSharded({ copies: 5 })).rejects.toThrow('a has 3 replicas per shard, not 5')
})
