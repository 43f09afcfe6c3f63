/** Clusters under all kinds of faults at random moments, while commands are continuously proposed. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { exponential } from '#message-passing/distributions'
import type { Simulation } from '#message-passing/simulation'
import { formatMessageShort } from '#raft/core/format'
import type { Message, ServerId } from '#raft/core/messages'
import { Cluster, type ClusterOptions, type ServerDisk } from '#raft/simulated/cluster'
import { SimulatedWal } from '#raft/simulated/wal'
import { simulated } from '../../harness/simulated.ts'

/** `SEEDS=100` runs 1,000 seeds, because random faults need more runs than scripted ones. */
const SEEDS = 10 * Number(process.env.SEEDS ?? 1)
const DURATION_MS = 2_000
/** Time for a few elections after the faults end, on a network that is sometimes slow. */
const RECOVERY_MS = 2_000
const TIMEOUT_MS = SEEDS * 1_000 + 10_000

const world = {
  hosts: [3, 7] as const,
  durationMs: DURATION_MS,
  seeds: SEEDS,
  twiceEvery: 10,
  shrinkRunsMax: 50,
  copy: (message: Message) => message, // no server modifies a message
  inWords: formatMessageShort,
  link: { latencyMs: exponential(5) },
  faults: {
    crash: 5,
    pause: 3,
    partition: 3,
    'one-way partition': 2,
    hold: 2,
    loss: 2,
    duplication: 2,
    delay: 2,
    drift: 2,
  },
}

test('three to seven servers keep every invariant under all faults at once, and agree after the faults end', {
  timeout: TIMEOUT_MS,
}, async () => {
  let committed = 0
  await simulated<Message>(world, async (simulation, hosts) => {
    const cluster = new Cluster(simulation, hosts)
    committed += await runAndRecover(simulation, cluster)
  })
  expect(committed, 'entries committed in all runs').toBeGreaterThan(SEEDS * 10)
})

test(
  'the invariants also hold with a write-ahead log, torn records and failed syncs',
  async () => {
    let stopped = 0
    await simulated<Message>({ ...world, hosts: [3, 5] }, async (simulation, hosts) => {
      const disks = new Map<ServerId, SimulatedWal>()
      const cluster = new Cluster(simulation, hosts, onLogs(disks))
      failSyncs(simulation, disks, () => {
        stopped += 1
      })
      await runAndRecover(simulation, cluster)
    })
    expect(stopped, 'servers stopped by a disk failure in all runs').toBeGreaterThan(SEEDS / 2)
  },
  TIMEOUT_MS,
)

/**
 * Proposes commands to the leaders until the faults end, and checks recovery. Returns the number of committed entries.
 */
async function runAndRecover(simulation: Simulation<Message>, cluster: Cluster): Promise<number> {
  for (let atMs = 100, n = 0; atMs < DURATION_MS; atMs += 10) {
    simulation.at(atMs, () => {
      for (const leader of cluster.leaders()) cluster.propose(leader, new TextEncoder().encode(`${leader} ${n++}`))
    })
  }
  await simulation.run(DURATION_MS)
  for (const id of cluster.members) if (!simulation.isUp(id)) simulation.restart(id)
  await simulation.run(DURATION_MS + RECOVERY_MS)
  const before = cluster.invariants.committedCount
  const [leader, ...others] = cluster.leaders()
  expect(others, 'there must be one leader after the faults end').toEqual([])
  cluster.propose(leader ?? '', new TextEncoder().encode('the last one'))
  await simulation.run(simulation.nowMs + 500)
  expect(cluster.invariants.committedCount, 'a command proposed after the faults must be committed').toBe(before + 1)
  for (const id of cluster.members) {
    const rule = `${id} must learn of every committed entry`
    expect(cluster.state(id).commitIndex, rule).toBe(cluster.invariants.committedCount)
  }
  return cluster.invariants.committedCount
}

function onLogs(disks: Map<ServerId, SimulatedWal>): ClusterOptions {
  const newDisk = (id: ServerId): ServerDisk => {
    // small segments, so that many crashes happen while one is being created
    const disk = new SimulatedWal({ segmentBytesMax: 600 })
    disks.set(id, disk)
    return disk
  }
  return { newDisk, syncMs: 2 }
}

/** Periodically makes one sync fail. The affected server stops, and is restarted a little later. */
function failSyncs(
  simulation: Simulation<Message>,
  disks: ReadonlyMap<ServerId, SimulatedWal>,
  onStop: () => void,
): void {
  const random = simulation.random.fork('failing disks')
  for (let atMs = 400; atMs < DURATION_MS - 300; atMs += 400) {
    const ids = [...disks.keys()]
    const id = ids[random.integer(0, ids.length)] ?? ''
    simulation.at(atMs, () => disks.get(id)?.disk.failSyncs(1))
    simulation.at(atMs + 200, () => {
      disks.get(id)?.disk.failSyncs(0)
      if (simulation.isUp(id)) return
      onStop()
      simulation.restart(id)
    })
  }
}
