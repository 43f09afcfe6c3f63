import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ClockTooFarAhead, compareHybrid, HybridClock, type HybridTime } from '#message-passing/hybrid-clock'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { traceCalls, traceSetup, traceStep } from '../harness/traced.ts'
import { expectOfEachPair, formatEvent, history, runHistory, type Stamper } from './fixtures/message-history.ts'

/** Creates a hybrid clock, and a wall clock that the check sets manually. */
function hybrid(offsetMsMax = 500) {
  const wall = { ms: 1_000 }
  const read = () => {
    traceStep(`the wall clock reads ${wall.ms}`)
    return wall.ms
  }
  traceSetup('clock', `a hybrid clock with a maximum offset of ${offsetMsMax} ms`)
  return { wall, clock: traceCalls('clock', new HybridClock(read, offsetMsMax)) }
}

describe('a local event', () => {
  test('gets the wall-clock reading if that has advanced', () => {
    const { wall, clock } = hybrid()
    expect(clock.tick(), 'the first event gets the reading and counter 0').toEqual({ wallMs: 1_000, counter: 0 })
    wall.ms = 1_007
    expect(clock.tick(), 'a new reading must reset the counter').toEqual({ wallMs: 1_007, counter: 0 })
    expect(clock.time, 'tick must store the timestamp that it returns').toEqual({ wallMs: 1_007, counter: 0 })
  })

  test('increments the counter within the same millisecond', () => {
    const { clock } = hybrid()
    const counters = [clock.tick(), clock.tick(), clock.tick()].map(({ counter }) => counter)
    expect(
      counters,
      'the counter must restart at 0 only for a greater wall-clock reading, and otherwise increase by one',
    ).toEqual([0, 1, 2])
    expect(clock.time.wallMs, 'wallMs must stay at the wall-clock reading').toBe(1_000)
  })

  test('is later than the previous event, even if the wall clock was set back', () => {
    const { wall, clock } = hybrid()
    clock.tick()
    wall.ms = 400
    expect(clock.tick(), 'keep the greatest reading and increment the counter').toEqual({ wallMs: 1_000, counter: 1 })
    wall.ms = 999
    expect(
      clock.tick(),
      'while the wall clock is behind, tick must keep the greatest reading and increment the counter',
    ).toEqual({ wallMs: 1_000, counter: 2 })
    wall.ms = 1_001
    expect(clock.tick(), 'a greater wall-clock reading must reset the counter to 0').toEqual({
      wallMs: 1_001,
      counter: 0,
    })
  })
})

describe('receiving a message', () => {
  const rows: readonly (readonly [string, number, HybridTime, HybridTime])[] = [
    [
      'resets the counter if the wall clock is ahead of both timestamps',
      2_000,
      { wallMs: 1_900, counter: 8 },
      { wallMs: 2_000, counter: 0 },
    ],
    [
      'increments the sender’s counter if the sender is ahead',
      1_000,
      { wallMs: 1_300, counter: 8 },
      { wallMs: 1_300, counter: 9 },
    ],
    [
      'increments the local counter if the sender is behind',
      1_000,
      { wallMs: 900, counter: 8 },
      { wallMs: 1_000, counter: 3 },
    ],
    [
      'increments the sender’s counter if it is greater at equal readings',
      1_000,
      { wallMs: 1_000, counter: 8 },
      { wallMs: 1_000, counter: 9 },
    ],
    [
      'increments the local counter if it is greater at equal readings',
      1_000,
      { wallMs: 1_000, counter: 1 },
      { wallMs: 1_000, counter: 3 },
    ],
    [
      'increments the sender’s counter if its reading equals a new wall-clock reading',
      1_200,
      { wallMs: 1_200, counter: 4 },
      { wallMs: 1_200, counter: 5 },
    ],
  ]
  test.each(rows)('%s', (_rule, wallMs, sentAt, expected) => {
    const { wall, clock } = hybrid()
    for (let n = 0; n < 3; n++) clock.tick() // the local time is now 1,000 ms, counter 2
    wall.ms = wallMs
    const context = `the local time was ${formatTime(clock.time)}`
    expect(
      formatTime(clock.receive(sentAt)),
      `receive must keep the greatest of the three readings, with a counter one above the highest counter at that reading, or 0 if only the wall clock has it (${context})`,
    ).toBe(formatTime(expected))
    expect(clock.time, '`time` must be the timestamp of the receive event').toEqual(expected)
  })

  test('increments the counter even if the wall clock was set back', () => {
    const { wall, clock } = hybrid()
    clock.tick()
    wall.ms = 800
    const received = clock.receive({ wallMs: 700, counter: 5 })
    expect(received, 'keep the greatest reading and increment the counter').toEqual({ wallMs: 1_000, counter: 1 })
  })

  test('does not mutate timestamps that were returned or passed in', () => {
    const { clock } = hybrid()
    const sentAt: HybridTime = { wallMs: 1_100, counter: 3 }
    const before = clock.tick()
    clock.receive(sentAt)
    clock.tick()
    expect(
      [before, sentAt],
      'a timestamp may be part of a message in flight: create a new object for each event',
    ).toEqual([
      { wallMs: 1_000, counter: 0 },
      { wallMs: 1_100, counter: 3 },
    ])
  })
})

describe('the maximum clock offset', () => {
  test('a message beyond it is rejected with the offset in the error, and changes nothing', () => {
    const { clock } = hybrid(500)
    const before = clock.tick()
    const receive = () => clock.receive({ wallMs: 1_501, counter: 0 })
    const rule = 'the message is 501 ms ahead of the wall clock, and 500 are allowed: throw ClockTooFarAhead'
    expect(receive, rule).toThrow(ClockTooFarAhead)
    expect(receive, `${rule} with aheadMs`).toThrow(
      expect.objectContaining({ code: 'CLOCK_TOO_FAR_AHEAD', aheadMs: 501 }),
    )
    expect(clock.time, 'a rejected message must not advance the clock').toEqual(before)
  })

  test('a message exactly at it is accepted', () => {
    const received = hybrid(500).clock.receive({ wallMs: 1_500, counter: 0 })
    expect(received, 'a message must be rejected only if it is ahead by more than the maximum offset').toEqual({
      wallMs: 1_500,
      counter: 1,
    })
  })

  test('is measured from the wall clock, not from the latest event', () => {
    const { clock } = hybrid(500)
    clock.receive({ wallMs: 1_400, counter: 0 })
    const receive = () => clock.receive({ wallMs: 1_800, counter: 0 })
    expect(
      receive,
      'the offset must be measured from the wall clock, not from the latest timestamp, or clocks could drag each other into the future',
    ).toThrow(ClockTooFarAhead)
  })

  test('does not apply to a message from the past', () => {
    const received = hybrid(0).clock.receive({ wallMs: 1, counter: 9 })
    expect(received, 'the maximum offset must apply only to a message that is ahead of the wall clock').toEqual({
      wallMs: 1_000,
      counter: 0,
    })
  })

  test('a message whose reading is NaN is rejected', () => {
    const { clock } = hybrid()
    const before = clock.tick()
    const receive = () => clock.receive({ wallMs: Number.NaN, counter: 0 })
    expect(receive, 'NaN must be rejected, although every comparison with it is false').toThrow(ClockTooFarAhead)
    expect(clock.time, 'a rejected message must not change the clock').toEqual(before)
  })
})

describe('a message with an invalid counter', () => {
  test.each([-1, 1.5, Number.NaN, Infinity, 2 ** 53])('%d is rejected and changes nothing', (counter) => {
    for (const wallMs of [900, 1_000, 1_100]) {
      const { clock } = hybrid()
      const before = clock.tick()
      const receive = () => clock.receive({ wallMs, counter })
      const rule = `${counter} is not a non-negative safe integer, so receive must throw a RangeError at any reading`
      expect(receive, rule).toThrow(RangeError)
      expect(receive, 'the error must include the rejected counter').toThrow(String(counter))
      expect(clock.time, 'a rejected message must not change the clock').toEqual(before)
    }
  })
})

describe('in any history', () => {
  const OFFSET_MS_MAX = 100

  /** Runs a history on hosts whose wall clocks are off by up to half the maximum offset, and jump within that range. */
  function runWithSkew(steps: Parameters<typeof runHistory>[0], errorsMs: readonly number[], log: CaseLog) {
    const readingOf = (event: number) => 10_000 + 3 * event + (errorsMs[event % errorsMs.length] ?? 0)
    let count = 0
    const makeClock = (): Stamper<HybridTime> => {
      const clock = new HybridClock(() => readingOf(count), OFFSET_MS_MAX)
      const counted = (stamp: HybridTime) => {
        count++
        return stamp
      }
      return { tick: () => counted(clock.tick()), receive: (sentAt) => counted(clock.receive(sentAt)) }
    }
    const events = runHistory(steps, log, makeClock, (event) => `, at ${readingOf(event)} ms,`)
    return { events, readingOf }
  }

  const errorsMs = fc.array(fc.integer({ min: 0, max: OFFSET_MS_MAX }), { minLength: 1, maxLength: 20 })
  const run = fc.tuple(history, errorsMs)

  test('if one event happened before another, its timestamp is smaller, despite clock skew', () =>
    checkProperty(run, 100, async ([steps, errors], log) => {
      const { events } = runWithSkew(steps, errors, log)
      const rule = 'a cause must have a smaller timestamp than its effect'
      expectOfEachPair(events, rule, (a, b, relation) => relation !== 'before' || compareHybrid(a.stamp, b.stamp) < 0)
    }))

  test('wallMs is the greatest reading in the event’s causal past', () =>
    checkProperty(run, 100, async ([steps, errors], log) => {
      const { events, readingOf } = runWithSkew(steps, errors, log)
      for (const [index, { stamp, past }] of events.entries()) {
        const greatestMs = Math.max(...[index, ...past].map(readingOf))
        if (stamp.wallMs === greatestMs) continue
        expect.fail(`the greatest reading in the causal past of ${formatEvent(events, index)} was ${greatestMs} ms`)
      }
    }))

  test('the counter is no greater than the number of earlier events at the same reading', () =>
    checkProperty(run, 100, async ([steps, errors], log) => {
      const { events } = runWithSkew(steps, errors, log)
      for (const [index, { stamp, past }] of events.entries()) {
        const same = [...past].filter((cause) => events[cause]?.stamp.wallMs === stamp.wallMs)
        if (stamp.counter <= same.length) continue
        const rule = 'earlier events have its reading: does a new reading reset the counter?'
        expect.fail(`${formatEvent(events, index)} has too high a counter, as only ${same.length} ${rule}`)
      }
    }))
})

function formatTime({ wallMs, counter }: HybridTime): string {
  return `${wallMs} ms, counter ${counter}`
}
