import { expect, test } from 'vitest'
import { type Clock, sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { drive } from '#observability/arrivals'
import { newDurations } from '#observability/metrics/node-metrics'
import { type LoadReport, REQUEST_TIMEOUT_MS, runLoadTest, type Send } from '#operations/load/load'

/** Runs a load test against a service that responds within 1 ms, but fails all requests during an outage. */
async function report(perSecond: number, downFromMs: number, downUntilMs: number): Promise<LoadReport> {
  const clock = new VirtualClock()
  const send = async () => {
    await sleep(clock, 1)
    if (clock.now() >= downFromMs && clock.now() < downUntilMs) throw new Error('no leader')
  }
  const load = { perSecond, seconds: 10, connections: 1_000 }
  const finished = runLoadTest(clock, new Random(1), load, send)
  await clock.runUntilIdle()
  return finished
}

test('users who retry during an outage see its duration as latency', async () => {
  const { waits, sent, repeated, gaveUp } = await report(100, 4_000, 5_000)
  expect(gaveUp, 'no user reaches the ten-second timeout').toBe(0)
  expect(repeated, 'about 100 users arrived during the one-second outage').toBeGreaterThan(70)
  expect(repeated).toBeLessThan(130)
  expect(waits.quantile(0.99)?.upTo, 'the first of them waited for about a second').toBeGreaterThan(800)
  expect(sent.quantile(0.99)?.upTo, 'each user’s last attempt was fast').toBeLessThan(1.2)
  expect(sent.count).toBe(waits.count)
})

test('users who get no response for ten seconds give up, and are counted', async () => {
  const { waits, sent, gaveUp } = await report(5, 0, Infinity)
  expect(gaveUp).toBe(waits.count)
  expect(sent.count, 'an error does not count as a response, however fast it is').toBe(0)
})

/** Runs 5 seconds of load with far more users than connections. */
async function crowdedRun(sendWith: (clock: VirtualClock) => Send) {
  const clock = new VirtualClock()
  const progressMs: number[] = []
  const load = { perSecond: 200, seconds: 5, connections: 5 }
  const finished = runLoadTest(clock, new Random(1), load, sendWith(clock), (ms) => progressMs.push(ms))
  const ended = finished.then(() => clock.now())
  await clock.runUntilIdle()
  return { ...(await finished), endedMs: await ended, progressMs }
}

test('a load test of a dead cluster ends on time, reports progress, and counts the reasons', async () => {
  const { endedMs, gaveUp, waits, failures, progressMs } = await crowdedRun(() => async () => {
    throw new Error('connection refused')
  })
  expect(endedMs).toBeLessThanOrEqual(5_000 + REQUEST_TIMEOUT_MS)
  expect(gaveUp).toBe(waits.count)
  expect(gaveUp, 'users who never got a connection count too').toBeGreaterThan(900)
  expect(failures.get('connection refused')).toBeGreaterThan(0)
  expect(progressMs.slice(0, 3)).toEqual([1_000, 2_000, 3_000])
})

test('a load test of a cluster that never responds ends on time', async () => {
  const { endedMs } = await crowdedRun((clock) => async (timeoutMs) => {
    await sleep(clock, timeoutMs)
    throw new Error('timed out')
  })
  expect(endedMs).toBeLessThanOrEqual(5_000 + REQUEST_TIMEOUT_MS)
})

test('the number of distinct failure reasons is bounded', async () => {
  const { failures } = await crowdedRun((clock) => () => Promise.reject(new Error(`failed at ${clock.now()}`)))
  expect(failures.size).toBeLessThan(20)
  expect(failures.get('other reasons')).toBeGreaterThan(100)
})

/** Returns a clock that, like a real one, is later at every read. */
function advancingOnRead(clock: VirtualClock, stepMs: number): Clock {
  let reads = 0
  return { now: () => clock.now() + stepMs * reads++, schedule: (delayMs, wake) => clock.schedule(delayMs, wake) }
}

test('a request is sent even if it becomes due between two reads of the clock', async () => {
  for (const dueMs of [0.5, 1.5, 2.5, 3.5]) {
    const clock = new VirtualClock()
    const waits = newDurations()
    const finished = drive(advancingOnRead(clock, 1), [dueMs], async () => {}, { waits, underWayMax: 1 })
    await Promise.all([finished, clock.runUntilIdle()])
    expect(waits.count).toBe(1)
  }
})

test('a deadline that passes between two reads of the clock causes no negative delay or timeout', async () => {
  const timeoutsMs: number[] = []
  const send: Send = async (timeoutMs) => {
    timeoutsMs.push(timeoutMs)
    throw new Error('no leader')
  }
  // Each step makes the deadline pass between a different pair of reads.
  for (let stepMs = 1_000; stepMs < 3_000; stepMs += 100) {
    const clock = new VirtualClock()
    const load = { perSecond: 5, seconds: 1, connections: 1 }
    await Promise.all([runLoadTest(advancingOnRead(clock, stepMs), new Random(1), load, send), clock.runUntilIdle()])
  }
  expect(timeoutsMs.length).toBeGreaterThan(20)
  expect(Math.min(...timeoutsMs)).toBeGreaterThan(0)
})
