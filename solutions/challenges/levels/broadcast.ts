/** The levels of the `broadcast` challenge. The two budgets are those of Fly.io's Gossip Glomers. */
import type { Challenge } from '#challenges/harness/challenge'
import { MACHINE_TACTICS, NETWORK_TACTICS } from '#challenges/levels/tactics'
import { broadcastWorkload } from '#challenges/workloads/broadcast'

const SMALL = { nodeCount: 5, durationMs: 6_000, rate: 15, lesson: '/06-resilience/6.1-retry' } as const
const UNRELIABLE = { partition: 3, 'one-way partition': 1, loss: 2, duplication: 1, delay: 1 } as const
const LARGE = {
  seeds: 1,
  nodeCount: 25,
  rate: 100,
  latencyMs: 100,
  latencyDistribution: 'constant',
  lesson: '/12-eventual-consistency/12.5-gossip',
} as const

/** Every announcement reaches every node, cheaply and soon. */
export const broadcast: Challenge = {
  name: 'broadcast',
  title: 'Broadcast',
  chapters: [3, 4],
  workload: broadcastWorkload,
  levels: [
    { ...SMALL, title: 'a healthy network', seeds: 3, lesson: LARGE.lesson },
    {
      ...SMALL,
      title: 'partitions, and lost and duplicated messages',
      seeds: 70,
      adversary: {
        afterSeed: 20,
        tactics: NETWORK_TACTICS,
        last: { afterSeed: 40, tactics: ['exhaust retries', 'delay requests', 'delay replies'] },
        thoroughNodeCounts: [3, 5, 7],
      },
      faults: UNRELIABLE,
    },
    {
      ...SMALL,
      title: 'crashes',
      seeds: 200,
      adversary: {
        afterSeed: 60,
        tactics: MACHINE_TACTICS,
        last: {
          afterSeed: 120,
          tactics: ['lose a second write', 'delay requests', 'disturb recovery', 'repeat the time'],
        },
        thoroughNodeCounts: [3, 5],
      },
      faults: { ...UNRELIABLE, crash: 3, blackout: 1, jump: 2 },
    },
    {
      ...LARGE,
      title: 'a budget for latency',
      budget: { messagesPerOperation: 30, medianLatencyMs: 400, maxLatencyMs: 600 },
    },
    {
      ...LARGE,
      title: 'a budget for messages',
      budget: { messagesPerOperation: 20, medianLatencyMs: 1_000, maxLatencyMs: 2_000 },
    },
  ],
}
