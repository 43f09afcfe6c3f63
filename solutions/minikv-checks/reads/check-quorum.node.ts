/** Checkpoint 7c.3: a leader without a majority's replies steps down. */
import { RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireLeaderStays, requireResults, requireStepDown } from '#minikv-checks/cluster/demands.node'
import { offer, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'

const STEPS_DOWN = "a leader without a majority's replies steps down within 2 s"
const STAYS = 'a leader with replies from a majority stays'

/** The checks of checkpoint 7c.3, the simplest first. */
export const CHECK_QUORUM_CHECKS: readonly Check[] = [
  scenario({
    name: 'a leader that receives nothing makes way for another',
    seeds: 3,
    async run(cluster, seed) {
      const { monitor } = cluster
      const [leader, ...rest] = await bootWithData(cluster)
      const [followers, term] = [rest.slice(0, 2), monitor.term(leader)]
      cluster.block(followers, [leader])
      if (seed % 3 === 0) await offer(cluster, leader, ['SET', 'x', '2'], ['GET', 'x'])
      // Until 7c.4, the old leader's campaigns may spoil a few elections.
      const isInTime = (waitedMs: number) => waitedMs < (monitor.term(leader) > term ? 3 : 1) * RECOVERY_MS
      const promise = 'two connected nodes serve commands within 5 s'
      await Promise.all([
        requireStepDown(cluster, STEPS_DOWN, leader),
        requireResults(cluster, promise, followers, ['SET', 'y', '1'], isInTime),
      ])
      cluster.heal()
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'a leader steps down when its followers are gone, even if clients call',
    seeds: 3,
    async run(cluster, seed) {
      const [leader, ...rest] = await bootWithData(cluster)
      const fault = variant(seed, ['cut', 'kill', 'pause'])
      if (fault === 'cut') cluster.isolate(leader)
      else if (fault === 'kill') cluster.crash('kill', ...rest.slice(0, 2))
      else cluster.pause(...rest.slice(0, 2))
      const call = async () => {
        for (let count = 0; count < 10 && cluster.monitor.isLeader(leader); count++) {
          await offer(cluster, leader, count % 2 === 0 ? ['GET', 'x'] : ['INCR', 'n'])
          await cluster.lab.sleep(200)
        }
      }
      await Promise.all([requireStepDown(cluster, STEPS_DOWN, leader), call()])
      await cluster.recover()
      await read(cluster, 'x', 'n')
    },
  }),
  scenario({
    name: 'a leader steps down when only one follower of four replies',
    seeds: 1,
    size: 5,
    async run(cluster) {
      const [leader, follower] = await bootWithData(cluster)
      cluster.crash('kill', ...cluster.others(leader, follower))
      await requireStepDown(cluster, STEPS_DOWN, leader)
    },
  }),
  scenario({
    name: 'a leader stays with more than half of the nodes, but not with half',
    seeds: 2,
    size: [4, 1],
    async run(cluster) {
      const [leader] = await bootWithData(cluster)
      const followers = cluster.others(leader)
      cluster.crash('kill', ...followers.slice(0, 1))
      await requireLeaderStays(cluster, STAYS, leader, () => cluster.lab.sleep(2_500))
      cluster.crash('kill', ...followers.slice(1, 2))
      await requireStepDown(cluster, STEPS_DOWN, leader)
    },
  }),
  scenario({
    name: 'a leader with one working follower of two stays',
    seeds: 2,
    async run(cluster, seed) {
      if (seed % 2 === 0 && cluster.acts()) cluster.network.slowDown(19)
      const [leader, follower] = await bootWithData(cluster)
      cluster.crash(variant(seed, ['kill', 'power failure']), follower)
      await requireLeaderStays(cluster, STAYS, leader, async () => {
        await cluster.lab.sleep(2_500)
        await serve(cluster, 'SET', 'x', '2')
        await cluster.lab.sleep(2_000)
      })
    },
  }),
]
