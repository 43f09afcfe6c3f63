// @module-tag exhaustive
import { expect, test } from 'vitest'
import { runPipelines } from '../fixtures/three-pipelines.ts'

const IN_FLIGHT = 2_000
const ORDERS = 15_000

test('no order is lost or processed twice when three nodes restart with 2,000 operations in flight each', async () => {
  const { outcomes, peak, pipelines } = await runPipelines({ inFlight: IN_FLIGHT, orders: ORDERS })
  const done = [...outcomes].filter(([, kind]) => kind === 'done').map(([key]) => key)
  expect(peak, 'operations in flight at one node').toBeGreaterThanOrEqual(IN_FLIGHT)
  expect(done.length, 'acknowledged orders').toBeGreaterThan(ORDERS / 2)
  for (const { seen, owed } of pipelines) {
    expect(
      done.filter((key) => !seen.has(key)),
      'acknowledged but never processed',
    ).toEqual([])
    expect(
      [...seen].filter(([, times]) => times > 1),
      'processed more than once',
    ).toEqual([])
    expect([...owed].sort(), 'all pipelines compute the same totals').toEqual([...(pipelines[0]?.owed ?? [])].sort())
  }
}, 120_000)
