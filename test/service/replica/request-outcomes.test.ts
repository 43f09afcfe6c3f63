/** What a replica tells its clients about requests that it rejects or cannot finish. */
import { expect, test } from 'vitest'
import type { Outcome } from '#key-value-service/service'
import { fromText } from '../../07-key-value-service/fixtures/store-bytes.ts'
import { increment, set, transaction } from '../../07-key-value-service/fixtures/store-fixture.ts'
import { ConfiguredCluster, NODES } from '../configured-cluster.ts'
import { times } from '../redis/conversation.ts'

const key = fromText('n')

test('an update that names more than 50,000 keys, or exceeds a log record, never enters the log', async () => {
  const cluster = await ConfiguredCluster.start([])
  await cluster.update(set('n', '1'))
  const outcomes = [
    await cluster.update({ kind: 'delete', keys: times(50_001, key) }),
    await cluster.update({ kind: 'append', key, value: new Uint8Array(8 * 2 ** 20) }),
    await cluster.read({ kind: 'get', key }),
  ]
  expect(outcomes).toMatchObject([{ reason: 'too much work' }, { kind: 'not done' }, { value: fromText('1') }])
})

test('a node that stops reports a forwarded write as unknown, and its other requests as not done', async () => {
  const cluster = await ConfiguredCluster.start([])
  const follower = cluster.service.running.find((node) => node !== cluster.leader) ?? expect.fail('no follower')
  const outcomes: Record<string, Outcome['kind']> = {}
  const settle = (name: string) => (outcome: Outcome) => void Object.assign(outcomes, { [name]: outcome.kind })
  follower.update(transaction([increment('n')]), settle('forwarded'))
  await cluster.pass(1)
  follower.update(increment('n'), settle('unsent'))
  follower.read({ kind: 'get', key }, settle('read'))
  void follower.stop()
  expect(outcomes).toEqual({ forwarded: 'perhaps done', unsent: 'not done', read: 'not done' })
})

test('a replica has a quorum during an election, but not once it is alone', async () => {
  const cluster = await ConfiguredCluster.start([])
  const { leader } = cluster
  const [last = expect.fail(), other = expect.fail()] = cluster.service.running.filter((node) => node !== leader)
  void leader.stop()
  const candidate = () => [last, other].find(({ status }) => status.role === 'candidate')
  for (let ms = 0; ms < 1_500 && candidate() === undefined; ms++) await cluster.pass(1)
  expect(candidate()?.hasQuorum).toBe(true)
  void other.stop()
  await cluster.pass(1_500)
  expect(last.hasQuorum).toBe(false)
})

test('a forwarded write that arrives when its leader leads again is not applied a second time', async () => {
  const cluster = await ConfiguredCluster.start([])
  const first = cluster.leader.status.id
  const [second = '', origin = ''] = NODES.filter((id) => id !== first)
  await cluster.update(increment('n'), origin)
  cluster.world.network.partitionOneWay([origin], [first])
  cluster.node(origin).update(increment('n'), () => {})
  for (const to of [second, first]) {
    await cluster.pass(10)
    void cluster.leader.handOver(to)
    await cluster.pass(50)
    expect(cluster.leader.status.id).toBe(to)
  }
  cluster.world.network.repair()
  await cluster.pass()
  expect(await cluster.read({ kind: 'get', key })).toMatchObject({ value: fromText('2') })
})

test('forwarded writes, and reads of a key that is due to expire, wait for the end of a backup’s pause', async () => {
  const cluster = await ConfiguredCluster.start([])
  const follower = cluster.service.running.find((node) => node !== cluster.leader) ?? expect.fail('no follower')
  await cluster.update(set('n', '1', { expiresAfterMs: 300 }))
  const paused = cluster.leader.writePause.begin() ?? expect.fail('no leader')
  await cluster.pass(200)
  const outcomes: Outcome['kind'][] = []
  follower.read({ kind: 'get', key }, ({ kind }) => outcomes.push(kind))
  await cluster.pass(10)
  follower.update(set('m', '1'), ({ kind }) => outcomes.push(kind))
  await cluster.pass(100)
  expect([outcomes.length, paused.resume()]).toEqual([0, true])
  await cluster.pass(100)
  expect(outcomes).toEqual(['absent', 'done'])
})

test('a node with too many requests in flight rejects updates, queries and reads as not done', async () => {
  const cluster = await ConfiguredCluster.start([])
  const node = cluster.leader
  const kinds: string[] = []
  const settle = ({ kind }: Outcome) => void kinds.push(kind)
  Object.defineProperty(node, 'requestsInFlight', { value: 100_000 })
  node.update(increment('n'), settle)
  node.query({ kind: 'get', key }, settle)
  node.read({ kind: 'get', key }, settle)
  await cluster.pass(20)
  expect(kinds).toEqual(times(3, 'not done'))
})

test('during a backup’s pause, a read of a TTL waits, and a read of a value does not', async () => {
  const cluster = await ConfiguredCluster.start([])
  await cluster.update(set('n', '1', { expiresAfterMs: 60_000 }))
  const paused = cluster.leader.writePause.begin() ?? expect.fail('no leader')
  const served: string[] = []
  for (const kind of ['timeToLive', 'get'] as const) cluster.leader.read({ kind, key }, () => served.push(kind))
  await cluster.pass(100)
  expect([served, paused.resume()]).toEqual([['get'], true])
  await cluster.pass(100)
  expect(served).toEqual(['get', 'timeToLive'])
})
