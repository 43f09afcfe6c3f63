/** Clusters that compact their logs frequently, under all kinds of faults. */
import { describe, expect, test } from 'vitest'
import { constant, exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { formatMessageShort } from '#raft/core/format'
import { absoluteIndex } from '#raft/core/log-offset'
import type { Message } from '#raft/core/messages'
import { Cluster } from '#raft/simulated/cluster'
import { simulated } from '../../harness/simulated.ts'

const SEEDS = 10 * Number(process.env.SEEDS ?? 1)
const DURATION_MS = 2_000
const SNAPSHOT_EVERY = 15

describe('a cluster that takes snapshots', () => {
  test('keeps every invariant under all faults at once, and its servers agree after the faults end', {
    tags: 'exhaustive',
    timeout: SEEDS * 1_000 + 10_000,
  }, async () => {
    let compacted = 0
    const world = {
      hosts: [3, 5] as const,
      durationMs: DURATION_MS,
      seeds: SEEDS,
      twiceEvery: 10,
      shrinkRunsMax: 50,
      copy: (message: Message) => message,
      inWords: formatMessageShort,
      link: { latencyMs: exponential(5) },
      faults: { crash: 5, pause: 3, partition: 3, hold: 2, loss: 2, duplication: 2, delay: 2 },
    }
    await simulated<Message>(world, async (simulation, hosts) => {
      const cluster = new Cluster(simulation, hosts, { snapshotEvery: SNAPSHOT_EVERY })
      for (let atMs = 100, n = 0; atMs < DURATION_MS; atMs += 10) {
        simulation.at(atMs, () => {
          for (const leader of cluster.leaders()) cluster.propose(leader, new TextEncoder().encode(`${leader} ${n++}`))
        })
      }
      await simulation.run(DURATION_MS)
      for (const id of hosts) if (!simulation.isUp(id)) simulation.restart(id)
      await simulation.run(DURATION_MS + 3_000)
      const { committedCount } = cluster.invariants
      for (const id of hosts) {
        const state = cluster.state(id)
        expect(absoluteIndex(state, state.commitIndex), `${id} must learn of every committed entry`).toBe(
          committedCount,
        )
        expect(cluster.applied(id), `${id} must have the same state as the others`).toEqual(
          cluster.applied(hosts[0] ?? ''),
        )
        expect(state.log.entries.length, `the log of ${id} must be short`).toBeLessThan(2 * SNAPSHOT_EVERY)
        if (state.start.index > 0) compacted += 1
      }
    })
    expect(compacted, 'logs compacted in all runs').toBeGreaterThan(SEEDS)
  })

  test('sends a snapshot to a restarted server even if there are no new commands', async () => {
    const simulation = new Simulation<Message>({
      seed: 1,
      copy: (message) => message,
      link: { latencyMs: constant(1) },
    })
    const cluster = new Cluster(simulation, ['a', 'b', 'c'], { snapshotEvery: SNAPSHOT_EVERY })
    await simulation.run(1_000)
    const [leader = ''] = cluster.leaders()
    const away = leader === 'a' ? 'b' : 'a'
    simulation.crash(away)
    for (let n = 0; n < 2 * SNAPSHOT_EVERY; n++) {
      cluster.propose(leader, Uint8Array.of(n))
      await simulation.run(simulation.nowMs + 20)
    }
    expect(cluster.state(leader).start.index, 'entries that the leader has compacted').toBeGreaterThan(0)
    simulation.restart(away)
    await simulation.run(simulation.nowMs + 3_000)
    expect(cluster.applied(away)).toEqual(cluster.applied(leader))
  })
})
