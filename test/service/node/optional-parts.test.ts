/** The node's main program without an HTTP port, and on etcd, where it has no data directory. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HttpListener } from '#key-value-service/http/server.node'
import { formatAddress } from '#networking/transport'
import { digestOf } from '#production/auth/token.node'
import { FakeEtcd } from '../etcd/fake-etcd.ts'
import { stubProcess } from './fake-process.ts'
import { InProcessNodes } from './in-process-nodes.ts'

const MAIN = join(import.meta.dirname, '../../../solutions/10-production/main.node.ts')

/** Starts node a with only its name, its Redis address and these flags. */
async function start(nodes: InProcessNodes, ...flags: readonly string[]): Promise<void> {
  stubProcess('argv', ['node', '-', '--id=a', `--listen=${formatAddress(nodes.member('a').forClients)}`, ...flags])
  await import(`${MAIN}?start=${crypto.randomUUID()}`)
}

async function expectCleanStop(nodes: InProcessNodes): Promise<void> {
  nodes.signals.emit('SIGTERM')
  await nodes.runUntil(() => nodes.exitCodes.length > 0)
  expect([nodes.exitCodes, nodes.stderr]).toEqual([[0], []])
}

test('a node without --http serves Redis clients, and opens no HTTP port', async () => {
  const nodes = await InProcessNodes.create()
  const listen = vi.spyOn(HttpListener.prototype, 'listen')
  await start(nodes, '--cluster=blue', `--members=${nodes.members('a')}`, `--data=${nodes.folder}`)
  expect([await nodes.redis('SET tea 3'), listen.mock.calls]).toEqual(['+OK', []])
  await expectCleanStop(nodes)
})

test('a node on etcd names its startup step, and has users, metrics and the dashboard', async () => {
  const [nodes, etcd] = [await InProcessNodes.create(), new FakeEtcd()]
  onTestFinished(() => nodes.close()) // before the fake restores the real gRPC client
  const steps = vi.spyOn(HttpListener.prototype, 'setStartupReason')
  const [operator, http] = [join(nodes.folder, 'operator'), formatAddress(nodes.member('a').forHttp)]
  writeFileSync(operator, digestOf('secret'))
  await start(nodes, '--engine=etcd', '--etcd=127.0.0.1:1', `--http=${http}`, `--operator=${operator}`)
  expect(steps.mock.calls[0]).toEqual(['this node is starting: waiting for etcd'])
  const ask = (line: string, token = 'secret', body?: unknown) =>
    nodes.http(`a ${line}`, JSON.stringify(body), {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
    })
  const grants = ['read', 'write'].map((right) => ({ right, prefix: 'tea' }))
  const [, { token }] = await ask('PUT /users/ada', 'secret', { grants })
  for (const status of [201, 204]) expect((await ask('PUT /keys/tea', token, 3))[0]).toBe(status)
  expect([await ask('GET /keys/tea', token), (await ask('GET /keys/other', token))[0]]).toEqual([[200, '3'], 403])
  etcd.write('quorum/k/quorum:users:{0}') // the node still has the users in its cache
  expect([(await ask('PUT /keys/tea', token, 4))[0], etcd.contents]).toEqual([
    401,
    { 'quorum/authentication': expect.any(String), 'quorum/k/tea': '3' },
  ])

  etcd.alarms = ['alarm:NOSPACE']
  const health = { faults: [], spaceAlarm: expect.stringContaining('etcd is full') }
  expect(await ask('GET /cluster?health=true')).toMatchObject([200, { members: [{ id: 'a' }], health }])
  for (const path of ['/metrics', '/dashboard/cluster', '/backup'])
    expect((await ask(`GET ${path}`))[0], path).toBe(200)
  await expectCleanStop(nodes)
})
