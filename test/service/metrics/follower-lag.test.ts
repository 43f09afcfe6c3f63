import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { exposition } from '#observability/metrics/exposition'
import { FollowerLag, followerLags } from '#observability/metrics/follower-lag'
import { initialState, type Progress } from '#raft/core/state'

/** Sets up the leader a with one follower, b. */
function setUp(nodeOf?: (replica: string) => string) {
  const clock = new VirtualClock()
  const lag = new FollowerLag(clock, nodeOf)
  const state = initialState('a', ['a', 'b'], undefined, 0)
  const b: Progress = { nextIndex: 1, matchIndex: 0, hasStart: true, mode: { kind: 'streaming', inFlight: [] } }
  state.role = { kind: 'leader', followers: new Map([['b', b]]), heartbeatDueMs: 0 }
  /** After `afterMs`, the leader appends an entry, and the follower's match index becomes `reach`. */
  const step = async (afterMs: number, reach: number) => {
    await clock.advance(afterMs)
    state.log.entries.push({ term: 1, command: new Uint8Array(1) })
    b.matchIndex = reach
    lag.onStep(state)
  }
  /** Compacts the first `count` entries, which the follower has. Local indexes then count from the snapshot. */
  const snapshot = (count: number) => {
    Object.assign(state, { start: { index: state.start.index + count, term: 1 } })
    state.log.entries.splice(0, count)
    b.matchIndex -= count
  }
  const seconds = () =>
    /^quorum_follower_lag_seconds\{follower="b"\} (.*)$/m.exec(exposition([followerLags([lag])]))?.[1]
  return { clock, lag, state, b, step, snapshot, seconds }
}

test('a follower that is always a few entries behind has almost no lag', async () => {
  const { step, seconds } = setUp()
  for (let entry = 1; entry <= 1_000; entry++) await step(10, Math.max(0, entry - 3))
  expect(Number(seconds())).toBeLessThan(0.1)
})

test('a stalled follower lags by the time that it has missed, until it catches up', async () => {
  const { clock, step, seconds, b } = setUp()
  for (let entry = 1; entry <= 10; entry++) await step(100, entry)
  expect(seconds()).toBe('0')
  for (let entry = 11; entry <= 40; entry++) await step(100, 10)
  expect(seconds(), 'measured from the first missing entry').toBe('3')
  await clock.advance(2_000)
  expect(seconds(), 'the lag grows while the log is idle').toBe('5')
  b.matchIndex = 40
  expect(seconds()).toBe('0')
})

test('a follower that lacks compacted entries has a lag', async () => {
  const { clock, state, seconds, step, b } = setUp()
  await step(0, 1)
  Object.assign(state, { start: { index: 1, term: 1 } })
  state.log.entries.length = 0
  Object.assign(b, { matchIndex: 0, hasStart: false })
  await clock.advance(1_000)
  expect(seconds()).toBe('1')
})

test('after a snapshot of the whole log, a follower lags only while it lacks a later entry', async () => {
  const { clock, seconds, step, snapshot } = setUp()
  for (let entry = 1; entry <= 5; entry++) await step(100, entry)
  snapshot(5)
  await clock.advance(1_000)
  expect(seconds(), 'the follower has every entry of the snapshot').toBe('0')
  await step(0, 0)
  await clock.advance(2_000)
  expect(seconds(), 'the follower lacks the first entry after the snapshot').toBe('2')
  await step(100, 2)
  expect(seconds(), 'the follower has caught up').toBe('0')
})

test('a snapshot does not reset the lag of a stalled follower', async () => {
  const { clock, seconds, step, snapshot } = setUp()
  for (let entry = 1; entry <= 5; entry++) await step(1_000, Math.min(entry, 3))
  expect(seconds()).toBe('2')
  snapshot(3)
  await clock.advance(1_000)
  expect(seconds()).toBe('3')
})

test('a leader that is elected again measures the lag from that election', async () => {
  const { clock, state, step, seconds } = setUp()
  const leader = state.role
  await step(0, 0)
  state.role = { kind: 'follower', leader: 'b', electionDueMs: 0 }
  await step(1_000, 0)
  state.role = leader
  await step(60_000, 0)
  await clock.advance(500)
  expect(seconds()).toBe('0.5')
})

test('each follower has its own lag, which for a new follower starts when it joins', async () => {
  const { clock, lag, state, b, step } = setUp()
  await step(0, 0)
  state.role = { kind: 'leader', followers: new Map(Object.entries({ b, c: { ...b } })), heartbeatDueMs: 0 }
  await step(3_000, 0)
  await clock.advance(1_000)
  expect(followerLags([lag]).series).toEqual([
    [{ follower: 'b' }, 4],
    [{ follower: 'c' }, 1],
  ])
})

test('only a leader reports follower lag', async () => {
  const { lag, state, step, seconds } = setUp()
  await step(0, 0)
  expect(lag.isLeader()).toBe(true)
  state.role = { kind: 'follower', leader: 'b', electionDueMs: 0 }
  expect(lag.isLeader(), 'the role is not cached from the previous call').toBe(false)
  expect(seconds()).toBeUndefined()
})

test('a node that follows in several shards reports its largest lag', async () => {
  const [one, other] = [setUp((id) => id.toUpperCase()), setUp((id) => id.toUpperCase())]
  for (let entry = 1; entry <= 20; entry++) {
    await one.step(100, entry)
    await other.step(100, Math.min(entry, 10))
  }
  expect(followerLags([one.lag, other.lag, one.lag]).series).toEqual([[{ follower: 'B' }, 1]])
})

test('a follower that was removed has no series', async () => {
  const { state, step, seconds } = setUp()
  await step(100, 0)
  expect(seconds()).toBeDefined()
  state.role = { kind: 'leader', followers: new Map(), heartbeatDueMs: 0 }
  expect(seconds()).toBeUndefined()
})
