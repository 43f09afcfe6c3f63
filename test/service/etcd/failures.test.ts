/** How a node on etcd handles failed servers, lost responses, old releases and changing credentials. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import { status } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import { exitStatusOf } from '#key-value-service/process/exit-codes'
import { failureWith } from '#production/etcd/failure'
import { pingEtcd } from '#production/etcd/ping.node'
import { etcdSettings } from '#production/etcd/settings.node'
import { TokenCache } from '#production/etcd/token-cache'
import { versionWarning } from '#production/etcd/versions'
import { increment, set } from '../../07-key-value-service/fixtures/store-fixture.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { FakeEtcd, reject } from './fake-etcd.ts'

const DONE = { kind: 'done' }
const WRITE = set('a', 'x')

const portsOf = ({ calls }: FakeEtcd, name: string) =>
  calls.flatMap(({ method, port }) => (method === name ? port : []))

/** Returns an `--etcd-as` folder. */
function credentials(login: string): string {
  const folder = temporaryFolder('etcd-as')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'ca.pem'), rootCertificates[0] ?? '')
  writeFileSync(join(folder, 'login'), login)
  return folder
}

test.each([
  ['UNAVAILABLE', 'Connection dropped', 'perhaps done', [1, 2]],
  ['UNAVAILABLE', 'etcdserver: request timed out', 'perhaps done', [1, 2]],
  ['DEADLINE_EXCEEDED', 'Deadline exceeded', 'perhaps done', [1, 2]],
  ['CANCELLED', 'Call cancelled', 'perhaps done', [1, 2]],
  ['INTERNAL', 'Received RST_STREAM', 'perhaps done', [1, 2]],
  ['RESOURCE_EXHAUSTED', 'etcdserver: mvcc: database space exceeded', 'perhaps done', [1, 1]],
  ['RESOURCE_EXHAUSTED', 'etcdserver: too many requests', 'not done', [1, 1]],
  ['INVALID_ARGUMENT', 'etcdserver: request is too large', 'not done', [1, 1]],
  ['PERMISSION_DENIED', 'etcdserver: permission denied', 'not done', [1, 1]],
  ['UNAVAILABLE', 'etcdserver: no leader', 'done', [1, 2, 2]],
  ['FAILED_PRECONDITION', 'etcdserver: rpc not supported for learner', 'done', [1, 2, 2]],
] as const)(
  'a write that gets %s (%s) is %s, and with the next one reaches the servers %j',
  async (code, text, kind, ports) => {
    const etcd = new FakeEtcd()
    const node = await etcd.startNode()
    etcd.onCall = ({ method }) =>
      method === 'Write' && portsOf(etcd, 'Write').length === 1 && reject(status[code], text)
    expect([await node.update(WRITE), await node.update(WRITE)]).toMatchObject([{ kind }, DONE])
    expect(portsOf(etcd, 'Write')).toEqual(ports)
  },
)

test('a read gets past a silent server, and a write past one that is down', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.onCall = ({ port }) => port === 1 && reject(status.DEADLINE_EXCEEDED, 'Deadline exceeded')
  expect(await node.read({ kind: 'get', key: Uint8Array.of(1) })).toEqual({ kind: 'absent' })
  etcd.onCall = () => {}
  for (const port of [1, 2]) {
    etcd.setDown(port)
    expect(await node.update(WRITE), `without server ${port}`).toEqual(DONE)
  }
})

test.each([
  ['Txn', 'not done'],
  ['Write', 'perhaps done'],
])('the start of a restore whose %s request times out is %s', async (failing, kind) => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.onCall = ({ method }) => method === failing && reject(status.DEADLINE_EXCEEDED, 'Deadline exceeded')
  expect(await node.update({ kind: 'beginAnew', above: 7 })).toMatchObject({ kind })
})

test('a write that loses every race for its key is not done', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.onCall = ({ method }) => method === 'Write' && etcd.write('blue/k/n', '7')
  expect(await node.update(increment('n'))).toEqual({ kind: 'not done', reason: expect.stringContaining('contention') })
})

test('a node warns of an old server even if another server is down', async () => {
  const etcd = new FakeEtcd()
  etcd.versions[0] = '3.4.35'
  etcd.setDown(2)
  const { log } = await etcd.startNode()
  await etcd.clock.advance(5_000)
  expect(log).toEqual([expect.stringContaining('is version 3.4.35')])
})

test('a running node logs the cause of each outage once, is not ready meanwhile, and recovers', async () => {
  const etcd = new FakeEtcd()
  const { log, backend, update, watch, http } = await etcd.startNode()
  const probe = () => etcd.finish(backend.probe?.() ?? expect.fail('no probe'))
  for (const _ of ['at first', 'again']) {
    const seen = watch()
    etcd.setDown(1, 2)
    expect(await update(WRITE)).toEqual({ kind: 'not done', reason: expect.stringContaining('ECONNREFUSED') })
    await expect(etcd.finish(http.ask('/backup'))).rejects.toThrow('503')
    await etcd.clock.advance(6_000)
    expect([await probe(), seen]).toEqual([[{ reason: 'this server is not connected to etcd' }], ['cut off']])
    etcd.setDown()
    await etcd.clock.advance(1_000)
    expect([await probe(), await update(WRITE)]).toEqual([[], DONE])
    expect(log.splice(0)).toEqual([
      expect.stringMatching(/cannot use etcd.*ECONNREFUSED/),
      'a is connected to etcd again',
    ])
  }
  etcd.onCall = () => reject(status.UNAVAILABLE, 'etcdserver: no leader')
  expect(await probe(), 'an open watch is not enough').toHaveLength(1)
})

test('a node reports that etcd is full only while etcd has that alarm', async () => {
  const etcd = new FakeEtcd()
  const { backend } = await etcd.startNode()
  etcd.alarms = ['memberID:1 alarm:NOSPACE']
  expect(await backend.spaceAlarm?.()).toContain('etcd is full')
  etcd.alarms = ['memberID:1 alarm:CORRUPT']
  expect(await backend.spaceAlarm?.()).toBeUndefined()
})

test('a node accepts old servers, and warns once of each server and version', async () => {
  const etcd = new FakeEtcd()
  etcd.versions = ['3.4.35', '3.4.35']
  const node = await etcd.startNode()
  const warned = () => node.log.flatMap((line) => /^warning: .*:(\d is version [\d.]+)/.exec(line)?.[1] ?? [])
  expect([await node.update(WRITE), warned()]).toEqual([DONE, ['1 is version 3.4.35', '2 is version 3.4.35']])
  etcd.setDown(1, 2)
  await etcd.clock.advance(6_000)
  etcd.versions[1] = '3.5.17'
  etcd.setDown()
  await etcd.clock.advance(1_000)
  expect(warned().slice(2)).toEqual(['2 is version 3.5.17'])
})

test.each([
  ['ECONNREFUSED', 'secret', [1, 2]],
  ['cannot log in', 'wrong', []],
  ['permission denied', 'secret', []],
])('at startup, the error "%s" stops a node with exit code 8', async (text, password, down) => {
  const [etcd, folder] = [new FakeEtcd(), credentials(`ada:${password}`)]
  etcd.password = 'secret'
  etcd.setDown(...down)
  const exit = await etcd.startNode('quorum', folder).catch((error) => exitStatusOf(error, ''))
  expect(exit).toMatchObject({ exitCode: 8, line: expect.stringContaining(text) })
  if (down.length > 0) return
  await expect(etcdSettings.preflight?.({ engine: 'etcd', etcd: '127.0.0.1:1', 'etcd-as': folder })).rejects.toThrow(
    text,
  )
})

test('a cluster name that looks damaged is a usage error, unless etcd has keys under it', async () => {
  const etcd = new FakeEtcd()
  await expect(etcd.startNode('blue\r')).rejects.toMatchObject({ code: 'USAGE' })
  etcd.write('blue\r/k/a', 'x')
  expect(await (await etcd.startNode('blue\r')).read({ kind: 'size' })).toMatchObject({ number: 1 })
})

test('a node that may use only its prefix follows enabled authentication and a new password', async () => {
  const [etcd, folder] = [new FakeEtcd(), credentials('ada:secret')]
  const node = await etcd.startNode('blue', folder)
  const seen = node.watch()
  await node.update(set('a', 'open'))
  etcd.password = 'secret'
  await pingEtcd([{ host: '127.0.0.1', port: 1 }], folder, 'blue')
  writeFileSync(join(folder, 'login'), 'invalid')
  await node.update(set('a', 'protected'))
  expect(node.log).toEqual([expect.stringContaining('the previous credentials for etcd stay in use')])
  Object.assign(etcd, { password: 'changed', token: 'second' })
  expect(await node.update(WRITE)).toEqual({ kind: 'not done', reason: expect.stringContaining('cannot log in') })
  writeFileSync(join(folder, 'login'), 'ada:changed')
  etcd.setDown()
  await node.update(set('a', 'changed'))
  await etcd.clock.advance(1_000)
  expect(seen).toEqual(['a=open@2', 'a=protected@3', 'a=changed@4'])
})

test.each([
  ['UNAUTHENTICATED', 'invalid auth token', 'secret'],
  ['INVALID_ARGUMENT', 'revision of auth store is old', 'secret'],
  ['INVALID_ARGUMENT', 'user name is empty', undefined],
  ['PERMISSION_DENIED', 'permission denied', undefined],
] as const)('requests that get %s (%s) share one new login', async (code, text, passwordBefore) => {
  const etcd = new FakeEtcd()
  etcd.password = passwordBefore
  const node = await etcd.startNode('blue', credentials('ada:secret'))
  etcd.password = 'secret'
  etcd.calls.length = 0
  etcd.onCall = () => portsOf(etcd, 'Authenticate').length === 0 && reject(status[code], `etcdserver: ${text}`)
  const count = () => node.read({ kind: 'size' })
  const outcomes = [...(await Promise.all([count(), count(), count()])), await count()]
  expect([outcomes, portsOf(etcd, 'Authenticate')]).toEqual([Array(4).fill({ kind: 'number', number: 0 }), [1]])
})

test('a rejected password is tried once a second, and a corrected one at once', async () => {
  let [nowMs, password] = [0, 'wrong']
  const tried: string[] = []
  const cache = new TokenCache(
    () => ({ name: 'quorum', password }),
    () => nowMs,
  )
  const get = () =>
    cache.get(async (login) => {
      tried.push(login.password)
      if (login.password === 'right') return 'token'
      throw failureWith(status.INVALID_ARGUMENT, 'etcdserver: authentication failed, invalid user ID or password')
    })
  for (nowMs of [0, 999, 1_000]) await expect(get()).rejects.toThrow('cannot log in as "quorum"')
  password = 'right'
  expect(await get()).toMatchObject({ token: 'token' })
  expect(tried).toEqual(['wrong', 'wrong', 'right'])
})

test('a login that times out does not make the outcome of a write unknown', async () => {
  const cache = new TokenCache(() => ({ name: 'quorum', password: 'secret' }), Date.now)
  const login = cache.get(() => Promise.reject(failureWith(status.UNAVAILABLE, 'etcdserver: request timed out')))
  await expect(login).rejects.toMatchObject({ mayHaveHappened: false, shouldFailOver: true })
})

test.each([
  ['3.3.27', '3.4.36'],
  ['3.4.35', '3.4.36'],
  ['3.5.9', '3.5.18'],
  ['3.5.17', '3.5.18'],
])('etcd %s causes a warning that recommends %s', (version, minimum) => {
  expect(versionWarning('etcd:2379', version)).toContain(`upgrade it to ${minimum} or later`)
})

test.each(['3.4.36', '3.5.18', '3.6.0', '3.7.0-rc.0', '3.10.1', 'unknown'])('etcd %s causes no warning', (version) => {
  expect(versionWarning('etcd:2379', version)).toBeUndefined()
})

test('a node does not start if its addresses lead to two etcd clusters', async () => {
  const etcd = new FakeEtcd()
  etcd.clusterIds = [0xan, 0xbn]
  const failure = await etcd.startNode().catch((error: unknown) => exitStatusOf(error, ''))
  const line = expect.stringContaining('127.0.0.1:1 belongs to a, and 127.0.0.1:2 belongs to b')
  expect(failure).toMatchObject({ exitCode: 2, line })
})

test('a node does not fail over to another etcd cluster that was down when the node started', async () => {
  const etcd = new FakeEtcd()
  etcd.clusterIds = [0xan, 0xbn]
  etcd.setDown(2)
  const node = await etcd.startNode()
  expect(node.backend.storeId).toBe('a')
  etcd.setDown(1)
  const refusal = { kind: 'not done', reason: expect.stringContaining('belongs to the etcd cluster b, not to a') }
  expect([await node.update(WRITE), await node.read({ kind: 'exists', keys: [] })]).toMatchObject([refusal, refusal])
  etcd.setDown()
  expect([await node.update(WRITE), portsOf(etcd, 'Write')]).toMatchObject([DONE, [1]])
})

test('a node does not fail over to a second server with the same member ID, and logs why once', async () => {
  const etcd = new FakeEtcd()
  etcd.memberIds = [0xcn, 0xcn]
  const node = await etcd.startNode()
  const cause = expect.stringContaining('127.0.0.1:2 has the same member ID as 127.0.0.1:1, c')
  expect(node.log).toEqual([cause])
  etcd.setDown(1)
  const refusal = { kind: 'not done', reason: cause }
  expect([await node.update(WRITE), await node.read({ kind: 'exists', keys: [] })]).toMatchObject([refusal, refusal])
  etcd.setDown()
  expect([await node.update(WRITE), portsOf(etcd, 'Write')]).toMatchObject([DONE, [1]])
  expect(node.log.filter((line) => line.startsWith('etcd at 127.0.0.1:2'))).toHaveLength(1)
})

test('a node that has lost its etcd has no quorum, even if a server with the same member ID is up', async () => {
  const etcd = new FakeEtcd()
  etcd.memberIds = [0xcn, 0xcn]
  const { backend } = await etcd.startNode()
  etcd.setDown(1)
  expect(backend.hasQuorum?.()).toBe(false)
})

test('of two servers with the same member ID, a node uses the first in the list, even if it responds later', async () => {
  const etcd = new FakeEtcd()
  etcd.memberIds = [0xcn, 0xcn]
  etcd.onCall = () => etcd.calls.length === 1 && reject(status.DEADLINE_EXCEEDED, 'Deadline exceeded')
  const node = await etcd.startNode()
  etcd.setDown(1)
  expect(await node.update(WRITE)).toMatchObject({ kind: 'not done' })
})

test('a server keeps its member ID if the other one was down when the node started', async () => {
  const etcd = new FakeEtcd()
  etcd.memberIds = [0xcn, 0xcn]
  etcd.setDown(1)
  const node = await etcd.startNode()
  etcd.setDown(2)
  expect(await node.update(WRITE)).toMatchObject({ kind: 'not done' })
})

test('a refused address is used once it leads to another member', async () => {
  const etcd = new FakeEtcd()
  etcd.memberIds = [0xcn, 0xcn]
  const node = await etcd.startNode()
  etcd.memberIds = [0xcn, 0xdn]
  etcd.setDown(1)
  expect([await node.update(WRITE), portsOf(etcd, 'Write')]).toMatchObject([DONE, [2]])
})

test('a node keeps working when two members swap their addresses', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.setDown(1, 2)
  expect(await node.update(WRITE)).toMatchObject({ kind: 'not done' })
  etcd.memberIds = [2n, 1n]
  etcd.setDown()
  expect(await node.update(WRITE)).toEqual(expect.objectContaining(DONE))
})
