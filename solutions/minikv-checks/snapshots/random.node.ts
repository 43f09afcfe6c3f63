/** Random faults, while clients keep every node taking snapshots. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { audit, ROUND_MS, serve, startLoad } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { aimAtSnapshot, slowDownSyncs } from '#minikv-checks/snapshots/disk.node'
import { bootWith, crashInSnapshot, fill } from '#minikv-checks/snapshots/moves.node'

const ROUNDS = 5
/** On slow disks, a snapshot of this much data takes about 200 ms. */
const SLOW = { dataBytes: 3_000, bytesPerMs: 20 }

/** What a random check does and demands. */
export interface Settings {
  readonly seeds: number
  /** Whether a snapshot lasts long enough for elections and other snapshots to happen during it. */
  readonly hasSlowDisks?: boolean
  /** Whether any majority must be able to commit, which needs step 7b. */
  readonly catchesUp?: boolean
}

/** Injects one fault at random, and lets it last for a while. */
export async function strike(cluster: Cluster): Promise<void> {
  const { lab, random, nodes } = cluster
  const node = random.chance(0.4) ? await cluster.leader() : cluster.pick(nodes)
  const how = cluster.pick(['kill', 'power failure', 'torn write'])
  const fault = cluster.pick([
    'crash',
    'crash',
    'crash of all',
    'full disk',
    'partition',
    'partition',
    'one way',
    'reset',
  ])
  if (fault === 'partition') cluster.isolate(node)
  else if (fault === 'one way') cluster.block(cluster.others(node), [node])
  else if (fault === 'reset') cluster.reset(node)
  else {
    // A program may exit if its disk fails while it starts.
    if (fault === 'full disk') await lab.until(() => cluster.monitor.term(node) >= 0, RECOVERY_MS)
    const aim =
      fault === 'full disk'
        ? aimAtSnapshot(lab, node, random.integer(1, 4), () => cluster.breakDisk(node, 'is full'))
        : crashInSnapshot(cluster, node, how, random.integer(1, 8))
    await lab.until(() => aim.hasStruck, 8 * ROUND_MS)
    aim.stop()
    if (fault === 'crash of all') await cluster.reboot(how, ...nodes)
  }
  await lab.sleep(cluster.pick([0, 2 * ROUND_MS, random.integer(300, 1_000)]))
  if (random.chance(0.5)) cluster.reset(node)
}

/** Returns a check that injects faults at random, many of them at a disk call of a snapshot. */
export function randomFaults(name: string, { seeds, hasSlowDisks, catchesUp }: Settings): Check {
  return scenario({
    name,
    seeds,
    async run(cluster, seed) {
      const { lab, random, nodes } = cluster
      await bootWith(cluster, variant(seed, [600, 1, 1_500, 300]))
      if (hasSlowDisks) await fill(cluster, 1, SLOW.dataBytes)
      const speedUps = hasSlowDisks ? nodes.map((node) => slowDownSyncs(lab, node, SLOW.bytesPerMs)) : []
      const stop = startLoad(cluster, 150)
      for (let round = 0; round < ROUNDS; round++) {
        await strike(cluster)
        await cluster.recover()
        await lab.sleep(random.uniform() * cluster.pick([ROUND_MS, 500]))
      }
      for (const speedUp of speedUps) speedUp()
      await stop()
      if (catchesUp) {
        cluster.isolate(cluster.pick(nodes))
        await serve(cluster, 'INCR', 'n')
      }
      if (random.chance(0.5)) await cluster.reboot('power failure', ...nodes)
      await audit(cluster, cluster.pick(nodes), 'x', 'n')
    },
  })
}
