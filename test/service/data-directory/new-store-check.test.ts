/** A damaged setting must not start an empty store, and must not lock anyone out of a store that exists. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { checkNewNodeStore } from '#key-value-service/process/new-store-check.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { prepareCluster } from '#operations/local-cluster/directories.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

let folder = ''
beforeEach(() => {
  folder = temporaryFolder('new-store')
})
afterEach(() => rmSync(folder, { recursive: true }))

const check = (name: string, cluster = 'blue', id = 'a') =>
  checkNewNodeStore({ directory: join(folder, name), cluster, id })

/** Creates the directory of node a, as it is once the node has joined its cluster. */
async function createStore(name: string): Promise<void> {
  const directory = await openDataDirectory(join(folder, name), { cluster: 'blue', id: 'a', members: ['a'] })
  await directory.storageIdentity.write(new Map([['a', directory.storageIdentity.directory]]))
  await directory.close()
}

test.each([
  [new TextDecoder().decode(Buffer.from('données', 'latin1')), 'Windows-1252 (ANSI)'],
  [Buffer.from('données').toString('latin1'), 'UTF-8 that was read as Windows-1252'],
  ['donn?es', 'question mark'],
  ['data\r', '"data\\r" ends with a carriage return'],
  [JSON.parse(String.raw`"quorum\node"`), 'control character'],
  ['\uFEFFdata', 'invisible character'],
  ['"/var/data"', 'quotation marks'],
  ['“data”', 'quotation marks'],
  ['data /a', 'ends with a space'],
  ['data # the SSD', 'comment'],
  ['~/data', 'no shell has expanded'],
  ['$HOME/data', 'no shell has expanded'],
  ['%APPDATA%', 'no shell has expanded'],
])('the new directory %j is rejected, with its cause', async (name, cause) => {
  const { name: kind, message } = await check(name).then(
    () => new Error('accepted'),
    (error: Error) => error,
  )
  expect([kind, message.split(' ', 1)[0]]).toEqual(['UsageError', '--data'])
  expect(message).toContain(cause)
})

test.each(['données', 'データ', 'my data', 'C#', 'ada’s data', 'SÃO PAULO', '100%'])(
  '%j is a valid new directory',
  async (name) => {
    await expect(check(name)).resolves.toBeUndefined()
  },
)

test('a new node with a damaged name or cluster name is rejected', async () => {
  await expect(check('data', 'blue\r')).rejects.toThrow(/^--cluster .*carriage return/)
  await expect(check('data', 'blue', "'a'")).rejects.toThrow(/^--id .*quotation marks/)
})

test('a store that exists opens under any name, and so does a folder that the operator has created', async () => {
  await createStore('donn\uFFFDes')
  mkdirSync(join(folder, '$data'))
  await expect(Promise.all([check('donn\uFFFDes'), check('$data/a')])).resolves.toHaveLength(2)
  await expect(
    check('donn\uFFFDes', 'blue\r', "'a'"),
    'only a new store has its names checked',
  ).resolves.toBeUndefined()
})

test('a path that nearly matches the node’s own store is rejected, even if its folder exists', async () => {
  await createStore('données/a')
  mkdirSync(join(folder, 'donn_es/a'), { recursive: true })
  for (const name of ['donnes/a', 'donn_es/a']) await expect(check(name)).rejects.toThrow(/données.*holds the data/)
  await expect(check('donnes/a', 'green'), 'the store of another cluster is no obstacle').resolves.toBeUndefined()
  await expect(check('donnes/a', 'blue', 'b'), 'nor is that of another node').resolves.toBeUndefined()
})

test('a store that was renamed to start afresh is no obstacle', async () => {
  await createStore('data.old')
  await expect(check('data')).resolves.toBeUndefined()
})

test('npm run kv checks its directory in the same way, before it creates anything', async () => {
  const prepare = (name: string) => prepareCluster(join(folder, name), 1, new VirtualClock())
  await (await prepare('données')).close()
  await expect(prepare('donn\uFFFDes')).rejects.toThrow('not UTF-8')
  await expect(prepare('donnes')).rejects.toThrow('holds the data')
  expect(readdirSync(folder)).toHaveLength(1)
})
