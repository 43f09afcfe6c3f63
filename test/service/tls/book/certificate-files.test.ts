/** Which certificate files a node accepts, and the message for each that it rejects. */

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { afterAll, describe, expect, test } from 'vitest'
import type { NodeConfig } from '#key-value-service/config/node-config'
import { certificateOf } from '#networking/transport/tls.node'
import type { TlsSettings } from '#networking/transport/tls-context.node'
import {
  type CertificateAndKey,
  createAuthority,
  saveSigned,
  sign,
} from '#operations/deployment/certificate-authority.node'
import { readFiles, verifyFiles } from '#production/tls/certificate-files.node'
import { checkPeerCertificate, tlsTransports } from '#production/tls/transports.node'
import { CA, issue, KeyUsageFlags, LEAF } from '../external-ca.ts'
import { NODE, OWN, rejectionOf } from '../rejection.ts'

const DAY_MS = 24 * 60 * 60 * 1_000
/** Validity periods with fixed dates, for the messages that quote them. */
const PAST = { fromMs: Date.parse('2020-06-14T12:00:00Z'), days: 30 }
const FUTURE = { fromMs: Date.parse('2130-06-14T12:00:00Z'), days: 30 }

const authority = await createAuthority('blue')
const node = await sign(authority, NODE)

const settingsWith = ({ certificate: cert, key }: CertificateAndKey, by = authority): TlsSettings => ({
  ...{ cert, key },
  ca: by.certificate,
})

describe('the files of --tls', () => {
  test('are accepted if they match each other, even with CRLF line endings', async () => {
    const good = settingsWith(node)
    const onWindows = { ca: crlf(good.ca), cert: crlf(good.cert), key: crlf(good.key) }
    expect([await rejectionOf(good), await rejectionOf(onWindows)]).toEqual([undefined, undefined])
  })

  test('show which CAs the node trusts, which of them issued its certificate, and when both expire', async () => {
    const fromMs = Math.floor(Date.now() / 1_000) * 1_000 - DAY_MS
    const [other, issuer] = [await createAuthority('blue'), await createAuthority('blue', { fromMs, days: 60 })]
    const leaf = await sign(issuer, NODE, { fromMs, days: 30 })
    const trust = await verifyFiles('/tls', { ...settingsWith(leaf), ca: other.certificate + issuer.certificate }, OWN)
    expect(trust.trusts).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/), trust.shows])
    expect(trust).toMatchObject({ untilMs: fromMs + 30 * DAY_MS, caUntilMs: fromMs + 60 * DAY_MS })
  })

  test('are rejected in one line that names the file, the reason and the remedy', async () => {
    const other = await createAuthority('blue')
    const expiredCa = await createAuthority('blue', PAST)
    const intermediate = await issue('intermediate', { ...CA, by: await issue('root', CA) })
    const wrong: Readonly<Record<string, TlsSettings>> = {
      'the key of another certificate': settingsWith({ ...node, key: (await sign(authority, NODE)).key }),
      'no key': settingsWith({ ...node, key: 'secret\n' }),
      'an encrypted key': settingsWith({ ...node, key: locked(node.key) }),
      'a key in place of the certificate': settingsWith({ ...node, certificate: node.key }),
      'an empty ca.pem': { ...settingsWith(node), ca: '' },
      'another CA': settingsWith(node, other),
      'only the intermediate CA': settingsWith(await issue('a', { ...LEAF, by: intermediate }), intermediate),
      'a self-signed certificate': settingsWith(await issue('a', LEAF)),
      "a user's certificate": settingsWith(await sign(authority, { ...NODE, kind: 'user', name: 'ada' })),
      'another node': settingsWith(await sign(authority, { ...NODE, name: 'b' })),
      'another cluster': settingsWith(await sign(authority, { ...NODE, cluster: 'green' })),
      'no SPIFFE ID': settingsWith(await issue('a', {})),
      "the CA's own certificate": settingsWith(authority),
      'an expired certificate': settingsWith(await sign(authority, NODE, PAST)),
      'a certificate that is not valid yet': settingsWith(await sign(authority, NODE, FUTURE)),
      'an expired CA': settingsWith(await sign(expiredCa, NODE), expiredCa),
    }
    const lines = []
    for (const [name, settings] of Object.entries(wrong)) lines.push(`${name}\n  ${await rejectionOf(settings)}\n`)
    await expect(lines.join('')).toMatchFileSnapshot('../../golden/certificates-refused.txt')
  })

  test('never appear in a message', async () => {
    const key = node.key.replace('PRIVATE', 'PRlVATE')
    expect(await rejectionOf(settingsWith({ ...node, key }))).not.toContain(node.key.slice(40, 60))
  })
})

describe('the rules of SPIFFE', () => {
  test.each([
    ['CA:TRUE', { isCa: true }],
    ['keyCertSign', { usages: KeyUsageFlags.digitalSignature | KeyUsageFlags.keyCertSign }],
    ['cRLSign', { usages: KeyUsageFlags.digitalSignature | KeyUsageFlags.cRLSign }],
  ])('forbid %s in the certificate of a node and of its peers', async (field, profile) => {
    const root = await issue('root', CA)
    const leaf = await issue('a', { ...LEAF, ...profile, by: root })
    expect(await rejectionOf(settingsWith(leaf, root))).toContain(`is a CA certificate (${field})`)
    expect(checkPeerCertificate(certificateOf(new X509Certificate(leaf.certificate)), OWN, 'a')).toContain(field)
  })

  test.each(['.', '..', 'x'.repeat(256)])('forbid the name %# in a SPIFFE ID', async (name) => {
    await expect(sign(authority, { ...NODE, name })).rejects.toThrow(`invalid name "${name}"`)
  })
})

describe('in a folder,', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorum-tls-'))
  afterAll(() => rm(folder, { recursive: true }))

  test('saved files are read back, even as UTF-16, and a missing file is reported by name', async () => {
    await saveSigned(folder, 'node', node, [authority.certificate])
    expect(await readFiles(folder)).toEqual(settingsWith(node))
    await writeFile(join(folder, 'node.pem'), Buffer.from(`\ufeff${node.certificate}`, 'utf16le'))
    expect(await rejectionOf(await readFiles(folder))).toBeUndefined()
    await rm(join(folder, 'node.key'))
    await expect(readFiles(folder)).rejects.toThrow(
      `${join(folder, 'node.key')} does not exist; the --tls folder must contain ca.pem, node.pem, node.key`,
    )
  })
})

const crlf = (text: string) => text.replaceAll('\n', '\r\n')

const locked = (key: string) =>
  createPrivateKey(key).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' }).toString()

test.each([
  ['the dialled node', NODE, 'a', true],
  ['another node than the dialled one', NODE, 'b', false],
  ['a user', { ...NODE, kind: 'user' }, undefined, false],
  ['a node of another cluster', { ...NODE, cluster: 'green' }, undefined, false],
] as const)(
  'whether the certificate of %s admits a peer is as documented',
  async (_, identity, dialled, isAdmitted) => {
    const certificate = certificateOf(new X509Certificate((await sign(authority, identity)).certificate))
    expect(checkPeerCertificate(certificate, OWN, dialled) === undefined).toBe(isAdmitted)
  },
)

test('a node requires a leaf certificate from its peers, and none from its clients', async ({ onTestFinished }) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorum-tls-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await saveSigned(folder, 'node', node, [authority.certificate])
  const options = { cluster: 'blue', id: 'a', directory: folder } as NodeConfig // it uses nothing else
  const { peers, clients, verifyPeer } = await tlsTransports(folder, options)
  const greetings = []
  for (const transport of [peers, clients]) {
    const listener = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
      connection.write(Buffer.from('hello'))
      connection.end()
      return { onBytes: () => {}, onClose: () => {} }
    })
    const socket = connect({ ...listener.address, ca: authority.certificate, checkServerIdentity: () => undefined })
    greetings.push(await text(socket).catch(() => ''))
    await listener.close()
  }
  expect(greetings).toEqual(['', 'hello'])
  const shown = [node, await issue('a', { ...LEAF, isCa: true })].map((each) =>
    certificateOf(new X509Certificate(each.certificate)),
  )
  expect([...shown, undefined].map((each) => verifyPeer?.(each, OWN, 'a') === undefined)).toEqual([true, false, false])
})

test('a certificate that lists only one of serverAuth and clientAuth is rejected', async () => {
  for (const purpose of ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'])
    expect(await rejectionOf(settingsWith(await issue('a', { ...LEAF, purposes: [purpose] })))).toContain(
      'must allow both',
    )
})

test.each([
  [5, 9],
  [9, 5],
])('with a root for %i days and an intermediate CA for %i, the earlier expiry is reported', async (rootDays, days) => {
  const root = await issue('root', { ...CA, untilDays: rootDays })
  const intermediate = await issue('intermediate', { ...CA, by: root, untilDays: days })
  const leaf = await issue('a', { ...LEAF, by: intermediate })
  const settings = { ...settingsWith(leaf, root), cert: leaf.certificate + intermediate.certificate }
  const { caUntilMs = 0 } = await verifyFiles('/tls', settings, OWN)
  expect(Math.round((caUntilMs - Date.now()) / DAY_MS)).toBe(5)
})

test('a new node cannot start with a CA certificate as its own', async ({ onTestFinished }) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorum-tls-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const root = await issue('root', CA)
  await saveSigned(folder, 'node', await issue('a', { ...LEAF, isCa: true, by: root }), [root.certificate])
  const options = { cluster: 'blue', id: 'a', directory: folder } as NodeConfig // it uses nothing else
  await expect(tlsTransports(folder, options)).rejects.toThrow('is a CA certificate')
})
