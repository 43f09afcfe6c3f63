/** The TLS handshake with etcd, and the errors that explain its failures. The server speaks only HTTP/2. */
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { createSecureServer, createServer } from 'node:http2'
import { type AddressInfo, createConnection, type Server } from 'node:net'
import { join } from 'node:path'
import { Client, connectivityState } from '@grpc/grpc-js'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { EtcdConnection } from '#production/etcd/connection.node'
import { parseEtcdAddresses } from '#production/etcd/endpoints'
import { etcdConnectionOptions } from '#production/etcd/ping.node'
import { EtcdTls } from '#production/etcd/tls.node'
import { DAY_MS, newFolder } from '../../deployment/cluster-folders.ts'

const [authority, other] = [await createAuthority('etcd'), await createAuthority('other')]
const USER = { cluster: 'etcd', kind: 'user', name: 'ada' } as const

let folder = ''
beforeEach(async () => {
  folder = newFolder()
  await saveSigned(folder, 'user', await sign(authority, USER), [authority.certificate])
  // A connection waits for exactly one attempt, and its other deadlines are a minute away.
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000)
  vi.spyOn(Client.prototype, 'waitForReady').mockImplementation(function (this: Client, deadline, done) {
    const state = this.getChannel().getConnectivityState(true)
    if (state === connectivityState.READY) done()
    else if (state === connectivityState.TRANSIENT_FAILURE) done(new Error('not ready'))
    else this.getChannel().watchConnectivityState(state, Infinity, () => this.waitForReady(deadline, done))
  })
  return () => vi.restoreAllMocks()
})

/** A server that requires a client certificate. */
async function secureServer(signer = authority, host = '127.0.0.1'): Promise<Server> {
  const { certificate: cert, key } = await sign(signer, { ...USER, kind: 'node' }, { hosts: [host] })
  return createSecureServer({ cert, key, ca: authority.certificate, requestCert: true })
}

/** Runs the server until the test ends, and returns its port. */
async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port // a TCP server's address
}

/** Starts the server, and returns a function that opens a new connection and resolves with `no error` or the error. */
async function clientOf(server: Server, etcdAs: string | undefined, scheme = ''): Promise<() => Promise<string>> {
  const port = await listen(server)
  const { encryption } = etcdConnectionOptions(parseEtcdAddresses(`${scheme}127.0.0.1:${port}`, !!etcdAs), etcdAs)
  return () => {
    const connection = new EtcdConnection({ host: '127.0.0.1', port }, encryption)
    return connection
      .connect(Infinity)
      .then(() => 'no error', String)
      .finally(() => connection.close())
  }
}

test.each<[string, string, () => ReturnType<typeof clientOf>]>([
  ['no TLS on either side', 'no error', () => clientOf(createServer(), undefined, 'http://')],
  ['a server without TLS', 'TLS handshake failed', () => clientOf(createServer(), folder)],
  ['a node without TLS', 'if etcd uses TLS', async () => clientOf(await secureServer(), undefined)],
  [
    'only the default CAs',
    'certificate verification failed',
    async () => clientOf(await secureServer(), undefined, 'https://'),
  ],
  [
    'another host’s certificate',
    'certificate verification failed',
    async () => clientOf(await secureServer(authority, 'localhost'), folder),
  ],
])('a connection with %s reports "%s"', async (_, text, start) => {
  const connect = await start()
  expect(await connect()).toContain(text)
})

test('each connection rereads ca.pem, which may hold two CAs, and ignores it while it is invalid', async () => {
  const connect = await clientOf(await secureServer(other), folder)
  expect(await connect()).toContain('certificate verification failed')
  for (const text of [authority.certificate + other.certificate, 'invalid']) {
    writeFileSync(join(folder, 'ca.pem'), text)
    expect(await connect()).toBe('no error')
  }
})

test('each connection rereads the client certificate, and says what is wrong with it', async () => {
  for (const name of ['user.pem', 'user.key']) rmSync(join(folder, name))
  const connect = await clientOf(await secureServer(), folder)
  expect(await connect()).toContain('put user.pem and user.key')
  for (const [signer, startDay, text] of [
    [authority, -3, 'user.pem expired'],
    [authority, 1, 'user.pem is not valid until'],
    [other, -1, 'trusts the CA of the client certificate user.pem'],
    [authority, -1, 'no error'],
  ] as const) {
    const signed = await sign(signer, USER, { fromMs: Date.now() + startDay * DAY_MS, days: 2 })
    await saveSigned(folder, 'user', signed, [authority.certificate])
    expect(await connect()).toContain(text)
  }
})

test.each([
  ['etcd.test', 'etcd.test'],
  ['127.0.0.1', false],
])('the server name in a handshake with %s is %s', async (host, servername) => {
  const server = await secureServer(authority, host)
  const socket = createConnection(await listen(server), '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  const { certificate: cert, key } = await sign(authority, USER)
  const connector = new EtcdTls(() => ({ ca: authority.certificate, cert, key }))._createSecureConnector({
    path: `${host}:1`,
  })
  const [[accepted]] = await Promise.all([once(server, 'secureConnection'), connector.connect(socket)])
  expect(accepted.servername).toBe(servername)
})
