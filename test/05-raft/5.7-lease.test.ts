/** The leader lease: how long a leader can be sure that there is no other leader. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Lease } from '#raft/lease'
import { checkProperty } from '../harness/property.ts'
import { traced } from '../harness/traced.ts'

const promises = { promiseMs: 150, driftMax: 0 }

describe('a lease', () => {
  test('is measured from when the request was sent, not from when the reply arrived', () => {
    const lease = traced('lease', Lease)
    expect(lease.isHeld(0), 'a lease must not be held before it is first extended').toBe(false)
    lease.extend(1_000, promises)
    expect(lease.isHeld(1_149), 'without drift, a lease must be held until sentAtMs + promiseMs').toBe(true)
    const rule =
      'without drift, a lease must already have expired at exactly sentAtMs + promiseMs, when a follower may vote again'
    expect(lease.isHeld(1_150), rule).toBe(false)
  })

  test('is not shortened by a delayed acknowledgement', () => {
    const lease = traced('lease', Lease)
    lease.extend(1_100, promises)
    lease.extend(1_000, promises)
    expect(
      lease.isHeld(1_200),
      'extend must never move the end of the lease back, because acknowledgements arrive in any order',
    ).toBe(true)
  })

  test('that was given up is not restored by an acknowledgement', () => {
    const lease = traced('lease', Lease)
    lease.extend(1_000, promises)
    lease.giveUp()
    expect(lease.isHeld(1_001), 'a lease must not be held after giveUp').toBe(false)
    lease.extend(1_100, promises)
    expect(lease.isHeld(1_101), 'giveUp must be permanent: no later extend may restore the lease').toBe(false)
  })

  test("allows for drift of both clocks: the leader's may be slow while the followers' are fast", () => {
    const lease = traced('lease', Lease)
    lease.extend(0, { promiseMs: 1_100, driftMax: 0.1 })
    const rule =
      'a lease must allow for both drifts: a fast follower may vote after promiseMs / (1 + driftMax), and a slow leader’s clock shows only (1 - driftMax) of that time'
    expect(lease.isHeld(900), rule).toBe(false)
  })

  test('expires before any follower may vote, as long as clock drift is within its bound', () => {
    const part = fc.double({ min: 0, max: 0.2, noNaN: true })
    const direction = fc.double({ min: -1, max: 1, noNaN: true })
    const cases = fc.tuple(part, direction, direction, fc.integer({ min: 50, max: 1_000 }))
    return checkProperty(cases, 100, async ([driftMax, own, other, promiseMs], log) => {
      const lease = new Lease()
      log.record(`lease.extend(0, { promiseMs: ${promiseMs}, driftMax: ${driftMax} })`)
      lease.extend(0, { promiseMs, driftMax })
      const freeAtMs = promiseMs / (1 + driftMax * other) // the earliest moment, in real time
      const clockMs = freeAtMs * (1 + driftMax * own) + 1e-6 // just after it, on the leader's clock
      log.record(`the leader's clock runs at ${1 + driftMax * own}, and the follower's at ${1 + driftMax * other}`)
      log.record(`lease.isHeld(${clockMs}), when the follower may already vote`)
      const rule = 'a lease may last at most promiseMs · (1 - driftMax) / (1 + driftMax)'
      expect(lease.isHeld(clockMs), rule).toBe(false)
    })
  })

  test('is not extended by rounding, even with worst-case drift', () => {
    for (let thousandths = 1; thousandths <= 50; thousandths++) {
      const driftMax = thousandths / 1_000
      const lease = traced('lease', Lease)
      lease.extend(1_000, { promiseMs: 150, driftMax })
      const freeAtMs = 1_000 + (150 / (1 + driftMax)) * (1 - driftMax)
      const rule = `with a drift of ${driftMax}, a follower may vote when the leader's clock shows ${freeAtMs}`
      expect(
        lease.isHeld(freeAtMs + 1e-6),
        `a lease may last at most promiseMs · (1 - driftMax) / (1 + driftMax), and must not be rounded up (${rule})`,
      ).toBe(false)
    }
  })

  test('lasts for most of the promised time when the drift is small', () => {
    const lease = traced('lease', Lease)
    lease.extend(0, { promiseMs: 150, driftMax: 0.01 })
    expect(
      lease.isHeld(145),
      'a lease must be shortened only by what the drift of the two clocks can cost, about 3 of 150 ms here',
    ).toBe(true)
  })
})
