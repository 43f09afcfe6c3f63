/** The help of the bundled node program, and the check behind `--data`. */
import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeSpecs } from '#key-value-service/config/node-config'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { bundleProgram } from '#operations/deployment/bundle.node'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '../../../../package.json'), 'utf8'))

test('the bundled node program prints its help and its version without settings', {
  tags: 'exhaustive',
  timeout: 60_000,
}, () => {
  const folder = temporaryFolder('cli')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'node.mjs'), bundleProgram())
  const run = (flag: string) => spawnSync(process.execPath, [join(folder, 'node.mjs'), flag], { encoding: 'utf8' })
  expect(run('--version')).toMatchObject({ status: 0, stdout: `${version}\n` })
  const { status, stdout } = run('--help')
  expect(status).toBe(0)
  // `kv` has its own list of the extensions' settings, which must agree with the node program's list of extensions.
  const listed = Array.from(stdout.matchAll(/^ {2}--([a-z-]+) /gm), ([, name]) => name)
  expect(listed).toEqual([...Object.keys(nodeSpecs(EXTENSION_SETTINGS)), 'help', 'version'])
})

test('--data accepts the cluster that uses the directory, and rejects another one', async () => {
  const folder = temporaryFolder('cli')
  const server = createServer((_, response) => response.end(JSON.stringify({ id: 'a', pid: process.pid })))
  onTestFinished(() => {
    server.close().closeAllConnections()
    rmSync(folder, { recursive: true })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}` // a TCP server's address
  const directory = await openDataDirectory(join(folder, 'used/a'), { cluster: 'blue', id: 'a', members: ['a'] })
  await expect(connectAdminClient({ host, data: join(folder, 'used') })).resolves.toBeDefined()
  await expect(connectAdminClient({ host, data: join(folder, 'other') })).rejects.toThrow(
    `node a at ${host} does not use --data`,
  )
  await directory.close()
})
