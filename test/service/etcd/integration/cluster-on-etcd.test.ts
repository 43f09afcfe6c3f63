/** Tests `npm run kv -- --engine etcd` with real processes: a node is lost, or etcd's data is. */
// @module-tag exhaustive
import { afterEach, expect, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { fetchFrom } from '#operations/admin/admin-client.node'
import { membersAt } from '#operations/local-cluster/options'
import { ClusterCommand, freePort, STOPPED } from '../../cluster-command.ts'
import { ALIKE, EtcdServers, NO_ETCD } from '../etcd-server.ts'
import { FaultProxy } from '../fault-proxy.ts'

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

test('after etcd has lost writes, a node stays alive, is unready, and gives its reason', async (context) => {
  await using own = await EtcdServers.start(1, ALIKE)
  await using empty = await EtcdServers.start(1, ALIKE)
  const [first, second] = [own?.addresses[0], empty?.addresses[0]]
  if (first === undefined || second === undefined) return context.skip(NO_ETCD)
  await using proxy = await FaultProxy.before(first)
  const port = await freePort()
  command = new ClusterCommand('', port, ['--engine', 'etcd', '--etcd', formatAddress(proxy.address), '--nodes', '1'])
  await command.says('curl')
  const a = membersAt(port, ['a'])[0] ?? expect.unreachable()
  const ask = async (path: string, init?: RequestInit) => {
    const response = await fetchFrom(a, path, init)
    return [response.status, await response.text()]
  }
  expect((await ask('/keys/seat', { method: 'PUT', body: 'ada' }))[0]).toBe(201)
  proxy.switchTo(second)
  const reason = expect.stringContaining('etcd has lost writes')
  await expect.poll(() => ask('/ready'), { timeout: 20_000 }).toEqual([503, reason])
  expect(await ask('/keys/seat', { method: 'PUT', body: 'ben' })).toEqual([503, reason])
  expect(await ask('/backup')).toEqual([503, reason])
  expect(await ask('/cluster')).toEqual([200, reason])
  expect((await ask('/health'))[0]).toBe(200)
  expect(await command.stop()).toBe(STOPPED)
}, 60_000)
