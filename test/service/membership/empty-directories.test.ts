/** When nodes with empty data directories bootstrap a cluster, and when they must not. */
import { expect, test } from 'vitest'
import { ConfiguredCluster, NODES } from '../configured-cluster.ts'

/** Returns a stopped cluster in which the nodes `emptied` have lost their directories. */
async function stoppedWithout(emptied: Iterable<string>) {
  const cluster = await ConfiguredCluster.start([])
  for (const id of NODES) cluster.world.crash(id)
  for (const id of emptied) cluster.service.replaceDisk(id)
  const start = async (ids: Iterable<string>) => {
    for (const id of ids) cluster.world.restart(id)
    await cluster.pass(500)
  }
  /** The nodes whose directories record the members. */
  const members = () => NODES.filter((id) => cluster.service.directories.get(id)?.directories.size !== 0).join('')
  return { cluster, start, members }
}

test('a new cluster bootstraps only when all of its founders run at the same time', async () => {
  const { cluster, start, members } = await stoppedWithout(NODES)
  await start('ab')
  expect(members()).toBe('')
  cluster.world.crash('b')
  await cluster.pass(10_000)
  await start('c')
  expect(members()).toBe('')
  await start('b')
  expect(members()).toBe('abc')
})

test.each([
  ['a', 'bc'],
  ['ab', 'c'],
  ['bc', 'a'],
])('the nodes %s, which have lost their directories, are rejected by %s', async (emptied, kept) => {
  const { cluster, start, members } = await stoppedWithout(emptied)
  await start(NODES)
  expect([members(), [...cluster.service.strangers.keys()].sort().join('')]).toEqual([kept, emptied])
})

test('a new cluster does not bootstrap if two founders have copies of one directory', async () => {
  const { cluster, start, members } = await stoppedWithout(NODES)
  const { directories, strangers } = cluster.service
  Object.assign(directories.get('c') ?? {}, { name: directories.get('b')?.name })
  await start(NODES)
  expect([members(), [...strangers.values()].join()]).toEqual(['', expect.stringContaining('is a copy')])
})
