/** The settings of nodes on etcd, and the host folders and manifests that `kv init --engine etcd` leads to. */

import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { settingsAt } from '#operations/deployment/cluster-folder.node'
import { parseEtcdSetting } from '#operations/deployment/engine-flags.node'
import { init } from '#operations/deployment/init.node'
import { joinCluster } from '#operations/deployment/join.node'
import { printManifests } from '#operations/deployment/kubernetes.node'
import { readCredentialFiles } from '#production/etcd/credentials.node'
import { formatEtcdAddresses } from '#production/etcd/endpoints'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { captureOutput, contentsOf, initializedFolder, newFolder, programOf } from '../../deployment/cluster-folders.ts'

const ON_ETCD = ['--engine', 'etcd', '--etcd', 'https://10.0.1.1:2379']

/** An `--etcd-as` folder beside the cluster folder. */
async function credentialsBeside(folder: string, login: string): Promise<string> {
  const path = `${folder}-etcd`
  mkdirSync(path)
  writeFileSync(join(path, 'ca.pem'), (await createAuthority('etcd')).certificate)
  writeFileSync(join(path, 'login'), login)
  return path
}

test('a host that is added later inherits the addresses and credentials, and needs no join', async () => {
  const [folder, output] = [newFolder(), captureOutput()]
  const credentials = await credentialsBeside(folder, '\ufeffblue:secret\r\n')
  await init([folder, '10.0.0.1', '10.0.0.2', ...ON_ETCD, '--etcd-as', credentials], programOf('one'))
  await init([folder, '10.0.0.3'], programOf('one'))
  expect(output.join('\n')).not.toContain('join')
  const addresses = [{ host: '10.0.1.1', port: 2379, isHttps: true }]
  expect(settingsAt(join(folder, 'c'))).toMatchObject({ cluster: 'blue', etcd: addresses })
  expect(readFileSync(join(folder, 'c/etcd/login'), 'utf8')).toBe('blue:secret\n')
  await joinCluster({ ask: () => expect.fail('no request is needed') }, join(folder, 'c'))
  expect(output.at(-1)).toContain('does not need to join')
})

test.each([
  [['--engine', 'etcd'], '--engine etcd needs the addresses'],
  [[...ON_ETCD, '--shards', '4'], '--shards is for nodes that store their own data'],
  [[...ON_ETCD, '--etcd-as', 'no-such-folder'], 'has no ca.pem'],
])('init with %j creates nothing', async (flags, message) => {
  const folder = newFolder()
  await expect(init([folder, '10.0.0.1', ...flags], programOf('one'))).rejects.toThrow(message)
  expect(existsSync(folder)).toBe(false)
})

test('init does not mix engines or etcd clusters in one folder', async () => {
  captureOutput()
  const [own, onEtcd] = [await initializedFolder(), newFolder()]
  await init([onEtcd, '10.0.0.1', ...ON_ETCD], programOf('one'))
  const before = [own, onEtcd].map(contentsOf)
  await expect(init([own, '10.0.0.4', ...ON_ETCD])).rejects.toThrow('store their own data')
  await expect(init([onEtcd, '10.0.0.4', '--etcd', '10.0.1.2:2379'])).rejects.toThrow('differs from https://10.0.1.1')
  expect([own, onEtcd].map(contentsOf)).toEqual(before)
})

test('a node on etcd ignores the QUORUM_DATA of the unit and the image, but rejects --data', () => {
  const surroundings = { environment: { QUORUM_DATA: '/data' }, program: undefined }
  const flags = ['--id', 'a', '--listen', '10.0.0.1:6380', ...ON_ETCD]
  expect(new ConfigLoader(EXTENSION_SETTINGS).read(flags, surroundings)).toMatchObject({
    cluster: 'quorum',
    externalStore: { name: 'etcd' },
  })
  expect(() => new ConfigLoader(EXTENSION_SETTINGS).read([...flags, '--data', '/data'], surroundings)).toThrow(
    '--data is for nodes that',
  )
})

test.each([
  ['10.0.0.1:2379, http://etcd:2379/', undefined, '10.0.0.1:2379,etcd:2379'],
  ['https://10.0.0.1:2379,HTTPS://[::1]:2379', undefined, 'https://10.0.0.1:2379,https://[::1]:2379'],
  ['https://10.0.0.1:2379,10.0.0.2:2379', 'folder', 'https://10.0.0.1:2379,10.0.0.2:2379'],
])('--etcd %s is accepted', (etcd, folder, expected) => {
  const addresses = parseEtcdSetting({ engine: 'etcd', etcd, ...(folder && { 'etcd-as': folder }) })
  expect(formatEtcdAddresses(addresses ?? [])).toBe(expected)
})

test.each([
  ['https://10.0.0.1:2379,10.0.0.2:2379', undefined, 'another address uses TLS; write https://10.0.0.2:2379'],
  ['http://10.0.0.1:2379', 'folder', '--etcd-as always uses TLS; write https://10.0.0.1:2379'],
  ['https://10.0.0.1:2379/v3', undefined, '10.0.0.1:2379/v3'],
])('--etcd %s is rejected', (etcd, folder, message) => {
  expect(() => parseEtcdSetting({ engine: 'etcd', etcd, ...(folder && { 'etcd-as': folder }) })).toThrow(message)
})

test('the unit and the pods have no storage, and get credentials that a node finds without their folder', async () => {
  const [folder, output, authority] = [newFolder(), captureOutput(), await createAuthority('etcd')]
  const credentials = await credentialsBeside(folder, 'blue:secret\n')
  const user = await sign(authority, { cluster: 'etcd', kind: 'user', name: 'blue' })
  await saveSigned(credentials, 'user', user, [authority.certificate])
  await init([folder, 'quorum-0.quorum-peers', ...ON_ETCD, '--etcd-as', credentials], programOf('one'))
  const modes = ['', 'ca.pem', 'login', 'user.key'].map((name) => statSync(join(folder, 'a/etcd', name)).mode & 0o777)
  if (process.platform !== 'win32') expect(modes).toEqual([0o755, 0o644, 0o600, 0o600])
  const unit = readFileSync(join(folder, 'a/quorum.service'), 'utf8').split(/\r?\n/)
  const last = (name: string) => unit.findLast((line) => line.startsWith(`${name}=`))?.slice(name.length + 1)
  expect(['StateDirectory', 'ExecCondition', 'LoadCredential', 'Environment'].map(last)).toEqual([
    '',
    '',
    'etcd:/opt/quorum/etcd',
    'QUORUM_ETCD_AS=%d/etcd',
  ])
  expect(last('RestartPreventExitStatus'), 'systemd restarts a node that cannot reach etcd').not.toContain('8')

  await printManifests([folder, 'quorum:1'])
  const printed = output.at(-1) ?? ''
  expect(printed).not.toMatch(/volumeClaimTemplates|"\/data"/)
  expect(printed).toMatch(/"RollingUpdate".*"QUORUM_ETCD_AS",\s*"value": ?"[^"]*\$\(POD\)\/etcd"/s)
  const { stringData } = JSON.parse(printed).items.find(({ kind }: { kind: string }) => kind === 'Secret')
  const files = {
    'ca.pem': authority.certificate,
    'user.pem': user.certificate,
    'user.key': user.key,
    login: 'blue:secret\n',
  }
  for (const name of Object.keys(files)) writeFileSync(join(folder, `etcd_${name}`), stringData[`etcd_${name}`])
  expect(readCredentialFiles(join(folder, 'etcd'))).toEqual(files)
})
