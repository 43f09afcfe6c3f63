import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { arrivals, backfill, drive } from '#observability/arrivals'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { ExactHistogram } from './fixtures/exact-histogram.ts'

/** Runs a load test in virtual time. `responseMs` returns the response time of a request that is sent now. */
async function runLoadTest(dueMs: readonly number[], responseMs: (nowMs: number) => number, underWayMax = 1_000) {
  const clock = new VirtualClock()
  const waits = new ExactHistogram()
  const sentMs: number[] = []
  const tookMs: number[] = []
  showOnFailure(
    () => `Input: the due times ${show(dueMs)}, underWayMax ${underWayMax}, and responses that take ${show(tookMs)} ms`,
  )
  let [inFlight, peakInFlight] = [0, 0]
  const ask = async () => {
    sentMs.push(clock.now())
    peakInFlight = Math.max(peakInFlight, ++inFlight)
    const delayMs = responseMs(clock.now())
    tookMs.push(delayMs)
    await sleep(clock, delayMs)
    inFlight -= 1
  }
  let hasResolved = false
  const end = drive(clock, dueMs, ask, { waits, underWayMax }).then(() => {
    hasResolved = true
  })
  await clock.runUntilIdle()
  expect(hasResolved, 'all responses have arrived, but `drive` has not resolved').toBe(true)
  await end
  return { waits: waits.values, sentMs, peakInFlight, left: inFlight }
}

describe('arrivals', () => {
  const all = () => {
    showOnFailure(() => 'Input: arrivals(new Random(1), 100, 100000)')
    return [...arrivals(new Random(1), 100, 100_000)]
  }

  test('are ascending and end before untilMs', () => {
    const times = all()
    expect(times, 'the times must be ascending').toEqual(times.toSorted((one, other) => one - other))
    expect(times[0], 'at 100 per second, the first arrival must come within 200 ms').toBeLessThan(200)
    expect(times.at(-1), 'the last arrival must come before `untilMs`').toBeLessThan(100_000)
  })

  test('have the requested average rate', () => {
    const { length } = all()
    expect(length, `100 per second for 100 seconds is about 10,000 arrivals, got ${length}`).toBeGreaterThan(9_500)
    expect(length, `100 per second for 100 seconds is about 10,000 arrivals, got ${length}`).toBeLessThan(10_500)
  })

  test('are exponentially spaced, not evenly spaced', () => {
    const times = all()
    const gaps = times.slice(1).map((time, n) => time - (times[n] ?? 0))
    const share = (matches: (gapMs: number) => boolean) => gaps.filter(matches).length / gaps.length
    const percent = (part: number) => `${(100 * part).toFixed(0)}%`
    const close = share((gapMs) => gapMs < 1)
    const rule = 'with a mean gap of 10 ms, 10% of gaps must be below 1 ms'
    expect(close, `${rule}, got ${percent(close)}`).toBeGreaterThan(0.07)
    expect(close, `${rule}, got ${percent(close)}`).toBeLessThan(0.13)
    const far = share((gapMs) => gapMs > 20)
    const longer = '13% of gaps must exceed twice the mean'
    expect(far, `${longer}, got ${percent(far)}`).toBeGreaterThan(0.1)
    expect(far, `${longer}, got ${percent(far)}`).toBeLessThan(0.17)
  })
})

describe('drive', () => {
  test('sends each request when it is due, without waiting for earlier responses', async () => {
    const { sentMs } = await runLoadTest([0, 5, 10, 50], () => 100)
    expect(sentMs, 'the send times: a user does not wait for other users').toEqual([0, 5, 10, 50])
  })

  test('does not drift from the schedule in a long test', async () => {
    const times = Array.from({ length: 1_000 }, (_, n) => 10 * n)
    const { sentMs } = await runLoadTest(times, () => 7, 1)
    expect(sentMs.at(-1), 'the last send time: sleep until the due time, not for the interval').toBe(9_990)
  })

  test('measures latency from the time when the request was due', async () => {
    const { waits } = await runLoadTest([0, 0, 15], () => 10, 1)
    const rule =
      'the second request is sent 10 ms late and the third 5 ms late, and that delay is part of their latency'
    expect(waits, rule).toEqual([10, 20, 15])
  })

  test('keeps at most underWayMax requests in flight', async () => {
    const { peakInFlight, waits } = await runLoadTest(Array(50).fill(0), () => 10, 8)
    expect(peakInFlight, 'the peak number of requests in flight').toBe(8)
    expect(waits, 'every request must be sent eventually').toHaveLength(50)
  })

  test('resolves only after all responses have arrived', async () => {
    const { waits, left } = await runLoadTest([0, 1], (nowMs) => (nowMs === 0 ? 500 : 5))
    expect(left, 'requests still in flight when `drive` resolved').toBe(0)
    expect(
      waits.toSorted((one, other) => one - other),
      'the latencies, sorted',
    ).toEqual([5, 500])
  })

  test('records a server pause for every request that was due during it', () =>
    checkProperty(
      fc.record({
        everyMs: fc.integer({ min: 1, max: 20 }),
        pauseMs: fc.integer({ min: 0, max: 500 }),
        underWayMax: fc.integer({ min: 1, max: 50 }),
      }),
      50,
      async ({ everyMs, pauseMs, underWayMax }, story) => {
        story.record(
          `a request is due every ${everyMs} ms, with at most ${underWayMax} in flight and immediate responses`,
        )
        story.record(`at 100 ms, the server pauses for ${pauseMs} ms`)
        const endMs = 100 + pauseMs
        const times = Array.from({ length: Math.ceil(1_000 / everyMs) }, (_, n) => n * everyMs)
        const { waits } = await runLoadTest(
          times,
          (nowMs) => (nowMs >= 100 && nowMs < endMs ? endMs - nowMs : 0),
          underWayMax,
        )
        const due = times.filter((time) => time >= 100 && time < endMs)
        const waited = waits.filter((waitMs) => waitMs > 0).sort((one, other) => other - one)
        expect(waited, 'the latencies of the requests that were due during the pause').toEqual(
          due.map((time) => endMs - time),
        )
      },
    ))
})

describe('backfill', () => {
  const filled = (waitMs: number, everyMs: number) => {
    showOnFailure(() => `Input: backfill(waits, ${waitMs}, ${everyMs})`)
    const waits = new ExactHistogram()
    backfill(waits, waitMs, everyMs)
    return waits.values.toSorted((one, other) => other - one)
  }

  test('adds the measurements that were missed', () => {
    expect(filled(35, 10), 'with a 10 ms interval, three more measurements were due within 35 ms').toEqual([
      35, 25, 15, 5,
    ])
    expect(filled(30, 10), 'the measurement that is due at 30 ms was not missed').toEqual([30, 20, 10])
  })

  test('records one value if no measurement was missed', () => {
    expect(filled(7, 10), 'the recorded values').toEqual([7])
    expect(filled(0, 10), 'a latency of 0 is a measurement too').toEqual([0])
  })

  test('records the latencies that an open-loop test would measure', () =>
    checkProperty(
      fc.tuple(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 20 })),
      50,
      async ([waitMs, everyMs], story) => {
        story.record(`the probe measures every ${everyMs} ms, and one measurement takes ${waitMs} ms`)
        const dueMs = Array.from({ length: Math.ceil(waitMs / everyMs) }, (_, n) => n * everyMs)
        const waits = dueMs.map((each) => waitMs - each) // all of them end when the first one does
        expect(filled(waitMs, everyMs), 'the recorded latencies must equal those that users would see').toEqual(waits)
      },
    ))
})
