/** What `--tls` turns on in a node, and the export of traces over TLS. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { rmSync, statSync } from 'node:fs'
import { createServer } from 'node:https'
import { connect as connectWithoutTls } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { formatAddress } from '#networking/transport'
import { listenAt } from '#networking/transport/listener.node'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { CertificateReloader } from '#production/tls/certificate-reloader.node'
import { peerCertificateCheck } from '#production/tls/peer-authorization'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { ANY_PORT, serveNode } from '../../http/served-node.ts'
import { NODE } from '../rejection.ts'

const DAY_MS = 86_400_000
const hosts = ['127.0.0.1', 'quorum.test']
const authority = await createAuthority('blue')
const ca = authority.certificate
const first = await sign(authority, NODE, { hosts })
const expiryOf = (certificate: string) => Date.parse(new X509Certificate(certificate).validTo)
const ignore = () => ({ onBytes() {}, onClose() {} })

async function certificateFolder(): Promise<string> {
  const folder = temporaryFolder('tls')
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  await saveSigned(folder, 'node', first, [ca])
  return folder
}

/** Starts a node that reads its files again only when the test calls `reload`. */
async function encryptedNode() {
  const folder = await certificateFolder()
  const start = vi.spyOn(CertificateReloader.prototype, 'start').mockReturnValue()
  const node = await serveNode({ flags: { tls: folder }, client: { ca } })
  const reload = async () => {
    const [log] = start.mock.lastCall ?? expect.fail('the node does not watch its files')
    for (const _ of [1, 2]) await CertificateReloader.prototype.poll.call(start.mock.contexts[0], log)
  }
  return { ...node, folder, reload }
}

test('a node serves HTTPS and watches under any name, and reports when its certificates expire', async () => {
  const { ask, metrics, address, folder } = await encryptedNode()
  const [untilMs, caUntilMs] = [expiryOf(first.certificate), expiryOf(ca)]
  expect([untilMs, caUntilMs].map((ms) => Math.round((ms - Date.now()) / DAY_MS))).toEqual([90, 3_650])
  expect((await ask('GET /cluster', { host: 'quorum.test' })).json().trust).toMatchObject({
    untilMs,
    caUntilMs,
    trusts: [expect.any(String)],
  })
  expect(await metrics()).toMatchObject({
    'quorum_certificate_expiry_timestamp_seconds{certificate="node"}': untilMs / 1_000,
  })
  await once(new WebSocket(`wss://${formatAddress(address)}/watch`, { ca }), 'open')
  if (process.platform !== 'win32') expect(statSync(join(folder, 'node.key')).mode & 0o777).toBe(0o600)
})

test('a node with an expired certificate is not ready until it has a valid one, which all new connections use', async () => {
  const { ask, folder, reload, log, address, redisAddress, transports } = await encryptedNode()
  const open = connect({ ...redisAddress, ca })
  await once(open, 'secureConnect')
  const [own, foreign] = [
    await sign(authority, NODE, { hosts, days: 200 }),
    await sign(authority, { ...NODE, name: 'b' }, { hosts, days: 200 }),
  ]
  vi.spyOn(Date, 'now').mockReturnValue(expiryOf(first.certificate) + 1) // OpenSSL keeps the real time
  await saveSigned(folder, 'node', foreign, [ca])
  await reload()
  expect(log.at(-1)).toEqual({ level: 'warn', body: expect.stringMatching(/node\/b.*keeps its current certificate$/) })
  expect((await ask('GET /ready')).json()).toMatchObject({ status: 503, detail: expect.stringContaining('expired at') })

  await saveSigned(folder, 'node', own, [ca])
  await reload()
  expect((await ask('GET /ready')).status).toBe(200)
  const shown = [(await ask('GET /cluster')).json().trust.untilMs]
  for (const port of [address, redisAddress]) {
    const socket = connect({ ...port, ca })
    await once(socket, 'secureConnect')
    shown.push(Date.parse(socket.getPeerCertificate().valid_to))
    socket.end().resume()
  }
  const peer = createServer({ ca, cert: foreign.certificate, key: foreign.key, requestCert: true })
  const listener = await listenAt(peer, ANY_PORT)
  onTestFinished(() => listener.close())
  const [[accepted]] = await Promise.all([
    once(peer, 'secureConnection'),
    transports.peers.connect(listener.address, ignore),
  ])
  shown.push(Date.parse(accepted.getPeerCertificate().valid_to))
  accepted.destroy()
  expect(shown).toEqual(Array(4).fill(expiryOf(own.certificate)))
  expect(String(await once(open.end('PING\r\n'), 'data'))).toBe('+PONG\r\n')
})

test('after a reload, every port has the new certificate, and peers need one from the new CA in both directions', async () => {
  const { folder, reload, transports, address, redisAddress, context, service } = await encryptedNode()
  const peerPort = await transports.peers.listen(ANY_PORT, (connection) => {
    connection.write(Buffer.from(`${connection.certificate?.uris}`))
    connection.end()
    return ignore()
  })
  onTestFinished(() => peerPort.close())
  const next = await createAuthority('blue')
  await saveSigned(folder, 'node', await sign(next, NODE, { hosts }), [next.certificate])
  await reload()

  const trust = { ca: next.certificate }
  const greeting = (shown = {}) => text(connect({ ...peerPort.address, ...trust, ...shown })).catch(() => '')
  for (const [issuer, identity] of [
    [next, 'spiffe://blue/node/b'],
    [authority, ''],
  ] as const) {
    const { certificate: cert, key } = await sign(issuer, { ...NODE, name: 'b' })
    const peer = await listenAt(createServer({ cert, key }), ANY_PORT)
    onTestFinished(() => peer.close())
    const outgoing = await transports.peers.connect(peer.address, ignore).catch(() => undefined)
    outgoing?.end()
    expect([await greeting({ cert, key }), outgoing ? `${outgoing.certificate?.uris}` : '']).toEqual([
      identity,
      identity,
    ])
  }
  expect(await greeting(), 'a peer without a certificate').toBe('')
  for (const [port, request, response] of [
    [redisAddress, 'PING\r\n', '+PONG'],
    [address, 'GET /health HTTP/1.0\r\n\r\n', '200 OK'],
  ] as const) {
    const socket = connect({ ...port, ...trust })
    socket.write(request)
    expect(String(await once(socket, 'data')), 'a client needs no certificate').toContain(response)
    socket.end()
  }
  context.options.httpMembers.set('a', address)
  Object.assign(service.status, { id: 'a' })
  expect((await context.others.request('a', { method: 'GET', target: '/health' })).status).toBe(200)
})

test('a node logs a peer that does not use TLS', async () => {
  const { transports, nextLogEntry } = await encryptedNode()
  const listener = await transports.peers.listen(ANY_PORT, ignore)
  onTestFinished(() => listener.close())
  connectWithoutTls(listener.address)
    .on('error', () => {})
    .end('GET / HTTP/1.1\r\n\r\n')
    .resume()
  expect(await nextLogEntry()).toMatch(/ was refused: it is not using TLS, which this server requires$/)
})

test('a peer needs a certificate from a trusted CA, but no host name in it', async () => {
  const { transports } = await encryptedNode()
  const dial = async (issuer: typeof authority) => {
    const { certificate: cert, key } = await sign(issuer, { ...NODE, name: 'b' })
    const listener = await listenAt(createServer({ cert, key }), ANY_PORT)
    onTestFinished(() => listener.close())
    const connection = await transports.peers.connect(listener.address, ignore)
    connection.end()
    return connection.certificate?.uris
  }
  expect(await dial(authority)).toEqual(['spiffe://blue/node/b'])
  await expect(dial(await createAuthority('blue'))).rejects.toHaveProperty(
    'cause.message',
    expect.stringContaining('its certificate was rejected'),
  )
})

test('a request to the client port of a peer requires the certificate of that peer', async () => {
  const { context, address, service } = await encryptedNode()
  for (const [id, status] of [
    ['a', 200],
    ['b', 503],
  ] as const) {
    context.options.httpMembers.set(id, address)
    Object.assign(service.status, { id })
    expect((await context.others.request(id, { method: 'GET', target: '/health' })).status, id).toBe(status)
  }
})

test('traces are exported over mutual TLS, with the files that the node read when it started', async () => {
  const folder = await certificateFolder()
  const collector = createServer({ ca, cert: first.certificate, key: first.key, requestCert: true }, (_, response) =>
    response.writeHead(418, { connection: 'close' }).end(),
  )
  const listener = await listenAt(collector, ANY_PORT)
  onTestFinished(() => listener.close())
  const { ask, clock, nextLogEntry } = await serveNode({
    environment: {
      OTEL_EXPORTER_OTLP_ENDPOINT: `https://${formatAddress(listener.address)}`,
      OTEL_EXPORTER_OTLP_CERTIFICATE: join(folder, 'ca.pem'),
      OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: join(folder, 'node.pem'),
      OTEL_EXPORTER_OTLP_CLIENT_KEY: join(folder, 'node.key'),
    },
  })
  rmSync(folder, { recursive: true })
  await ask('GET /keys/a', { traceparent: `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01` })
  const [logged] = await Promise.all([nextLogEntry(), clock.advance(2_000)])
  expect(logged).toContain('returned status 418')
})

test('the rejection of a peer names the holder of its certificate', () => {
  const certificate = { uris: ['spiffe://blue/user/ada'], fromMs: 0, untilMs: 2 }
  expect(peerCertificateCheck(() => 1)(certificate, { cluster: 'blue', from: 'c' }, undefined)).toBe(
    'it claims to be c, but has the certificate of user ada of blue',
  )
})

test('the peer port rejects TLS 1.2, also after a reload', async () => {
  const { folder, reload, transports } = await encryptedNode()
  const port = await transports.peers.listen(ANY_PORT, (connection) => {
    connection.end()
    return ignore()
  })
  onTestFinished(() => port.close())
  const handshake = () =>
    text(connect({ ...port.address, ca, cert: first.certificate, key: first.key, maxVersion: 'TLSv1.2' }))
  await expect(handshake()).rejects.toThrow('protocol version')
  await saveSigned(folder, 'node', await sign(authority, NODE, { hosts }), [ca])
  await reload()
  await expect(handshake()).rejects.toThrow('protocol version')
})
