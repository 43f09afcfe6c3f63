/** The random check of step 7c. */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { bootWithData } from '#minikv-checks/cluster/demands.node'
import { audit, ROUND_MS, serve, startLoad } from '#minikv-checks/cluster/moves.node'
import { scenario } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'

const ROUNDS = 4

async function strike(cluster: Cluster, node: string): Promise<void> {
  const { lab, random } = cluster
  const others = cluster.others(node)
  const fault = cluster.pick(['cut', 'deaf', 'mute', 'one link', 'pause', 'restart', 'stalled disk'])
  if (fault === 'cut') cluster.isolate(node)
  else if (fault === 'deaf') cluster.block(others, [node])
  else if (fault === 'mute') cluster.block([node], others)
  else if (fault === 'one link') cluster.split(others, [node, ...others.slice(1)])
  else if (fault === 'restart') await cluster.reboot(cluster.pick(['kill', 'power failure']), node)
  else if (fault === 'stalled disk') cluster.breakDisk(node, 'stalls')
  else {
    cluster.block(others, [node])
    await lab.sleep(random.integer(1, 150))
    cluster.pause(node)
    cluster.heal()
    if (cluster.acts()) lab.sim.skew(node, -random.integer(1, 5_000))
  }
}

/** After each fault, the nodes that still work take a write. Then every node is asked for it, before and after the repair. */
export const RANDOM_READS_CHECK: Check = scenario({
  name: 'reads at every node are linearizable under random faults',
  seeds: 4,
  async run(cluster, seed) {
    const { lab, random, nodes } = cluster
    const readEverywhere = () =>
      cluster.within(ROUND_MS / 2, Promise.all(nodes.map((node) => cluster.send(node, 'GET', 'y'))))
    cluster.network.dropsPackets = seed % 4 === 0
    if (seed % 3 === 0) cluster.network.slowDown(19)
    await bootWithData(cluster)
    const stop = startLoad(cluster, 300)
    for (let round = 0; round < ROUNDS; round++) {
      const leader = await cluster.leader()
      const victim = random.chance(0.7) ? leader : cluster.pick(nodes)
      await readEverywhere()
      await strike(cluster, victim)
      await lab.until(() => cluster.leaderAmong(cluster.others(victim)) !== undefined, cluster.patienceMs)
      await readEverywhere()
      await serve(cluster, 'SET', 'y', `${round}`)
      await readEverywhere()
      if (random.chance(0.3)) cluster.reset(victim)
      await cluster.recover()
    }
    await stop()
    await audit(cluster, cluster.pick(nodes), 'x', 'y')
  },
})
