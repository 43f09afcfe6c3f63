/** Step 7e under faults: a node's store is out of date, or a result has to survive a retry or a snapshot. */
import { awaitAim, commitIndexAt, lastIndexAt, needsSnapshot } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, boot, favour, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { keepBehind, releaseRetry } from '#minikv-checks/cluster/retries.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { buy, ONE_BUYER } from '#minikv-checks/conditional-writes/races.node'
import type { Check } from '#minikv-checks/harness/check'
import { Rounds } from '#minikv-checks/random/rounds.node'
import { catchUp, snapshot } from '#minikv-checks/random/situations.node'
import { SMALL } from '#minikv-checks/random/workload.node'
import { bootWith, fill, UNSEEN } from '#minikv-checks/snapshots/moves.node'
import { awaitRetry } from '#minikv-checks/snapshots/request-ids.node'

const SEAT = 'seat:12'
/** Long enough for a forwarded command to be committed. */
const COMMIT_MS = 40

/** What happens to the seat before a buyer's command is applied, and after it, while the buyer still waits. */
const FATES = ['won', 'won, then freed', 'lost to the same value', 'won, then overwritten', 'lost, then freed'] as const
type Fate = (typeof FATES)[number]

/**
 * Has Ada buy the seat at a follower, which gets no more messages. When this returns, the other nodes have applied her
 * command, and the seat has met its fate. `replied` resolves when she has a reply.
 */
async function buyUnanswered(
  cluster: Cluster,
  follower: string,
  fate: Fate,
  send: () => Promise<unknown>,
): Promise<{ readonly replied: Promise<unknown> }> {
  await cluster.request(follower, ['SET', 'warm-up', '1'], UNSEEN) // opens the follower's connection to the leader
  cluster.block(cluster.others(follower), [follower])
  if (fate === 'lost to the same value') await serve(cluster, ...buy(SEAT, 'ada'))
  if (fate === 'lost, then freed') await serve(cluster, ...buy(SEAT, 'ben'))
  const replied = send()
  replied.catch(() => {}) // the caller awaits it
  await cluster.lab.sleep(COMMIT_MS)
  const buyer = await serve(cluster, 'GET', SEAT)
  cluster.lab.aimsAt('the seat is sold', buyer === (fate === 'lost, then freed' ? '"ben"' : '"ada"'))
  if (fate.endsWith('freed')) await serve(cluster, 'DEL', SEAT)
  if (fate.endsWith('overwritten')) await serve(cluster, 'SET', SEAT, 'staff')
  return { replied }
}

/** Starts a client at each node, which buys, reads and frees two seats. Returns the function that stops them. */
function startBuyers(cluster: Cluster): () => Promise<void> {
  let isRunning = true
  let orders = 0
  const work = async (node: string) => {
    const random = cluster.random.fork(node)
    while (isRunning) {
      const seat = `seat:${random.integer(1, 3)}`
      const choices = [buy(seat, `order${++orders}`), buy(seat, 'sold'), ['GET', seat], ['DEL', seat]]
      const command = variant(random.integer(1, choices.length + 1), choices)
      if (cluster.lab.program(node).isListening) await cluster.within(600, cluster.request(node, command))
      await cluster.lab.sleep(random.integer(1, 100))
    }
  }
  const clients = cluster.nodes.filter(() => cluster.acts()).map(work)
  return async () => {
    isRunning = false
    await Promise.all(clients)
  }
}

/** The checks with faults, the simplest first. */
export const FAULT_CHECKS: readonly Check[] = [
  scenario({
    name: 'a node that has missed a DEL does not call the seat taken',
    seeds: 2,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      await serve(cluster, ...buy(SEAT, 'ada'))
      await cluster.lab.sleep(4 * ROUND_MS)
      const stale = variant(seed, [follower, leader])
      cluster.isolate(stale)
      cluster.pause(stale) // so that a leader doesn't step down before the buyer asks
      await serve(cluster, 'DEL', SEAT)
      const hasMissed = lastIndexAt(cluster, stale) < commitIndexAt(cluster, await cluster.leader())
      cluster.lab.aimsAt(
        'a node has applied the sale, and lacks the DEL',
        hasMissed && commitIndexAt(cluster, stale) > 1,
      )
      const replied = cluster.send(stale, ...buy(SEAT, 'ben'))
      await cluster.lab.sleep(1)
      cluster.resume(stale)
      await cluster.within(2 * ROUND_MS, replied)
      cluster.heal()
      await cluster.within(5_000, replied)
      await read(cluster, SEAT)
    },
  }),
  scenario({
    name: 'a sale that is never committed does not keep the seat from others',
    seeds: 2,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const [leader] = await boot(cluster)
      await serve(cluster, 'SET', 'warm-up', '1')
      cluster.isolate(leader)
      await offer(cluster, leader, buy(SEAT, 'ada'), buy(SEAT, 'ben'))
      cluster.lab.aimsAt(
        'a sale is logged, but not committed',
        lastIndexAt(cluster, leader) > commitIndexAt(cluster, leader),
      )
      if (seed % 2 === 1) cluster.crash('kill', leader)
      else await cluster.lab.sleep(5_000) // the buyers' deadlines pass, so nothing retries their commands
      cluster.reset(leader)
      await serve(cluster, 'INCR', 'n')
      await read(cluster, SEAT)
      await cluster.recover()
      await cluster.lab.sleep(4 * ROUND_MS)
      await favour(cluster, leader, cluster.others(leader))
      await serve(cluster, ...buy(SEAT, 'cy'))
      await read(cluster, SEAT)
    },
  }),
  scenario({
    name: 'a new leader respects a sale that it has not applied yet',
    seeds: 3,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const { lab, monitor } = cluster
      const [leader, follower, other] = await boot(cluster)
      await serve(cluster, 'SET', 'warm-up', '1')
      await lab.sleep(ROUND_MS) // a leader may send nothing to a follower that has yet to confirm that write
      // The followers get the entry, but the leader never gets their replies, so no node knows of a commit.
      cluster.block([follower, other], [leader])
      void cluster.send(leader, ...buy(SEAT, 'ada'))
      await lab.sleep(COMMIT_MS)
      const { lastTerm } = monitor
      if (seed % 3 !== 0) {
        // Or the leader commits and answers, and the followers don't learn of it.
        cluster.block([leader], [follower, other])
        cluster.unblock([follower, other], [leader])
        await lab.sleep(COMMIT_MS)
      }
      cluster.isolate(leader)
      const early = seed % 3 === 2 ? [follower, other].map((node) => cluster.send(node, ...buy(SEAT, node))) : []
      const isUnapplied = (node: string) => commitIndexAt(cluster, node) < lastIndexAt(cluster, node)
      lab.aimsAt('the followers have the sale, and have not applied it', [follower, other].every(isUnapplied))
      await awaitAim(lab, 'a new leader is elected', () => monitor.lastTerm > lastTerm, cluster.patienceMs)
      await cluster.within(5_000, Promise.all([...early, cluster.send(await cluster.leader(), ...buy(SEAT, 'ben'))]))
      cluster.heal()
      await lab.sleep(4 * ROUND_MS)
      await read(cluster, SEAT)
    },
  }),
  scenario({
    name: 'a buyer gets the result of the first attempt, however it is retried',
    seeds: FATES.length,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      const hasFailover = seed % 2 === 1
      // The faults and the wait for the retry may together outlast the deadline, so UNCERTAIN is allowed.
      const send = () => cluster.send(follower, ...buy(SEAT, 'ada'))
      const { replied } = await buyUnanswered(cluster, follower, variant(seed, FATES), send)
      keepBehind(cluster, follower)
      if (hasFailover) await cluster.reboot('kill', leader)
      await releaseRetry(cluster, replied)
      await replied
      await read(cluster, SEAT)
    },
  }),
  scenario({
    name: 'a buyer gets no false reply if a snapshot has replaced the entry',
    seeds: FATES.length,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const [leader, follower, other] = await bootWith(cluster)
      const send = () => cluster.send(follower, ...buy(SEAT, 'ada'))
      const { replied } = await buyUnanswered(cluster, follower, variant(seed, FATES), send)
      await fill(cluster, 6)
      cluster.lab.aimsAt("a snapshot has replaced the sale's entry", needsSnapshot(cluster, follower, leader))
      if (seed % 2 === 0) await cluster.reboot('kill', leader, other)
      await awaitRetry(cluster, follower, replied)
      await cluster.lab.sleep(2 * ROUND_MS)
      await Promise.all([read(cluster, SEAT), cluster.within(4 * ROUND_MS, cluster.send(follower, 'GET', SEAT))])
    },
  }),
  scenario({
    name: 'conditional writes are linearizable while nodes take snapshots and fail',
    seeds: 3,
    promise: ONE_BUYER,
    async run(cluster, seed) {
      const logBytes = variant(seed, [600, 1, 5_000])
      const rounds = await Rounds.start(cluster, {
        name: 'conditional writes',
        situations: [snapshot, catchUp],
        data: SMALL,
        logBytes,
        catchesUp: true,
      })
      const stop = startBuyers(cluster)
      for (const round of [0, 1]) await rounds.play(2 * (seed - 1) + round)
      await stop()
      await audit(cluster, cluster.pick(cluster.nodes), 'seat:1', 'seat:2')
    },
  }),
]
