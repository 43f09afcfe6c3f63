/** Where `quorum/client` connects, whom it trusts, and what it concludes from a broken connection. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Agent, errors } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { httpRequester } from '#key-value-service/client/client.node'
import { resolveEndpoint } from '#production/client/endpoint.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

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

test.each([
  ["needs the cluster's CA", { nodes: ['https://a:1'], token: 'secret' }],
  ['is not encrypted', { nodes: ['http://a:1'], tls }],
  ['trailing line break', { nodes: ['a:1'], token: 'secret\n' }],
  ['must be set together', { nodes: ['a:1'], tls: { ...tls, cert: pem('user') } }],
  ['no node address', { nodes: [] }],
])('wrong options are rejected with the words "%s"', (message, options) =>
  expect(resolveEndpoint(options)).rejects.toThrow(message),
)

test.each([
  ['URI:spiffe://blue/node/a', true],
  ['URI:spiffe://blue/user/node', false],
  ['URI:spiffe://blue/user/ada/node/a', false],
  ['URI:spiffe://blue/node/a, URI:spiffe://blue/user/ada', false],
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
