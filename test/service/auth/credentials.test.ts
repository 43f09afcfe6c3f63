/** Tests which files `--as FOLDER` reads, and which servers it trusts. */
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { readCredentials } from '#key-value-service/client/credentials.node'
import { AdminClient } from '#operations/admin/admin-client.node'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import {
  type CertificateAndKey,
  createAuthority,
  saveSigned,
  sign,
} from '#operations/deployment/certificate-authority.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

/** Starts an HTTPS server that records the token of every request. */
async function serverWith({ certificate, key }: CertificateAndKey) {
  const received: string[] = []
  const server = createServer({ cert: certificate, key }, ({ headers }, response) => {
    received.push(headers.authorization ?? '')
    response.end('{}')
  })
  onTestFinished(() => void server.close())
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo // a TCP server's address
  return { received, address: { host: '127.0.0.1', port } }
}

test('a token is sent to nodes, but not to other holders of a certificate from the same CA', async () => {
  const folder = temporaryFolder('pass')
  const authority = await createAuthority('blue')
  const operator = await sign(authority, { cluster: 'blue', kind: 'user', name: 'operator' })
  await saveSigned(folder, 'user', operator, [authority.certificate])
  writeFileSync(join(folder, 'token'), Buffer.from('\ufeffsecret\r\n', 'utf16le')) // as a Windows editor saves it
  const { pass } = await readCredentials(folder)
  const node = await serverWith(await sign(authority, { cluster: 'blue', kind: 'node', name: 'a' }))
  const ada = await serverWith(await sign(authority, { cluster: 'blue', kind: 'user', name: 'ada' }))
  const stranger = await serverWith(
    await sign(await createAuthority('blue'), { cluster: 'blue', kind: 'node', name: 'a' }),
  )
  const ask = ({ address }: typeof node) => new AdminClient(1, address, { pass, nodes: [] }).ask('/cluster')
  await ask(node)
  expect(node.received).toEqual(['Bearer secret'])
  await expect(ask(ada), 'a user listens at a node’s address').rejects.toThrow('spiffe://blue/user/ada, not for a node')
  await expect(ask(stranger), 'another CA signed the certificate').rejects.toThrow(
    /^no response from .*\(.*certificate.*\)$/,
  )
  expect([...ada.received, ...stranger.received]).toEqual([])
})

const CERTIFICATE = (await createAuthority('blue')).certificate

test.each([
  ['nothing', {}, 'has neither'],
  ['a token with a space', { token: 'my secret' }, 'is not a valid token'],
  ['a certificate without its key', { token: 'secret', 'user.pem': 'x' }, 'has only one of user.pem and user.key'],
  ['an invalid CA certificate', { 'ca.pem': 'x' }, 'ca.pem contains no PEM certificate'],
  ['an invalid key', { 'ca.pem': CERTIFICATE, 'user.pem': 'x', 'user.key': 'x' }, "can't be used"],
])('a folder with %s is rejected with a usage error', async (_, files, reason) => {
  const folder = temporaryFolder('pass')
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const refused = readCredentials(folder)
  await expect(refused).rejects.toThrow(UsageError)
  await expect(refused).rejects.toThrow(reason)
})

test.each([
  ['one node per line', 'a=10.0.0.1:8380\nb=[::1]:8380\n'],
  ['spaces', ' a = 10.0.0.1:8380, b=[::1]:8380 '],
  ['a byte order mark, CRLF, blank lines and trailing commas', '\ufeffa=10.0.0.1:8380,\r\n\r\nb=[::1]:8380,\r\n'],
  ['UTF-16', Buffer.from('\ufeffa=10.0.0.1:8380\r\nb=[::1]:8380\r\n', 'utf16le')],
])('the list of nodes is read with %s', async (_, content) => {
  const folder = temporaryFolder('pass')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'token'), 'secret')
  writeFileSync(join(folder, 'nodes'), content)
  expect(await (await connectAdminClient({ as: folder })).all()).toMatchObject([
    { id: 'a', forHttp: { host: '10.0.0.1', port: 8380 } },
    { id: 'b', forHttp: { host: '::1', port: 8380 } },
  ])
})
