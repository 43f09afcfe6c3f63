/** Tests `npm run kv restart` with real processes under load. */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { watchKeys } from '#key-value-service/client/watch.node'
import { isRunning } from '#key-value-service/process/data-directory-process.node'
import type { Changes } from '#key-value-service/store/change-feed'
import { formatAddress } from '#networking/transport'
import { AdminClient } from '#operations/admin/admin-client.node'
import { membersAt } from '#operations/local-cluster/options'
import { restartAll } from '#operations/rollout/restart.node'
import { ProtectedCluster } from '../../auth/protected-cluster.ts'
import { ClusterCommand, freePort } from '../../cluster-command.ts'
import { SteadyClients } from '../../steady-clients.ts'

let directory = ''
let port = 0
let command: ClusterCommand | undefined
const lines: string[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-restart-'))
  port = await freePort()
  lines.length = 0
  vi.spyOn(console, 'log').mockImplementation((line) => lines.push(stripVTControlCharacters(String(line))))
})
afterEach(async () => {
  vi.restoreAllMocks()
  await command?.kill()
  await rm(directory, { recursive: true })
})

/** Collects all changes until the key `last` is written. */
async function watched(servers: Parameters<typeof watchKeys>[0]): Promise<readonly Changes[]> {
  const received: Changes[] = []
  for await (const { updates } of watchKeys(servers, { after: 1 })) {
    received.push(...updates)
    if (updates.some(({ changes }) => changes.some(({ key }) => String.fromCharCode(...key) === 'last'))) break
  }
  return received
}

test('a rolling restart under load causes no client error, and a watch neither misses nor repeats a change', {
  timeout: 120_000,
}, async () => {
  command = new ClusterCommand(join(directory, 'data'), port)
  await command.says('curl')
  const { leader } = command
  const servers = membersAt(port, ['a', 'b', 'c']).map(({ forHttp }) => forHttp)
  const nodes = new AdminClient(port)
  const watching = watched(servers)
  const clients = new SteadyClients(servers.map((server) => `http://${formatAddress(server)}`))
  await restartAll(nodes)
  await clients.verify()
  expect(lines.map((line) => line.replace(/\d+$/, 'N')).toSorted()).toEqual(
    ['a', 'b', 'c'].map((id) => `${id}  is back, pid N`),
  )
  expect(lines.at(-1), 'the leader comes last').toMatch(new RegExp(`^${leader} `))

  const elsewhere = new AdminClient(port, servers[0])
  await expect(restartAll(elsewhere)).rejects.toThrow('restart does not support --host')
  await nodes.ask('/keys/last', { method: 'PUT', body: '' })
  const received = await watching
  expect(received.map(({ revision }) => revision)).toEqual(received.map((_, place) => place + 2))
})

test('a remote node is stopped by a request, which only the operator may send', async () => {
  const cluster = await ProtectedCluster.start(3)
  const ada = await cluster.add('ada', 'user:')
  const stop = { method: 'POST', body: '{}' }
  expect((await cluster.ask(0, '/cluster/stop', stop, '')).status, 'nobody').toBe(401)
  expect((await cluster.ask(0, '/cluster/stop', stop, ada)).status, 'a user').toBe(403)
  await expect(new AdminClient(cluster.port).all()).rejects.toThrow(
    'a requires authentication: pass your credentials with --as FOLDER',
  )

  const pids = [...cluster.command.pids.values()]
  const kill = vi.spyOn(process, 'kill')
  const headers = { authorization: `Bearer ${cluster.token}` }
  const elsewhere = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init)
    return url.endsWith('/dashboard/node') ? Response.json({ process: 'one of another machine' }) : response
  }
  await restartAll(new AdminClient(cluster.port, undefined, { pass: { headers, fetch: elsewhere }, nodes: [] }))
  expect(
    kill.mock.calls.filter(([, signal]) => signal === 'SIGTERM'),
    'no local process was signalled',
  ).toEqual([])
  expect(lines.filter((line) => line.includes('is back'))).toHaveLength(3)
  expect(
    pids.filter((pid) => isRunning(pid)),
    'all old processes have exited',
  ).toEqual([])
}, 120_000)
