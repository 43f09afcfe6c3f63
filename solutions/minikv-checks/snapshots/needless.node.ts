/**
 * Checkpoint 7b.1: a follower gets a snapshot whose last entry is in its log, but above its commit index.
 *
 * The follower has a large `--log-bytes` and restarts, so its log is long and its commit index low. Only it and the leader
 * have the write that follows the snapshot. A leader that never goes back further than it must sends no such snapshot.
 */
import { awaitAim, logStartAt, needsSnapshot } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { bootWith, fill, LOG_BYTES } from '#minikv-checks/snapshots/moves.node'

/** No scenario here writes this much. */
const NEVER_BYTES = 100 * LOG_BYTES

/** The follower and the third node are down. The follower will get the snapshot, and the third lacks the write. */
type Parts = Readonly<Record<'leader' | 'follower' | 'third', string>>

/** Starts a stopped node, and gives it its own `--log-bytes`. */
async function startWith(cluster: Cluster, node: string, logBytes: number): Promise<void> {
  cluster.flags = ['--log-bytes', String(logBytes)]
  await cluster.start(node)
}

/** Writes enough for snapshots that have the old value of `seat`, and then the new value. */
async function writeAfterSnapshot(cluster: Cluster): Promise<void> {
  await fill(cluster, 3)
  await cluster.lab.sleep(ROUND_MS)
  await serve(cluster, 'SET', 'seat', 'Ada')
}

/** A former leader's last entry conflicts with its successor's, which may then go back by a whole term, or more. */
async function conflictAtEnd(cluster: Cluster): Promise<Parts> {
  const { lab, monitor } = cluster
  const [follower, leader, third] = await bootWith(cluster, NEVER_BYTES)
  await serve(cluster, 'SET', 'seat', 'Bob')
  cluster.crash('kill', leader, third)
  lab.note(`${leader} gets --log-bytes ${LOG_BYTES}`)
  await startWith(cluster, leader, LOG_BYTES)
  await writeAfterSnapshot(cluster)
  cluster.isolate(follower)
  await offer(cluster, follower, ['SET', 'y', 'lost'])
  cluster.reset(follower)
  cluster.crash('kill', follower)
  // The successor gets the third node's vote, and has no time to repair its log.
  const { lastTerm } = monitor
  await cluster.start(third)
  await awaitAim(lab, 'a successor is elected', () => monitor.lastTerm > lastTerm, 2 * cluster.patienceMs)
  cluster.crash('kill', third)
  await offer(cluster, leader, ['SET', 'y', 'new'])
  await cluster.reboot('kill', leader) // in its next term, it begins at the entry that conflicts
  cluster.heal()
  return { leader, follower, third }
}

/** A rejection from the time when the follower was behind reaches the leader long after the repair. */
async function rejectLate(cluster: Cluster): Promise<Parts> {
  const { lab, network } = cluster
  const [leader, follower, third] = await bootWith(cluster)
  cluster.crash('kill', follower)
  await serve(cluster, 'SET', 'seat', 'Bob')
  cluster.block([follower], [leader])
  const answers = network.sent(follower, leader)
  lab.note(`${follower} gets --log-bytes ${NEVER_BYTES}`)
  await startWith(cluster, follower, NEVER_BYTES)
  await awaitAim(lab, 'a rejection is held up', () => network.sent(follower, leader) > answers, cluster.patienceMs)
  const release = network.strand(follower, leader)
  lab.noteFault(`${follower}'s connection to ${leader} breaks, with its messages still on their way`)
  cluster.heal()
  cluster.crash('kill', third)
  await serve(cluster, 'INCR', 'n')
  await writeAfterSnapshot(cluster)
  cluster.crash('kill', follower)
  lab.noteFault(`those old messages reach ${leader}`)
  release()
  await lab.sleep(ROUND_MS / 2)
  return { leader, follower, third }
}

/**
 * Starts the follower, and kills the leader after its first large message, before it can send the later entries again.
 * Returns whether our program has offered a snapshot.
 */
async function deliverSnapshot(cluster: Cluster, { leader, follower }: Parts): Promise<boolean> {
  const { lab, network } = cluster
  const hasLastEntry = logStartAt(cluster, leader) > 0 && !needsSnapshot(cluster, follower, leader)
  lab.aimsAt("the follower has the last entry of the leader's snapshot", hasLastEntry)
  let hasSent = false
  let isOffered = false
  network.onMessage = (from, to, bytes) => {
    if (from !== leader || to !== follower) return
    hasSent ||= bytes.length >= LOG_BYTES / 2
    isOffered ||= Buffer.from(bytes).includes('"install"') // only the aim relies on our program's format
  }
  await startWith(cluster, follower, NEVER_BYTES)
  await cluster.leader()
  if (await lab.until(() => hasSent, 6 * ROUND_MS)) {
    lab.note(`${leader} sends ${follower} a large message, probably its snapshot`)
    cluster.block([follower], [leader])
    await lab.sleep(ROUND_MS / 2)
    // The leader gets the reply, which may confirm too much, but what it sends next is lost.
    cluster.block([leader], [follower])
    cluster.unblock([follower], [leader])
    await lab.sleep(ROUND_MS / 2)
    cluster.reset(leader)
  }
  network.onMessage = undefined
  cluster.crash('kill', leader)
  return isOffered
}

/** The check. Its later seeds look for entries that the follower has kept only in memory. */
export const NEEDLESS_SNAPSHOT_CHECK: Check = scenario({
  name: "a follower that has a snapshot's last entry keeps the entries after it",
  seeds: 4,
  promise: 'a snapshot never makes a node drop entries that it has confirmed',
  async run(cluster, seed) {
    const prepare = variant(seed, [conflictAtEnd, rejectLate])
    const parts = await prepare(cluster)
    const isOffered = await deliverSnapshot(cluster, parts)
    // The late rejection comes while the follower is down. Until 7b.2, our leader doesn't repeat a lost snapshot then.
    if (prepare === conflictAtEnd) cluster.lab.aimsAt('the leader sends that snapshot', isOffered)
    if (variant(seed, [false, false, true, true])) await cluster.reboot('power failure', parts.follower)
    cluster.heal()
    await cluster.start(parts.third)
    await read(cluster, 'seat')
  },
})
