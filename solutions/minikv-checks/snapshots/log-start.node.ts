/**
 * Checkpoint 7a.3: snapshots in a cluster. Snapshots need not have request IDs yet, so no scenario makes a node retry a
 * write and then restarts another.
 */
import {
  awaitAim,
  commitIndexAt,
  firstStateOf,
  lastIndexAt,
  logStartAt,
  needsSnapshot,
  startedEmpty,
} from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, favour, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import {
  attempt,
  bootWith,
  crashInSnapshot,
  DURABLE,
  fill,
  LOG_BYTES,
  writeUntilCrash,
} from '#minikv-checks/snapshots/moves.node'
import { noise, requireSmall } from '#minikv-checks/snapshots/sizes.node'

const HEARTBEATS = 'a follower that needs deleted entries still gets heartbeats'

/** Restarts all nodes apart, so that none can learn from another what it has lost. Then they meet again. */
export async function restartApart(cluster: Cluster): Promise<void> {
  const { lab, inspector, nodes } = cluster
  const stateOf = (node: string) => inspector.history.findLast((each) => each.node === node)?.state
  cluster.split()
  const before = nodes.map(stateOf)
  await cluster.reboot('kill', ...nodes)
  await lab.sleep(ROUND_MS)
  // A second vote needs a rival with an equally recent log, so from outside a lost vote rarely shows.
  for (const [index, node] of nodes.entries()) {
    const [old, now] = [before[index], stateOf(node)]
    if (!old?.votedFor || now?.term !== old.term || now?.votedFor !== null) continue
    const seen = `${node} voted for ${old.votedFor} in term ${old.term}. After its restart, it published no vote for that term.`
    lab.fail('the vote survives a snapshot', seen)
  }
  cluster.heal()
}

async function stayBehind(cluster: Cluster): Promise<void> {
  const { lab, monitor, network, nodes } = cluster
  const [first, follower] = await bootWith(cluster)
  cluster.crash('kill', follower)
  await fill(cluster)
  lab.aimsAt('the follower needs deleted entries', needsSnapshot(cluster, follower, first))
  await cluster.start(follower)
  await lab.sleep(cluster.patienceMs) // it may campaign before the leader has connected again
  await serve(cluster, 'INCR', 'n')
  const leader = await cluster.leader()
  const [term, sent] = [monitor.term(leader), network.writes(leader, follower)]
  const rival = () => nodes.find((node) => monitor.term(node) > term)
  if (await lab.until(() => rival() !== undefined, cluster.patienceMs))
    lab.fail(HEARTBEATS, `${leader} led term ${term} and nothing failed, but ${rival()} started an election.`)
  if (leader !== follower && network.writes(leader, follower) === sent)
    lab.fail(HEARTBEATS, `${leader} has stopped sending to ${follower}.`)
  await serve(cluster, 'INCR', 'n')
}

/** The checks of checkpoint 7a.3, the simplest first. */
export const LOG_START_CHECKS: readonly Check[] = [
  scenario({
    name: "every node's directory stays small, and the data survives",
    seeds: 2,
    promise: DURABLE,
    async run(cluster, seed) {
      const [, follower] = await bootWith(cluster, 10_000)
      await serve(cluster, 'SET', 'seat', 'Ada')
      if (seed % 2 === 0) cluster.crash('kill', follower)
      await fill(cluster, 25, 8_000)
      const contents = { keys: 2, dataBytes: 8_013, logBytes: 10_000 }
      for (const node of cluster.nodes) await requireSmall(cluster.lab, 'After 25 writes to one key', contents, node)
      await cluster.reboot('power failure', ...cluster.nodes)
      await read(cluster, 'seat')
    },
  }),
  scenario({
    name: 'elections and writes work when a snapshot has emptied the log',
    seeds: 2,
    promise: DURABLE,
    async run(cluster, seed) {
      await bootWith(cluster, 1)
      await serve(cluster, 'INCR', 'n')
      for (let round = 0; round < 2; round++) {
        await cluster.lab.sleep(ROUND_MS) // a snapshot in progress would keep the next one from starting
        await fill(cluster, 1)
        await cluster.lab.sleep(3 * ROUND_MS)
        const leader = await cluster.leader()
        await cluster.reboot('kill', ...(seed % 2 === 1 ? cluster.nodes : [leader]))
        await serve(cluster, 'INCR', 'n')
        cluster.lab.aimsAt('a node starts with an empty log', startedEmpty(cluster, leader))
      }
    },
  }),
  scenario({
    name: 'the term and the vote survive a snapshot',
    seeds: 1,
    promise: DURABLE,
    async run(cluster) {
      const [first] = await bootWith(cluster)
      await serve(cluster, 'INCR', 'n')
      await cluster.reboot('kill', first)
      await serve(cluster, 'INCR', 'n')
      await fill(cluster)
      await cluster.lab.sleep(3 * ROUND_MS)
      await restartApart(cluster)
      const hasVoteInSnapshot = (node: string) => {
        const { term, votedFor, logStart } = firstStateOf(cluster, node) ?? {}
        return Boolean(votedFor) && logStart?.term === term
      }
      cluster.lab.aimsAt('a node has taken a snapshot since its vote', cluster.nodes.some(hasVoteInSnapshot))
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: 'a node with an empty log refuses a candidate that missed a write',
    seeds: 4,
    promise: DURABLE,
    async run(cluster, seed) {
      const [first, follower] = await bootWith(cluster, 1)
      await serve(cluster, 'SET', 'x', 'old')
      await cluster.lab.sleep(2 * ROUND_MS)
      const absent = variant(seed, [follower, follower, first, first])
      cluster.isolate(absent)
      if (absent === first) {
        // No snapshot can cover this entry. So the candidate knows its last term, whatever it does with an empty log.
        await offer(cluster, first, ['SET', 'y', 'lost'])
        await cluster.reboot('kill', first)
      }
      await attempt(cluster, 'SET', 'x', 'new')
      const leader = await cluster.leader()
      const [voter = ''] = cluster.others(leader, absent)
      await cluster.lab.sleep(ROUND_MS)
      await fill(cluster, 1)
      await cluster.lab.sleep(2 * ROUND_MS)
      if (seed % 4 === 0) {
        // A design may take its snapshot before it applies the last entry, and the next one only after a start.
        await cluster.reboot('kill', voter)
        await cluster.lab.sleep(5 * ROUND_MS)
      }
      cluster.reset(absent)
      cluster.crash('kill', leader)
      if (seed % 2 === 0) await cluster.reboot('kill', voter)
      await cluster.lab.sleep(ROUND_MS) // the voter reads its disk before it is paused
      cluster.lab.aimsAt('the candidate lacks a write', lastIndexAt(cluster, absent) < commitIndexAt(cluster, voter))
      if (seed % 2 === 0) cluster.lab.aimsAt('the voter starts with an empty log', startedEmpty(cluster, voter))
      await favour(cluster, absent, [voter])
      await attempt(cluster, 'GET', 'x')
      await cluster.recover()
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'a snapshot covers no entry that is not committed',
    seeds: 2,
    async run(cluster, seed) {
      const [old] = await bootWith(cluster)
      await serve(cluster, 'SET', 'x', 'old')
      if (seed % 2 === 0) await fill(cluster, 2)
      await serve(cluster, 'INCR', 'n')
      const committed = commitIndexAt(cluster, old)
      cluster.isolate(old)
      await offer(cluster, old, ['SET', 'x', noise('lost', 2 * LOG_BYTES)], ['INCR', 'n'])
      await cluster.lab.sleep(ROUND_MS)
      await cluster.lab.program(old).start() // or it would submit those commands again
      await cluster.lab.listening(old)
      await attempt(cluster, 'INCR', 'n')
      const hasCompacted = logStartAt(cluster, old) === committed && lastIndexAt(cluster, old) > committed
      cluster.lab.aimsAt('a node takes a snapshot while it has uncommitted entries', hasCompacted)
      await attempt(cluster, 'SET', 'x', 'new')
      await audit(cluster, old, 'x', 'n')
    },
  }),
  scenario({
    name: "a crash at any point of a node's snapshot keeps the later entries",
    seeds: 6,
    promise: DURABLE,
    async run(cluster, seed) {
      const [leader, follower] = await bootWith(cluster)
      const victim = seed % 3 === 0 ? leader : follower
      const how = variant(seed, ['torn write', 'power failure', 'kill', 'power failure', 'power failure'])
      await writeUntilCrash(cluster, crashInSnapshot(cluster, victim, how, 1 + ((seed + 2) % 12)), how, 15)
      await audit(cluster, victim, 'n', 'm', 'page')
    },
  }),
  scenario({
    name: 'a late append that starts before the log does no harm',
    seeds: 2,
    async run(cluster, seed) {
      const { lab, network } = cluster
      const [leader, follower] = await bootWith(cluster)
      if (seed % 2 === 0) await serve(cluster, 'INCR', 'n')
      cluster.block([leader], [follower])
      const [index, messages] = [lastIndexAt(cluster, follower), network.sent(leader, follower)]
      await offer(cluster, leader, ['INCR', 'n'])
      await awaitAim(lab, 'an append is held up', () => network.sent(leader, follower) > messages, 2 * ROUND_MS)
      const release = network.strand(leader, follower)
      cluster.heal()
      await lab.sleep(6 * ROUND_MS)
      await fill(cluster)
      await serve(cluster, 'INCR', 'n')
      await lab.sleep(2 * ROUND_MS)
      lab.aimsAt("that append starts before the follower's log", logStartAt(cluster, follower) > index + 1)
      lab.noteFault(`old messages from ${leader} reach ${follower}`)
      release()
      await lab.sleep(ROUND_MS)
      await serve(cluster, 'INCR', 'n')
      await audit(cluster, follower, 'n')
    },
  }),
  scenario({ name: 'a follower that is too far behind causes no election', seeds: 1, run: stayBehind }),
]
