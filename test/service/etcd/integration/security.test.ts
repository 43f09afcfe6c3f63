/**
 * Nodes on a real etcd with TLS and authentication. `.ci/etcd` runs these tests for several releases of etcd and Node.
 */
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { fetchFrom } from '#operations/admin/admin-client.node'
import { createAuthority } from '#operations/deployment/certificate-authority.node'
import { membersAt } from '#operations/local-cluster/options'
import { EtcdClient } from '#production/etcd/client.node'
import { loadEtcdCredentials } from '#production/etcd/credentials.node'
import { status } from '#production/etcd/methods.node'
import { pingEtcd } from '#production/etcd/ping.node'
import { versionWarning } from '#production/etcd/versions'
import { skipForVersion } from '../../../harness/expected-skip.ts'
import { ClusterCommand, freePort, STOPPED } from '../../cluster-command.ts'
import { NO_ETCD } from '../etcd-server.ts'
import { SecureEtcd } from '../secure-etcd.ts'

const DONE = { kind: 'done' }
const SLOW = { timeout: 60_000 }

const started = await SecureEtcd.start()
afterAll(() => started?.[Symbol.asyncDispose]())

if (started === undefined) test('etcd requires TLS and a login', (context) => context.skip(NO_ETCD))
else {
  await started.setAuthentication('Enable')
  describe('authentication', SLOW, () => authenticationTests(started))
  describe('TLS', SLOW, () => tlsTests(started))
  describe.concurrent('the error at startup names', { ...SLOW, tags: 'exhaustive' }, () => errorTests(started))
}

function authenticationTests(etcd: SecureEtcd): void {
  test('a node keeps working while authentication is enabled and disabled', async () => {
    await etcd.setAuthentication('Disable')
    await etcd.addCluster('early')
    const node = await etcd.startNode('early')
    expect(await node.set('a')).toEqual(DONE)
    for (const [key, state] of Object.entries({ b: 'Enable', c: 'Disable', d: 'Enable' } as const)) {
      await etcd.setAuthentication(state)
      expect(await node.set(key, 60_000), `after Auth${state}`).toEqual(DONE)
    }
    expect(await node.changes.until('d=x')).toEqual(['a=x', 'b=x', 'c=x', 'd=x'])
  })

  test('a node whose user may access only its own prefix is ready', async () => {
    await etcd.addCluster('probed')
    const { backend } = await etcd.startNode('probed')
    expect([await backend.probe?.(), await backend.spaceAlarm?.()]).toEqual([[], undefined])
  })

  test('a node uses a new password without a restart, and says so while its password is wrong', async () => {
    await etcd.addCluster('rotated')
    const node = await etcd.startNode('rotated')
    await etcd.changePassword('rotated', 'second')
    const reason = expect.stringMatching(/cannot log in as "rotated".*invalid user ID or password/)
    expect(await node.set('a')).toEqual({ kind: 'not done', reason })
    writeFileSync(join(etcd.folderOf('rotated'), 'login'), 'rotated:second')
    expect(await node.set('a')).toEqual(DONE)
  })

  test('a node warns if the server is older than the minimum version', async (context) => {
    await etcd.addCluster('warned')
    const node = await etcd.startNode('warned')
    const { version } = await etcd.root.call(status, {})
    const warning = versionWarning(etcd.servers.addresses.map(formatAddress).join(), version)
    if (warning === undefined) return skipForVersion(context, `etcd ${version} needs no warning`)
    expect(await node.log.until('warning')).toEqual([warning])
  })
}

function tlsTests(etcd: SecureEtcd): void {
  test('npm run kv reaches https://IP:PORT with a user who has only the prefix quorum/', async () => {
    await etcd.addCluster('quorum')
    const url = `https://${etcd.servers.addresses.map(formatAddress).join()}`
    const port = await freePort()
    const flags = ['--engine', 'etcd', '--etcd', url, '--etcd-as', etcd.folderOf('quorum'), '--nodes', '1']
    const command = new ClusterCommand('', port, flags)
    onTestFinished(() => command.kill())
    await command.says('curl')
    expect(command.said.join('\n')).toMatch(/with data in etcd at \S*127\.0\.0\.1:\d+\. Ctrl-C stops the node/)
    const [a = expect.fail('expected one node')] = membersAt(port, ['a'])
    expect((await fetchFrom(a, '/keys/greeting', { method: 'PUT', body: 'hello' })).status).toBe(201)
    expect(await command.stop()).toBe(STOPPED)
  })

  test('an IP address is not sent as the server name', async () => {
    const [cert, key] = ['node.pem', 'node.key'].map((name) => readFileSync(join(etcd.folderOf('.'), name)))
    const server = createServer({ cert, key }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port } // a TCP server's address
    const client = new EtcdClient({ ...loadEtcdCredentials(etcd.folderOf('root')), addresses: [address] })
    const request = client.versions()
    const [socket] = await once(server, 'secureConnection')
    const { servername } = socket
    client.close()
    socket.destroy()
    server.close()
    await request
    expect(servername).toBe(false)
  })
}

function errorTests(etcd: SecureEtcd): void {
  const { addresses } = etcd.servers
  /** The error of a cluster whose folder `change` has damaged. */
  const errorWith = async (cluster: string, change: (path: (name: string) => string) => unknown, at = addresses) => {
    await etcd.addCluster(cluster)
    await change((name) => join(etcd.folderOf(cluster), name))
    return pingEtcd(at, etcd.folderOf(cluster), cluster).catch((error: Error) => error.message)
  }

  test('an untrusted CA', async () => {
    const { certificate } = await createAuthority('other')
    const error = await errorWith('ca', (path) => writeFileSync(path('ca.pem'), certificate))
    expect(error).toMatch(/cannot connect to etcd at 127\.0\.0\.1:\d+: certificate verification failed.*ca\.pem/)
  })

  test('a host that the certificate does not list', async () => {
    const byName = addresses.map(({ port }) => ({ host: 'localhost', port }))
    expect(await errorWith('host', () => {}, byName)).toMatch(/certificate verification failed.*localhost/)
  })

  test('a missing client certificate', async () => {
    const error = await errorWith('bare', (path) => ['user.pem', 'user.key'].map((name) => rmSync(path(name))))
    expect(error).toContain('if etcd requires a client certificate')
  })

  test('a missing login', async () => {
    expect(await errorWith('anonymous', (path) => rmSync(path('login')))).toContain('permission denied')
  })

  test('a connection without TLS', async () => {
    await expect(pingEtcd(addresses)).rejects.toThrow('if etcd uses TLS, pass --etcd-as')
  })

  test('a private CA that https:// alone does not trust', async () => {
    const urls = addresses.map((address) => ({ ...address, isHttps: true }) as const)
    await expect(pingEtcd(urls)).rejects.toThrow('certificate verification failed')
  })
}
