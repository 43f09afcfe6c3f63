/** The backups of nodes that ask for tokens, but have no user besides the operator. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { formatAddress } from '#networking/transport'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { restoreBackup } from '#operations/backup/restore.node'
import { digestOf } from '#production/auth/token.node'
import { FakeEtcd } from '../../etcd/fake-etcd.ts'
import { stubProcess } from '../../node/fake-process.ts'
import { InProcessNodes } from '../../node/in-process-nodes.ts'
import { PromptService } from '../../redis/redis-client.ts'
import { inProcessNode } from '../in-process-node.ts'

const MAIN = join(import.meta.dirname, '../../../../solutions/10-production/main.node.ts')
const headers = { authorization: 'Bearer secret' }

function operatorFlag({ folder }: InProcessNodes): string {
  writeFileSync(join(folder, 'operator'), digestOf('secret'))
  return `--operator=${join(folder, 'operator')}`
}

/** Writes the key `salary` to node a, and returns the path of a backup. */
async function backUp(nodes: InProcessNodes): Promise<string> {
  expect((await nodes.http('a PUT /keys/salary', '9000', headers))[0]).toBe(201)
  const sent = get({ ...nodes.member('a').forHttp, path: '/backup', headers, agent: false })
  const [response] = await nodes.finish(once(sent, 'response'))
  const file = join(nodes.folder, 'monday.backup')
  writeFileSync(file, await nodes.finish(buffer(response)))
  return file
}

/** Restores a file into an empty store, and returns the error's message, if any, and the store's keys. */
async function restoreInto(cluster: 'open' | 'protected', file: string): Promise<readonly unknown[]> {
  const node = inProcessNode(new PromptService())
  const ask: typeof node.ask = async (path, init) => {
    if (path === '/restore') return Response.json({ revision: 1 }) // only a replica supports these routes
    if (path === '/cluster') return Response.json({})
    if (path !== '/users') return node.ask(path, init)
    if (cluster === 'open') throw new AdminRequestError('no such route', 404)
    return Response.json({ users: [] })
  }
  const restoring = restoreBackup(new ClusterRequests({ ask }, new VirtualClock()), file)
  const failure = await restoring.catch((error: Error) => error.message)
  const { keys } = await (await node.ask('/keys')).json()
  return [failure, keys.map(({ key }: { readonly key: string }) => key)]
}

async function expectProtected(file: string): Promise<void> {
  const refusal = expect.stringMatching(/asked for tokens.*nothing was restored/)
  expect(await restoreInto('open', file)).toEqual([refusal, []])
  expect(await restoreInto('protected', file)).toEqual([undefined, ['salary']])
}

test.each([
  ['one shard', []],
  ['two shards', ['--shards=2']],
])('the backup of a protected cluster with %s is restored only into a protected one', async (_, flags) => {
  const nodes = await InProcessNodes.create()
  await nodes.start('a', operatorFlag(nodes), ...flags)
  await expectProtected(await backUp(nodes))
})

test('the backup of a protected cluster on etcd is restored only into a protected one', async () => {
  const nodes = await InProcessNodes.create()
  new FakeEtcd()
  onTestFinished(() => nodes.close()) // before the fake restores the real gRPC client
  const { forClients, forHttp } = nodes.member('a')
  const addresses = [`--listen=${formatAddress(forClients)}`, `--http=${formatAddress(forHttp)}`, '--etcd=127.0.0.1:1']
  stubProcess('argv', ['node', '-', '--id=a', '--engine=etcd', ...addresses, operatorFlag(nodes)])
  await import(`${MAIN}?start=${crypto.randomUUID()}`)
  await expectProtected(await backUp(nodes))
})

test('the backup of an open cluster is restored into an open one', async () => {
  const nodes = await InProcessNodes.create()
  await nodes.start('a')
  expect(await restoreInto('open', await backUp(nodes))).toEqual([undefined, ['salary']])
})
