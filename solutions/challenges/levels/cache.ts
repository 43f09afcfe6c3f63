/** The levels of the `cache` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { NETWORK_TACTICS } from '#challenges/levels/tactics'
import { cacheWorkload } from '#challenges/workloads/cache'

const BASE = {
  durationMs: 8_000,
  rate: 100,
  clientsPerNode: 8,
  latencyMs: 30,
  availableWhen: 'healthy',
  settleMs: 1_000,
  lesson: '/07-key-value-service/consistency',
} as const
const CACHING = { ...BASE, budget: { serviceRequestsPerOperation: 0.5 } } as const
const NETWORK = { partition: 3, loss: 2, duplication: 1, delay: 2 } as const

/** Caches with bounded staleness. */
export const cache: Challenge = {
  name: 'cache',
  title: 'Cache',
  chapters: [7, 10],
  workload: cacheWorkload,
  levels: [
    { ...CACHING, title: 'a healthy network', seeds: 8 },
    {
      ...CACHING,
      title: 'partitions, and lost and slow messages',
      seeds: 70,
      adversary: {
        afterSeed: 12,
        tactics: NETWORK_TACTICS,
        last: { afterSeed: 40, tactics: ['exhaust retries', 'delay requests', 'delay replies'] },
      },
      faults: NETWORK,
    },
    {
      ...CACHING,
      title: 'crashes, pauses and wrong clocks',
      seeds: 75,
      adversary: {
        afterSeed: 25,
        tactics: ['interrupt senders', 'degrade the network', 'interrupt senders', 'reboot senders'],
        last: { afterSeed: 55, tactics: ['delay requests', 'delay replies'] },
      },
      faults: { ...NETWORK, crash: 2, pause: 2, jump: 3, drift: 4 },
    },
    {
      ...BASE,
      title: 'twelve nodes on a budget',
      seeds: 2,
      nodeCount: 12,
      rate: 300,
      budget: { serviceRequestsPerOperation: 0.14, messagesPerOperation: 0.75, medianResponseMs: 5 },
    },
  ],
}
