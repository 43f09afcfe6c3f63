/** Edge cases of exercise 8.2, and a property test of `drive` against a model of a queue. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Clock, requireDelay, sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import { VirtualClock } from '#message-passing/virtual-clock'
import { arrivals, backfill, drive } from '#observability/arrivals'
import { show, showOnFailure } from '../harness/input.ts'
import { resolved } from '../harness/observe.ts'
import { checkProperty, listed } from '../harness/property.ts'
import { ExactHistogram } from './fixtures/exact-histogram.ts'

const ascending = (values: readonly number[]) => values.toSorted((one, other) => one - other)
const mean = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0) / values.length

/** Collects arrivals, but stops a generator that does not end. */
function arrivalsOf(seed: number, perSecond: number, untilMs: number): readonly number[] {
  showOnFailure(() => `Input: arrivals(new Random(${seed}), ${perSecond}, ${untilMs})`)
  const times: number[] = []
  for (const time of arrivals(new Random(seed), perSecond, untilMs)) if (times.push(time) > 20_000) break
  return times
}

describe('arrivals', () => {
  test.each([0.2, 7, 3_000, 50_000])('form a Poisson process at %d per second', (perSecond) => {
    const meanMs = 1_000 / perSecond
    const times = arrivalsOf(1, perSecond, 10_000 * meanMs)
    expect(Math.abs(times.length - 10_000), `expected about 10,000 arrivals, got ${times.length}`).toBeLessThan(500)
    const gaps = times.map((time, n) => (time - (times[n - 1] ?? 0)) / meanMs)
    for (const factor of [0.01, 0.1, 1, 3, 5]) {
      const [found, expected] = [gaps.filter((gap) => gap > factor).length, gaps.length * Math.exp(-factor)]
      const deviation = Math.sqrt(expected * (1 - Math.exp(-factor)))
      const rule = `about ${Math.round(expected)} gaps must exceed ${factor} times the mean, got ${found}. Do not round or cap gaps`
      expect(Math.abs(found - expected), rule).toBeLessThan(5 * deviation)
    }
  })

  test('vary in number, and may be none in a short test', () => {
    expect(arrivalsOf(1, 100, 0), 'a test of 0 ms has no arrivals').toEqual([])
    const runs = Array.from({ length: 500 }, (_, seed) => arrivalsOf(seed + 1, 10, 100))
    const outside = runs.flat().filter((time) => !(time >= 0 && time <= 100))
    expect(outside.slice(0, 3), 'arrivals outside 0 to `untilMs`, which is 100').toEqual([])
    const empty = mean(runs.map(({ length }) => Number(length === 0)))
    const rule = `at 10 per second, 37% of all 100 ms tests have no arrival, got ${Math.round(100 * empty)}%. The first gap is random too`
    expect(Math.abs(empty - 0.37), rule).toBeLessThan(0.1)
  })

  test('come from the given random source, one at a time', () => {
    expect(arrivalsOf(7, 100, 200), 'the same seed must give the same times').toEqual(arrivalsOf(7, 100, 200))
    const random = new Random(1)
    const uniform = random.uniform.bind(random)
    let draws = 0
    random.uniform = () => {
      draws += 1
      return uniform()
    }
    showOnFailure(() => 'Input: the first value of arrivals(random, 100, 100000)')
    arrivals(random, 100, 100_000).next()
    expect(draws, 'random numbers drawn for the first arrival: yield each time when it is needed').toBeLessThan(1_000)
  })
})

interface Load {
  /** The clock's time when `drive` is called. All other times are relative to it. */
  readonly startMs: number
  readonly dueMs: readonly number[]
  readonly underWayMax: number
  readonly responseMs: (sentMs: number) => number
  /** How late each timer of `drive` fires, as on a real clock. */
  readonly lateMs?: number
  /** How much time passes whenever `drive` reads the clock, as on a real clock. */
  readonly readingMs?: number
}

/** Runs `drive` on a schedule that can be iterated only once. */
async function run({ startMs, dueMs, underWayMax, responseMs, lateMs = 0, readingMs = 0 }: Load) {
  const [clock, waits] = [new VirtualClock(), new ExactHistogram()]
  await clock.advance(startMs)
  let readings = 0
  const driveClock: Clock = {
    now: () => clock.now() + readingMs * readings++,
    schedule: (delayMs, wake) => {
      requireDelay(delayMs)
      return clock.schedule(delayMs + lateMs, wake)
    },
  }
  const quirks = [
    lateMs > 0 ? `. Each timer fires ${lateMs} ms late` : '',
    readingMs > 0 ? `. The clock advances by ${readingMs} ms at each call of \`now()\`` : '',
  ].join('')
  const sentMs: number[] = []
  const tookMs: number[] = []
  showOnFailure(
    () =>
      `Input: at ${startMs} ms, the due times ${show(dueMs)}, underWayMax ${underWayMax}, and responses that take ${show(tookMs)} ms${quirks}`,
  )
  const ask = async () => {
    sentMs.push(clock.now() - startMs)
    const delayMs = responseMs(clock.now() - startMs)
    tookMs.push(delayMs)
    await sleep(clock, delayMs)
  }
  let result: { readonly endMs: number; readonly latencies: readonly number[] } | undefined
  const done = drive(driveClock, dueMs.values(), ask, { waits, underWayMax }).then(() => {
    result = { endMs: clock.now() - startMs, latencies: ascending(waits.values) }
  })
  await Promise.race([done, clock.runUntilIdle()])
  return { sentMs, ...(result ?? expect.fail('nothing is left to wait for, but `drive` has not resolved')) }
}

describe('drive', () => {
  test('counts due times from the moment of the call, not from time 0', async () => {
    const { sentMs, latencies } = await run({ startMs: 5_000, dueMs: [10, 30], underWayMax: 1, responseMs: () => 5 })
    expect(sentMs, 'the send times, in ms after `drive` was called at 5,000').toEqual([10, 30])
    expect(latencies, 'the latencies').toEqual([5, 5])
  })

  test('sends an overdue request on whichever connection is free first', async () => {
    const responseMs = (sentMs: number) => (sentMs === 0 ? 100 : 10)
    const { sentMs } = await run({ startMs: 0, dueMs: [0, 1, 2, 3], underWayMax: 2, responseMs })
    expect(sentMs, 'the send times (the first response takes 100 ms and the others 10 ms)').toEqual([0, 1, 11, 21])
  })

  test('resolves for an empty schedule', async () => {
    expect(
      (await run({ startMs: 0, dueMs: [], underWayMax: 3, responseMs: () => 1 })).latencies,
      'the latencies',
    ).toEqual([])
  })

  test('measures from the due time even if its timer fires late', async () => {
    const { sentMs, latencies } = await run({ startMs: 0, dueMs: [10], underWayMax: 1, responseMs: () => 5, lateMs: 3 })
    const rule = 'the latency must run from the due time until the response, however late the request is sent'
    expect(latencies, rule).toEqual(sentMs.map((atMs) => atMs + 5 - 10))
  })

  test('sends requests that are due together without waiting for one timer after another', async () => {
    const dueMs = Array<number>(100).fill(10)
    const { sentMs } = await run({ startMs: 0, dueMs, underWayMax: 100, responseMs: () => 50, lateMs: 1 })
    const rule = 'the last send time: a request that is due must be sent at once, and even a sleep of 0 ms takes time'
    expect(sentMs.at(-1), rule).toBeLessThanOrEqual(15)
  })

  test('sends a request that becomes due between two readings of the clock', async () => {
    const rule = 'time passes between two calls of `now()`, and `drive` must still send every request'
    for (const due of [0.5, 1.5, 2.5, 3.5, 4.5, 5.5]) {
      const load = { startMs: 0, dueMs: [due], underWayMax: 1, responseMs: () => 5, readingMs: 1 }
      expect((await resolved(run(load), rule)).sentMs, rule).toHaveLength(1)
    }
  })

  test('behaves like a first-come, first-served queue for any schedule and response times', () => {
    const load = fc.record({
      startMs: fc.constantFrom(0, 1_000, 1e12),
      gaps: fc.array(fc.constantFrom(0, 0, 0.25, 1, 3, 50), { maxLength: 25, size: 'max' }),
      underWayMax: fc.constantFrom(1, 2, 3, 10, 100),
      responses: fc.array(fc.constantFrom(0, 0.5, 2, 7, 40, 90_000), { minLength: 1, maxLength: 5 }),
    })
    return checkProperty(load, 80, async ({ startMs, gaps, underWayMax, responses }, story) => {
      const dueMs = gaps.map((_, n) => gaps.slice(0, n + 1).reduce((sum: number, gap) => sum + gap, 0))
      const responseMs = (sentMs: number) => responses[(4 * sentMs) % responses.length] ?? 0
      story.record(
        `drive is called at ${startMs} ms with ${underWayMax} connections and the due times ${listed(dueMs)}`,
      )
      let freeMs: readonly number[] = Array(underWayMax).fill(0)
      const requests = dueMs.map((due) => {
        const sent = Math.max(due, freeMs[0] ?? 0)
        const end = sent + responseMs(sent)
        story.record(`the request due at ${due} should be sent at ${sent}, and its response arrives at ${end}`)
        freeMs = ascending([...freeMs.slice(1), end])
        return { sent, end, latency: end - due }
      })
      const { sentMs, latencies, endMs } = await run({ startMs, dueMs, underWayMax, responseMs })
      expect(listed(sentMs), 'the send times').toBe(listed(requests.map(({ sent }) => sent)))
      expect(latencies, 'the latencies, sorted').toEqual(ascending(requests.map(({ latency }) => latency)))
      expect(endMs, 'when `drive` resolves').toBe(Math.max(0, ...requests.map(({ end }) => end)))
    })
  })
})

test('backfill handles fractions, exact multiples and thousands of missed measurements', () => {
  for (const everyMs of [0.25, 1, 2.5, 10]) {
    for (const waitMs of [0, 0.125, everyMs, everyMs + 0.125, 2 * everyMs, 7.75, 3_000]) {
      const waits = new ExactHistogram()
      backfill(waits, waitMs, everyMs)
      const expected = Array.from({ length: Math.ceil(waitMs / everyMs) || 1 }, (_, n) => waitMs - n * everyMs)
      const call = `backfill(waits, ${waitMs}, ${everyMs})`
      expect(waits.values.length, `the number of values that ${call} records`).toBe(expected.length)
      expect(listed(ascending(waits.values)), call).toBe(listed(ascending(expected)))
    }
  }
})
