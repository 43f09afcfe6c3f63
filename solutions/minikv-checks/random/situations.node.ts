/** What the cluster is in the middle of when a round's fault strikes. A fault at a random time would rarely hit any of these. */
import { needsSnapshot } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { ROUND_MS } from '#minikv-checks/cluster/moves.node'
import { type End, type Fault, type Faults, NETWORK_FAULTS, STORAGE_FAULTS } from '#minikv-checks/random/faults.node'
import type { Workload } from '#minikv-checks/random/workload.node'
import { aimAtSnapshot } from '#minikv-checks/snapshots/disk.node'

/** Most designs save a snapshot in about this many disk calls. */
const SNAPSHOT_CALLS = 7
/** A message of this size is taken for a snapshot, or for one of its pieces. */
const PIECE_BYTES_MIN = 1_500

/** What a situation works with. */
export interface Scene {
  readonly cluster: Cluster
  readonly faults: Faults
  readonly workload: Workload
  /** The leader at the start of the round, and the node at which the round aims. They may be the same. */
  readonly leader: string
  readonly victim: string
  /** Writing this much makes most designs take a snapshot. */
  readonly snapshotBytes: number
  /** Starts one of these faults at a node. */
  strike(node: string, faults: readonly Fault[]): void
  /** Call it once at a moment at which the cluster is busy. An operator may then change the members. */
  beginOperation(): void
  /** Call it once the situation no longer needs the other nodes. In some rounds, one of them then goes down. */
  loseAnotherNode(): void
}

/** Brings a state about, and calls `strike` in it. Resolves with false if the state never came. No demand may rely on that. */
export type Situation = (scene: Scene) => Promise<boolean>

/** Strikes at one of the victim's disk calls for a snapshot, or shortly after it, while `cause` runs. */
async function atDiskCall(scene: Scene, cause: (hasStruck: () => boolean) => Promise<unknown>): Promise<boolean> {
  const { cluster, victim } = scene
  const { lab, random } = cluster
  const strike = () => scene.strike(victim, random.chance(0.85) ? STORAGE_FAULTS : NETWORK_FAULTS)
  // A later fault hits the appends that continue beside the snapshot.
  const delayMs = random.chance(0.3) ? random.uniform() * ROUND_MS : undefined
  const call = random.integer(1, delayMs === undefined ? SNAPSHOT_CALLS + 1 : 4)
  const aim = aimAtSnapshot(lab, victim, call, () => delayMs === undefined && strike())
  let isOver = false
  const caused = cause(() => aim.hasStruck).finally(() => {
    isOver = true
  })
  await lab.until(() => aim.hasStruck || isOver, 10_000)
  await lab.until(() => aim.hasStruck, 8 * ROUND_MS)
  aim.stop()
  if (aim.hasStruck && delayMs !== undefined) await lab.sleep(delayMs).then(strike)
  if (!aim.hasStruck) strike()
  await caused
  return aim.hasStruck
}

/** Strikes when the victim has been sent a large message. */
async function atPiece({ cluster, leader, victim, strike }: Scene, cause: () => Promise<unknown>): Promise<boolean> {
  const { lab, network, random } = cluster
  const wanted = cluster.pick([1, 1, 2, 3])
  let pieces = 0
  network.onMessage = (_from, to, bytes) => {
    if (to === victim && bytes.length >= PIECE_BYTES_MIN) pieces++
  }
  await cause()
  if (await lab.until(() => pieces > 0, cluster.patienceMs)) await lab.until(() => pieces >= wanted, 4 * ROUND_MS)
  network.onMessage = undefined
  await lab.sleep(random.uniform() * cluster.pick([0, 10, ROUND_MS]))
  if (pieces > 0) strike(random.chance(0.7) ? victim : (cluster.leaderAmong(cluster.working) ?? leader), NETWORK_FAULTS)
  return pieces > 0
}

/** The victim takes a snapshot of its own. */
export const snapshot: Situation = (scene) => {
  scene.loseAnotherNode()
  scene.beginOperation()
  return atDiskCall(scene, (hasStruck) => scene.workload.fill(3 * scene.snapshotBytes, hasStruck))
}

/** The victim comes back, and needs entries that the others have deleted. */
export const catchUp: Situation = async (scene) => {
  const { cluster, faults, workload, leader, victim } = scene
  const away = cluster.pick<Fault>(['kill', 'power failure', 'cut', 'cut', 'deaf', 'deaf'])
  const endAway = faults.start(away, victim, leader)
  void workload.write(victim) // its node may retry it after the snapshot
  if (victim === leader) await awaitSuccessor(cluster, leader)
  scene.beginOperation()
  await workload.fill(3 * scene.snapshotBytes)
  const isUnknown = cluster.inspector.stateOf(victim)?.logStart === undefined
  const isBehind = isUnknown || needsSnapshot(cluster, victim, cluster.leaderAmong(cluster.working) ?? leader)
  scene.loseAnotherNode()
  cluster.reset(victim) // or its links would deliver all that it has missed
  if (!cluster.lab.program(victim).isRunning) await endAway() // before the aim, so that no crash interrupts its start
  return (await cluster.pick([atDiskCall, atPiece])(scene, endAway)) && isBehind
}

/** Crashes the victim after `wait`, or as soon as it begins another snapshot, which would replace a damaged file. */
export async function crashBeforeRepair(
  { cluster, victim, strike }: Scene,
  wait: () => Promise<unknown>,
): Promise<void> {
  const crash = () => strike(victim, ['power failure', 'power failure', 'kill'])
  const aim = aimAtSnapshot(cluster.lab, victim, 1, crash, { isCreation: true })
  await wait()
  aim.stop()
  if (!aim.hasStruck) crash()
}

/** Makes one of the first disk calls of the victim's next snapshot hang. Returns the end of that fault. */
async function hangInSnapshot({
  cluster,
  faults,
  workload,
  leader,
  victim,
  snapshotBytes,
}: Scene): Promise<End | undefined> {
  let end: End | undefined
  const aim = aimAtSnapshot(cluster.lab, victim, cluster.random.integer(2, 6), () => {
    end = faults.start('hangs', victim, leader)
  })
  await workload.fill(3 * snapshotBytes, () => aim.hasStruck)
  await cluster.lab.until(() => aim.hasStruck, 4 * ROUND_MS)
  aim.stop()
  return end
}

/** The victim's own snapshot hangs halfway, and continues after the fault. */
export const hangingSnapshot: Situation = async (scene) => {
  const { cluster, workload, victim } = scene
  const endHang = await hangInSnapshot(scene)
  scene.loseAnotherNode()
  scene.beginOperation()
  scene.strike(victim, ['fails a write', 'fails a sync', 'fails a sync', 'cut'])
  await cluster.within(ROUND_MS, workload.write())
  await endHang?.()
  if (cluster.random.chance(0.7)) await crashBeforeRepair(scene, () => cluster.within(2 * ROUND_MS, workload.write()))
  return endHang !== undefined
}

/** The victim's own snapshot hangs halfway, and continues after the victim has got a newer one from the leader. */
export const overtakenSnapshot: Situation = async (scene) => {
  const { cluster, faults, workload, leader } = scene
  const victim = scene.victim === leader ? (cluster.others(leader)[0] ?? leader) : scene.victim
  const endHang = await hangInSnapshot({ ...scene, victim })
  const endCut = faults.start('cut', victim, leader)
  scene.beginOperation()
  await workload.fill(2.5 * scene.snapshotBytes)
  scene.loseAnotherNode()
  cluster.reset(victim)
  await endCut()
  await endHang?.()
  await crashBeforeRepair({ ...scene, victim }, () => cluster.lab.sleep(cluster.pick([ROUND_MS, 4 * ROUND_MS])))
  return endHang !== undefined
}

/** The leader is lost, and the others elect its successor. */
export const election: Situation = async (scene) => {
  const { cluster, faults, workload, leader, victim, strike } = scene
  const { lab, monitor, random } = cluster
  const { lastTerm } = monitor
  const loss = cluster.pick<Fault>(['cut', 'cut', 'cut', 'pause', 'kill', 'kill', 'mute', 'power failure'])
  // The leader's last entry, the replies to it or the news of its commit are then still on their way.
  await cluster.within(random.uniform() * 30, workload.write(cluster.pick([leader, victim])))
  const endLoss = faults.start(loss, leader, victim)
  const moment = cluster.pick(['campaign', 'victory', 'victory', 'first write'])
  const campaigns = () => cluster.members.some((node) => monitor.term(node) > lastTerm)
  const hasCome = await (moment === 'campaign'
    ? lab.until(campaigns, cluster.patienceMs)
    : awaitSuccessor(cluster, leader))
  scene.loseAnotherNode()
  scene.beginOperation()
  workload.read(...cluster.members)
  if (moment === 'first write') await cluster.within(2 * ROUND_MS, workload.write())
  else await lab.sleep(random.uniform() * 8)
  const successor = cluster.leaderAmong(cluster.working) ?? victim
  if (hasCome) strike(cluster.pick([successor, ...cluster.others(leader)]), NETWORK_FAULTS)
  if (random.chance(0.7)) await endLoss()
  return hasCome
}

/** The leader steps down, and wins again without a restart. Then messages of its earlier term arrive. */
export const reelection: Situation = async (scene) => {
  const { cluster, faults, workload, leader, victim, strike } = scene
  const { lab, monitor } = cluster
  const { lastTerm } = monitor
  const follower = victim === leader ? (cluster.others(leader)[0] ?? leader) : victim
  const stranded = faults.start('late from', follower, leader)
  workload.read(leader, follower)
  await stranded()
  const endCut = faults.start('all cut', leader, follower)
  void workload.write(leader) // its log is then the most recent
  await lab.until(() => !monitor.isLeader(leader), 2 * cluster.patienceMs)
  cluster.reset(...cluster.others(leader).filter((node) => node !== follower))
  const endPause = faults.start('pause', follower, leader)
  await endCut()
  await lab.until(() => monitor.lastTerm > lastTerm, cluster.patienceMs)
  await endPause()
  scene.beginOperation()
  await cluster.within(2 * ROUND_MS, workload.write())
  scene.loseAnotherNode()
  faults.deliverLate()
  await lab.sleep(ROUND_MS / 4)
  strike(cluster.leaderAmong(cluster.working) ?? leader, NETWORK_FAULTS)
  return monitor.lastTerm > lastTerm
}

/** The leader has just received a change of the members, or has just logged it. */
export const change: Situation = async ({ cluster, leader, victim, strike, beginOperation, loseAnotherNode }) => {
  const { lab, monitor, random } = cluster
  const members = monitor.members(leader)
  loseAnotherNode()
  beginOperation()
  const hasCome = random.chance(0.8) && (await lab.until(() => monitor.members(leader) !== members, 8 * ROUND_MS))
  await lab.sleep(random.uniform() * cluster.pick([0, 0, 3, 15]))
  strike(cluster.pick([leader, leader, victim]), random.chance(0.8) ? NETWORK_FAULTS : STORAGE_FAULTS)
  return hasCome
}

/** Resolves with true once another node leads a later term. */
export function awaitSuccessor(cluster: Cluster, leader: string): Promise<boolean> {
  const others = cluster.nodes.filter((node) => node !== leader)
  return cluster.lab.until(() => cluster.leaderAmong(others) !== undefined, cluster.patienceMs)
}
