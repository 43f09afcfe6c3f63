/** The levels of the `unique-ids` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { uniqueIdsWorkload } from '#challenges/workloads/unique-ids'

const LOAD = { durationMs: 2_000, rate: 500, clientsPerNode: 8 } as const
const NETWORK = { partition: 3, loss: 2, duplication: 1 } as const
const MACHINES = { ...NETWORK, crash: 3, blackout: 1, jump: 4 } as const
const CRASHING = {
  seeds: 43,
  faults: MACHINES,
  adversary: {
    afterSeed: 15,
    tactics: ['lose writes', 'reboot senders', 'lose writes', 'repeat the time'],
    last: { afterSeed: 35, tactics: ['drain a node'] },
    restartsMax: 4,
    rateMax: LOAD.rate,
  },
} as const
const SHORT = { ...LOAD, options: { digits: 6 } } as const

/** Ticket numbers without coordination. */
export const uniqueIds: Challenge = {
  name: 'unique-ids',
  title: 'Unique IDs',
  chapters: [1, 2],
  workload: uniqueIdsWorkload,
  levels: [
    { ...LOAD, title: 'a healthy network', seeds: 2 },
    { ...LOAD, title: 'partitions and lost messages', seeds: 6, faults: NETWORK },
    {
      ...LOAD,
      title: 'crashes and wrong clocks',
      ...CRASHING,
      lesson: '/01-message-passing/1.6-logical-clocks',
    },
    { ...SHORT, ...CRASHING, title: 'six digits', lesson: '/05-raft/5.4-persistence' },
    {
      ...SHORT,
      title: 'a budget for syncs',
      seeds: 3,
      faults: NETWORK,
      budget: { syncsPerOperation: 0.05 },
      lesson: '/05-raft/5.4-persistence',
    },
  ],
}
