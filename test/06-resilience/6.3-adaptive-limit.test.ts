import { describe, expect, test } from 'vitest'
import { AdaptiveLimit } from '#resilience/adaptive-limit'
import { showOnFailure } from '../harness/input.ts'

/**
 * Runs 10 ms rounds of as many calls as the limit allows, and returns the limit after each. A round is overloaded if it
 * has more calls than `capacityAt` returns.
 */
function limitsAfterRounds(limit: AdaptiveLimit, rounds: number, capacityAt: (round: number) => number): number[] {
  return Array.from({ length: rounds }, (_, round) => {
    const underWay = limit.callsMax
    const isOverloaded = underWay > capacityAt(round)
    for (let call = 0; call < underWay; call++) {
      limit.note({ beganAtMs: 10 * round, endedAtMs: 10 * round + 9, isOverloaded, underWay })
    }
    return limit.callsMax
  })
}

describe('an adaptive limit', () => {
  test('grows by about one per round of timely responses', () => {
    const limits = limitsAfterRounds(new AdaptiveLimit({ least: 1, most: 100 }), 20, () => Infinity)
    expect(
      limits[0],
      'each timely response must add 1 / limit to the limit, without rounding (the limit started at 1, and the first round had one timely response)',
    ).toBe(2)
    const steps = limits.slice(1).map((limit, round) => limit - (limits[round] ?? 0))
    expect(
      Math.max(...steps),
      `each timely response must add 1 / limit to the limit, without rounding (the limit must grow by at most one per round: ${limits.join(' ')})`,
    ).toBeLessThanOrEqual(1)
    expect(
      limits.at(-1),
      'each timely response must add 1 / limit to the limit, without rounding (the limit after 20 rounds of timely responses, starting at 1)',
    ).toBeGreaterThanOrEqual(15)
  })

  test('decreases only once for calls that were in flight together', () => {
    const limit = new AdaptiveLimit({ least: 1, most: 100 })
    limitsAfterRounds(limit, 30, () => Infinity)
    const before = limit.callsMax
    for (let call = 0; call < before; call++) {
      limit.note({ beganAtMs: 1_000, endedAtMs: 1_100 + call, isOverloaded: true, underWay: before })
    }
    const rule = `only a call that began after the last decrease may decrease the limit again (${before} calls were in flight together)`
    expect(limit.callsMax, rule).toBeGreaterThanOrEqual(Math.floor(before * 0.6))
    expect(limit.callsMax, 'overload must multiply the limit by DECREASE').toBeLessThan(before)
    limit.note({ beganAtMs: 2_000, endedAtMs: 2_100, isOverloaded: true, underWay: limit.callsMax })
    expect(limit.callsMax, 'a late call that started after the decrease must decrease the limit again').toBeLessThan(
      before * 0.7,
    )
  })

  test('tracks the capacity of the service', () => {
    const limit = new AdaptiveLimit({ least: 1, most: 1_000 })
    const limits = limitsAfterRounds(limit, 400, (round) => (round < 200 ? 40 : 12))
    const [large, small] = [limits.slice(100, 200), limits.slice(300)]
    const [at40, at12] = ['rounds 100 to 199, at a capacity of 40', 'rounds 300 to 399, at a capacity of 12']
    showOnFailure(() => `The limits in ${at40}: ${large.join(' ')}\nThe limits in ${at12}: ${small.join(' ')}`)
    expect(
      Math.min(...large),
      `the limit must stay near the capacity, by growing slowly and shrinking once for each overloaded round (the lowest limit in ${at40})`,
    ).toBeGreaterThanOrEqual(24)
    expect(
      Math.max(...large),
      `the limit must stay near the capacity, by growing slowly and shrinking once for each overloaded round (the highest limit in ${at40})`,
    ).toBeLessThanOrEqual(42)
    expect(
      Math.min(...small),
      `the limit must stay near the capacity, by growing slowly and shrinking once for each overloaded round (the lowest limit in ${at12})`,
    ).toBeGreaterThanOrEqual(7)
    expect(
      Math.max(...small),
      `the limit must stay near the capacity, by growing slowly and shrinking once for each overloaded round (the highest limit in ${at12})`,
    ).toBeLessThanOrEqual(14)
  })

  test('does not grow while it is mostly unused', () => {
    const limit = new AdaptiveLimit({ least: 10, most: 100 })
    for (let call = 0; call < 1_000; call++) {
      limit.note({ beganAtMs: call, endedAtMs: call + 1, isOverloaded: false, underWay: 1 })
    }
    expect(limit.callsMax, 'the limit may grow only while at least half of it is in use (one call of ten is)').toBe(10)
  })

  test('stays within its range', () => {
    const limit = new AdaptiveLimit({ least: 2, most: 5 })
    expect(
      Math.max(...limitsAfterRounds(limit, 50, () => Infinity)),
      'the limit must grow up to `most`, 5 here, and no further',
    ).toBe(5)
    expect(
      Math.min(...limitsAfterRounds(limit, 50, () => 0)),
      'the limit must shrink down to `least`, 2 here, and no further',
    ).toBe(2)
  })
})
