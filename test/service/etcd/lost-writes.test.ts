/** A node stops serving when it has proof that etcd has lost writes, and for no lesser reason. */
import { status } from '@grpc/grpc-js'
import { expect, test } from 'vitest'
import { RevisionGuard } from '#production/etcd/revision-guard'
import { increment, set } from '../../07-key-value-service/fixtures/store-fixture.ts'
import { FakeEtcd, reject } from './fake-etcd.ts'

const DONE = { kind: 'done' }
/** This update reads nothing first, so only a comparison can keep it from etcd. */
const BLIND_WRITE = set('seat', 'ben')
const REASON = expect.stringContaining('etcd has lost writes: its revision went back from 4 to 2.')
const REFUSAL = { kind: 'not done', reason: REASON }

/** Starts a node, and writes through it until etcd is at revision 4. */
async function start() {
  const etcd = new FakeEtcd()
  const node = await etcd.startNode()
  for (const value of 'xyz') await node.update(set('a', value))
  etcd.calls.length = 0
  return { etcd, node, methods: () => etcd.calls.map(({ method }) => method) }
}

test('a node that has seen etcd lose writes refuses everything, even after the revision has caught up', async () => {
  const { etcd, node, methods } = await start()
  const { backend, log } = node
  const seen = node.watch()
  etcd.restore(2)
  etcd.setDown()
  await etcd.clock.advance(1_000)
  expect([log, seen], 'without any command').toEqual([[REASON], ['compacted']])
  for (const value of 'vwxyz') etcd.write('another application', value)
  etcd.setDown()
  await etcd.clock.advance(10_000)
  etcd.calls.length = 0
  const updates = [BLIND_WRITE, increment('n'), set('b', 'x', { expiresAfterMs: 1_000 })]
  for (const update of [...updates, { kind: 'beginAnew', above: 7 } as const])
    expect(await node.update(update)).toEqual(REFUSAL)
  expect(await node.read({ kind: 'size' })).toEqual(REFUSAL)
  await expect(etcd.finish(node.http.ask('/backup'))).rejects.toThrow('etcd has lost writes')
  expect(backend.feeds.find(new Uint8Array(0))).toMatchObject({ status: 503, body: REASON })
  expect(await backend.probe?.()).toEqual([{ reason: REASON }])
  expect(backend.service.status).toMatchObject({ leader: undefined, notServing: REASON })
  expect([methods(), log]).toEqual([[], [REASON]])
})

test('a stopped node gives its reason at once, even while etcd is down', async () => {
  const { etcd, node } = await start()
  etcd.restore(2)
  etcd.setDown()
  await etcd.clock.advance(1_000)
  etcd.setDown(1, 2)
  expect(await node.update(BLIND_WRITE)).toEqual(REFUSAL)
})

test.each<[string, (etcd: FakeEtcd) => void]>([
  ['its connection', (etcd) => etcd.setDown()],
  ['only its watch, as behind a gRPC proxy', (etcd) => etcd.breakWatches()],
])('a write does not overtake the comparison after a node has lost %s', async (_, lose) => {
  const { etcd, node, methods } = await start()
  etcd.breakWatches()
  await etcd.clock.advance(1_000) // the node has now used both servers
  etcd.restore(2)
  lose(etcd)
  expect(await node.update(BLIND_WRITE)).toEqual(REFUSAL)
  expect(methods()).not.toContain('Write')
})

test('a comparison does not count for the next connection', async () => {
  const { etcd, node, methods } = await start()
  etcd.setDown()
  etcd.onCall = ({ method }) => {
    if (method !== 'Range') return
    etcd.onCall = () => {}
    queueMicrotask(() => {
      etcd.restore(2) // after the old server has responded
      etcd.setDown()
    })
  }
  expect(await node.update(BLIND_WRITE)).toEqual(REFUSAL)
  expect(methods()).not.toContain('Write')
})

test('a node compares the revision again when it has reconnected while it had no watch', async () => {
  const { etcd, node, methods } = await start()
  etcd.breakWatches()
  await node.read({ kind: 'size' })
  etcd.restore(2)
  etcd.setDown()
  expect(await node.update(BLIND_WRITE)).toEqual(REFUSAL)
  expect(methods()).not.toContain('Write')
})

test('a node notices the loss of a write that its watch had not yet delivered', async () => {
  const { etcd, node } = await start()
  etcd.breakWatches()
  await node.update(set('seat', 'ada'))
  etcd.restore(4)
  etcd.setDown()
  expect(await node.update(BLIND_WRITE)).toMatchObject({ reason: expect.stringContaining('from 5 to 4') })
})

test('a node notices the loss of a write that only its watch has seen', async () => {
  const { etcd, node } = await start()
  etcd.write('blue/k/seat', 'ada')
  await etcd.clock.advance(0)
  etcd.restore(4)
  etcd.setDown()
  expect(await node.update(BLIND_WRITE)).toMatchObject({ reason: expect.stringContaining('from 5 to 4') })
})

test('if a proxy hides the switch of servers, the first read reveals the loss', async () => {
  const { etcd, node, methods } = await start()
  etcd.restore(2)
  expect(await node.update(increment('n'))).toEqual(REFUSAL)
  expect(methods()).not.toContain('Write')
})

test('if a proxy hides the switch of servers, a write at a lower revision is not acknowledged', async () => {
  const { etcd, node } = await start()
  etcd.restore(1)
  expect([await node.update(BLIND_WRITE), await node.update(BLIND_WRITE)]).toMatchObject([
    { kind: 'perhaps done' },
    REFUSAL,
  ])
})

test('a write waits for a slow comparison within its usual time limit, and the node then keeps serving', async () => {
  const { etcd, node, methods } = await start()
  etcd.onCall = ({ method }) => method === 'Range' && reject(status.DEADLINE_EXCEEDED, 'Deadline exceeded')
  etcd.setDown()
  const startMs = etcd.clock.now()
  expect(await node.update(BLIND_WRITE)).toEqual({ kind: 'not done', reason: expect.stringContaining('Deadline') })
  expect(etcd.clock.now() - startMs).toBe(5_000)
  expect(methods()).not.toContain('Write')
  etcd.clock.schedule(1_000, () => Object.assign(etcd, { onCall() {} }))
  expect(await node.update(BLIND_WRITE)).toEqual(DONE)
})

test('a lagging member, whose own state is older than its linearizable reads, stops no node', async () => {
  const { etcd, node } = await start()
  etcd.staleRevision = ({ method }) => (method === 'Status' || method === 'Txn' ? 1 : undefined)
  etcd.alarms = ['memberID:1 alarm:NOSPACE']
  etcd.setDown(1, 2)
  await etcd.clock.advance(6_000)
  etcd.setDown()
  await etcd.clock.advance(1_000)
  expect(await etcd.finish(Promise.resolve(node.backend.spaceAlarm?.()))).toContain('etcd is full')
  expect(await node.update(BLIND_WRITE)).toEqual(DONE)
})

test('a single stale read, as from a member that was paused, stops no node', async () => {
  const { etcd, node } = await start()
  const stale = [2]
  etcd.staleRevision = ({ method }) => (method === 'Range' ? stale.pop() : undefined)
  etcd.setDown()
  expect([await node.update(BLIND_WRITE), stale]).toEqual([DONE, []])
})

test('a slow response that newer ones have overtaken proves no loss', async () => {
  const guard = new RevisionGuard(new Uint8Array(0))
  await guard.admit({}, async () => {
    const revision = guard.reached
    guard.note(revision + 1)
    return revision
  })
  expect(guard.loss).toBeUndefined()
})

test('a node on a working connection sends one request for a write, as it would without the comparison', async () => {
  const { etcd, node, methods } = await start()
  etcd.setDown()
  await etcd.clock.advance(1_000)
  etcd.calls.length = 0
  for (const value of 'xy') await node.update(set('a', value))
  expect(methods()).toEqual(['Write', 'Write'])
})
