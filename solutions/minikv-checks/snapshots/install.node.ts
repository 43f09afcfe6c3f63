/** Checkpoint 7b.1: a follower installs the leader's snapshot. */
import { awaitAim, lastIndexAt, logStartAt, needsSnapshot } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { countUp, TEN } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { isSuccess, showReply } from '#minikv-checks/harness/reply'
import { hasDiskFailed } from '#minikv-checks/single/disk-faults.node'
import { type Aim, aimAtSnapshot, slowDownSyncs } from '#minikv-checks/snapshots/disk.node'
import {
  bootWith,
  crashInSnapshot,
  DURABLE,
  fill,
  LOG_BYTES,
  requireCaughtUp,
  strandSnapshot,
} from '#minikv-checks/snapshots/moves.node'
import { NEEDLESS_SNAPSHOT_CHECK } from '#minikv-checks/snapshots/needless.node'
import { awaitRetry, hideResult, ONCE } from '#minikv-checks/snapshots/request-ids.node'
import { noise } from '#minikv-checks/snapshots/sizes.node'

async function aimAtTransfer(cluster: Cluster, follower: string): Promise<void> {
  cluster.lab.aimsAt('the follower needs deleted entries', needsSnapshot(cluster, follower, await cluster.leader()))
}

/** Kills a follower, and has the others delete entries that it lacks. */
async function leaveBehind(cluster: Cluster, follower: string): Promise<void> {
  cluster.crash('kill', follower)
  await serve(cluster, 'SET', 'seat', 'Ada')
  await fill(cluster)
  await aimAtTransfer(cluster, follower)
  // A snapshot of its own would save what the follower has failed to save.
  cluster.flags = ['--log-bytes', String(100 * LOG_BYTES)]
}

/** Neither node restarts before this transfer, so each still has whatever the last one left behind. */
async function transferAgain(cluster: Cluster, follower: string, logBytes: number = LOG_BYTES): Promise<void> {
  cluster.isolate(follower)
  await serve(cluster, 'SET', 'seat', 'Ben')
  await fill(cluster, 4, logBytes)
  await aimAtTransfer(cluster, follower)
  cluster.reset(follower)
  cluster.heal()
  await requireCaughtUp(cluster, follower)
}

/** The follower lacks only the last entry of the leader's snapshot. Later in that term, it needs a second snapshot. */
async function missOneEntry(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await lab.sleep(ROUND_MS)
  cluster.crash('kill', follower)
  await serve(cluster, 'INCR', 'n')
  await fill(cluster, 1) // our snapshot begins before this write is applied
  await lab.sleep(2 * ROUND_MS)
  // After a restart, a log begins right after its snapshot. The higher limit keeps the nodes from taking the next one.
  cluster.flags = ['--log-bytes', String(3 * LOG_BYTES)]
  await cluster.reboot('kill', ...cluster.working)
  const leader = await cluster.leader()
  const isBoundary = logStartAt(cluster, leader) === lastIndexAt(cluster, follower) + 1
  lab.aimsAt("the follower lacks only the snapshot's last entry", isBoundary)
  await cluster.start(follower)
  await lab.sleep(4 * ROUND_MS)
  await transferAgain(cluster, follower, 3 * LOG_BYTES)
}

/** Cuts the leader off, so that the follower is the only witness of the writes that the third node has missed. */
async function relyOn(cluster: Cluster, follower: string, leader: string, ...keys: readonly string[]): Promise<void> {
  cluster.reset(...cluster.others(follower, leader))
  cluster.isolate(leader)
  await read(cluster, ...keys)
  await audit(cluster, follower, ...keys)
}

/** The follower then reads its state from its disk again. Unlike a crash, that keeps the old connection open. */
async function failOneWrite(cluster: Cluster, follower: string, leader: string): Promise<void> {
  cluster.breakDisk(follower, 'is full')
  void cluster.send(leader, 'SET', 'y', '1')
  await awaitAim(cluster.lab, 'a write fails at the follower', () => hasDiskFailed(cluster.lab, follower), ROUND_MS)
  cluster.repairDisks(follower)
}

async function deliverLate(cluster: Cluster, seed: number): Promise<void> {
  const { lab } = cluster
  const [first, follower] = await bootWith(cluster)
  await leaveBehind(cluster, follower)
  const when = variant(seed, ['at once', 'after a pause', 'after a snapshot', 'after a failed write'])
  const hasOwnSnapshot = when === 'after a snapshot' || when === 'after a failed write'
  if (hasOwnSnapshot) cluster.flags = ['--log-bytes', String(LOG_BYTES)]
  const release = await strandSnapshot(cluster, first, follower)
  const leader = await requireCaughtUp(cluster, follower)
  if (hasOwnSnapshot) await fill(cluster, 2)
  await serve(cluster, 'INCR', 'n')
  await lab.sleep(when === 'at once' ? 0 : 2 * ROUND_MS)
  if (when === 'after a failed write') await failOneWrite(cluster, follower, leader)
  // The leader's next append would repair the damage.
  const holds = lab.world.tcp
    .socketsOf(leader)
    .flatMap(({ peer, pipe }) => (peer.host === follower ? [pipe.hold()] : []))
  if (when === 'after a failed write') await lab.sleep(2 * ROUND_MS) // it recovers
  const answers = cluster.network.sent(follower, first)
  release()
  await lab.sleep(ROUND_MS / 2)
  lab.aimsAt('the late snapshot gets a reply', cluster.network.sent(follower, first) > answers)
  cluster.reset(leader)
  for (const end of holds) end()
  await relyOn(cluster, follower, leader, 'n', 'seat')
}

/** Makes a write or a sync of a node's next snapshot fail. In many designs, the third sync is that of the directory. */
function failInSnapshot(cluster: Cluster, node: string, fault: 'is full' | 'fails a sync', seed: number): Aim {
  const { lab } = cluster
  const strike = () => cluster.breakDisk(node, fault)
  if (fault === 'fails a sync') return aimAtSnapshot(lab, node, variant(seed, [1, 3, 2]), strike, { only: 'sync' })
  if (seed % 2 === 0) return aimAtSnapshot(lab, node, 2, strike, { only: 'write' })
  // Only the snapshot finds no room. If the appends after it failed too, they would make the node read its disk again.
  return aimAtSnapshot(lab, node, 1, () => cluster.acts() && lab.program(node).disk.failWrites(1), { only: 'write' })
}

async function interrupt(cluster: Cluster, seed: number): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await serve(cluster, 'INCR', 'n')
  if (seed % 2 === 0) await fill(cluster, 2)
  await leaveBehind(cluster, follower)
  cluster.isolate(follower)
  await cluster.start(follower)
  await lab.sleep(ROUND_MS / 2) // its recovery is over
  const fault = variant(seed, ['power failure', 'kill', 'is full', 'torn write', 'fails a sync'])
  const isCrash = fault !== 'is full' && fault !== 'fails a sync'
  const aim = isCrash
    ? crashInSnapshot(cluster, follower, fault, 1 + ((seed - 1) % 11))
    : failInSnapshot(cluster, follower, fault, seed)
  cluster.heal()
  await awaitAim(lab, 'the fault strikes during the installation', () => aim.hasStruck, 8 * ROUND_MS)
  aim.stop()
  if (!isCrash) await lab.sleep(3 * ROUND_MS)
  await cluster.recover()
  const leader = await requireCaughtUp(cluster, follower)
  cluster.split()
  await cluster.reboot('power failure', follower)
  await relyOn(cluster, follower, leader, 'n', 'seat')
}

/** The follower's own, older snapshot is still on its way to the disk when the leader's arrives. */
async function overtake(cluster: Cluster, seed: number): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await serve(cluster, 'SET', 'seat', 'Bob')
  await fill(cluster, 1, 50_000)
  await lab.sleep(3 * ROUND_MS)
  let speedUp = () => {}
  const aim = aimAtSnapshot(lab, follower, 1, () => {
    speedUp = slowDownSyncs(lab, follower, 100)
  })
  for (let count = 0; count < 2 && !aim.hasStruck; count++) {
    await fill(cluster, 1, 50_000)
    await lab.sleep(2 * ROUND_MS)
  }
  speedUp() // a sync that has begun stays slow
  aim.stop()
  cluster.isolate(follower)
  await serve(cluster, 'SET', 'seat', 'Ada')
  await fill(cluster, 4, 50_000)
  cluster.reset(follower)
  cluster.heal()
  const isSyncing = () => lab.program(follower).disk.pendingSyncs > 0
  lab.aimsAt('the follower needs a snapshot while it syncs its own', isSyncing())
  if (isSyncing()) lab.note(`${follower} needs a snapshot, and is still syncing its own`)
  let leader = await requireCaughtUp(cluster, follower)
  // A further snapshot would repair the file. So in every second run, the follower gets no more messages before its crash.
  const crashesAtOnce = variant(seed, [false, true])
  if (crashesAtOnce) cluster.split()
  await lab.until(() => !isSyncing(), 3_000)
  await lab.sleep(crashesAtOnce ? ROUND_MS / 2 : 2 * ROUND_MS)
  if (!crashesAtOnce) leader = await requireCaughtUp(cluster, follower)
  cluster.split()
  await cluster.reboot('power failure', follower)
  await relyOn(cluster, follower, leader, 'n', 'seat')
}

/** Every installation fails for half a minute. A pause between the attempts that keeps doubling then outlasts the fault. */
async function failForLong(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await leaveBehind(cluster, follower)
  cluster.isolate(follower)
  await cluster.start(follower)
  await lab.sleep(ROUND_MS / 2) // its recovery is over
  lab.program(follower).mayExit = true
  cluster.breakDisk(follower, 'is full')
  cluster.heal()
  await lab.sleep(30_000)
  lab.aimsAt(
    'the follower has failed to install a snapshot',
    lab.program(follower).isRunning && hasDiskFailed(lab, follower),
  )
  await cluster.recover()
  await requireCaughtUp(cluster, follower, 15_000)
}

/** All keys are deleted while the follower is down, so the snapshot that it needs has no data. */
async function installEmpty(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await serve(cluster, 'SET', 'gone', '1')
  await lab.sleep(ROUND_MS)
  cluster.crash('kill', follower)
  await serve(cluster, 'DEL', 'gone')
  // These keys don't exist, and their long names fill the log.
  for (let count = 0; count < 16; count++) await serve(cluster, 'DEL', noise(count, LOG_BYTES / 4))
  await lab.sleep(ROUND_MS)
  lab.aimsAt('the follower needs deleted entries', needsSnapshot(cluster, follower, await cluster.leader()))
  const [third = ''] = cluster.others(follower, await cluster.leader())
  cluster.isolate(third) // so that no write reaches a later snapshot
  await cluster.start(follower)
  await requireCaughtUp(cluster, follower)
  await cluster.within(4 * ROUND_MS, cluster.send(follower, 'GET', 'gone'))
}

/** The snapshot has a value that is larger than most designs' pieces. Its index has two digits, and the follower's has one. */
async function installLargeValue(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await countUp(cluster, 3)
  await lab.sleep(ROUND_MS)
  cluster.crash('kill', follower)
  await countUp(cluster, TEN - 3)
  await serve(cluster, 'SET', 'large', noise('large', 1_000_000))
  const index = lastIndexAt(cluster, await cluster.leader())
  await serve(cluster, 'SET', 'seat', 'Ada')
  await lab.sleep(2 * ROUND_MS)
  await fill(cluster, 1, 1_000_000) // a snapshot may begin before the write that causes it is applied
  await lab.sleep(2 * ROUND_MS)
  // Our log starts at the snapshot before the newest.
  lab.aimsAt("the leader's snapshot has the large value", logStartAt(cluster, await cluster.leader()) >= index - 1)
  await cluster.start(follower)
  const leader = await requireCaughtUp(cluster, follower)
  cluster.isolate(leader) // only the follower has the last write, so it leads next
  await read(cluster, 'large', 'seat', 'n')
}

/** The checks of checkpoint 7b.1, the simplest first. */
export const INSTALL_CHECKS: readonly Check[] = [
  scenario({
    name: 'a follower catches up after the leader has deleted its entries',
    seeds: 2,
    promise: DURABLE,
    async run(cluster, seed) {
      const { lab } = cluster
      const [, follower] = await bootWith(cluster)
      await leaveBehind(cluster, follower)
      await cluster.start(follower)
      await requireCaughtUp(cluster, follower)
      await cluster.recover()
      await lab.sleep(cluster.patienceMs / 2) // the third node may have raised its term
      await read(cluster, 'seat')
      await lab.sleep(2 * ROUND_MS)
      const reply = await cluster.request(follower, ['GET', 'seat'])
      if (!isSuccess(reply))
        lab.fail(
          'a follower that has caught up serves commands',
          `At ${follower}, GET seat returned ${showReply(reply)}.`,
        )
      if (seed % 2 === 0) await transferAgain(cluster, follower)
      await audit(cluster, follower, 'seat', 'n')
    },
  }),
  scenario({
    name: "a snapshot replaces the follower's keys and its conflicting entries",
    seeds: 3,
    async run(cluster, seed) {
      const [leader, follower] = await bootWith(cluster)
      const victim = seed % 3 === 1 ? follower : leader
      await serve(cluster, 'SET', 'gone', '1')
      await cluster.lab.sleep(2 * ROUND_MS)
      cluster.isolate(victim)
      if (victim === leader) {
        // Its log becomes longer than the snapshot that it will get.
        for (let count = 0; count < 10; count++) await offer(cluster, leader, ['INCR', 'y'])
        await cluster.reboot('kill', leader) // or it would submit those commands again
      }
      await serve(cluster, 'DEL', 'gone')
      await fill(cluster, 3)
      await read(cluster, 'y')
      await aimAtTransfer(cluster, victim)
      const isLonger = lastIndexAt(cluster, victim) > lastIndexAt(cluster, await cluster.leader())
      if (victim === leader) cluster.lab.aimsAt("the old leader's log reaches beyond the snapshot", isLonger)
      cluster.reset(victim)
      cluster.heal()
      await requireCaughtUp(cluster, victim)
      if (seed % 3 === 0) await cluster.reboot('power failure', victim)
      await audit(cluster, victim, 'gone', 'y', 'n')
    },
  }),
  scenario({ name: 'a follower that lacks one deleted entry catches up, twice', seeds: 1, run: missOneEntry }),
  scenario({ name: 'a follower catches up from a snapshot of an empty store', seeds: 1, run: installEmpty }),
  scenario({
    name: 'a follower catches up from a snapshot with a value of 1,000,000 bytes',
    seeds: 1,
    promise: DURABLE,
    run: installLargeValue,
  }),
  scenario({
    name: 'a crash or a disk error while installing a snapshot loses nothing',
    seeds: 8,
    promise: DURABLE,
    run: interrupt,
  }),
  scenario({ name: 'a follower catches up after its disk has been full for 30 s', seeds: 1, run: failForLong }),
  scenario({ name: 'a snapshot that arrives late takes no node back', seeds: 4, promise: DURABLE, run: deliverLate }),
  NEEDLESS_SNAPSHOT_CHECK,
  scenario({
    name: "an installed snapshot has the leader's request IDs",
    seeds: 2,
    promise: ONCE,
    async run(cluster, seed) {
      const [, follower] = await bootWith(cluster)
      const { replied } = await hideResult(cluster, follower)
      if (seed % 2 === 0) cluster.crash('kill', await cluster.leader())
      await awaitRetry(cluster, follower, replied)
      await audit(cluster, follower, 'n')
    },
  }),
  {
    ...scenario({
      name: "a node's own slow snapshot does not replace a newer one",
      seeds: 2,
      promise: DURABLE,
      run: overtake,
    }),
    lesson: LESSONS.ownSnapshot,
  },
]
