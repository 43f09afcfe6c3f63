/** How long a successful probe counts, and what `/ready` makes of a fault. */
import { expect, test } from 'vitest'
import { readyRoutes } from '#key-value-service/http/cluster-routes'
import type { HttpResponse } from '#key-value-service/http/message'
import type { RouteContext } from '#key-value-service/http/route'
import { DiskProbe, type ProbedReplica } from '#key-value-service/node/readiness'
import type { Outcome, OutcomeCallback } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ShardProbe } from '#streams-and-shards/sharding/shard-probe'

const SUCCESS: Outcome = { kind: 'done' }
const FAILURE = { kind: 'perhaps done', reason: 'no majority' } as const

/** A node that has only the last of two shards. */
function setUp() {
  const clock = new VirtualClock()
  const respond = (_: unknown, settle: OutcomeCallback) => settle(replica.outcome)
  const replica = {
    ...{ activity: 'idle', status: { leader: 'a' }, room: { isClosed: false } },
    ...{ outcome: SUCCESS, read: respond, update: respond },
  }
  // A probe uses no other part of a replica.
  const probe = new ShardProbe(clock, 2, (shard) => (shard === 1 ? (replica as unknown as ProbedReplica) : undefined))
  return { clock, replica, faults: async () => (await probe.probe()).map(({ shard, reason }) => `${shard}: ${reason}`) }
}

test.each<[string, object, number, string[]]>([
  ['is still idle', {}, 4_999, []],
  ['is idle after five seconds', {}, 5_000, ['1: cannot read: no majority']],
  ['is quiescent', { activity: 'quiescent' }, 5_000, []],
  ['is busy', { activity: 'busy' }, 0, ['1: cannot commit: no majority']],
  ['has lost its leader', { status: {} }, 0, ['1: cannot read: no majority']],
  ['is catching up', { room: { isClosed: true } }, 5_000, ['1: this server is catching up']],
])('a shard that has passed a probe and %s is probed as documented', async (_, change, afterMs, expected) => {
  const { clock, replica, faults } = setUp()
  expect(await faults()).toEqual([])
  Object.assign(replica, { outcome: FAILURE }, change)
  await clock.advance(afterMs)
  expect(await faults()).toEqual(expected)
})

test('a failed probe of a shard cancels an earlier success', async () => {
  const { replica, faults } = setUp()
  await faults()
  Object.assign(replica, { outcome: FAILURE, activity: 'busy' })
  await faults()
  replica.activity = 'idle'
  expect(await faults()).toHaveLength(1)
})

test('frequent probes do not extend the five seconds for which a disk counts as working', async () => {
  const clock = new VirtualClock()
  const writtenAtMs: number[] = []
  const disk = new DiskProbe(clock, async () => void writtenAtMs.push(clock.now()))
  for (; clock.now() <= 6_000; await clock.advance(1_000)) await disk.probe()
  expect(writtenAtMs).toEqual([0, 5_000])
})

test.each([
  [undefined, [], 200],
  ['the certificate has expired', [], 503],
  [undefined, [{ reason: 'the disk is full' }], 503],
  [undefined, [{ shard: 0, reason: 'no leader' }], 503],
])('/ready with the obstacle %s and the faults %j responds with %i', async (obstacle, faults, status) => {
  const handler = readyRoutes(
    () => obstacle,
    async () => faults,
  )['/ready']?.GET
  const call = { service: { status: { id: 'a', leader: 'a' } } } as RouteContext // the route uses nothing else
  expect((await new Promise<HttpResponse>((resolve) => handler?.(call, resolve))).status).toBe(status)
})
