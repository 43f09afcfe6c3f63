// @module-tag exhaustive
import { expect, test } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { inThisThread, inWorkerThread, runWithHeartbeats } from '../busy-stage.ts'

test('a CPU-bound stage stops the heartbeats in the main thread, and not in a worker thread', async () => {
  const limits = [100, 1_000_000]
  const blocking = await runWithHeartbeats(new RealClock(), 1, inThisThread, limits)
  const threaded = await runWithHeartbeats(new RealClock(), 1, inWorkerThread, limits)
  expect(blocking).toMatchObject({ counts: [25, 78_498], heartbeats: 0 })
  expect(threaded.counts).toEqual(blocking.counts)
  expect(threaded.heartbeats).toBeGreaterThan(0)
})
