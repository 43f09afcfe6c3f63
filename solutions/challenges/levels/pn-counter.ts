/** The levels of the `pn-counter` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { MACHINE_TACTICS, NETWORK_TACTICS } from '#challenges/levels/tactics'
import { pnCounterWorkload } from '#challenges/workloads/counters'

const BASE = {
  nodeCount: 4,
  durationMs: 6_000,
  options: { converges: true },
  lesson: '/12-eventual-consistency/12.3-crdts',
} as const
const NETWORK = { partition: 3, 'one-way partition': 1, loss: 2, duplication: 2, delay: 2 } as const

/** A counter that is available on both sides of a partition. */
export const pnCounter: Challenge = {
  name: 'pn-counter',
  title: 'Counter',
  chapters: [12],
  workload: pnCounterWorkload,
  levels: [
    { ...BASE, title: 'a healthy network', seeds: 3 },
    {
      ...BASE,
      title: 'partitions, and lost and duplicated messages',
      seeds: 80,
      adversary: {
        afterSeed: 20,
        tactics: NETWORK_TACTICS,
        last: { afterSeed: 50, tactics: ['exhaust retries', 'delay requests', 'delay replies'] },
        thoroughNodeCounts: [3, 4, 5],
      },
      faults: NETWORK,
    },
    {
      ...BASE,
      title: 'crashes and wrong clocks',
      seeds: 260,
      adversary: {
        afterSeed: 60,
        tactics: [...MACHINE_TACTICS, 'lose a second write'],
        last: {
          afterSeed: 200,
          tactics: ['lose a second write', 'delay requests', 'disturb recovery', 'repeat the time'],
        },
        thoroughNodeCounts: [3, 4],
      },
      faults: { ...NETWORK, crash: 3, blackout: 1, jump: 2 },
    },
    {
      ...BASE,
      title: 'twenty nodes on a budget',
      seeds: 2,
      nodeCount: 20,
      durationMs: 10_000,
      rate: 100,
      faults: { partition: 2, loss: 1 },
      budget: { messagesPerOperation: 4, bytesPerOperation: 1_000 },
      lesson: '/12-eventual-consistency/12.5-gossip',
    },
  ],
}
