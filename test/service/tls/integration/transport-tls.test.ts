/** Tests the TLS transport: the contract of every transport, and the handling of certificates. */
import { once } from 'node:events'
import { connect as connectInTheClear, type Socket } from 'node:net'
import { connect } from 'node:tls'
import { describe, expect, test } from 'vitest'
import { parseUriNames } from '#networking/transport/subject-names'
import { TlsTransport } from '#networking/transport/tls.node'
import { TlsContext } from '#networking/transport/tls-context.node'
import { WriteCoalescer } from '#networking/transport/write-coalescer.node'
import { createAuthority, sign } from '#operations/deployment/certificate-authority.node'
import { connectTo, pair, serve, type TransportFixture } from '../../../03-networking/fixtures/transport-fixture.ts'
import { handlerErrorSuite } from '../../../03-networking/fixtures/transport-handlers.ts'
import { transportContractSuite } from '../../../03-networking/fixtures/transport-suite.ts'

const nextTurn = () => new Promise<void>((resolve) => setImmediate(resolve))

const authority = await createAuthority('blue')

async function contextOf(name: string, by = authority): Promise<TlsContext> {
  const { certificate: cert, key } = await sign(by, { cluster: 'blue', kind: 'node', name })
  return new TlsContext({ cert, key, ca: by.certificate })
}
const [a, b] = [await contextOf('a'), await contextOf('b')]

async function play(script: (scene: TransportFixture) => Promise<void>): Promise<void> {
  const options = { isMutual: true, endOfTurn: new WriteCoalescer() }
  const [client, server] = [new TlsTransport(a, options), new TlsTransport(b, options)]
  await script({ client, server, place: { host: '127.0.0.1', port: 0 }, turn: nextTurn })
}

describe('over TLS', { tags: 'exhaustive' }, () => transportContractSuite(play))

describe('an error in a handler', () => handlerErrorSuite(play))

describe('each end', () => {
  test('has the certificate that the peer presented', () =>
    play(async (scene) => {
      const [asking, asked] = await pair(scene)
      expect(asking.connection.certificate?.uris).toEqual(['spiffe://blue/node/b'])
      expect(asked.connection.certificate?.uris).toEqual(['spiffe://blue/node/a'])
    }))

  test('parses each URI name whole, whatever it contains', () => {
    const line =
      'DNS:localhost, URI:"spiffe://blue/user/x, URI:spiffe://blue/node/a", IP Address:127.0.0.1, URI:spiffe://b'
    expect(parseUriNames(line)).toEqual(['spiffe://blue/user/x, URI:spiffe://blue/node/a', 'spiffe://b'])
    expect([parseUriNames(''), parseUriNames('URI:a, "'), parseUriNames('URI:"a')]).toEqual([[], [], []])
  })

  test('rejects a certificate from another CA, with the reason', () =>
    play(async (scene) => {
      const { listener, ends } = await serve(scene)
      const stranger = await contextOf('a', await createAuthority('blue'))
      const transport = new TlsTransport(stranger, { isMutual: true, endOfTurn: new WriteCoalescer() })
      await expect(connectTo(transport, listener.address)).rejects.toMatchObject({
        name: 'ConnectionLost',
        cause: { name: 'CertificateRefused', message: expect.stringMatching(/^its certificate was rejected: /) },
      })
      expect(ends).toEqual([])
      await listener.close()
    }))
})

test('a TLS session cannot be resumed after the trusted CA changes', async () => {
  const context = await contextOf('b')
  const server = new TlsTransport(context, { isMutual: false, endOfTurn: new WriteCoalescer() })
  const { address } = await server.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.write(Uint8Array.of(1))
    return { onBytes: () => {}, onEnd: () => connection.end(), onClose: () => {} }
  })
  let session: Buffer | undefined
  const visit = async () => {
    const socket = connect({ ...address, ...a.settings, rejectUnauthorized: false, ...(session && { session }) })
    socket.on('session', (given: Buffer) => {
      session = given
    })
    await once(socket, 'data')
    const wasContinued = socket.isSessionReused()
    socket.end()
    await once(socket, 'close')
    return wasContinued
  }
  expect([await visit(), await visit()], 'the second connection resumes the first session').toEqual([false, true])
  context.renew({ ...context.settings, ca: (await createAuthority('blue')).certificate })
  expect(await visit(), 'earlier sessions are no longer valid').toBe(false)
})

test('a rejected connection is reported with the reason', async () => {
  const reasons: string[] = []
  let notify = () => {}
  const onRefused = (_: string, reason: string) => {
    reasons.push(reason)
    notify()
  }
  const server = new TlsTransport(b, { isMutual: true, endOfTurn: new WriteCoalescer(), onRefused })
  const { address } = await server.listen({ host: '127.0.0.1', port: 0 }, () =>
    expect.fail('a connection was accepted'),
  )
  const visit = async (open: () => Socket) => {
    const waiting = new Promise<void>((resolve) => {
      notify = resolve
    })
    const socket = open().on('error', () => {})
    await waiting
    socket.destroy()
  }
  const { ca } = a.settings
  const stranger = await contextOf('a', await createAuthority('blue'))
  await visit(() =>
    connectInTheClear(address).on('connect', function (this: Socket) {
      this.write('GET / HTTP/1.1\r\n\r\n')
    }),
  )
  await visit(() => connect({ ...address, ca, checkServerIdentity: () => undefined }))
  await visit(() => connect({ ...address, ...stranger.settings, ca, checkServerIdentity: () => undefined }))
  expect(reasons).toEqual([
    'it is not using TLS, which this server requires',
    'it presented no certificate',
    expect.stringMatching(/^its certificate was rejected: /),
  ])
})
