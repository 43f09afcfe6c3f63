/** The levels of the `kafka` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { CRASHING, OUTAGES, REPLICATED, UNRELIABLE } from '#challenges/levels/replicated'
import { MACHINE_TACTICS, NETWORK_TACTICS, RETRY_TACTICS } from '#challenges/levels/tactics'
import { kafkaWorkload } from '#challenges/workloads/kafka'

const BASE = { ...REPLICATED, services: ['lin-kv', 'seq-kv'], lesson: '/09-streams-and-shards/9.2-stream' } as const

/** Replicated logs with committed offsets. */
export const kafka: Challenge = {
  name: 'kafka',
  title: 'A replicated log',
  chapters: [9],
  workload: kafkaWorkload,
  levels: [
    { ...BASE, title: 'a healthy network', seeds: 5 },
    {
      ...BASE,
      title: 'partitions, and lost and duplicated messages',
      seeds: 106,
      adversary: {
        afterSeed: 20,
        tactics: [...NETWORK_TACTICS, ...RETRY_TACTICS],
        last: { afterSeed: 90, tactics: ['exhaust retries'] },
        hasSearch: true,
      },
      faults: UNRELIABLE,
    },
    {
      ...BASE,
      title: 'crashes, pauses and wrong clocks',
      seeds: 124,
      adversary: {
        afterSeed: 20,
        tactics: [...MACHINE_TACTICS, 'lose a copy', 'delay requests', 'disturb recovery'],
        last: {
          afterSeed: 100,
          tactics: ['repeat the time', 'lose a second write', 'rotate majorities', 'reboot a latecomer'],
        },
        hasSearch: true,
      },
      faults: CRASHING,
    },
    { ...BASE, ...OUTAGES, lesson: '/09-streams-and-shards/9.4-handover' },
    {
      ...BASE,
      title: 'a budget',
      seeds: 2,
      rate: 200,
      clientsPerNode: 30,
      budget: { serviceRequestsPerOperation: 1, messagesPerOperation: 4, medianResponseMs: 150 },
      lesson: '/09-streams-and-shards/9.2-stream',
    },
  ],
}
