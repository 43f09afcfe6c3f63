/** Connections between simulated hosts, with random network and machine faults. */
import { expect } from 'vitest'
import { exponential } from '#message-passing/distributions'
import type { FaultKind } from '#message-passing/simulation/fault'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { gateRuns } from '../../harness/exhaustive.ts'
import { simulated } from '../../harness/simulated.ts'
import { TransportWorkload } from '../fixtures/transport-workload.ts'

/** After the faults end, a host may need this long to learn that its peer has forgotten the connection. */
const CALM_MS = 50_000
const FAULTS_MS = 5_000
const SEEDS = Number(process.env.SEEDS ?? 10)

const networks: Readonly<Record<string, Partial<Record<FaultKind, number>>>> = {
  'loses and duplicates messages': { loss: 3, duplication: 3 },
  'delays, holds back and reorders messages': { delay: 3, hold: 3 },
  'has partitions that heal': { partition: 3, 'one-way partition': 3 },
  'has hosts that crash, restart and pause': { crash: 4, pause: 3, drift: 2 },
  'has all of these faults': { loss: 1, duplication: 1, delay: 1, hold: 1, partition: 1, crash: 2, pause: 1, drift: 1 },
}

gateRuns().each(Object.entries(networks))(
  'the bytes that arrive are the bytes that were sent, on a network that %s',
  async (_, faults) => {
    let lost = 0
    const world = {
      ...SEGMENT_OPTIONS,
      hosts: [2, 3] as const,
      durationMs: FAULTS_MS + CALM_MS,
      calmMs: CALM_MS,
      seeds: SEEDS,
      twiceEvery: SEEDS, // comparing two runs takes longer than running them
      link: { latencyMs: exponential(5) },
      faults,
    }
    await simulated<Segment>(world, async (simulation, hosts) => {
      const visits = new TransportWorkload(() => simulation.nowMs > FAULTS_MS)
      for (const name of hosts) {
        const others = hosts.filter((other) => other !== name)
        simulation.host(name, (host) => visits.live(host, others))
      }
      simulation.rules.always(
        'bytes arrive once and in order, and a clean end comes only after all of them',
        () => visits.wrong ?? true,
      )
      await simulation.run(FAULTS_MS + CALM_MS)
      lost += visits.lost
      if (faults.crash === undefined) expect(visits.lost, 'connections lost between hosts that never crashed').toBe(0)
      expect([...visits.missing], 'pairs of hosts that could not connect after the faults ended').toEqual([])
    })
    if (faults.crash !== undefined) expect(lost, 'connections lost in all runs').toBeGreaterThan(0)
  },
)
