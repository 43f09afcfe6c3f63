/** Checkpoint 7c.4: a node that can't win an election doesn't start one. */

import { awaitAim } from '#minikv-checks/cluster/aims.node'
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireLeaderStays, requireResults, requireStepDown } from '#minikv-checks/cluster/demands.node'
import { ROUND_MS, type Roles, read, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { Transfer } from '#minikv-checks/snapshots/transfer.node'

const UNDISTURBED = "a node that can't win an election doesn't depose the leader"
/** Long enough for TCP to retransmit, and for a node to connect again. */
const RETURN_MS = 1_500

/** Lets a fault last for several election timeouts, and ends it. */
async function outlast(cluster: Cluster, follower: string, hasWrite: boolean): Promise<void> {
  if (hasWrite) await serve(cluster, 'SET', 'x', '2')
  await cluster.lab.sleep(Math.max(2_500, cluster.patienceMs))
  const hasTimedOut = cluster.inspector.stateOf(follower)?.role !== 'follower' || cluster.lab.world.isPaused(follower)
  cluster.lab.aimsAt("the follower's election timeout has passed", hasTimedOut)
  await cluster.recover()
  await cluster.lab.sleep(RETURN_MS)
}

/**
 * A follower asks for consent, and then gets a heartbeat again. The leader's answer, if it gives one, is the first
 * message that the follower gets in its next trial. At any other time, a heartbeat would end the trial before it.
 */
async function answerLate(cluster: Cluster, [leader, follower, other]: Roles): Promise<void> {
  const { lab, network } = cluster
  const awaitMessage = (state: string, from: string, to: string, timeoutMs: number) => {
    const count = network.sent(from, to)
    return awaitAim(lab, state, () => network.sent(from, to) > count, timeoutMs)
  }
  cluster.split([leader, other], [follower, other])
  await awaitMessage('the follower asks for consent', follower, other, cluster.patienceMs)
  cluster.unblock([leader], [follower])
  await awaitMessage('the leader sends a heartbeat', leader, follower, 4 * ROUND_MS)
  await lab.sleep(ROUND_MS / 4)
  cluster.block([leader], [follower])
  cluster.unblock([follower], [leader])
  await awaitMessage('the follower asks again', follower, other, cluster.patienceMs)
  cluster.heal()
  await lab.sleep(4 * ROUND_MS)
}

/**
 * Tries to leave a follower alone in a newer term: it gets the other follower's consent while the leader reaches neither,
 * and its requests for votes are lost. Returns that follower and the other one.
 */
async function raiseOneTerm(cluster: Cluster, seed: number): Promise<readonly [ahead: string, other: string]> {
  const { lab, monitor } = cluster
  const [leader, first, second] = await bootWithData(cluster)
  const term = monitor.term(leader)
  const findAhead = () => [first, second].find((node) => monitor.term(node) > term)
  cluster.split([leader, second], [first, second])
  // A node that has just started knows no leader, so it consents before the leader has missed it for long.
  for (let tries = 0; tries < 6 && seed % 4 !== 0; tries++) {
    await lab.sleep(cluster.random.integer(150, 400))
    cluster.block([leader], [second])
    await cluster.reboot('kill', second)
    if (await lab.until(() => findAhead() !== undefined, 300)) break
    cluster.unblock([leader], [second])
  }
  cluster.block([leader], [second])
  await awaitAim(lab, 'a follower raises its term', () => findAhead() !== undefined, cluster.patienceMs)
  const ahead = findAhead() ?? first
  cluster.reset(ahead)
  cluster.isolate(ahead)
  await serve(cluster, 'SET', 'x', '2')
  lab.aimsAt("that follower's term is ahead of the leader's", monitor.term(ahead) > monitor.lastTerm)
  return [ahead, ahead === first ? second : first]
}

/** The leader's only follower is in a long transfer, so the pieces and their replies have to do the heartbeats' work. */
async function leadThroughTransfer(cluster: Cluster): Promise<void> {
  const { lab, monitor, nodes } = cluster
  const transfer = await Transfer.begin(cluster, 1_200_000, 500_000)
  const { follower } = transfer
  await transfer.reach(32_000)
  await lab.until(() => nodes.every((node) => monitor.term(node) === monitor.lastTerm), RECOVERY_MS)
  const leader = await cluster.leader()
  const [third = ''] = cluster.others(leader, follower)
  await requireLeaderStays(
    cluster,
    'the pieces of a snapshot and their replies count as heartbeats',
    leader,
    async () => {
      cluster.split([leader, follower], [follower, third])
      // A design may reply only after the last piece. Its leader then rightly steps down.
      let repliedMs = cluster.nowMs
      cluster.network.onMessage = (from, to) => {
        if (from === follower && to === leader) repliedMs = cluster.nowMs
      }
      lab.aimsAt('the follower keeps replying', !(await lab.until(() => cluster.nowMs - repliedMs > 300, 1_500)))
      cluster.network.onMessage = undefined
    },
  )
  lab.aimsAt('the transfer has lasted all that time', transfer.isUnfinished)
  cluster.block([follower, third], [leader])
  await requireStepDown(cluster, 'a transfer does not keep a leader without replies in its role', leader)
}

/** Two of four nodes consent to each other's campaigns, which they can't win. */
async function askHalf(cluster: Cluster): Promise<void> {
  const { lab, monitor, network } = cluster
  const [leader, first, second] = await bootWithData(cluster)
  const term = monitor.term(leader)
  const findAhead = () => [first, second].find((node) => monitor.term(node) > term)
  cluster.isolate(first)
  // A design without PreVote may protect its leader in another way.
  if (await lab.until(() => findAhead() !== undefined, cluster.patienceMs)) return
  cluster.split([first, second], cluster.others(first, second))
  if (network.isOpen(leader, second) || !(await lab.until(() => findAhead() !== undefined, cluster.patienceMs))) return
  const seen = `Only ${list([first, second])} of 4 nodes could reach each other, and yet ${findAhead()} raised its term.`
  lab.fail('a node raises its term only when a majority would vote for it', seen)
}

/** The checks of checkpoint 7c.4, the simplest first. */
export const PRE_VOTE_CHECKS: readonly Check[] = [
  scenario({
    name: 'a follower that was cut off returns without an election',
    seeds: 3,
    async run(cluster, seed) {
      const [leader, follower] = await bootWithData(cluster)
      cluster.network.dropsPackets = seed % 3 === 2
      await requireLeaderStays(cluster, UNDISTURBED, leader, async () => {
        if (seed % 3 === 0) cluster.pause(follower)
        else cluster.isolate(follower)
        await outlast(cluster, follower, seed % 3 === 2)
      })
    },
  }),
  scenario({
    name: "a follower that gets no heartbeats can't depose the leader",
    seeds: 3,
    async run(cluster, seed) {
      const roles = await bootWithData(cluster)
      const [leader, follower, other] = roles
      await requireLeaderStays(cluster, UNDISTURBED, leader, async () => {
        const fault = variant(seed, ['deaf', 'one link', 'late answer'])
        if (fault === 'late answer') return answerLate(cluster, roles)
        if (fault === 'deaf') cluster.block([leader, other], [follower])
        else cluster.split([leader, other], [follower, other])
        await outlast(cluster, follower, false)
      })
    },
  }),
  scenario({ name: 'a follower in a long transfer still supports its leader', seeds: 1, run: leadThroughTransfer }),
  scenario({
    name: 'two of five nodes that were cut off together return quietly',
    seeds: 1,
    size: 5,
    async run(cluster) {
      const [leader, first, second] = await bootWithData(cluster)
      await requireLeaderStays(cluster, UNDISTURBED, leader, async () => {
        cluster.split([first, second], cluster.others(first, second))
        await outlast(cluster, first, false)
      })
    },
  }),
  scenario({ name: 'the consent of exactly half of the nodes starts no election', seeds: 1, size: 4, run: askHalf }),
  scenario({
    name: "a node whose term is ahead of the leader's rejoins",
    seeds: 3,
    async run(cluster, seed) {
      const { lab, monitor } = cluster
      const [ahead] = await raiseOneTerm(cluster, seed)
      cluster.reset(ahead)
      cluster.heal()
      const promise = 'a node with a newer term rejoins within 5 s'
      const hasRejoined = () => monitor.term(ahead) === monitor.lastTerm
      if (!(await lab.until(hasRejoined, RECOVERY_MS))) {
        const seen = `${ahead} was in term ${monitor.term(ahead)}, and the latest leader in term ${monitor.lastTerm}.`
        lab.failAbout('terms', promise, seen)
      }
      await requireResults(cluster, promise, [ahead], ['SET', 'y', '1'])
    },
  }),
  scenario({
    name: 'one node with the newer term and one with the newer log elect a leader',
    seeds: 3,
    async run(cluster, seed) {
      const [ahead, other] = await raiseOneTerm(cluster, seed)
      cluster.crash('kill', ...cluster.others(ahead, other))
      cluster.reset(ahead)
      cluster.heal()
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'consent to a campaign does not count as a vote',
    seeds: 3,
    async run(cluster) {
      const { lab, monitor, nodes } = cluster
      await cluster.start(...nodes)
      const campaigns = (node: string) => monitor.term(node) > 0 || /candidate/i.test(monitor.role(node) ?? '')
      const findCandidate = () => nodes.find(campaigns)
      await awaitAim(lab, 'a node campaigns', () => findCandidate() !== undefined, RECOVERY_MS)
      const candidate = findCandidate() ?? cluster.pick(nodes)
      const others = cluster.others(candidate)
      const hasConsented = (node: string) => cluster.network.sent(node, candidate) > 0
      if (monitor.term(candidate) === 0) {
        cluster.block(others, [candidate])
        await lab.until(() => others.every(hasConsented), ROUND_MS)
      }
      // The first consent starts the election, and the second arrives during it. The others elect a leader for that term.
      cluster.block([candidate], others)
      cluster.unblock(others, [candidate])
      await lab.sleep(ROUND_MS)
      cluster.isolate(candidate)
      const voters = nodes.filter((node) => cluster.inspector.stateOf(node)?.votedFor === candidate)
      const hasOnlyOwnVote = voters.join() === candidate
      lab.aimsAt('a candidate has both consents, and no other vote', others.every(hasConsented) && hasOnlyOwnVote)
      await cluster.leader()
    },
  }),
]
