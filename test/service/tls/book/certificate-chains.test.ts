/** Which certificates of a company's own CA a node accepts. */
import { X509Certificate } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { certificateOf } from '#networking/transport/tls.node'
import { type CertificateAndKey, sign } from '#operations/deployment/certificate-authority.node'
import { nameOf, verifyFiles } from '#production/tls/certificate-files.node'
import { checkPeerCertificate } from '#production/tls/transports.node'
import { CA, type Issued, issue, LEAF } from '../external-ca.ts'
import { NODE, OWN, rejectionOf } from '../rejection.ts'

const settingsWith = ({ certificate: cert, key }: CertificateAndKey, by: CertificateAndKey) => ({
  cert,
  key,
  ca: by.certificate,
})

describe('a certificate chain', () => {
  test('may have its intermediate CA in node.pem or in ca.pem, and expires with it', async () => {
    const root = await issue('root', CA)
    const intermediate = await issue('intermediate', { ...CA, by: root, untilDays: 2 })
    const leaf = settingsWith(await issue('a', { ...LEAF, by: intermediate }), root)
    expect(await rejectionOf(leaf)).toContain('was not issued by a CA in ca.pem')
    for (const file of ['cert', 'ca'] as const) {
      const trust = await verifyFiles('/tls', { ...leaf, [file]: leaf[file] + intermediate.certificate }, OWN)
      expect(trust.caUntilMs, file).toBe(Date.parse(new X509Certificate(intermediate.certificate).validTo))
      expect(trust.trusts, file).toContain(trust.shows)
    }
  })

  test('is accepted if ca.pem has an expired and a renewed certificate of the same CA, in either order', async () => {
    const renewed = await issue('root', CA)
    const expired = await issue('root', { ...CA, keys: renewed.keys, untilDays: -1 })
    const leaf = settingsWith(await issue('a', { ...LEAF, by: renewed }), renewed)
    for (const ca of [expired.certificate + renewed.certificate, renewed.certificate + expired.certificate]) {
      const { shows, caUntilMs } = await verifyFiles('/tls', { ...leaf, ca }, OWN)
      expect(shows).toBe(nameOf(new X509Certificate(renewed.certificate)))
      expect(caUntilMs).toBeGreaterThan(Date.now())
    }
  })

  test('is rejected if an issuer is not a CA, or if it is longer than its root allows', async () => {
    const root = await issue('root', CA)
    const strictRoot = await issue('root', { ...CA, pathLength: 0 })
    for (const [anchor, issuer] of [
      [root, await issue('not a CA', { by: root })],
      [strictRoot, await issue('intermediate', { ...CA, by: strictRoot })],
    ] as const) {
      const { certificate, key } = await issue('a', { ...LEAF, by: issuer })
      const settings = { ca: anchor.certificate, cert: certificate + issuer.certificate, key }
      expect(await rejectionOf(settings)).toMatch(/^\/tls\/node.pem fails a TLS handshake against ca.pem \([A-Z_]+\)$/)
    }
  })
})

describe('the rules of SPIFFE', () => {
  test.each([
    ['blue', (ca: Issued) => sign(ca, { ...NODE, cluster: 'Blue' })],
    ['Blue', (ca: Issued) => issue('a', { uri: 'spiffe://Blue/node/a', by: ca })],
  ])('let the cluster Blue use certificates that name %s', async (trustDomain, createLeaf) => {
    const [ca, own] = [await issue('root', CA), { ...OWN, cluster: 'Blue' }]
    const leaf = await createLeaf(ca)
    const presented = certificateOf(new X509Certificate(leaf.certificate))
    expect(presented.uris).toEqual([`spiffe://${trustDomain}/node/a`])
    expect(await rejectionOf(settingsWith(leaf, ca), own)).toBeUndefined()
    expect(checkPeerCertificate(presented, own, 'a')).toBeUndefined()
    expect(checkPeerCertificate(presented, { ...OWN, cluster: 'Green' }, 'a')).toBeDefined()
  })
})
