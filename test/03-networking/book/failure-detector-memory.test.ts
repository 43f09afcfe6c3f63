import { getHeapStatistics } from 'node:v8'
import { expect, test } from 'vitest'
import { FailureDetector } from '#networking/failure-detector'

test("a failure detector's memory use does not grow with the number of heartbeats", () => {
  const detector = new FailureDetector(0, { intervalMs: 100 })
  const bytes = () => getHeapStatistics().used_heap_size
  const before = bytes()
  for (let heartbeat = 0; heartbeat < 5_000_000; heartbeat++) detector.heartbeat(heartbeat * 100)
  expect(
    (bytes() - before) / 2 ** 20,
    'MiB used after 5 million heartbeats; keeping all intervals would take 40',
  ).toBeLessThan(30)
})
