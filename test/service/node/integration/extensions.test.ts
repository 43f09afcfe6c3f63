/** Node programs with other lists of extensions. */
// @module-tag exhaustive
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { membersAt } from '#operations/local-cluster/options'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { freePort } from '../../cluster-command.ts'
import { askUntil } from '../../node-processes.ts'

test('a node that does not list the dashboard stores keys, and has no dashboard', async () => {
  const { forPeers, forClients, forHttp } = membersAt(await freePort(1), ['a'])[0] ?? expect.unreachable()
  const program = `import { runNode } from '#key-value-service/node/run-node.node'
    await runNode(process.argv.slice(1), [])`
  const node = spawn(
    process.execPath,
    [
      ...['--import', 'tsx', '--input-type=module', '-e', program, '--'],
      ...['--id=a', '--cluster=blue', `--members=a=${formatAddress(forPeers)}`, `--data=${temporaryFolder('node')}`],
      ...[`--listen=${formatAddress(forClients)}`, `--http=${formatAddress(forHttp)}`],
    ],
    { cwd: join(import.meta.dirname, '../../../..'), stdio: ['ignore', 'ignore', 'inherit'] },
  )
  const exited = once(node, 'exit')
  const request = (path: string, init?: RequestInit) => fetch(`http://${formatAddress(forHttp)}${path}`, init)
  try {
    await askUntil(async () => expect((await request('/keys/tea', { method: 'PUT', body: '3' })).ok).toBe(true))
    expect(await (await request('/keys/tea')).text()).toBe('3')
    for (const path of ['/', '/dashboard/node']) expect((await request(path)).status, path).toBe(404)
  } finally {
    node.kill('SIGKILL')
    await exited
  }
}, 90_000)

test('a node whose extensions both provide transports exits, and names them', () => {
  const program = `import { runNode } from '#key-value-service/node/run-node.node'
    const transports = () => () => { throw new Error('not connected in this test') }
    await runNode(process.argv.slice(1), [{ name: 'first', transports }, { name: 'second', transports }])`
  const flags = ['--id=a', '--cluster=blue', '--members=a=127.0.0.1:1', '--listen=127.0.0.1:2']
  const args = [
    '--import',
    'tsx',
    '--input-type=module',
    '-e',
    program,
    '--',
    ...flags,
    `--data=${temporaryFolder('node')}`,
  ]
  const { status, stderr } = spawnSync(process.execPath, args, {
    cwd: join(import.meta.dirname, '../../../..'),
    encoding: 'utf8',
  })
  expect(stderr).toContain('the extensions "first" and "second" both provide transports')
  expect(status).toBe(1)
}, 60_000)
