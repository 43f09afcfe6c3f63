/** Tests of `Invariants` without a simulation: when each kind is checked, and what a violation reports. */
import { describe, expect, test } from 'vitest'
import { Invariants, RuleBroken } from '#message-passing/simulation/invariants'

describe('always', () => {
  test('fails at the first check that finds a violation, and reports the details and the time', () => {
    const rules = new Invariants()
    let leaders = 1
    rules.always('there is one leader', () => leaders === 1 || `there are ${leaders}`)
    rules.check(5)
    leaders = 2
    expect(() => rules.check(7)).toThrow(RuleBroken)
    expect(() => rules.check(7)).toThrow(
      expect.objectContaining({ code: 'RULE_BROKEN', rule: 'there is one leader', seen: 'there are 2', atMs: 7 }),
    )
    expect(() => rules.check(7)).toThrow('there is one leader\n  but at 7 ms: there are 2')
  })

  test('treats an empty string as a violation: only `true` passes', () => {
    const rules = new Invariants()
    rules.always('it is so', () => '')
    expect(() => rules.check(0)).toThrow(RuleBroken)
  })

  test('reports the first registered of two violated invariants', () => {
    const rules = new Invariants()
    rules.always('one', () => 'no')
    rules.always('two', () => 'no')
    expect(() => rules.check(0)).toThrow('one')
  })
})

describe('never', () => {
  test('fails when the condition is true, and reports the given details', () => {
    const rules = new Invariants()
    let [isLost, isSplit] = [false, false]
    rules.never('an order is lost', () => isLost, 'order 3 is gone')
    rules.never('there are two leaders', () => isSplit)
    rules.check(1)
    isLost = true
    expect(() => rules.check(2)).toThrow('order 3 is gone')
    ;[isLost, isSplit] = [false, true]
    expect(() => rules.check(3), 'the default details').toThrow(
      'there are two leaders\n  but at 3 ms: the forbidden condition is true',
    )
  })
})

describe('eventually', () => {
  /** Checks at each of `checksAtMs`. The condition holds at `trueAtMs`. Returns the time of the violation, if any. */
  function brokenAt(byMs: number, trueAtMs: readonly number[], checksAtMs: readonly number[]): number | undefined {
    const rules = new Invariants()
    let nowMs = 0
    rules.eventually('a leader is elected', byMs, () => trueAtMs.includes(nowMs) || 'no candidate')
    for (const atMs of checksAtMs) {
      nowMs = atMs
      try {
        rules.check(nowMs)
      } catch (error) {
        if (error instanceof RuleBroken) return error.atMs
        throw error
      }
    }
    return undefined
  }

  test('passes if it holds once before the deadline, even if it stops holding', () => {
    expect(brokenAt(100, [50], [10, 50, 99, 100, 200])).toBeUndefined()
  })

  test('passes if it holds exactly at the deadline', () => {
    expect(brokenAt(100, [100], [10, 100, 200])).toBeUndefined()
  })

  test('fails at the deadline if it has not held by then', () => {
    expect(brokenAt(100, [], [10, 99, 100, 200])).toBe(100)
  })

  test('fails if it first holds after the deadline', () => {
    expect(
      brokenAt(100, [150], [10, 150]),
      'there was no check between 10 and 150 ms, and it did not hold at 100',
    ).toBe(150)
  })

  test('does not fail before the deadline', () => {
    expect(brokenAt(100, [], [10, 99])).toBeUndefined()
  })

  test('is not evaluated again once it has held', () => {
    const rules = new Invariants()
    let calls = 0
    rules.eventually('it holds', 100, () => {
      calls++
      return true
    })
    rules.check(1)
    rules.check(2)
    expect(calls).toBe(1)
  })

  test('rejects a deadline of NaN', () => {
    expect(() => new Invariants().eventually('it ends', Number.NaN, () => true)).toThrow(/it ends.*NaN/)
  })
})
