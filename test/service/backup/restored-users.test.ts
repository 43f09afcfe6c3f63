/** Which users a cluster has after a restore. One bare store holds the keys of all shards. */
import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { restoreBackup } from '#operations/backup/restore.node'
import { digestOf } from '#production/auth/token.node'
import { encodeUsers } from '#production/auth/users'
import { UsersKeys } from '#production/auth/users-keys'
import { ProtectedService } from '../auth/protected-service.ts'
import { captureOutput, newFolder } from '../deployment/cluster-folders.ts'
import { PromptService } from '../redis/redis-client.ts'
import { inProcessNode } from './in-process-node.ts'

/** With up to four shards, every shard has one of these keys. */
const KEYS = [...'abcd']

/** Encodes users who may read all keys. A user's token is its name. */
function usersOf(version: number, ...names: readonly string[]): Uint8Array {
  const grants = [{ right: 'read', prefix: new Uint8Array(0) }] as const
  return encodeUsers({ version, all: new Map(names.map((name) => [name, { name, digest: digestOf(name), grants }])) })
}

/** Writes a backup in which only bob is a user. Its other copies of the users still have ada. */
function backupWithCopies(copyCount: number): string {
  const [store, file] = [new Store(), newFolder()]
  const { all, first } = new UsersKeys(copyCount)
  for (const [shard, key] of all.entries())
    store.apply(0, { kind: 'set', key, value: shard === first ? usersOf(3, 'bob') : usersOf(2, 'ada', 'bob') })
  writeFileSync(file, Buffer.concat([...encodeBackup(snapshotChunks(store))]))
  return file
}

/** Restores through a node that claims to authenticate. The node rejects all transactions after the first `transactionsMax`. */
async function restore(store: PromptService, shards: number, file: string, transactionsMax = Infinity): Promise<void> {
  captureOutput()
  const node = inProcessNode(store)
  let transactions = 0
  const ask: typeof node.ask = async (path, init) => {
    if (path === '/restore') return Response.json({ revision: 1 }) // only a replica supports these routes
    if (path === '/cluster') return Response.json({ shards })
    if (path === '/users') return Response.json({ users: [] })
    if (path === '/backup') return new Response(Buffer.concat([...encodeBackup(store.capture())]))
    if (path === '/transactions' && ++transactions > transactionsMax) throw new AdminRequestError('interrupted', 500)
    return node.ask(path, init)
  }
  await restoreBackup(new ClusterRequests({ ask }, new VirtualClock()), file)
}

/** Reads all keys as bob, and then as ada. Returns the distinct statuses. */
async function statusesIn(store: PromptService, shards: number) {
  const node = new ProtectedService(store, shards)
  const statusesOf = async (token: string, keys: readonly string[]) =>
    Promise.all(keys.map(async (key) => (await node.ask(`GET /keys/${key}`, token))[0]))
  const bob = await statusesOf('bob', KEYS)
  const ada: number[] = []
  for (const key of KEYS) {
    await statusesOf('bob', [key]) // makes the node load the copy in that key's shard
    ada.push(...(await statusesOf('ada', [key])))
  }
  return { bob: [...new Set(bob)], ada: [...new Set(ada)] }
}

/** No key exists, so a user who may read gets a 404. */
const ONLY_BOB = { bob: [404], ada: [401] }

test('a backup with users is not restored into a cluster without authentication', async () => {
  const store = new PromptService()
  const node = inProcessNode(store)
  const ask: typeof node.ask = async (path, init) => {
    if (path === '/restore') expect.fail('the restore has begun')
    return node.ask(path, init).catch((error: Error) => {
      throw new AdminRequestError(error.message, Number(/returned (\d+)/.exec(error.message)?.[1]))
    })
  }
  const restoring = restoreBackup(new ClusterRequests({ ask }, new VirtualClock()), backupWithCopies(1))
  await expect(restoring).rejects.toThrow(/asked for tokens.*nothing was restored. Start the nodes with --operator/)
  expect(await (await node.ask('/keys')).json()).toMatchObject({ keys: [] })
})

test.each([3, 4])('a stale copy of the users grants nothing after a restore into %i shards', async (shards) => {
  const store = new PromptService()
  await restore(store, shards, backupWithCopies(4))
  expect(await statusesIn(store, shards)).toEqual(ONLY_BOB)
})

test.each([
  [4, 1],
  [1, 4],
])('a restore from %i into %i shards leaves each shard a copy of the users, and no other copy', async (from, to) => {
  const store = new PromptService()
  await restore(store, to, backupWithCopies(from))
  const keys = new UsersKeys(to).all.map((key) => new TextDecoder().decode(key)).sort()
  expect((await new ProtectedService(store).ask('GET /keys'))[1]).toMatchObject({ keys: keys.map((key) => ({ key })) })
})

test.each([1, 4])('a restore of %i copies of the users can be resumed between two shards', async (copies) => {
  const [store, file] = [new PromptService(), backupWithCopies(copies)]
  await expect(restore(store, 4, file, 3)).rejects.toThrow('run the command again to resume')
  await restore(store, 4, file)
  expect(await statusesIn(store, 4)).toEqual(ONLY_BOB)
})
