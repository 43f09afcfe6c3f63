/** Checkpoint 7a.6: a node keeps working while it writes a snapshot to a slow disk. */
import { lastIndexAt } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { isSuccess, showReply } from '#minikv-checks/harness/reply'
import { hasDiskFailed } from '#minikv-checks/single/disk-faults.node'
import { type Aim, aimAtSnapshot, hangNextCall, slowDownSyncs } from '#minikv-checks/snapshots/disk.node'
import { restartApart } from '#minikv-checks/snapshots/log-start.node'
import {
  attempt,
  bootWith,
  crashInSnapshot,
  DURABLE,
  fill,
  UNSEEN,
  writeUntilCrash,
} from '#minikv-checks/snapshots/moves.node'
import { noise, showSize } from '#minikv-checks/snapshots/sizes.node'

const KEEPS_WORKING = 'a node keeps working while it writes a snapshot'
const VALUES = 6
const HANG_MS = 400
/** About how many disk calls a snapshot of 60 KB takes. */
const CALLS_PER_SNAPSHOT = 10

/**
 * Stores `dataBytes`, and then slows all disks down, so that a snapshot takes `snapshotMs`. The key `n` comes before the
 * large values and `m` after them, so one of the two changes while a snapshot goes through the store.
 */
async function slowDownDisks(cluster: Cluster, dataBytes: number, snapshotMs: number): Promise<() => void> {
  const { lab, nodes } = cluster
  const leader = await cluster.leader()
  const values = Array.from({ length: VALUES }, (_, index) => ['SET', `m${index}`, noise(index, dataBytes / VALUES)])
  await cluster.request(leader, ['INCR', 'n'], { isQuiet: true })
  for (const command of values) {
    await cluster.request(leader, command, UNSEEN)
    await lab.sleep(ROUND_MS / 2)
  }
  await lab.sleep(3 * ROUND_MS)
  lab.noteFault(
    `the store has ${showSize(dataBytes)}, and the disks sync ${showSize((dataBytes / snapshotMs) * 1_000)}/s`,
  )
  const speedUps = nodes.map((node) => slowDownSyncs(lab, node, dataBytes / snapshotMs))
  return () => {
    for (const speedUp of speedUps) speedUp()
  }
}

async function keepWorking(cluster: Cluster): Promise<void> {
  const { lab, monitor, nodes } = cluster
  await bootWith(cluster)
  await slowDownDisks(cluster, 600_000, 3_000)
  const leader = await cluster.leader()
  const [term, client] = [monitor.term(leader), lab.connect(leader, UNSEEN)]
  const write = async (key: string, length: number, pauseMs: number) => {
    const reply = await client.send('SET', key, noise(lab.calls.length, length))
    const rival = monitor.history.find(({ state }) => (state.term ?? 0) > term)?.node
    if (!isSuccess(reply)) lab.fail(KEEPS_WORKING, `At ${leader}, a small SET returned ${showReply(reply)}.`)
    if (rival !== undefined) lab.fail(KEEPS_WORKING, `${leader} led term ${term}, but ${rival} started an election.`)
    await lab.sleep(pauseMs)
  }
  lab.note(`a client keeps sending SET to ${leader}`)
  const started = new Set<string>()
  for (let round = 0; round < nodes.length && !started.has(leader); round++) {
    const aims = nodes.map((node) => aimAtSnapshot(lab, node, 1, () => started.add(node), { isQuiet: true }))
    // A design may wait until its log is as large as its data. During a snapshot, the writes are smaller.
    for (let count = 0; count < 100 && !aims.some((aim) => aim.hasStruck); count++) await write('x', 8_000, 60)
    for (let count = 0; count < 40; count++) await write('y', 20, 100)
    for (const aim of aims) aim.stop()
  }
  lab.aimsAt('the leader takes a slow snapshot', started.has(leader))
}

/** A node votes, or replaces entries, between the start of its snapshot and the end. */
async function changeTerm(cluster: Cluster, seed: number): Promise<void> {
  const { lab, monitor } = cluster
  const [leader] = await bootWith(cluster)
  const term = monitor.term(leader)
  const speedUp = await slowDownDisks(cluster, 120_000, 2_400)
  const aim = aimAtSnapshot(lab, leader, 1, () => {})
  for (let count = 0; count < 40 && !aim.hasStruck; count++)
    await cluster.request(leader, ['SET', 'x', noise(count, 4_000)], UNSEEN)
  aim.stop()
  await lab.sleep(3 * ROUND_MS)
  speedUp() // the syncs that have begun stay slow
  cluster.isolate(leader)
  if (seed % 2 === 0) void cluster.send(leader, 'INCR', 'm')
  await attempt(cluster, 'INCR', 'n')
  cluster.heal()
  await serve(cluster, 'INCR', 'm')
  const isInTime = monitor.term(leader) > term && lab.program(leader).disk.pendingSyncs > 0
  lab.aimsAt('the old leader enters a new term while it syncs its snapshot', isInTime)
  await lab.sleep(3_000)
  await restartApart(cluster)
  if (seed % 2 === 0) await audit(cluster, leader, 'n', 'm')
  else await read(cluster, 'n', 'm')
}

/** An append fails during a slow snapshot. It does so on every node, or the leader would repair the damage. */
async function failAppend(cluster: Cluster, seed: number): Promise<void> {
  const { lab, nodes } = cluster
  const [leader] = await bootWith(cluster)
  const speedUp = await slowDownDisks(cluster, 120_000, 2_400)
  const aims = nodes.map((node) => aimAtSnapshot(lab, node, 1, () => {}, { isQuiet: true }))
  for (let count = 0; count < 40 && !aims.every((aim) => aim.hasStruck); count++)
    await cluster.request(leader, ['SET', 'x', noise(count, 4_000)], UNSEEN)
  for (const aim of aims) aim.stop()
  await lab.sleep(ROUND_MS)
  // The next snapshot would repair the damage. In one variant, it has to wait for a leader, and is then cut short.
  const delaysRepair = variant(seed, [false, true])
  if (!delaysRepair) speedUp() // the syncs that have begun stay slow
  for (const node of nodes) cluster.breakDisk(node, variant(seed, ['fails a sync', 'is full']))
  void cluster.send(leader, 'INCR', 'm')
  const hasMet = (node: string) => hasDiskFailed(lab, node) && lab.program(node).disk.pendingSyncs > 0
  await lab.until(() => nodes.every((node) => hasDiskFailed(lab, node)), 1_500)
  lab.aimsAt('an append fails on a majority while their snapshots are being synced', nodes.filter(hasMet).length >= 2)
  await cluster.recover()
  if (delaysRepair) cluster.split()
  await lab.sleep(3_000)
  cluster.heal()
  await serve(cluster, 'INCR', 'n')
  speedUp()
  await restartApart(cluster)
  await audit(cluster, leader, 'n', 'm')
}

/** One disk call of a snapshot hangs, while the log grows enough for the next. If that begins, it hangs too. */
async function overlap(cluster: Cluster): Promise<void> {
  const { lab } = cluster
  const [, follower] = await bootWith(cluster)
  await serve(cluster, 'INCR', 'n')
  const fillUntilHang = async () => {
    const hang = () => cluster.acts() && hangNextCall(lab, follower, HANG_MS)
    const aim = aimAtSnapshot(lab, follower, 1, hang, { only: 'write' })
    for (let count = 0; count < 3 && !aim.hasStruck; count++) await fill(cluster, 1)
    aim.stop()
    return aim.hasStruck
  }
  const hangs = await fillUntilHang()
  const index = lastIndexAt(cluster, follower)
  await fillUntilHang()
  await serve(cluster, 'INCR', 'n')
  lab.aimsAt('the log grows while a snapshot hangs', hangs && lastIndexAt(cluster, follower) > index + 1)
  await lab.sleep(HANG_MS)
  await restartApart(cluster)
  await audit(cluster, follower, 'n')
}

/** Cuts the power once the sync after a snapshot's rename has ended. The next append's sync would also save the rest. */
function crashAfterSwitch(cluster: Cluster, node: string): Aim {
  const { lab } = cluster
  const { disk } = lab.program(node)
  const rename = aimAtSnapshot(lab, node, 2, () => {}, { only: 'change' })
  const aim = { hasStruck: false, stop: () => {} }
  let hasSynced = false
  const stopWatching = lab.afterEachEvent(() => {
    if (!rename.hasStruck) return
    if (disk.pendingSyncs > 0) hasSynced = true
    else aim.hasStruck ||= hasSynced
  })
  aim.stop = () => {
    stopWatching()
    rename.stop()
    if (aim.hasStruck) cluster.crash('power failure', node)
  }
  return aim
}

/** The checks of checkpoint 7a.6, the simplest first. */
export const BACKGROUND_CHECKS: readonly Check[] = [
  scenario({ name: 'a slow snapshot delays no command, and causes no election', seeds: 1, run: keepWorking }),
  scenario({
    name: 'writes during a snapshot survive a crash at any point',
    seeds: 7,
    promise: DURABLE,
    async run(cluster, seed) {
      const [leader, follower] = await bootWith(cluster)
      const speedUp = await slowDownDisks(cluster, 60_000, 150)
      const victim = seed % 3 === 0 ? leader : follower
      const how = variant(seed, ['power failure', 'torn write', 'kill', 'power failure', 'power failure'])
      // A crash during the second snapshot also shows what the switch to the first one has lost.
      const atCall = 5 + (seed % CALLS_PER_SNAPSHOT) + variant(seed, [CALLS_PER_SNAPSHOT, 0])
      const aim = seed % 7 === 0 ? crashAfterSwitch(cluster, victim) : crashInSnapshot(cluster, victim, how, atCall)
      await writeUntilCrash(cluster, aim, how, 80, 4_000)
      speedUp()
      await audit(cluster, victim, 'n', 'm', 'page')
    },
  }),
  scenario({ name: 'an election during a snapshot is not forgotten', seeds: 2, promise: DURABLE, run: changeTerm }),
  scenario({ name: 'a slow snapshot does not overlap with the next one', seeds: 1, promise: DURABLE, run: overlap }),
  scenario({
    name: 'an append that fails during a snapshot loses nothing',
    seeds: 2,
    promise: DURABLE,
    run: failAppend,
  }),
]
