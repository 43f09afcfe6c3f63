/** The levels of the `payments` challenge. */
import type { Challenge } from '#challenges/harness/challenge'
import { MACHINE_TACTICS, NETWORK_TACTICS } from '#challenges/levels/tactics'
import { paymentsWorkload } from '#challenges/workloads/payments'

const BASE = {
  durationMs: 16_000,
  recoveryMs: 30_000,
  rate: 3,
  availability: 0.9,
  lesson: '/06-resilience/6.1-retry',
} as const
const UNRELIABLE = { ...BASE, options: { unreliable: true } } as const
const NETWORK = { partition: 2, loss: 3, delay: 3 } as const

/** Each order is charged exactly once. */
export const payments: Challenge = {
  name: 'payments',
  title: 'Payments',
  chapters: [6, 8],
  workload: paymentsWorkload,
  levels: [
    { ...BASE, title: 'a reliable provider', seeds: 5 },
    {
      ...UNRELIABLE,
      title: 'an unreliable provider and network',
      seeds: 160,
      adversary: {
        afterSeed: 60,
        tactics: NETWORK_TACTICS,
        last: { afterSeed: 120, tactics: ['exhaust retries', 'delay requests'] },
      },
      faults: NETWORK,
    },
    {
      ...UNRELIABLE,
      title: 'crashes and wrong clocks',
      seeds: 280,
      adversary: {
        afterSeed: 120,
        tactics: MACHINE_TACTICS,
        last: { afterSeed: 220, tactics: ['lose a second write', 'delay requests', 'disturb recovery'] },
      },
      faults: { ...NETWORK, crash: 4, blackout: 1, jump: 3 },
    },
    {
      ...UNRELIABLE,
      title: 'a rush, on a budget',
      seeds: 3,
      durationMs: 4_000,
      rate: 40,
      clientsPerNode: 8,
      budget: { providerRequestsPerOrder: 4 },
      lesson: '/06-resilience/6.3-limits',
    },
  ],
}
