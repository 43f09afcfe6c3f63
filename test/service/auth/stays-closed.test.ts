/** A node that has run with authentication does not start without it. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { enforceAuthenticationIn } from '#key-value-service/process/authentication-file.node'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { formatAddress } from '#networking/transport'
import { authSettings } from '#production/auth/settings'
import { digestOf } from '#production/auth/token.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { FakeEtcd } from '../etcd/fake-etcd.ts'
import { stubProcess } from '../node/fake-process.ts'
import { InProcessNodes } from '../node/in-process-nodes.ts'

const MAIN = join(import.meta.dirname, '../../../solutions/10-production/main.node.ts')

test.each([
  ['its own data', 3],
  ['etcd', 2],
])('a node on %s needs --operator again, until authentication is switched off', async (engine, exitCode) => {
  const [nodes, etcd] = [await InProcessNodes.create(), new FakeEtcd()]
  onTestFinished(() => nodes.close()) // before the fake restores the real gRPC client
  const operator = join(nodes.folder, 'operator')
  writeFileSync(operator, digestOf('secret'))
  const file = join(nodes.folder, 'a/authentication.json')
  const record = () => (engine === 'etcd' ? etcd.contents['blue/authentication'] : readFileSync(file, 'utf8'))
  const storage =
    engine === 'etcd'
      ? ['--engine=etcd', '--etcd=127.0.0.1:1']
      : [`--members=${nodes.members('a')}`, `--data=${join(nodes.folder, 'a')}`]
  /** Runs the node once. Returns its reply to a client without a token, or its exit code if it refuses to start. */
  const run = async (...flags: readonly string[]) => {
    const listen = `--listen=${formatAddress(nodes.member('a').forClients)}`
    stubProcess('argv', ['node', '-', '--id=a', '--cluster=blue', listen, ...storage, ...flags])
    nodes.signals.removeAllListeners()
    nodes.exitCodes.length = 0
    await import(`${MAIN}?start=${crypto.randomUUID()}`).catch((error) =>
      nodes.signals.emit('uncaughtException', error),
    )
    const result = nodes.exitCodes[0] ?? (await nodes.redis('GET tea'))
    nodes.signals.emit('SIGTERM')
    await nodes.runUntil(() => nodes.exitCodes.includes(0))
    nodes.releaseLocks()
    return result
  }
  expect(await run(`--operator=${operator}.missing`)).toBe(2)
  expect(await run(), 'a start that failed records nothing').toBe('$-1')
  expect(await run(`--operator=${operator}`)).toContain('NOAUTH')
  expect(record()).toBe('{ "format": 1 }\n')
  expect(await run()).toBe(exitCode)
  expect(nodes.stderr.at(-1)).toMatch(/pass --operator as before, or .* --disable-authentication/)
  expect(await run(`--operator=${operator}`)).toContain('NOAUTH')
  expect([await run('--disable-authentication'), await run()]).toEqual(['$-1', '$-1'])
})

test('a directory that never joined a cluster does not keep its need for authentication', async () => {
  const path = temporaryFolder('closed')
  const directory = await openDataDirectory(path, { cluster: 'blue', id: 'd', members: ['a'] })
  onTestFinished(() => directory.close().then(() => rmSync(path, { recursive: true })))
  await enforceAuthenticationIn(path, 'required')
  await enforceAuthenticationIn(path, 'omitted')
  expect(existsSync(join(path, 'authentication.json'))).toBe(false)
})

test('a node cannot both require authentication and disable it', () => {
  expect(() => authSettings.parse({ operator: 'hash', 'disable-authentication': '' })).toThrow('give only one')
})
