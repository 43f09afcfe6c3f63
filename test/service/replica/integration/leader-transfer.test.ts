// @module-tag exhaustive
import { expect, test } from 'vitest'
import { formatPeerMessage } from '#key-value-service/checker/format'
import type { Outcome } from '#key-value-service/service'
import { exponential } from '#message-passing/distributions'
import type { Segment } from '#networking/transport/segment'
import { SimulatedService } from '../../../07-key-value-service/fixtures/simulated-service.ts'
import { simulated } from '../../../harness/simulated.ts'

const world = {
  hosts: [3, 5] as const,
  durationMs: 1,
  shrinkRunsMax: 0,
  seeds: 2 * Number(process.env.SEEDS ?? 1),
  copy: (segment: Segment) => segment, // segments are never modified
  inWords: formatPeerMessage,
  link: { latencyMs: exponential(2) },
}

test(
  'a leader that is about to stop transfers leadership, so no request waits for an election',
  { timeout: 60_000 },
  () =>
    simulated<Segment>(world, async (simulation, hosts) => {
      const service = new SimulatedService(simulation, hosts)
      await simulation.run(1_000)
      const nodes = hosts.flatMap((id) => service.node(id) ?? [])
      const leader = nodes.find(({ status }) => status.role === 'leader')
      if (leader === undefined) throw new Error('there is no leader after 1 s')
      const waits: number[] = []
      const outcomes: Outcome[] = []
      for (let n = 0; n < 200; n++) {
        simulation.at(simulation.nowMs + n, () => {
          const startMs = simulation.nowMs
          const [key, value] = [Uint8Array.of(n), Uint8Array.of(1)]
          nodes[n % nodes.length]?.update({ kind: 'append', key, value }, (outcome) => {
            waits.push(simulation.nowMs - startMs)
            outcomes.push(outcome)
          })
        })
      }
      simulation.at(simulation.nowMs + 50, () => void leader.handOver())
      await simulation.run(simulation.nowMs + 1_000)
      expect(leader.status.role, 'the leader has stepped down').toBe('follower')
      expect(outcomes.length, 'every request has an outcome').toBe(200)
      expect(
        outcomes.filter((outcome) => outcome.kind !== 'number' || outcome.number !== 1),
        'every request took effect exactly once',
      ).toEqual([])
      expect(Math.max(...waits), 'the shortest election timeout is 150 ms').toBeLessThan(150)
    }),
)
