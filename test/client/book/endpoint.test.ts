/** Where `quorum/client` connects, whom it trusts, and what it concludes from a broken connection. */
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { type Agent, errors } from 'undici'
import { describe, expect, onTestFinished, test } from 'vitest'
import { connect } from '#client/connection/connect.node'
import { resolveEndpoint } from '#client/connection/endpoint.node'
import { httpRequester } from '#key-value-service/client/client.node'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { outcomeOf } from '../scripted-client.ts'

const pem = (name: string) => `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----`
const tls = { ca: pem('own') }

test('the options nodes, token and tls each override their file in the credentials folder', async () => {
  const credentials = temporaryFolder('credentials')
  onTestFinished(() => rmSync(credentials, { recursive: true }))
  for (const [name, text] of Object.entries({ token: 'filed\n', 'ca.pem': pem('filed'), nodes: 'a=filed:1\n' }))
    writeFileSync(join(credentials, name), text)
  for (const [options, host, token, ca] of [
    [{}, 'filed', 'filed', 'filed'],
    [{ nodes: ['https://own:1'] }, 'own', 'filed', 'filed'],
    [{ token: 'own' }, 'filed', 'own', 'filed'],
    [{ tls }, 'filed', 'filed', 'own'],
  ] as const)
    expect(await resolveEndpoint({ credentials, ...options }), JSON.stringify(options)).toMatchObject({
      addresses: [{ host }],
      credentials: { headers: { authorization: `Bearer ${token}` }, tls: { ca: pem(ca) } },
    })
})

test('a ca.pem that cannot be read does not turn TLS off', async () => {
  const credentials = temporaryFolder('credentials')
  onTestFinished(() => rmSync(credentials, { recursive: true }))
  writeFileSync(join(credentials, 'token'), 'secret')
  mkdirSync(join(credentials, 'ca.pem'))
  await expect(resolveEndpoint({ credentials, nodes: ['a:1'] })).rejects.toThrow("ca.pem can't be read")
})

test.each([
  ["needs the cluster's CA", { nodes: ['https://a:1'], token: 'secret' }],
  ['is not encrypted', { nodes: ['http://a:1'], tls }],
  ['trailing line break', { nodes: ['a:1'], token: 'secret\n' }],
  ['must be set together', { nodes: ['a:1'], tls: { ...tls, cert: pem('user') } }],
  ['must be set together', { nodes: ['a:1'], tls: { ...tls, key: pem('user') } }],
  ['not its path', { nodes: ['a:1'], tls: { ca: 'blue/ca.pem' } }],
  ['unknown property "certificate"', { nodes: ['a:1'], tls: { ...tls, certificate: pem('user') } }],
  ["can't be used", { nodes: ['a:1'], tls: { ...tls, cert: pem('user'), key: pem('key') } }],
  ['must be an array', Object({ nodes: 'a:1' })],
  ['no node address', {}],
  ['no node address', { nodes: [] }],
])('wrong options are rejected with the words "%s"', (message, options) =>
  expect(resolveEndpoint(options)).rejects.toThrow(message),
)

test.each([
  ['URI:spiffe://blue/node/a', true],
  ['URI:spiffe://blue/user/node', false],
  ['URI:spiffe://blue/user/ada/node/a', false],
  ['URI:spiffe://blue/node/a, URI:spiffe://blue/user/ada', false],
  ['URI:spiffe://blue/node/a, URI:spiffe://blue/node/b', false],
  ['URI:spiffe://blue/node/a/user/ada', false],
  ['URI:https://a/spiffe://blue/node/a', false],
  ['DNS:a', false],
])('with the option tls, a server with the names %s gets the token: %s', async (subjectaltname, isTrusted) => {
  const { credentials } = await resolveEndpoint({ nodes: ['a:1'], tls })
  const verdict = credentials.tls?.checkServerIdentity?.('a', Object({ subjectaltname }))
  expect(verdict === undefined).toBe(isTrusted)
})

test.each([
  ['a refused connection', Object.assign(new Error(), { code: 'ECONNREFUSED' }), false],
  ['a timeout while connecting', new errors.ConnectTimeoutError(), false],
  ['a reset', Object.assign(new Error(), { code: 'ECONNRESET' }), true],
  ['a timeout of the connection', Object.assign(new Error(), { code: 'ETIMEDOUT' }), true],
  ['a closed connection', new errors.SocketError('other side closed'), true],
  ['a late response', new errors.HeadersTimeoutError(), true],
])('%s says whether the request may have arrived', async (_, error, mayHaveHappened) => {
  const agent: Agent = Object({ request: () => Promise.reject(error) })
  const context = Object({ signal: new AbortController().signal })
  const sending = httpRequester(agent)('http://a:1', { method: 'PUT', path: '/keys/a' }, context)
  await expect(sending).rejects.toMatchObject({ code: 'UNAVAILABLE', mayHaveHappened })
})

describe('over TLS', async () => {
  const authority = await createAuthority('blue')
  const [node, ada, stranger] = await Promise.all([
    sign(authority, { cluster: 'blue', kind: 'node', name: 'a' }),
    sign(authority, { cluster: 'blue', kind: 'user', name: 'ada' }),
    createAuthority('blue').then((other) => sign(other, { cluster: 'blue', kind: 'node', name: 'a' })),
  ])

  /** Starts a server that requires a client certificate, records the token of each request, and rejects each watch. */
  async function serverWith({ certificate: cert, key }: typeof node) {
    const received: string[] = []
    const server = createServer({ cert, key, ca: authority.certificate, requestCert: true }, (request, response) => {
      const { url = '', headers } = request
      received.push(`${url.split('?')[0]} ${headers.authorization}`)
      response.writeHead(headers.upgrade ? 403 : 200).end('{}')
    })
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { received, address: `127.0.0.1:${Object(server.address()).port}` }
  }

  test.each(['options', 'a folder'])('calls and watches send the token from %s only to a node', async (source) => {
    const credentials = temporaryFolder('credentials')
    onTestFinished(() => rmSync(credentials, { recursive: true }))
    await saveSigned(credentials, 'user', ada, [authority.certificate])
    writeFileSync(join(credentials, 'token'), 'secret')
    const own = { token: 'secret', tls: { ca: authority.certificate, cert: ada.certificate, key: ada.key } }
    const options = source === 'options' ? own : { credentials }
    const [trusted, impostors] = [await serverWith(node), [await serverWith(ada), await serverWith(stranger)]]
    const nodes = impostors.map(({ address }) => address)
    await expect(connect({ ...options, nodes })).rejects.toThrow(/user\/ada, not for a node; .*certificate/)
    const kv = await connect({ ...options, nodes: [...nodes, trusted.address] })
    onTestFinished(() => kv.close())
    await kv.get('a')
    expect(await outcomeOf(kv.watch('', { retryMs: 0 }).next())).toBe('WATCH_INTERRUPTED false')
    expect(trusted.received).toEqual(['/cluster', '/keys/a', '/watch'].map((path) => `${path} Bearer secret`))
    expect(impostors.flatMap(({ received }) => received)).toEqual([])
  })
})
