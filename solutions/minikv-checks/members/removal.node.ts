/** Checkpoint 7d.3: the members live in the log, and a follower can be removed. */
import { awaitAim, logStartAt } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireLeaderStays, requireNoResult, requireStepDown } from '#minikv-checks/cluster/demands.node'
import { KEEPS_WRITES } from '#minikv-checks/cluster/first-writes.node'
import { boot, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { errorCode, isUnanswered } from '#minikv-checks/harness/reply'
import {
  ask,
  countsAsMember,
  filler,
  fillLog,
  removeFollower,
  requireAgreement,
  requireRefusal,
  requireUncommitted,
  snapshotOften,
  UNDISTURBED,
} from '#minikv-checks/members/operator.node'

/** The promise that a node breaks if its members contradict the replies. */
export const SAME_MEMBERS = 'every member learns of exactly the committed changes'
const ONLY_MEMBERS = 'only members count toward a majority'

/** Removes a follower, which keeps running. If it is cut off meanwhile, it never learns of that. */
async function removeRunning(cluster: Cluster, node: string, isCutOff: boolean): Promise<boolean> {
  if (isCutOff) cluster.isolate(node)
  if (!(await removeFollower(cluster, node))) return false
  await cluster.lab.sleep(ROUND_MS)
  cluster.lab.aimsAt(
    'the node learns of its removal unless it is cut off',
    countsAsMember(cluster, node, node) === isCutOff,
  )
  if (isCutOff) cluster.reset(node)
  cluster.heal()
  return true
}

/** Sends a removal to one node. A working majority knows the outcome, so the reply must not leave it open. */
async function requireOutcome(cluster: Cluster, at: string, removed: string): Promise<void> {
  const { lastTerm } = cluster.monitor
  const reply = await ask(cluster, at, ['REMOVE', removed])
  if (errorCode(reply) !== 'UNCERTAIN' || cluster.monitor.lastTerm > lastTerm) return
  const seen = `At ${at}, MEMBER REMOVE ${removed} returned UNCERTAIN, although the leader and its majority kept working.`
  cluster.lab.fail('with a working majority, a change returns OK or NOTDONE', seen)
}

/** One member and the removed node are together. They would be a majority of the old members. */
async function pairWithRemoved(cluster: Cluster, seed: number): Promise<void> {
  const { lab, monitor } = cluster
  const [, removed] = await bootWithData(cluster)
  if (!(await removeRunning(cluster, removed, seed % 2 === 0))) return
  const leader = await cluster.leader()
  const member = seed % 4 === 3 ? (cluster.others(leader)[0] ?? leader) : leader
  const { lastTerm } = monitor
  cluster.isolate(cluster.others(member)[0] ?? '')
  await Promise.all([
    requireNoResult(cluster, ONLY_MEMBERS, member, ['GET', 'x']),
    requireNoResult(cluster, ONLY_MEMBERS, member, ['SET', 'x', '2']),
    requireStepDown(cluster, ONLY_MEMBERS, member),
  ])
  if (cluster.majority !== undefined || !(await lab.until(() => monitor.lastTerm > lastTerm, cluster.patienceMs)))
    return
  const winner = `${monitor.leaders.get(monitor.lastTerm)} became the leader of term ${monitor.lastTerm}`
  lab.fail(ONLY_MEMBERS, `The members ${list(cluster.members)} could not reach each other, and yet ${winner}.`)
}

/** A leader that is cut off logs a removal, perhaps takes a snapshot, and then gets its successor's entries instead. */
async function overwriteChange(cluster: Cluster, seed: number): Promise<void> {
  const kind = variant(seed, ['running', 'restart', 'snapshot', 'late in the log', 'second change'])
  const hasSnapshot = kind === 'snapshot' || kind === 'late in the log'
  if (hasSnapshot) snapshotOften(cluster)
  const [old, follower, earlier] = await bootWithData(cluster)
  if (kind === 'second change') {
    // The members that return are then not those of --peers.
    if (!(await removeFollower(cluster, earlier))) return
    cluster.crash('kill', earlier)
  }
  cluster.isolate(old)
  // The successor's entries then end before the change's index, and reach it only after a snapshot.
  if (kind === 'late in the log') await offer(cluster, old, ...Array.from({ length: 5 }, () => ['SET', 'y', 'old']))
  const asking = ask(cluster, old, ['REMOVE', follower])
  await cluster.within(ROUND_MS, asking)
  if (hasSnapshot) await offer(cluster, old, filler(), filler(), filler())
  await cluster.lab.sleep(ROUND_MS)
  if (kind === 'restart' || kind === 'snapshot') await cluster.reboot('kill', old)
  const rest = cluster.others(old)
  await cluster.lab.until(() => cluster.leaderAmong(rest) !== undefined, cluster.patienceMs)
  await serve(cluster, 'SET', 'x', '2')
  cluster.lab.aimsAt("only the old leader's log has the change", !countsAsMember(cluster, old, follower))
  if (kind === 'snapshot') cluster.lab.aimsAt('the old leader has a snapshot', logStartAt(cluster, old) > 0)
  cluster.reset(old)
  cluster.heal()
  await cluster.within(cluster.patienceMs, asking)
  if (kind === 'late in the log') await fillLog(cluster)
  const promise = 'when a change is overwritten, the earlier members return'
  await requireAgreement(cluster, promise)
  await cluster.reboot('kill', old)
  await requireAgreement(cluster, promise)
  await read(cluster, 'x')
}

/** A leader loses its role before it learns that its change is committed, and then gets that change in a snapshot. */
async function commitElsewhere(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  snapshotOften(cluster)
  const [old, removed] = await bootWithData(cluster)
  const rest = cluster.others(old)
  cluster.block(rest, [old])
  const asking = ask(cluster, old, ['REMOVE', removed])
  await lab.sleep(ROUND_MS)
  cluster.isolate(old)
  await awaitAim(lab, 'a successor is elected', () => cluster.leaderAmong(rest) !== undefined, cluster.patienceMs)
  await fillLog(cluster)
  lab.aimsAt('the successor has the change', !countsAsMember(cluster, await cluster.leader(), removed))
  cluster.reset(old)
  cluster.heal()
  await asking
  await requireAgreement(cluster, 'a command that got NOTDONE or ERR changes nothing')
}

/** The checks of checkpoint 7d.3, the simplest first. */
export const REMOVAL_CHECKS: readonly Check[] = [
  scenario({
    name: 'MEMBER REMOVE takes a follower out of the cluster',
    seeds: 3,
    async run(cluster, seed) {
      const before = variant(seed, ['a write', 'a crash', 'nothing'])
      const [leader, follower, other] = await (before === 'nothing' ? boot : bootWithData)(cluster)
      if (before === 'a crash') cluster.crash('power failure', follower)
      const remove = async () => {
        for (const node of [other, leader])
          if (cluster.members.includes(follower)) await requireOutcome(cluster, node, follower)
      }
      await (before === 'nothing' ? requireLeaderStays(cluster, UNDISTURBED, leader, remove) : remove())
      if (!(await removeFollower(cluster, follower))) return
      await requireAgreement(cluster, SAME_MEMBERS)
      for (const node of [follower, 'z'])
        await requireRefusal(cluster, 'removing a node that is no member gets ERR', ['MEMBER', 'REMOVE', node])
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'the last member serves alone, and cannot be removed',
    seeds: 1,
    promise: KEEPS_WRITES,
    async run(cluster) {
      const [leader, ...followers] = await bootWithData(cluster)
      for (const node of followers.slice(0, 2)) {
        if (!(await removeFollower(cluster, node))) return
        cluster.crash('kill', node)
      }
      await serve(cluster, 'SET', 'x', '2')
      await requireRefusal(cluster, 'removing the only member gets ERR', ['MEMBER', 'REMOVE', leader])
      await cluster.reboot('power failure', leader)
      await read(cluster, 'x')
      await requireAgreement(cluster, SAME_MEMBERS)
    },
  }),
  scenario({ name: "a removed node's copies, replies and votes don't count", seeds: 4, run: pairWithRemoved }),
  scenario({
    name: 'a change counts as soon as it is in the log',
    seeds: 1,
    async run(cluster) {
      const [leader, removed, needed] = await bootWithData(cluster)
      cluster.isolate(needed)
      const promise = 'a change is committed by a majority of the new members'
      if (isUnanswered(await requireUncommitted(cluster, promise, { leader, removed, needed })))
        cluster.lab.fail('every command gets a reply within 5 s', `At ${leader}, MEMBER REMOVE ${removed} got none.`)
      cluster.heal()
      await serve(cluster, 'SET', 'x', '2')
      await requireAgreement(cluster, SAME_MEMBERS)
    },
  }),
  scenario({ name: 'a change that is overwritten is undone', seeds: 5, size: [3, 3, 3, 3, 4], run: overwriteChange }),
  scenario({
    name: 'a change that the next leader commits gets no false reply',
    seeds: 1,
    size: 4,
    run: commitElsewhere,
  }),
  scenario({
    name: 'the members survive restarts, snapshots and their transfer',
    seeds: 4,
    size: [4, 4, 5, 5],
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      const hasSnapshot = seed % 2 === 0
      if (hasSnapshot) snapshotOften(cluster)
      const [, first, behind, second] = await bootWithData(cluster)
      cluster.crash('kill', behind)
      for (const removed of cluster.nodes.length === 4 ? [first] : [first, second]) {
        if (!(await removeFollower(cluster, removed))) return
        cluster.crash('kill', removed)
      }
      if (hasSnapshot) await fillLog(cluster)
      await cluster.start(behind)
      await requireAgreement(cluster, SAME_MEMBERS)
      await cluster.reboot('power failure', ...cluster.members)
      await requireAgreement(cluster, 'a node that restarts has the same members as before')
      cluster.crash('kill', cluster.pick(cluster.others(behind))) // two are a majority of three, but not of four
      await serve(cluster, 'INCR', 'x')
    },
  }),
  scenario({
    name: 'a removed node that keeps running causes no election or wrong reply',
    seeds: 2,
    async run(cluster, seed) {
      const [, removed] = await bootWithData(cluster)
      if (!(await removeRunning(cluster, removed, variant(seed, [true, false])))) return
      await requireLeaderStays(
        cluster,
        "a removed node doesn't depose the leader",
        await cluster.leader(),
        async () => {
          await cluster.lab.sleep(cluster.patienceMs)
          await serve(cluster, 'SET', 'x', '2')
          await offer(cluster, removed, ['GET', 'x'], ['INCR', 'n'])
          await cluster.lab.sleep(ROUND_MS)
          await cluster.reboot('kill', removed)
          await cluster.within(cluster.patienceMs, cluster.send(removed, 'GET', 'x'))
        },
      )
      await cluster.reboot('kill', await cluster.leader())
      await read(cluster, 'x', 'n')
    },
  }),
]
