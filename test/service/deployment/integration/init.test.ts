/** Tests the cluster folder, and what `kv init` adds to it later. No node runs. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import { createAuthority, parseCertificateHosts } from '#operations/deployment/certificate-authority.node'
import { settingsAt } from '#operations/deployment/cluster-folder.node'
import { init } from '#operations/deployment/init.node'
import { FolderCertificates } from '#operations/rollout/folder-certificates.node'
import { readFiles, verifyFiles } from '#production/tls/certificate-files.node'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'

const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3']

let folder = ''
beforeEach(() => {
  const parent = temporaryFolder('init')
  folder = join(parent, 'blue')
  vi.spyOn(console, 'log').mockImplementation(() => {})
  return () => {
    vi.restoreAllMocks()
    rmSync(parent, { recursive: true })
  }
})

test('an interrupted first init is completed by the same command', async () => {
  await init([folder, ...HOSTS], bundleProgram)
  const list = readFileSync(join(folder, 'operator/nodes'), 'utf8')
  for (const missing of ['b', 'c', 'operator/nodes']) rmSync(join(folder, missing), { recursive: true })
  await init([folder, ...HOSTS], bundleProgram)
  const [first, ...others] = ['a', 'b', 'c'].map((id) => settingsAt(join(folder, id)))
  for (const { founders, members } of others)
    expect({ founders, members }).toMatchObject({ founders: first?.founders, members: first?.members })
  expect(readFileSync(join(folder, 'operator/nodes'), 'utf8')).toBe(list)
  expect(console.log).toHaveBeenLastCalledWith(expect.not.stringContaining('join'))
})

test('a node that is added later gets the shared host names in its certificate, but no other node’s address', async () => {
  await init([folder, ...HOSTS, '--names=quorum,kv.example'], bundleProgram)
  await init([folder, 'e=10.0.0.2'], bundleProgram)
  const hosts = parseCertificateHosts(readFileSync(join(folder, 'e/node.pem'), 'utf8'))
  expect(hosts).toEqual(['10.0.0.2', 'localhost', '127.0.0.1', '::1', 'quorum', 'kv.example'])
})

test('a node that is added during a CA rotation starts at the current step', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  await init([folder, '10.0.0.1'], bundleProgram)
  const certificates = await FolderCertificates.open(folder)
  certificates.rotateTo(await createAuthority('blue'))
  for (const [place, trust] of certificates.stages.slice(1).entries()) {
    await certificates.write([await certificates.operator()], place + 1)
    const name = `d${place}`
    await init([folder, `${name}=10.0.0.4`], bundleProgram)
    const files = await readFiles(join(folder, name))
    expect(await verifyFiles(name, files, { cluster: 'blue', from: name })).toMatchObject(trust)
  }
})
