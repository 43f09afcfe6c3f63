/** The whole store under faults, and gossip at scale. `npm run campaign 12 -- --seeds 1000` runs both at full size. */
import { expect, test } from 'vitest'
import type { Message } from '#eventual-consistency/store/messages'
import { uniform } from '#message-passing/distributions'
import { newTally } from '../../harness/simulated/tally.ts'
import { simulated } from '../../harness/simulated.ts'
import type {} from '../../soak/meter.ts' // declares the measurements that a check can record
import { measureDetection } from '../fixtures/gossip-cluster.ts'
import { DURATION_MS, runWorkload } from '../fixtures/workload.ts'

const SEEDS = Math.max(30, Number(process.env.SEEDS ?? 0))
const SIZES = process.env.SEEDS === undefined ? [10, 100] : [10, 100, 1_000]
const TIMEOUT_MS = 60_000 + 1_000 * SEEDS

test(
  'replicas converge, and no acknowledged write is lost',
  () =>
    simulated<Message>(
      {
        ...{ seeds: SEEDS, twiceEvery: 30, hosts: [3, 5], durationMs: DURATION_MS, calmMs: 3_500 },
        faults: { crash: 4, partition: 3, 'one-way partition': 1, hold: 2, loss: 1, duplication: 1, drift: 2, jump: 2 },
        actions: { update: 60 },
        link: { latencyMs: uniform(1, 20) },
        copy: (message) => message, // messages are immutable
      },
      runWorkload,
    ),
  TIMEOUT_MS,
)

test('gossip detects a crash with about two messages per node and period', {
  tags: 'exhaustive',
  timeout: TIMEOUT_MS,
}, async ({ task }) => {
  const tally = newTally()
  const rows = []
  for (const size of SIZES) {
    const { simulation, measurements } = await measureDetection(size)
    expect(measurements['messages per period'] / size).toBeLessThan(3)
    tally.seeds += 1
    tally.simulatedMs += simulation.nowMs
    tally.events += simulation.happened
    rows.push(measurements)
  }
  task.meta.tally = { ...tally, faults: { crashes: SIZES.length } }
  task.meta.measurements = rows
})
