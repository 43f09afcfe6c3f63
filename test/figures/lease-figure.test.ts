/** Tests the lease figure's simulation of three servers with clock drift. */
import { describe, expect, test } from 'vitest'
import { captionOf, isStale } from '../../.vitepress/theme/figures/lease/caption.ts'
import { type LeaseSetup, runLease } from '../../.vitepress/theme/figures/lease/run.ts'

const OPENING: LeaseSetup = { driftPercent: 12, allowed: 1 }

describe('a leader that serves reads from its lease', () => {
  test('serves stale reads if the clocks drift more than the lease allows for', async () => {
    const run = await runLease(OPENING)
    expect(isStale(run)).toBe(true)
    expect(captionOf(run)).toMatch(/^b commits a write after \d+ ms, and a serves stale reads until/)
  })

  test('serves no stale reads if the lease allows for the drift', async () => {
    for (const percent of [0, 1, 5, 12, 20]) {
      const run = await runLease({ driftPercent: percent, allowed: percent })
      expect(run.leaseEndsMs, `clock drift of ${percent} %`).toBeLessThanOrEqual(run.freeAtMs)
      expect(captionOf(run)).toMatch(/No read is stale\.$/)
    }
  })

  test('may serve no stale read by luck if the drift is slightly too large', async () => {
    expect(captionOf(await runLease({ driftPercent: 3, allowed: 0 }))).toMatch(/this time\.$/)
  })
})
