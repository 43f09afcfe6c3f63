/** The levels of the `txn-list-append` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { CRASHING, OUTAGES, REPLICATED, UNRELIABLE } from '#challenges/levels/replicated'
import { NETWORK_TACTICS, RETRY_TACTICS } from '#challenges/levels/tactics'
import { listAppendWorkload } from '#challenges/workloads/txn/workload'

/** An optimistic design aborts some transactions, so fewer need to be served than in the other challenges. */
const BASE = {
  ...REPLICATED,
  latencyMs: 2,
  availability: 0.8,
  services: ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'],
  lesson: '/11-transactions/11.4-recovery',
} as const

/** Strictly serializable transactions, from operations on single keys. */
export const txnListAppend: Challenge = {
  name: 'txn-list-append',
  title: 'Transactions',
  chapters: [11],
  workload: listAppendWorkload,
  levels: [
    { ...BASE, title: 'a healthy network', seeds: 5 },
    {
      ...BASE,
      title: 'partitions, and lost and duplicated messages',
      seeds: 86,
      adversary: {
        afterSeed: 15,
        tactics: [...NETWORK_TACTICS, ...RETRY_TACTICS],
        last: { afterSeed: 80, tactics: ['exhaust retries'] },
        hasSearch: true,
      },
      faults: UNRELIABLE,
    },
    {
      ...BASE,
      title: 'crashes, pauses and wrong clocks',
      seeds: 91,
      adversary: {
        afterSeed: 15,
        tactics: [
          'interrupt senders',
          'reboot senders',
          'interrupt senders',
          'lose a copy',
          'delay requests',
          'disturb recovery',
        ],
        last: { afterSeed: 75, tactics: ['repeat the time', 'exhaust retries', 'rotate majorities', 'lose writes'] },
        hasSearch: true,
      },
      faults: CRASHING,
    },
    { ...BASE, ...OUTAGES },
    {
      ...BASE,
      title: 'a budget',
      seeds: 2,
      rate: 200,
      clientsPerNode: 30,
      budget: { serviceRequestsPerOperation: 2, bytesPerOperation: 1_000, medianResponseMs: 100 },
      lesson: '/11-transactions/11.3-two-phase-commit',
    },
  ],
}
