/** The levels of the `lin-kv` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { CRASHING, OUTAGES, REPLICATED, UNRELIABLE } from '#challenges/levels/replicated'
import { linKvWorkload } from '#challenges/workloads/lin-kv'

/** Consensus needs a majority, so the shrinker keeps three nodes. */
const BASE = { ...REPLICATED, nodeCountMin: 3, lesson: '/05-raft/5.1-election' } as const
const DEPOSE = 'depose leaders'

/** A linearizable store that needs no service. */
export const linKv: Challenge = {
  name: 'lin-kv',
  title: 'A linearizable store',
  chapters: [5, 7],
  workload: linKvWorkload,
  levels: [
    { ...BASE, title: 'a healthy network', seeds: 3 },
    {
      ...BASE,
      title: 'partitions, and lost and duplicated messages',
      seeds: 122,
      adversary: {
        afterSeed: 20,
        tactics: [
          DEPOSE,
          'split the cluster',
          'delay votes',
          'degrade the network',
          DEPOSE,
          'shift quorums',
          'interrupt senders',
          'degrade the network',
          'delay requests',
          'delay replies',
        ],
        last: { afterSeed: 110, tactics: ['exhaust retries', 'rotate majorities'] },
        hasSearch: true,
      },
      faults: UNRELIABLE,
    },
    {
      ...BASE,
      title: 'crashes, pauses and wrong clocks',
      seeds: 123,
      adversary: {
        afterSeed: 25,
        tactics: [
          DEPOSE,
          'lose a copy',
          'split the cluster',
          'reboot senders',
          DEPOSE,
          'alternate leaders',
          'interrupt senders',
          'delay requests',
        ],
        last: { afterSeed: 105, tactics: ['repeat the time', 'lose a second write', 'disturb recovery'] },
        hasSearch: true,
      },
      faults: CRASHING,
    },
    { ...BASE, ...OUTAGES },
    {
      ...BASE,
      title: 'a storm of restarts',
      seeds: 160,
      adversary: {
        afterSeed: 30,
        tactics: ['reboot voters', 'reboot a bridge', 'alternate leaders'],
        last: {
          afterSeed: 120,
          tactics: ['reboot a latecomer', 'rotate majorities', 'stall a candidate', 'rotate majorities'],
        },
      },
      availability: 0,
      faults: { 'restart storm': 1 },
      lesson: '/05-raft/5.4-persistence',
    },
    {
      ...BASE,
      title: 'a budget',
      seeds: 2,
      nodeCount: 5,
      rate: 200,
      clientsPerNode: 30,
      latencyMs: 20,
      latencyDistribution: 'constant',
      budget: { messagesPerOperation: 6, medianResponseMs: 150 },
      lesson: '/05-raft/5.2-replication',
    },
    {
      ...BASE,
      title: 'all faults, on three or five nodes',
      seeds: 74,
      nodeCount: 5,
      adversary: {
        afterSeed: 3,
        tactics: [
          DEPOSE,
          'split the cluster',
          'alternate leaders',
          're-elect a leader',
          'delay votes',
          'degrade the network',
          'reboot voters',
        ],
        last: { afterSeed: 66, tactics: ['reboot a latecomer'] },
        hasSearch: true,
        nodeCounts: [3, 5, 5],
      },
      availability: 0,
      faults: CRASHING,
    },
  ],
}
