/** What nodes store in etcd, and what their clients read and watch. */
import { Client, status } from '@grpc/grpc-js'
import { expect, test, vi } from 'vitest'
import { EtcdClient } from '#production/etcd/client.node'
import { Leases } from '#production/etcd/leases'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { increment, set } from '../../07-key-value-service/fixtures/store-fixture.ts'
import { FakeEtcd, reject } from './fake-etcd.ts'

const DONE = { kind: 'done' }
const ALL_KEYS = { kind: 'keys', prefix: fromText(''), limit: 1_000 } as const
const get = (key: string) => ({ kind: 'get', key: fromText(key) }) as const

test('a cluster stores plain values under its own prefix, and sees no other cluster’s keys', async () => {
  const etcd = new FakeEtcd()
  const [blue, other] = [await etcd.startNode(), await etcd.startNode('blue2')]
  const seen = blue.watch()
  await other.update(set('other', 'x'))
  await blue.update(set('greeting', 'hello'))
  expect(etcd.contents).toEqual({ 'blue/k/greeting': 'hello', 'blue2/k/other': 'x' })
  expect(await blue.read(ALL_KEYS)).toMatchObject({ keys: [fromText('greeting')] })
  await blue.update({ kind: 'openSession' })
  expect(await blue.read({ kind: 'size' })).toMatchObject({ number: 1 })
  await blue.update({ kind: 'delete', keys: [fromText('greeting')] })
  expect(seen).toEqual(['greeting=hello@3', 'greeting=undefined@5'])
})

test('two nodes lose no concurrent increment, and apply a command of a session once', async () => {
  const etcd = new FakeEtcd()
  const [a, b] = [await etcd.startNode(), await etcd.startNode()]
  b.backend.service.update(increment('n'), () => {})
  await a.update(increment('n'))
  const opened = await a.update({ kind: 'openSession' })
  const session = opened.kind === 'number' ? Number(opened.number) : expect.fail(opened.kind)
  const write = { kind: 'transaction', guards: [], steps: [increment('n')], otherwise: [] } as const
  for (const node of [a, b]) {
    const outcome = await node.update({ kind: 'inSession', session, serial: 1, firstOpen: 1, write })
    expect(outcome).toMatchObject({ revision: 5, answers: [{ number: 3n }] })
  }
  expect(etcd.contents['blue/k/n']).toBe('3')
})

test('a transaction that counts keys starts over if another client adds one before it commits', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.onCall = ({ method }) => method === 'Write' && etcd.revision === 1 && etcd.write('blue/k/b', 'x')
  const steps = [{ kind: 'size' }, set('a', 'x')] as const
  const outcome = await node.update({ kind: 'transaction', guards: [], steps, otherwise: [] })
  expect(outcome).toMatchObject({ answers: [{ number: 1 }, DONE] })
})

test('a read of more than 128 keys shows one revision', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  etcd.write('blue/k/128', 'x')
  etcd.calls.length = 0
  etcd.onCall = () => etcd.calls.length === 2 && etcd.write('blue/k/128')
  const keys = Array.from({ length: 129 }, (_, at) => fromText(`${at}`))
  expect(await node.read({ kind: 'exists', keys })).toMatchObject({ number: 1 })
})

test('the nodes of a cluster share a lease that outlasts its keys, and another cluster has its own', async () => {
  const etcd = new FakeEtcd()
  await etcd.clock.advance(100)
  for (const cluster of ['blue', 'blue', 'red'])
    expect(await (await etcd.startNode(cluster)).update(set('a', 'x', { expiresAfterMs: 9_100 }))).toEqual(DONE)
  expect([...etcd.leases.values()]).toEqual([10, 10])
})

test('a lease is requested again after its grant has failed, and after etcd has lost it', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  const write = () => node.update(set('a', 'x', { expiresAfterMs: 9_000 }))
  etcd.onCall = () => reject(status.RESOURCE_EXHAUSTED, 'etcdserver: mvcc: database space exceeded')
  expect(await write()).toMatchObject({ kind: 'not done' })
  etcd.onCall = () => {}
  expect(await write()).toEqual(DONE)
  etcd.leases.clear()
  expect(await write()).toEqual(DONE)
})

test('a key expires by the node’s clock, but counts and causes no event until etcd deletes it', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  const seen = node.watch()
  await node.update(set('a', 'x', { expiresAfterMs: 1_500 }))
  const readBoth = async () => [await node.read(get('a')), await node.read(ALL_KEYS)]
  await etcd.clock.advance(1_499)
  expect(await readBoth()).toMatchObject([{ value: fromText('x') }, { keys: [fromText('a')] }])
  await etcd.clock.advance(1)
  expect(await readBoth()).toMatchObject([{ kind: 'absent' }, { keys: [] }])
  const counted = async () => {
    void node.backend.service.status // starts to count
    await etcd.clock.advance(0)
    return node.backend.service.status.keys
  }
  expect([await counted(), seen]).toEqual([{ count: 1, expiring: 0 }, ['a=x@2']])
  etcd.write('blue/k/a')
  await etcd.clock.advance(2_000)
  expect([await counted(), seen]).toEqual([{ count: 0, expiring: 0 }, ['a=x@2', 'a=undefined@3']])
})

test.each([
  ['3.6.9', undefined, 0],
  ['3.7.0', undefined, 12],
  ['3.6.9', 'PERMISSION_DENIED', 12],
  ['3.7.0', 'UNAVAILABLE', 12], // the other server then reports its older version
] as const)('a listing on etcd %s, whose status fails with %s, reads %i values', async (version, code, values) => {
  const etcd = new FakeEtcd()
  etcd.versions[0] = version
  const node = await etcd.startNode()
  for (const key of 'abcdefghij') await node.update(set(key, 'x', { expiresAfterMs: 1_000 }))
  await node.update(set('y', 'x', { expiresAfterMs: 60_000 }))
  await node.update(set('z', 'x'))
  await etcd.clock.advance(10_000)
  etcd.onCall = ({ method, port }) => code && method === 'Status' && port === 1 && reject(status[code], code)
  expect(await node.read(ALL_KEYS)).toMatchObject({ keys: [fromText('y'), fromText('z')] })
  expect(etcd.valuesRead).toBe(values)
})

test.each<[string, (etcd: FakeEtcd) => unknown, string[]]>([
  ['restarts', () => {}, ['a=undefined@3', 'b=2@5']],
  ['compacts only delivered changes', (etcd) => Object.assign(etcd, { compactedAt: 2 }), ['a=undefined@3', 'b=2@5']],
  ['compacts at a delete that the node missed', (etcd) => Object.assign(etcd, { compactedAt: 3 }), ['compacted']],
])('if etcd %s, a watch misses no change without being told', async (_, meanwhile, expected) => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  const seen = node.watch()
  await node.update(set('a', '1'))
  etcd.setDown(1, 2)
  etcd.write('blue/k/a')
  etcd.write('another application', 'x')
  etcd.write('blue/k/b', '2')
  meanwhile(etcd)
  etcd.setDown()
  await etcd.clock.advance(1_000)
  expect(seen).toEqual(['a=1@2', ...expected])
  const later = node.watch()
  await node.update({ kind: 'transaction', guards: [], steps: [set('c', '3'), set('d', '4')], otherwise: [] })
  expect(later).toEqual([`c=3@${etcd.revision}`, `d=4@${etcd.revision}`])
})

test('a node on etcd rejects membership changes, a change of leader, shards and hashes', async () => {
  const { http, update, factory } = await new FakeEtcd().startNode()
  const requests = { PUT: '/cluster/members/d', DELETE: '/cluster/members/a', POST: '/leadership' }
  for (const [method, path] of Object.entries(requests)) {
    const asking = http.ask(path, { method, headers: { 'content-type': 'application/json' }, body: '{}' })
    await expect(asking).rejects.toThrow(/404.*no membership and no leader/)
  }
  expect(await update({ kind: 'joinSession', session: 1 })).toMatchObject({ kind: 'not done', isFinal: true })
  expect(factory.unsupportedTypeError?.('hashes')).toContain('hashes are not supported')
})

test('a batch, in which a user’s writes arrive, reads its guards, keys and ranges in both branches', async () => {
  const node = await new FakeEtcd().startNode()
  for (const key of ['users', 'n']) await node.update(set(key, '1'))
  const guards = [{ key: fromText('users'), condition: { kind: 'unchanged', revision: 2 } }] as const
  const failing = [{ key: fromText('users'), condition: { kind: 'absent' } }] as const
  for (const [step, number] of [
    [increment('n'), 2n],
    [{ kind: 'size' }, 2],
  ] as const) {
    const transactions = [{ guards: failing, steps: [], otherwise: [step] }]
    expect(await node.update({ kind: 'batch', guards, transactions })).toMatchObject({
      answers: [{ answers: [{ number }] }],
    })
  }
})

test('a query sees the write before it, and a read that may be stale has the age 0', async () => {
  const etcd = new FakeEtcd()
  const { service } = (await etcd.startNode()).backend
  const seen: unknown[] = []
  service.update(increment('n'), () => {})
  service.query(get('n'), (outcome) => seen.push(outcome))
  await etcd.clock.advance(100)
  for (const ageMsMax of [0, 5_000]) service.read(get('n'), (_, ageMs) => seen.push(ageMs), ageMsMax)
  await etcd.clock.advance(100)
  expect(seen).toEqual([{ kind: 'value', value: fromText('1') }, undefined, 0])
})

test('a command of a closed session is refused', async () => {
  const { update } = await new FakeEtcd().startNode()
  const opened = await update({ kind: 'openSession' })
  const session = opened.kind === 'number' ? Number(opened.number) : expect.fail(opened.kind)
  expect(await update({ kind: 'closeSession', session })).toMatchObject({ number: 1 })
  const outcome = await update({ kind: 'inSession', session, serial: 1, firstOpen: 1, write: increment('n') })
  expect(outcome).toEqual({ kind: 'refused', reason: 'no session' })
})

/** Sends a response without events on the latest watch that a node has opened. */
function sendToWatch(fields: object): void {
  const stream = vi.mocked(Client.prototype.makeBidiStreamRequest).mock.results.at(-1)?.value
  stream.emit('data', { events: [], compactRevision: 0, ...fields })
}

test('after a progress notification, a watch survives the compaction of other applications’ changes', async () => {
  const etcd = new FakeEtcd()
  const watch = vi.spyOn(EtcdClient.prototype, 'watch')
  const seen = (await etcd.startNode()).watch()
  for (const value of 'xy') etcd.write('another application', value)
  if (watch.mock.lastCall?.[0].progressNotify) sendToWatch({ header: { revision: 3 } })
  etcd.compactedAt = 3
  etcd.setDown()
  etcd.write('blue/k/a', '1')
  await etcd.clock.advance(1_000)
  expect(seen).toEqual(['a=1@4'])
})

test.each([
  ['permission denied', true],
  ['invalid auth token', false],
  ['revision of auth store is old', false],
  ['user name is empty', false],
])('a watch that etcd cancels with "%s" resumes, and whether that is logged is %s', async (cancelReason, isLogged) => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  const seen = node.watch()
  sendToWatch({ canceled: true, cancelReason })
  etcd.write('blue/k/a', '1')
  await etcd.clock.advance(1_000)
  expect([seen, node.log.join().includes(`etcd rejected the watch: ${cancelReason}`)]).toEqual([['a=1@2'], isLogged])
})

test('a listing leaves out the expired keys of an older release, whose leases all clusters share', async () => {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  const older = vi
    .spyOn(Leases.prototype, 'idFor')
    .mockImplementation((atMs) => (0x51n << 48n) | BigInt(Math.ceil(atMs / 1_000)))
  await node.update(set('expired', 'x', { expiresAfterMs: 1_000 }))
  await node.update(set('live', 'x', { expiresAfterMs: 60_000 }))
  older.mockRestore()
  await etcd.clock.advance(10_000)
  expect(await node.read(ALL_KEYS)).toMatchObject({ keys: [fromText('live')] })
})
