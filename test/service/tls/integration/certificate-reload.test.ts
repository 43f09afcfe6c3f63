/** What a running node logs about its certificates. `../certificate-reloader.test.ts` covers when it loads them. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { TlsContext, type TlsSettings } from '#networking/transport/tls-context.node'
import { createAuthority, type Lifetime, sign } from '#operations/deployment/certificate-authority.node'
import { verifyFiles } from '#production/tls/certificate-files.node'
import { CertificateReloader } from '#production/tls/certificate-reloader.node'

const OWN = { cluster: 'blue', from: 'a' }
const authority = await createAuthority('blue')

async function settingsOf(lifetime: Lifetime = {}): Promise<TlsSettings> {
  const node = { cluster: 'blue', kind: 'node', name: 'a' } as const
  const { certificate: cert, key } = await sign(authority, node, { hosts: ['127.0.0.1'], ...lifetime })
  return { ca: authority.certificate, cert, key }
}

/** A node that reads its files from `files.now`. */
async function node(settings: TlsSettings) {
  const context = new TlsContext(settings)
  const logged: string[] = []
  const files = { now: settings }
  const verify = (found: TlsSettings) => verifyFiles('/tls', found, OWN)
  const renewal = new CertificateReloader(context, await verify(settings), { read: async () => files.now, verify })
  return { files, logged, renewal, poll: () => renewal.poll((line) => logged.push(line)) }
}

/** Sets the time that `Date.now` returns for the rest of the test. OpenSSL keeps the real time. */
function setClock(nowMs: number): void {
  const spy = vi.spyOn(Date, 'now').mockReturnValue(nowMs)
  onTestFinished(() => spy.mockRestore())
}

test('restoring the files after a rejected change is logged once', async () => {
  const old = await settingsOf()
  const { files, logged, poll } = await node(old)
  for (const settings of [{ ...old, ca: '' }, old]) {
    files.now = settings
    for (let n = 0; n < 4; n++) await poll()
  }
  expect(logged).toEqual([
    expect.stringContaining('ca.pem contains no PEM'),
    expect.stringContaining('match the current'),
  ])
})

test('a node warns once a day before its certificate expires, and reports the expiry afterwards', async () => {
  const { logged, poll, renewal } = await node(await settingsOf({ days: 3 }))
  for (let n = 0; n < 5; n++) await poll()
  expect(logged).toEqual([expect.stringMatching(/^this node's certificate expires at .*; renew it$/)])
  expect(renewal.expiry).toBeUndefined()
  setClock(renewal.trust.untilMs + 1)
  await poll()
  expect(renewal.expiry).toMatch(/^this node's certificate expired at /)
  expect(logged.slice(1)).toEqual([renewal.expiry])
})
