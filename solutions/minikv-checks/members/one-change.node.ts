/** Checkpoint 7d.4: the two rules that keep the majorities of all nodes overlapping. */
import { lastIndexAt } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, describeReach, reachOf } from '#minikv-checks/cluster/demands.node'
import { KEEPS_WRITES } from '#minikv-checks/cluster/first-writes.node'
import { ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { ask, countsAsMember, removeFollower, requireAgreement } from '#minikv-checks/members/operator.node'
import { SAME_MEMBERS } from '#minikv-checks/members/removal.node'

/** A leader that is cut off receives the removals of both followers. If it logged both, it would be a majority by itself. */
async function removeBoth(cluster: Cluster, seed: number): Promise<void> {
  const { lab } = cluster
  const [leader, first, second] = await bootWithData(cluster)
  cluster.isolate(leader)
  const isAlone = reachOf(cluster, leader).length === 1
  const earlier = ask(cluster, leader, ['REMOVE', first], { timeoutMs: 1_000 })
  await lab.sleep(variant(seed, [20, 0]))
  const replies = await Promise.all([earlier, ask(cluster, leader, ['REMOVE', second], { timeoutMs: 1_000 })])
  const isRemoved = (node: string) => !countsAsMember(cluster, leader, node)
  if (!isAlone || !replies.includes('OK'))
    return lab.aimsAt('the leader logs one removal', [first, second].some(isRemoved))
  const seen = `${describeReach(cluster, leader)}, and yet it removed both, and answered OK. Now ${leader} is a majority by its own count, and ${list([first, second])} are one by theirs.`
  lab.fail('a leader starts a change only when the previous one is committed', seen)
}

/**
 * The fault that Ongaro reported on raft-dev in 2015. Two leaders in turn each remove another of four members, and
 * neither entry reaches the other leader. The two sets of three then have majorities without a common node.
 */
async function competeAcrossTerms(cluster: Cluster): Promise<void> {
  const { lab, monitor } = cluster
  const [old, dropped] = await bootWithData(cluster)
  cluster.isolate(old)
  await ask(cluster, old, ['REMOVE', dropped], { timeoutMs: ROUND_MS })
  lab.aimsAt("only the old leader's log has the change", !countsAsMember(cluster, old, dropped))
  const rest = cluster.others(old)
  await lab.until(() => cluster.leaderAmong(rest) !== undefined, 2 * cluster.patienceMs)
  const leader = cluster.leaderAmong(rest)
  const [victim = ''] = cluster.others(old, dropped, leader ?? '')
  lab.aimsAt('the others elect a leader', leader !== undefined)
  if (leader === undefined) return
  cluster.split(cluster.others(old, victim))
  for (let tries = 0; tries < 3; tries++) {
    if ((await ask(cluster, leader, ['REMOVE', victim], { timeoutMs: ROUND_MS })) === 'OK') break
    await lab.sleep(20)
  }
  await cluster.within(ROUND_MS, cluster.send(leader, 'SET', 'x', '2'))
  const canWin = lastIndexAt(cluster, victim) < lastIndexAt(cluster, old)
  lab.aimsAt("the old leader's log is more recent than its voter's", canWin)
  const { lastTerm } = monitor
  cluster.reset(old, victim)
  cluster.split([old, victim])
  await lab.until(() => monitor.lastTerm > lastTerm, 2 * cluster.patienceMs)
  await cluster.within(2 * ROUND_MS, cluster.send(old, 'GET', 'x'))
  cluster.heal()
  await read(cluster, 'x')
}

/** The checks of checkpoint 7d.4, the simplest first. */
export const ONE_CHANGE_CHECKS: readonly Check[] = [
  scenario({ name: 'a leader that is cut off cannot remove both its followers', seeds: 2, run: removeBoth }),
  scenario({
    name: 'a new leader commits an entry of its own term before any change',
    seeds: 3,
    size: 4,
    promise: KEEPS_WRITES,
    run: competeAcrossTerms,
  }),
  scenario({
    name: 'two removals that arrive together both get a true reply',
    seeds: 2,
    size: 5,
    async run(cluster, seed) {
      const [leader, first, second, third] = await bootWithData(cluster)
      const other = variant(seed, [leader, third])
      await Promise.all([ask(cluster, leader, ['REMOVE', first]), ask(cluster, other, ['REMOVE', second])])
      await serve(cluster, 'SET', 'x', '2')
      await requireAgreement(cluster, SAME_MEMBERS)
      for (const node of [first, second]) await removeFollower(cluster, node)
      await requireAgreement(cluster, SAME_MEMBERS)
    },
  }),
]
