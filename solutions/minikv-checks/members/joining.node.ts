/** Checkpoint 7d.5: a node joins. Most new nodes are d and e. */
import { lastIndexAt } from '#minikv-checks/cluster/aims.node'
import { type Cluster, peerOf } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireNoResult, requireResults } from '#minikv-checks/cluster/demands.node'
import { KEEPS_WRITES } from '#minikv-checks/cluster/first-writes.node'
import { offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import {
  add,
  commit,
  countsAsMember,
  fillLog,
  removeFollower,
  requireAgreement,
  requireRefusal,
  snapshotOften,
  startSpare,
} from '#minikv-checks/members/operator.node'
import { SAME_MEMBERS } from '#minikv-checks/members/removal.node'

const EVERY_MEMBER = 'every member executes commands'
/** A leader may forget a learner that has been silent for this long, but not a member. */
const LONG_ABSENCE_MS = 12_000

/** Gives d an entry that only the leader shares, and kills the leader. The other two need d's vote, so only d can win. */
async function leaveToNewcomer(cluster: Cluster): Promise<void> {
  const leader = await cluster.leader()
  if (leader === 'd') return
  cluster.split([leader, 'd'])
  await offer(cluster, leader, ['SET', 'y', '1'])
  await cluster.lab.sleep(ROUND_MS)
  const isAhead = cluster.others(leader, 'd').every((node) => lastIndexAt(cluster, node) < lastIndexAt(cluster, 'd'))
  cluster.lab.aimsAt('only the new member can win the next election', isAhead)
  cluster.reset(leader)
  cluster.crash('kill', leader)
  cluster.heal()
}

/** Kills a candidate whose request for votes reaches only d. The other two need d, and don't know its term. */
async function raiseNewcomersTerm(cluster: Cluster, leader: string): Promise<void> {
  const { lab, monitor } = cluster
  const term = monitor.term(leader)
  const followers = cluster.others(leader, 'd')
  const findCandidate = () => followers.find((node) => monitor.term(node) > term)
  cluster.isolate(leader)
  await lab.until(() => findCandidate() !== undefined, 2 * cluster.patienceMs)
  const candidate = findCandidate() ?? leader
  cluster.split([candidate, 'd'])
  await lab.until(() => monitor.term('d') > term, 2 * ROUND_MS)
  cluster.reset(candidate)
  cluster.crash('kill', candidate)
  const isAhead = cluster.others(candidate, 'd').every((node) => monitor.term(node) < monitor.term('d'))
  lab.aimsAt("the new member's term is ahead, and it can't campaign", isAhead && !countsAsMember(cluster, 'd', 'd'))
}

async function waitToJoin(cluster: Cluster, seed: number): Promise<void> {
  const { lab, monitor } = cluster
  // Without a first leader, d's empty log is as good as any, and it can reach a majority of its --peers.
  if (seed % 2 === 0) cluster.split(['a', 'd'], ['b', 'd'], ['c', 'd'])
  if (seed % 2 === 0) await cluster.start(...cluster.members)
  await startSpare(cluster, 'd')
  if (seed % 2 === 0) await cluster.reboot('kill', 'd')
  const campaigns = () => /candidate|leader/i.test(monitor.role('d') ?? '')
  if (!(await lab.until(campaigns, 3_000))) return
  const seen = `d had not been added, and its INFO showed role:${monitor.role('d')}.`
  lab.fail("a node that starts with --join doesn't campaign until it is a member", seen)
}

/** Two nodes join, and then a founder and a newcomer leave. No later change may make the cluster forget an earlier one. */
async function changeFourTimes(cluster: Cluster, seed: number): Promise<void> {
  if (seed % 2 === 0) snapshotOften(cluster)
  const [, founder] = await bootWithData(cluster)
  if (!(await add(cluster, 'd')) || !(await add(cluster, 'e'))) return
  await requireAgreement(cluster, SAME_MEMBERS)
  for (const node of [founder, 'd']) {
    if (!(await removeFollower(cluster, node))) return
    cluster.crash('kill', node)
  }
  if (seed % 2 === 0) {
    await fillLog(cluster)
    await cluster.reboot('kill', ...cluster.members)
    await read(cluster, 'x')
  }
  const promise = 'adding an ID that is or ever was a member gets ERR'
  for (const node of [founder, 'd', 'e']) await requireRefusal(cluster, promise, ['MEMBER', 'ADD', peerOf(node)])
  await requireAgreement(cluster, SAME_MEMBERS)
}

/** The checks of checkpoint 7d.5, the simplest first. */
export const JOINING_CHECKS: readonly Check[] = [
  scenario({
    name: 'a node that starts with --join becomes a member by MEMBER ADD',
    seeds: 2,
    spares: 1,
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      if (seed % 2 === 0) snapshotOften(cluster)
      await bootWithData(cluster)
      if (seed % 2 === 0) await fillLog(cluster)
      if (!(await add(cluster, 'd'))) return
      await requireAgreement(cluster, SAME_MEMBERS)
      await requireResults(cluster, EVERY_MEMBER, ['d'], ['SET', 'z', '1'])
      if (seed % 2 === 1) {
        cluster.crash('kill', 'd')
        await cluster.lab.sleep(LONG_ABSENCE_MS)
        await cluster.start('d')
        await requireResults(cluster, EVERY_MEMBER, ['d'], ['SET', 'z', '2'])
      }
      await cluster.within(4 * ROUND_MS, cluster.send('d', 'GET', 'x'))
      const leader = await cluster.leader()
      const [first = '', second = ''] = cluster.others(leader, 'd')
      cluster.crash('kill', first)
      await serve(cluster, 'INCR', 'x')
      cluster.split([leader, second])
      await requireNoResult(cluster, 'a majority of four members is three', leader, ['SET', 'x', '3'])
    },
  }),
  scenario({
    name: 'a cluster of one grows to two, and then needs both for a majority',
    seeds: 1,
    size: 1,
    spares: 1,
    async run(cluster) {
      await bootWithData(cluster)
      if (!(await add(cluster, 'b'))) return
      await requireResults(cluster, EVERY_MEMBER, cluster.members, ['SET', 'z', '1'])
      const leader = await cluster.leader()
      cluster.isolate(leader)
      await requireNoResult(cluster, 'a majority of two members is two', leader, ['SET', 'x', '2'])
    },
  }),
  scenario({ name: "a node that has not been added doesn't campaign", seeds: 2, spares: 1, run: waitToJoin }),
  scenario({
    name: 'a new member can lead, also after all nodes have restarted',
    seeds: 3,
    spares: 1,
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      if (seed % 3 === 0) snapshotOften(cluster)
      await bootWithData(cluster)
      if (!(await add(cluster, 'd'))) return
      if (seed % 3 === 0) await fillLog(cluster)
      if (seed % 3 !== 1) await cluster.reboot('power failure', ...cluster.members)
      await requireAgreement(cluster, SAME_MEMBERS)
      await serve(cluster, 'INCR', 'x')
      await leaveToNewcomer(cluster)
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'a node that missed the change elects and follows the new member',
    seeds: 2,
    spares: 1,
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      if (seed % 2 === 0) snapshotOften(cluster)
      const [old, behind] = await bootWithData(cluster)
      cluster.crash('kill', behind)
      if (!(await add(cluster, 'd'))) return
      if (seed % 2 === 0) await fillLog(cluster)
      await leaveToNewcomer(cluster)
      cluster.lab.aimsAt("a voter doesn't know the new member", !countsAsMember(cluster, behind, 'd'))
      await cluster.start(behind)
      cluster.lab.aimsAt('the new member leads', (await cluster.leader()) === 'd')
      await cluster.start(old) // or d might step down, and a successor would tell that node of the change
      await serve(cluster, 'INCR', 'x')
      await requireResults(cluster, EVERY_MEMBER, [behind], ['SET', 'z', '1'])
      await requireAgreement(cluster, SAME_MEMBERS)
    },
  }),
  scenario({
    name: 'a new member votes before it has learned that it is one',
    seeds: 2,
    spares: 1,
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      const { lab, monitor } = cluster
      const [leader] = await bootWithData(cluster)
      await startSpare(cluster, 'd')
      const adding = commit(cluster, ['ADD', 'd'])
      await lab.until(() => monitor.members(leader)?.includes('d') === true, 10_000)
      cluster.block([leader], ['d'])
      if ((await cluster.within(2 * ROUND_MS, adding)) !== true) {
        cluster.heal()
        await adding
      }
      const isUnaware = cluster.members.filter((node) => !countsAsMember(cluster, node, 'd')).join() === 'd'
      lab.aimsAt('all members except the new one have the change', isUnaware)
      cluster.reset(leader)
      if (seed % 2 === 0) await raiseNewcomersTerm(cluster, leader)
      else cluster.crash('kill', leader)
      cluster.heal()
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: "MEMBER ADD refuses an ID that has been used, and a member's address",
    seeds: 2,
    spares: 2,
    async run(cluster, seed) {
      if (seed % 2 === 0) snapshotOften(cluster)
      const [, removed, member] = await bootWithData(cluster)
      if (!(await removeFollower(cluster, removed))) return
      cluster.crash('kill', removed)
      if (seed % 2 === 0) {
        await fillLog(cluster)
        await cluster.reboot('kill', ...cluster.members)
        await read(cluster, 'x')
      }
      const refuse = (promise: string, peer: string) => requireRefusal(cluster, promise, ['MEMBER', 'ADD', peer])
      const withId = (id: string, host: string) => peerOf(host).replace(host, id)
      await refuse('adding a member again gets ERR', peerOf(member))
      await refuse("adding a member's ID at another address gets ERR", withId(member, 'd'))
      await refuse("adding a member's address under another ID gets ERR", withId('e', member))
      await refuse('adding an ID that was removed gets ERR', withId(removed, 'd'))
      await requireAgreement(cluster, 'a command that got ERR changes nothing')
    },
  }),
  scenario({
    name: 'after several changes, every ID that was used stays taken',
    seeds: 2,
    spares: 2,
    run: changeFourTimes,
  }),
]
