import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Rate, TokenBucket } from '#resilience/rate-limit'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'

/** Makes a call at each of the given times, and returns the times of the calls that were allowed. */
function allowedTimes(rate: Rate, momentsMs: readonly number[]): readonly number[] {
  showOnFailure(() => `Input: a bucket with ${show(rate)}, and calls at ${show(momentsMs)} ms`)
  const bucket = new TokenBucket(rate)
  return momentsMs.filter((atMs) => bucket.take(atMs) === 0)
}
const every = (stepMs: number, untilMs: number) => Array.from({ length: untilMs / stepMs }, (_, n) => n * stepMs)

describe('a token bucket', () => {
  test('allows a burst, and then one call per added token', () => {
    const rule =
      'every take, even a rejected one, must add the tokens for the time since the last take, with fractions and up to `burst`. Only an allowed call costs a token (the allowed times)'
    const passed = allowedTimes({ perSecond: 10, burst: 3 }, [0, 0, 0, 0, ...every(50, 350)])
    expect(passed, rule).toEqual([0, 0, 0, 100, 200, 300])
  })

  test('holds at most burst tokens, however long it is idle', () => {
    const passed = allowedTimes({ perSecond: 10, burst: 3 }, [3_600_000, 3_600_000, 3_600_000, 3_600_000])
    expect(passed, 'the bucket must hold at most `burst` tokens, however long it was idle').toHaveLength(3)
  })

  test('returns the time until the next token', () => {
    const bucket = traced('bucket', TokenBucket, { perSecond: 4, burst: 1 })
    const rule = 'take must return the time until the missing part of a token is added, and a rejected call takes none'
    for (const [atMs, waitMs] of [
      [0, 0],
      [0, 250],
      [125, 125],
      [250, 0],
      [250, 250],
    ] as const)
      expect(bucket.take(atMs) + 0, `the wait at ${atMs} ms (${rule})`).toBe(waitMs) // adding 0 turns -0 into 0
  })

  test('keeps its long-term rate to within one token', () => {
    for (const perSecond of [0.3, 1, 3, 7, 29, 333]) {
      const count = allowedTimes({ perSecond, burst: 2 }, every(1, 20_000)).length
      const off = Math.abs(count - 2 - 20 * perSecond)
      expect(
        off,
        `the bucket must keep fractions of a token, so that the rate is off by at most one token (${count} calls were allowed in 20 s, at ${perSecond} per second with a burst of 2)`,
      ).toBeLessThanOrEqual(1)
    }
  })

  test('handles a clock that is set back or forward', () => {
    const bucket = traced('bucket', TokenBucket, { perSecond: 10, burst: 2 })
    const calls = (atMs: number, count: number) =>
      Array.from({ length: count }, () => (bucket.take(atMs) === 0 ? 'allowed' : 'waits')).join(', ')
    expect(calls(1_000_000, 3), 'the bucket must hold at most `burst` tokens').toBe('allowed, allowed, waits')
    expect(calls(0, 1), 'setting the clock back must not add a token').toBe('waits')
    expect(
      calls(100, 2),
      'a clock that was set back must neither add nor remove tokens, and refilling must continue from its new time',
    ).toBe('allowed, waits')
    expect(calls(9_000_000, 3), 'setting the clock forward must allow only one burst').toBe('allowed, allowed, waits')
  })
})

const rate = fc.record({ perSecond: fc.constantFrom(0.5, 1, 3, 10, 70), burst: fc.integer({ min: 1, max: 5 }) })
const pauses = fc.array(fc.constantFrom(0, 0, 0, 1, 5, 30, 99, 100, 333, 2_000), { maxLength: 60, size: 'max' })

describe('for any arrival times', () => {
  test('no interval has more calls than the burst and the rate allow', () =>
    checkProperty(fc.record({ rate, pauses }), 100, async ({ rate, pauses }, story) => {
      story.record(`the burst is ${rate.burst}, and the rate is ${rate.perSecond} per second`)
      let nowMs = 0
      const moments = pauses.map((pauseMs) => {
        nowMs += pauseMs
        return nowMs
      })
      story.record(`calls arrive at ${moments.join(', ')} ms`)
      const passed = allowedTimes(rate, moments)
      story.record(`allowed: ${passed.join(', ')} ms`)
      for (const [first, fromMs] of passed.entries()) {
        for (const [more, toMs] of passed.slice(first).entries()) {
          const limit = rate.burst + (rate.perSecond * (toMs - fromMs)) / 1_000
          if (more + 1 > limit + 1e-6)
            expect.fail(`the limit was exceeded: ${more + 1} calls were allowed from ${fromMs} to ${toMs} ms`)
        }
      }
    }))

  test('a call that waits for the returned time is allowed', () =>
    checkProperty(fc.record({ rate, pauses }), 100, async ({ rate, pauses }, story) => {
      story.record(`the burst is ${rate.burst}, and the rate is ${rate.perSecond} per second`)
      const bucket = new TokenBucket(rate)
      let nowMs = 0
      for (const pauseMs of pauses) {
        nowMs += pauseMs
        const waitMs = bucket.take(nowMs)
        story.record(`${nowMs} ms: ${waitMs === 0 ? 'allowed' : `must wait ${waitMs} ms`}`)
        if (waitMs === 0) continue
        nowMs += waitMs
        if (bucket.take(nowMs) === 0) continue
        nowMs += 1 // rounding may have lost a fraction of a token
        if (bucket.take(nowMs) !== 0) expect.fail(`at ${nowMs} ms there is still no token`)
      }
    }))
})
