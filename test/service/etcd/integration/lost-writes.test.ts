/** On real etcd servers, a node stops serving after a loss of writes, but not after failures that lose nothing. */
import { expect, onTestFinished, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { RealClock } from '#message-passing/clock.node'
import type { Address } from '#networking/transport'
import { EtcdNode } from '#production/etcd/etcd-node.node'
import { increment, set } from '../../../07-key-value-service/fixtures/store-fixture.ts'
import { ALIKE, EtcdServers, NO_ETCD } from '../etcd-server.ts'
import { FaultProxy } from '../fault-proxy.ts'

async function open(addresses: readonly Address[]) {
  const node = new EtcdNode({ id: 'a', members: ['a'], cluster: 'blue', clock: new RealClock(), log() {}, addresses })
  const { service, stop } = await node.open()
  onTestFinished(stop)
  return { service, update: (update: Update) => new Promise<Outcome>((settle) => service.update(update, settle)) }
}

test('no write reaches the empty etcd to which a proxy switches', async (context) => {
  await using own = await EtcdServers.start(1, ALIKE)
  await using empty = await EtcdServers.start(1, ALIKE)
  const [first, second] = [own?.addresses[0], empty?.addresses[0]]
  if (first === undefined || second === undefined) return context.skip(NO_ETCD)
  await using proxy = await FaultProxy.before(first)
  const { update } = await open([proxy.address])
  expect(await update(set('seat', 'ada'))).toEqual({ kind: 'done' })
  proxy.switchTo(second)
  const sent = await update(set('seat', 'ben')) // may have gone into the connection that was just closed
  const next = await update(set('seat', 'ben'))
  expect(sent.kind).not.toBe('done')
  expect(next).toEqual({ kind: 'not done', reason: expect.stringContaining('went back from 2 to 1') })
  expect((await open([second])).service.status.commitIndex, 'the revision of the empty etcd').toBe(1)
}, 30_000)

/** After a failure of one member, this many updates may fail while etcd elects a leader and the node fails over. */
const FAILURES_MAX = 10

test('a node on three members keeps serving through a kill and a pause of each, and a compaction', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async (context) => {
  await using servers = await EtcdServers.start(3)
  if (servers === undefined) return context.skip(NO_ETCD)
  // Each node begins at another member, so the members that fail are in use.
  const { addresses } = servers
  const nodes = await Promise.all(addresses.map((_, at) => open([...addresses.slice(at), ...addresses.slice(0, at)])))
  const counts: number[] = []
  const serve = async ({ update }: (typeof nodes)[number]) => {
    const failures: Outcome[] = []
    for (let served = 0; served < 5;) {
      const outcome = await update(increment('n'))
      if (outcome.kind === 'number') {
        counts.push(Number(outcome.number))
        served += 1
      } else failures.push(outcome)
      expect(failures.slice(FAILURES_MAX)).toEqual([])
    }
  }
  const serveAll = async () => void (await Promise.all(nodes.map(serve)))
  for (const name of servers.names) {
    await servers.whilePaused(name, serveAll)
    await serveAll()
    await servers.kill(name)
    await serveAll()
    await Promise.all([servers.startMember(name), serveAll()]) // the member lags at first
    await servers.compact()
    await serveAll()
  }
  expect(new Set(counts).size, 'no count was returned twice').toBe(counts.length)
  expect(nodes.map(({ service }) => service.status.notServing)).toEqual([undefined, undefined, undefined])
})
