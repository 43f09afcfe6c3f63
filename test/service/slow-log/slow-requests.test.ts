import { expect, test } from 'vitest'
import type { HttpService } from '#key-value-service/http/route'
import type { LogOperation, Query } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { VirtualClock } from '#message-passing/virtual-clock'
import { clockOrigin } from '#observability/slow-log/clock-origin'
import { SLOW_MS, SlowRequests } from '#observability/slow-log/slow-requests'
import { initialState } from '#raft/core/state'
import { HeldService } from '../redis/redis-client.ts'

const KEY = new Uint8Array([107])
const DELETE: LogOperation = { kind: 'delete', keys: [KEY] }
const GET: Query = { kind: 'get', key: KEY }

/** Sets up node a, which has applied entry 16. The leader b and node c have timings for that entry. */
function setUp(more: Pick<HttpService, 'logOf'> = {}) {
  const clock = new VirtualClock()
  const fetched: string[] = []
  const wallClock = { aheadMs: 1_000_000 }
  const slow = new SlowRequests({
    clock,
    originMs: clockOrigin(1_000_000, clock, () => clock.now() + wallClock.aheadMs),
    fetchFrom: async (id, { shard, index }) => {
      fetched.push([id, index, shard].join(' ').trim())
      if (id === 'b') return { appendedMs: 1_000_010, durableMs: 1_000_015, committedMs: 1_000_190 }
      return { appendedMs: 1_000_012, durableMs: 1_000_188 }
    },
  })
  const onAnswer = slow.listenerFor(Object.assign(new HeldService(), more))
  /** Completes a client's request after `tookMs`. */
  const answer = async (
    tookMs: number,
    outcome: Outcome = { kind: 'done' },
    operation: LogOperation | Query = DELETE,
  ) => {
    const beganMs = clock.now()
    await clock.advance(tookMs)
    onAnswer(operation, outcome, beganMs, clock.now(), undefined)
  }
  const parts = () =>
    slow.latest.map((each) =>
      each.parts.map(({ what, node, fromMs, untilMs }) => `${what} ${node} ${untilMs - fromMs}`),
    )
  return { clock, wallClock, slow, fetched, answer, parts }
}

test('a slow update is explained a second later from the timings of all nodes', async () => {
  const { clock, slow, fetched, answer, parts } = setUp()
  await answer(200)
  expect(fetched, 'some nodes may not have received the entry yet').toEqual([])
  await clock.advance(1_000)
  expect(fetched).toEqual(['b 16', 'c 16'])
  expect(slow.latest).toMatchObject([{ command: 'delete', index: 16, beganMs: 1_000_000, endedMs: 1_000_200 }])
  expect(parts()).toEqual([
    ['way to the leader b 10', 'way to a follower c 2', 'disk c 176', 'commit b 2', 'answer a 10'],
  ])
})

test('times follow the wall clock, even after the machine was suspended', async () => {
  const { clock, wallClock, slow, answer } = setUp()
  wallClock.aheadMs += 3_600_000
  await answer(200)
  await clock.advance(1_000)
  expect(slow.latest).toMatchObject([{ beganMs: 4_600_000, endedMs: 4_600_200 }])
})

test('only the slowest update of each second is explained', async () => {
  const { clock, slow, fetched, answer } = setUp()
  for (const tookMs of [200, 300, 150]) await answer(tookMs)
  await clock.advance(1_000)
  expect(fetched, 'a slow cluster must not be queried for every request').toHaveLength(2)
  expect(slow.latest.map(({ beganMs, endedMs }) => endedMs - beganMs)).toEqual([300])
})

test('a failed update takes precedence over slow ones, and is explained by the next unapplied entry', async () => {
  const { clock, slow, fetched, answer, parts } = setUp()
  await answer(300)
  await answer(150, { kind: 'perhaps done', reason: 'no answer in 5 s' })
  await answer(400)
  await clock.advance(1_000)
  expect(fetched).toEqual(['b 17', 'c 17'])
  expect(slow.latest).toMatchObject([{ reason: 'no answer in 5 s', index: 17 }])
  expect(parts().flat().join(), 'the leader had that entry before the request began').not.toContain('way to the leader')
})

test('a read has no log entry, so it fetches no timings and is listed only if it failed', async () => {
  const { clock, slow, fetched, answer, parts } = setUp()
  await answer(200, undefined, GET)
  await clock.advance(1_000)
  expect(slow.latest).toEqual([])
  await answer(50, { kind: 'not done', reason: 'no majority' }, GET)
  await clock.advance(1_000)
  expect(fetched).toEqual([])
  expect(parts()).toEqual([['unknown a 50']])
})

test('a failed write takes precedence over a failed read', async () => {
  const { clock, slow, answer } = setUp()
  const failed = { kind: 'not done', reason: 'no majority' } as const
  await answer(60, failed, GET)
  await answer(50, failed)
  await answer(60, failed, GET)
  await clock.advance(1_000)
  expect(slow.latest.map(({ command }) => command)).toEqual(['delete'])
})

test('with several shards, timings are fetched from the members of the key’s shard', async () => {
  const { clock, slow, fetched, answer, parts } = setUp({
    logOf: () => ({ shard: 3, leader: 'b', members: ['b', 'c', 'd'], appliedIndex: 7 }),
  })
  await answer(200)
  await clock.advance(1_000)
  expect(fetched).toEqual(['b 7 3', 'c 7 3', 'd 7 3'])
  expect(slow.latest).toMatchObject([{ node: 'a', leader: 'b', shard: 3, index: 7 }])
  expect(parts()).toEqual([
    ['way to the leader b 10', 'way to a follower c 2', 'disk c 176', 'commit b 2', 'answer a 10'],
  ])
})

test('a node keeps separate timings for each shard', async () => {
  const { clock, slow } = setUp()
  const state = initialState('a.1', ['a.1'], undefined, 0)
  const [note] = [slow.watch(3), slow.watch(4)]
  for (const atMs of [10, 20]) {
    await clock.advance(10)
    state.log.entries.push({ term: 1, command: new Uint8Array(atMs) })
    note(state)
  }
  expect(slow.localTimings({ shard: 3, index: 2 })).toMatchObject({ appendedMs: 1_000_020 })
  for (const shard of [undefined, 4, 5])
    expect(slow.localTimings({ shard, index: 2 }).appendedMs, `shard ${shard}`).toBeUndefined()
})

test('an update of all shards has no single log entry, so it fetches no timings', async () => {
  const { clock, fetched, answer, parts } = setUp({ logOf: () => undefined })
  await answer(200)
  await clock.advance(1_000)
  expect(fetched).toEqual([])
  expect(parts()).toEqual([['unknown a 200']])
})

test('updates that were fast, permanently rejected or redirected fetch no timings', async () => {
  const { clock, slow, fetched, answer } = setUp()
  await answer(SLOW_MS)
  await answer(1, { kind: 'not done', reason: 'b has slot 1', elsewhere: 'b' })
  await answer(1, { kind: 'not done', reason: 'two slots', isFinal: true })
  await clock.advance(2_000)
  expect([fetched, slow.latest]).toEqual([[], []])
})

test('a full list drops its oldest request', async () => {
  const { clock, slow, answer } = setUp()
  for (let count = 0; count <= 50; count++) await answer(2_000)
  await clock.advance(1_000)
  expect([slow.latest.length, slow.latest[0]?.beganMs]).toEqual([50, 1_002_000])
})
