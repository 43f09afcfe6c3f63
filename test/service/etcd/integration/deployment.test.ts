/**
 * `kv init --engine etcd`: the host folders that it writes work under the systemd unit, in the image and in Kubernetes.
 */
// @module-tag exhaustive
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { init } from '#operations/deployment/init.node'
import { printManifests } from '#operations/deployment/kubernetes.node'
import { formatEtcdAddresses } from '#production/etcd/endpoints'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { captureOutput, newFolder } from '../../deployment/cluster-folders.ts'
import { Pods } from '../../deployment/pods.ts'
import { NO_ETCD } from '../etcd-server.ts'
import { SecureEtcd } from '../secure-etcd.ts'

const etcd = await SecureEtcd.start()
await etcd?.addCluster('blue')
await etcd?.setAuthentication('Enable')
afterAll(() => etcd?.[Symbol.asyncDispose]())

/** Runs `init` for nodes on the real etcd, and returns the cluster folder. */
async function initOn(server: SecureEtcd, hosts: readonly string[]): Promise<string> {
  const folder = newFolder()
  const flags = ['--etcd', formatEtcdAddresses(server.servers.addresses), '--etcd-as', server.folderOf('blue')]
  await init([folder, ...hosts, '--port', `${await freePort(2)}`, '--engine', 'etcd', ...flags], bundleProgram)
  return folder
}

test('a node runs under its unit, with only the copies of its secrets that systemd provides', async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  if (etcd === undefined) return context.skip(NO_ETCD)
  captureOutput()
  const folder = await initOn(etcd, ['127.0.0.2', '127.0.0.3'])
  const [host, provided] = [join(folder, 'a'), join(folder, '../credentials')]
  const modes = ['etcd/login', 'etcd/user.key'].map((name) => statSync(join(host, name)).mode & 0o777)
  expect(modes).toEqual([0o600, 0o600])

  const unit = readFileSync(join(host, 'quorum.service'), 'utf8')
  const expanded = unit.replaceAll('/opt/quorum', host).replaceAll('%d', provided).replaceAll('%S', folder)
  const valuesOf = (name: string) =>
    Array.from(expanded.matchAll(new RegExp(`^${name}=(.*)$`, 'gm')), ([, value = '']) => value)
  mkdirSync(provided)
  for (const [id = '', path = ''] of valuesOf('LoadCredential').map((value) => value.split(':'))) {
    if (statSync(path).isFile()) copyFileSync(path, join(provided, id))
    else for (const name of readdirSync(path)) copyFileSync(join(path, name), join(provided, `${id}_${name}`))
  }
  writeFileSync(join(host, 'etcd/login'), '') // the service's user cannot read the original
  const variables = valuesOf('Environment').flatMap((line) => line.split(' ').map((each) => each.split('=')))
  const [, ...args] = valuesOf('ExecStart').flatMap((line) => line.split(' '))
  const node = spawn(process.execPath, args, { env: { ...process.env, ...Object.fromEntries(variables) } })
  onTestFinished(() => void node.kill('SIGKILL'))
  const [errors, closed] = [text(node.stderr), once(node, 'close')]
  let isServing = false
  for await (const line of createInterface({ input: node.stdout })) {
    isServing = line.includes('listens for clients')
    if (isServing) break
  }
  node.stdout.resume()
  if (!isServing) expect.fail(await errors)
  const nodes = await connectAdminClient({ as: join(folder, 'operator') })
  await nodes.ask('/ready')
  await nodes.ask('/keys/greeting', { method: 'PUT', body: 'hello' })
  expect(await (await nodes.ask('/keys/greeting')).text()).toBe('hello')
  const listed = [
    { id: 'a', seen: { leader: 'etcd' } },
    { id: 'b', seen: null },
  ]
  expect(await nodes.members(), 'kv status shows every listed node').toMatchObject(listed)
  node.kill('SIGTERM')
  expect(await closed).toEqual([0, null])

  const verified = spawnSync('systemd-analyze', ['verify', join(host, 'quorum.service')], { encoding: 'utf8' })
  if (verified.error !== undefined)
    return context.skip('systemd-analyze is not installed, so it did not check the unit')
  expect(verified).toMatchObject({ status: 0, stdout: '', stderr: '' })
}, 120_000)

test('pods have no volume, and become ready with the credentials in their Secrets', async (context) => {
  onlyOnLinux(context, 'routes 127.0.0.2 without configuration')
  if (etcd === undefined) return context.skip(NO_ETCD)
  const output = captureOutput()
  const folder = await initOn(etcd, ['quorum-0.quorum-peers', 'quorum-1.quorum-peers'])
  await printManifests([folder, 'quorum:1'])
  const printed = output.at(-1) ?? ''
  expect(printed).not.toMatch(/volumeClaimTemplates|"\/data"/)
  const pods = new Pods(join(folder, '..'), join(folder, 'a/node.mjs'), JSON.parse(printed).items)
  onTestFinished(() => pods.kill())
  for (const pod of pods.names) pods.start(pod) // with QUORUM_DATA, which the image sets
  await Promise.all(pods.names.map((pod) => pods.passes(pod, 'readinessProbe')))
  expect(pods.names).toHaveLength(2)
}, 120_000)
