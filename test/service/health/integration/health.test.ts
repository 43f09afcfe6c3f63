/** `kv health` and `/ready` against real nodes with shards and users, and on etcd. */
// @module-tag exhaustive
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { formatAddress } from '#networking/transport'
import { AdminClient } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { checkHealth, type HealthProblem } from '#operations/cli/health.node'
import { reportError, withJsonOutput } from '#operations/cli/report.node'
import { warnOfFullShards } from '#operations/membership/remove-member.node'
import { createOperatorToken } from '#operations/users/operator-token.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { EtcdServers, NO_ETCD } from '../../etcd/etcd-server.ts'
import { askUntil, NodeProcesses, untilPrinted } from '../../node-processes.ts'

/** Starts nothing yet. Returns the nodes, and a function that runs `kv health` against node a. */
async function setUp(ids: readonly string[], headers: Readonly<Record<string, string>> = {}) {
  const nodes = await NodeProcesses.plan(ids)
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  const stderr = vi.spyOn(console, 'error').mockImplementation(() => {})
  onTestFinished(() => {
    vi.restoreAllMocks()
    return nodes.close()
  })
  const client = new AdminClient(1, nodes.member('a').forHttp, { pass: { headers, fetch }, nodes: [] })
  const problems = async (): Promise<readonly HealthProblem[]> => {
    await withJsonOutput(() => checkHealth(client, {}).catch((error) => reportError(error, error.message)))
    return JSON.parse(log.mock.lastCall?.[0]).problems
  }
  return { nodes, client, problems, stderr }
}

test('with shards and users, health reports a full shard and a node that cannot serve', async () => {
  const folder = temporaryFolder('health')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const headers = { authorization: '' }
  const { nodes, client, problems, stderr } = await setUp(['a', 'b'], headers)
  await createOperatorToken(folder)
  headers.authorization = `Bearer ${readFileSync(join(folder, 'token'), 'utf8').trim()}`
  const flags = ['--shards=2', '--copies=1', '--max-memory=1mb', `--operator=${join(folder, 'operator.sha256')}`]
  const programs = ['a', 'b'].map((id) => nodes.start(id, flags))
  for (const id of ['a', 'b']) await nodes.untilOk(id, '/ready')
  await askUntil(async () => expect(await problems()).toEqual([]))

  // The tag "a" is in shard 1. Each node has one shard, which would get half of the quota if a node had both.
  const put = (name: string) =>
    nodes.untilOk('a', `/keys/%7Ba%7D${name}`, { method: 'PUT', headers, body: 'x'.repeat(600_000) })
  await put('1')
  await askUntil(async () => {
    await warnOfFullShards(new ClusterRequests(client, client.clock), 'b')
    expect(stderr.mock.lastCall?.[0]).toMatch(
      /^warning: without b, shard 1 has a quota of 512\.0 KiB for its 586\.0 KiB/,
    )
  })
  await put('2')
  await askUntil(async () => expect(await problems()).toMatchObject([{ code: 'STORE_FULL', shard: 1 }]))
  expect((await nodes.fetch('a', '/ready')).status, 'clients must be able to delete').toBe(200)
  await Promise.any(programs.map((program) => untilPrinted(program, 'is full (')))

  await nodes.kill('b')
  expect(await problems()).toContainEqual(expect.objectContaining({ code: 'NOT_SERVING', node: 'a' }))
  expect((await nodes.fetch('a', '/ready')).status).toBe(503)
}, 120_000)

test('on etcd, health reports a full database and a lost majority', {
  timeout: 120_000,
}, async (context) => {
  await using servers = await EtcdServers.start(2, ['--quota-backend-bytes=1000000'])
  if (servers === undefined) return context.skip(NO_ETCD)
  const { nodes, problems } = await setUp(['a'])
  const flags = ['--engine', 'etcd', '--etcd', servers.addresses.map(formatAddress).join()]
  const damaged = nodes.start('a', [...flags, '--cluster=test\r'])
  expect([await damaged.exitCode, damaged.output]).toEqual([2, expect.stringContaining('carriage return')])
  nodes.start('a', flags)
  await nodes.untilOk('a', '/ready')
  expect(await problems()).toEqual([])

  await askUntil(async () => {
    await nodes.fetch('a', '/keys/big', { method: 'PUT', body: 'x'.repeat(600_000) })
    expect(await problems()).toMatchObject([{ code: 'STORE_FULL' }])
  })
  expect((await nodes.fetch('a', '/ready')).status).toBe(200)

  await servers.kill('m1')
  expect((await nodes.fetch('a', '/ready')).status).toBe(503)
})
