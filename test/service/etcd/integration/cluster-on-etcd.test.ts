/** Tests `npm run kv -- --engine etcd` with real processes: losing a node loses no data. */
// @module-tag exhaustive
import { afterEach, expect, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { fetchFrom } from '#operations/admin/admin-client.node'
import { membersAt } from '#operations/local-cluster/options'
import { ClusterCommand, freePort, STOPPED } from '../../cluster-command.ts'
import { EtcdServers, NO_ETCD } from '../etcd-server.ts'

let command: ClusterCommand | undefined

afterEach(() => command?.kill())

test('a cluster on etcd stores nothing locally, and stays available when a node is killed', async (context) => {
  await using servers = await EtcdServers.start()
  if (servers === undefined) return context.skip(NO_ETCD)
  const etcd = servers.addresses.map(formatAddress).join()
  const port = await freePort()
  command = new ClusterCommand('', port, ['--engine', 'etcd', '--etcd', etcd, '--nodes', '3'])
  await command.says('curl')
  expect(command.said.join('\n')).toContain(
    `3 nodes are running, with data in etcd at ${etcd}. Ctrl-C stops the nodes.`,
  )
  const [a, b] = membersAt(port, ['a', 'b'])
  if (a === undefined || b === undefined) return expect.fail('expected two members')
  expect((await fetchFrom(a, '/keys/greeting', { method: 'PUT', body: 'hello' })).status).toBe(201)
  const metrics = await (await fetchFrom(a, '/metrics')).text()
  expect(metrics, 'this metric would trigger the no-leader alert').not.toMatch(/^quorum_is_leader /m)
  command.killNode('a')
  expect(await (await fetchFrom(b, '/keys/greeting')).text()).toBe('hello')
  await command.says('is back')
  expect(await (await fetchFrom(a, '/keys/greeting')).text()).toBe('hello')
  expect(await command.stop()).toBe(STOPPED)
}, 60_000)
