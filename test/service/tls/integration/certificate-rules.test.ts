/** A node process whose certificate breaks the rules of SPIFFE. */
// @module-tag exhaustive
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Agent, fetch } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { saveSigned } from '#operations/deployment/certificate-authority.node'
import { init } from '#operations/deployment/init.node'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { freePort } from '../../cluster-command.ts'
import { CA, issue, LEAF } from '../external-ca.ts'

const POLLING = { timeout: 30_000, interval: 200 }

/** Creates the deployment folder of a cluster with one node. */
async function deploy() {
  const folder = join(temporaryFolder('spiffe'), 'blue')
  const port = await freePort(1)
  await init([folder, '127.0.0.1', `--port=${port}`], bundleProgram)
  const read = (path: string) => readFileSync(join(folder, path), 'utf8')
  const dispatcher = new Agent({ connect: { rejectUnauthorized: false } }) // as the probes of Kubernetes do
  onTestFinished(() => dispatcher.destroy())
  const headers = { authorization: `Bearer ${read('operator/token').trim()}` }
  const get = (path: string) =>
    fetch(`https://127.0.0.1:${port + 2_000}${path}`, { dispatcher, headers }).then(
      async (response) => `${response.status} ${await response.text()}`,
      () => 'unreachable',
    )
  const start = () => {
    const child = spawn(process.execPath, [join(folder, 'a/node.mjs')])
    const node = { output: '', exit: once(child, 'close'), kill: () => child.kill('SIGKILL') }
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        node.output += text
      })
    onTestFinished(async () => {
      node.kill()
      await node.exit
    })
    return node
  }
  return { tlsFolder: join(folder, 'a'), get, start }
}

test('a CA certificate is rejected as the identity of a new node, but a node with a log still starts with one', async () => {
  const { tlsFolder, get, start } = await deploy()
  const root = await issue('root', CA)
  const install = async (isCa: boolean) =>
    saveSigned(tlsFolder, 'node', await issue('a', { ...LEAF, isCa, by: root }), [root.certificate])
  await install(true)
  for (const attempt of [1, 2]) expect(await start().exit, `attempt ${attempt}`).toEqual([7, null])

  await install(false)
  const node = start()
  await expect.poll(() => get('/ready'), POLLING).toMatch(/^200/)
  await install(true)
  await expect.poll(() => node.output, POLLING).toMatch(/is a CA certificate .* keeps its current certificate/)
  node.kill()
  await node.exit

  const restarted = start()
  await expect.poll(() => get('/ready'), POLLING).toMatch(/^200/)
  expect(restarted.output).toContain('is a CA certificate; replace it')
}, 120_000)
