/** Tests the layers figure: which calls reach the service in each order, and the captions. */
import { describe, expect, test } from 'vitest'
import { callsOf, captionOf, stretchesOf } from '../../.vitepress/theme/figures/layers/caption.ts'
import { type LayersSetup, runBoth } from '../../.vitepress/theme/figures/layers/run.ts'

const OPENING: LayersSetup = { failing: 60, attemptsMax: 3 }

describe('a retry and a breaker', () => {
  test('when retries hide most failures, only the inner breaker opens', async () => {
    const runs = await runBoth(OPENING)
    expect(stretchesOf(runs.retryFirst).length).toBeGreaterThan(0)
    expect(stretchesOf(runs.breakerFirst)).toEqual([])
    expect(callsOf(runs.breakerFirst)).toBeGreaterThan(2 * callsOf(runs.retryFirst))
    expect(runs.breakerFirst.answered).toBeGreaterThan(runs.retryFirst.answered)
    expect(captionOf(OPENING, runs)).toContain('stays closed')
  })

  test('when every call fails, the service gets more calls if the breaker is outermost', async () => {
    const setup = { failing: 100, attemptsMax: 3 }
    const runs = await runBoth(setup)
    expect(callsOf(runs.breakerFirst)).toBeGreaterThan(2 * callsOf(runs.retryFirst))
    expect(captionOf(setup, runs)).toContain('Both breakers open')
  })

  test('with one attempt the order makes no difference', async () => {
    const { retryFirst, breakerFirst } = await runBoth({ failing: 60, attemptsMax: 1 })
    expect(retryFirst).toEqual(breakerFirst)
  })
})
