/** Tests the pause figure: the latencies that the load test and the customers measure, and the captions. */
import { describe, expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/coordinated-omission/caption.ts'
import { type PauseSetup, runPause } from '../../.vitepress/theme/figures/coordinated-omission/run.ts'

const OPENING: PauseSetup = { pauseMs: 2_000, parts: 1 }

async function sentence(changed: Partial<PauseSetup>): Promise<string> {
  const setup = { ...OPENING, ...changed }
  return captionOf(setup, await runPause(setup))
}

describe('a server that pauses', () => {
  test('looks fast to the load test, while its customers wait', async () => {
    expect(await sentence({})).toBe(
      'The server paused for 2 s. The load test reports a p99 latency of 5 ms for orders. The customers see 1.9 s.',
    )
  })

  test('looks slow to the load test too if a page has many parts', async () => {
    const { tested, customers } = await runPause({ pauseMs: 2_000, parts: 100 })
    expect(tested.p99Ms).toBeGreaterThan(1_000)
    expect(tested.p50Ms).toBe(5)
    expect(customers.p50Ms).toBeGreaterThan(1_000)
  })

  test('delays no order if the pause has zero length', async () => {
    expect(await sentence({ pauseMs: 0 })).toBe('The server never pauses, and the p99 latency of orders is 5 ms.')
    const { tested, customers } = await runPause({ pauseMs: 0, parts: 1 })
    expect([tested.orders, customers.orders]).toEqual([8_000, 2_000])
  })

  test('gets only the first four orders of the load test during the pause', async () => {
    const { tested, customers } = await runPause(OPENING)
    expect([tested.orders, customers.orders], 'as on the page').toEqual([6_400, 2_000])
    expect(tested.longestMs.slice(81, 120).every((ms) => ms === 0)).toBe(true)
    expect(customers.longestMs.slice(81, 120).every((ms) => ms > 0)).toBe(true)
  })
})
