/** Certificates that earlier releases accepted keep working after an upgrade. */
import { X509Certificate } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { NodeConfig } from '#key-value-service/config/node-config'
import { certificateOf } from '#networking/transport/tls.node'
import { saveSigned } from '#operations/deployment/certificate-authority.node'
import { CertificateReloader } from '#production/tls/certificate-reloader.node'
import { tlsTransports } from '#production/tls/transports.node'
import { newFolder } from '../deployment/cluster-folders.ts'
import { CA, issue, LEAF } from '../tls/external-ca.ts'
import { OWN } from '../tls/rejection.ts'

const root = await issue('root', CA)
const withCaFlag = await issue('a', { ...LEAF, isCa: true, by: root })

test.each([
  ['has a log', 'accepts its peer, and warns', 'log/1.wal', true],
  ['has a compacted log', 'accepts its peer, and warns', 'log-9/snapshot', true],
  ['runs on etcd', 'accepts its peer, and warns', undefined, true],
  ['has an empty log folder', 'does not start', 'cluster.json', true],
  ['has a log and a corrected certificate', 'rejects its peer', 'log/1.wal', false],
])('in a cluster whose certificates have CA:TRUE, a node that %s %s', async (_, expected, file, isCa) => {
  const reloading = vi.spyOn(CertificateReloader.prototype, 'start').mockReturnValue()
  onTestFinished(() => reloading.mockRestore())
  const directory = newFolder()
  await saveSigned(directory, 'node', isCa ? withCaFlag : await issue('a', { ...LEAF, by: root }), [root.certificate])
  for (const name of ['log', 'log-9']) mkdirSync(join(directory, name))
  if (file !== undefined) writeFileSync(join(directory, file), '')
  const externalStore = file === undefined ? { name: 'etcd', location: '' } : undefined
  const options = { cluster: 'blue', id: 'a', directory, externalStore } as NodeConfig // it uses nothing else
  const starting = tlsTransports(directory, options)
  if (expected === 'does not start') return expect(starting).rejects.toThrow('is a CA certificate')
  const [{ verifyPeer, follow }, log] = [await starting, vi.fn()]
  follow?.(log)
  const refusal = verifyPeer?.(certificateOf(new X509Certificate(withCaFlag.certificate)), OWN, 'a')
  const warns = log.mock.lastCall?.[1].level === 'warn'
  expect(`${refusal ? 'rejects' : 'accepts'} its peer${warns ? ', and warns' : ''}`).toBe(expected)
})
