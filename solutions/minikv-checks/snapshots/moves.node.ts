/**
 * The steps that scenarios with snapshots share.
 *
 * Until step 7b, any follower may stay behind for good, so two nodes need not be able to commit. All three always can,
 * because a majority has every entry that a snapshot covers. So step 7a uses `serve` and `read` only with all three.
 */
import { awaitAim } from '#minikv-checks/cluster/aims.node'
import { type Cluster, type Crash, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { boot, ROUND_MS, type Roles } from '#minikv-checks/cluster/moves.node'
import { type Command, isSuccess, showReply } from '#minikv-checks/harness/reply'
import { type Aim, aimAtSnapshot } from '#minikv-checks/snapshots/disk.node'
import { noise, showSize } from '#minikv-checks/snapshots/sizes.node'

/** The `--log-bytes` of most scenarios. A few small commands stay below it. */
export const LOG_BYTES = 3_000
/** The promise that a lost or repeated write breaks. */
export const DURABLE = 'a snapshot loses no write, and applies none twice'
/** The promise that a follower breaks if it stays behind. */
export const CATCHES_UP = 'a follower that needs deleted entries catches up'
/** The options of a client that stays out of the story and the history. */
export const UNSEEN = { isQuiet: true, isUnrecorded: true, timeoutMs: 1_000 } as const
/** Lets the slower follower get an entry before the next one. */
const PAUSE_MS = 15

/** Starts all nodes with `--log-bytes`, and waits until the followers know the leader. */
export function bootWith(cluster: Cluster, logBytes: number = LOG_BYTES): Promise<Roles> {
  cluster.flags = ['--log-bytes', String(logBytes)]
  cluster.lab.note(`every node has --log-bytes ${logBytes}`)
  return boot(cluster)
}

/**
 * Overwrites the key `filler` at the leader, and returns how many writes have succeeded. By default, that fills a log of
 * `LOG_BYTES` four times.
 */
export async function fill(cluster: Cluster, count = 4, length: number = LOG_BYTES): Promise<number> {
  if (!cluster.acts()) return 0
  const { lab } = cluster
  const leader = await cluster.leader()
  const client = lab.connect(leader, UNSEEN)
  let written = 0
  while (written < count && isSuccess(await client.send('SET', 'filler', noise(lab.calls.length, length)))) {
    written++
    await lab.sleep(PAUSE_MS)
  }
  client.close()
  if (written > 0) lab.note(`at ${leader}: ${written} × SET filler (${showSize(length)}) → OK`)
  return written
}

/** Sends a command to the leader, and demands no reply. */
export async function attempt(cluster: Cluster, ...command: Command): Promise<void> {
  const leader = await cluster.leader()
  await cluster.lab.sleep(ROUND_MS) // a new leader may turn commands away until it has committed an entry
  await cluster.within(4 * ROUND_MS, cluster.send(leader, ...command))
}

/** Crashes a node ahead of one of its disk calls for snapshots. */
export function crashInSnapshot(cluster: Cluster, node: string, how: Crash, atCall: number): Aim {
  return aimAtSnapshot(cluster.lab, node, atCall, () => cluster.crash(how, node))
}

/**
 * Has three clients write to `n`, `m` and `page` at the leader, so that logs have entries beyond a snapshot. When the aim
 * has struck, all nodes crash, so no node retries a command.
 */
export async function writeUntilCrash(
  cluster: Cluster,
  aim: Aim,
  how: Crash,
  pauseMsMax: number,
  pageBytes = 400,
): Promise<void> {
  const { lab, random } = cluster
  const leader = await cluster.leader()
  let isRunning = true
  const work = async (key: string) => {
    const client = lab.connect(leader, { name: `at ${leader}` })
    while (isRunning && client.closed === undefined) {
      await client.send(...(key === 'page' ? ['SET', key, noise(lab.calls.length, pageBytes)] : ['INCR', key]))
      await lab.sleep(random.uniform() * pauseMsMax)
    }
    client.close()
  }
  for (const key of ['n', 'm', 'page']) void work(key)
  await awaitAim(lab, 'the crash strikes during a snapshot', () => aim.hasStruck, 50 * pauseMsMax)
  aim.stop()
  isRunning = false
  cluster.crash(how, ...cluster.working)
  await cluster.start(...cluster.nodes)
}

/** Cuts the third node off, and fails unless the follower and the leader commit a write to `n` in time. Returns the leader. */
export async function requireCaughtUp(cluster: Cluster, follower: string, withinMs = RECOVERY_MS): Promise<string> {
  const untilMs = cluster.nowMs + withinMs
  const first = await cluster.leader()
  const [third = ''] = cluster.others(first, follower)
  cluster.isolate(cluster.nodes.find((node) => !cluster.working.includes(node)) ?? third)
  for (let previous = ''; ; await cluster.lab.sleep(ROUND_MS)) {
    const leader = await cluster.leader()
    const isLast = cluster.nowMs >= untilMs
    const reply = await cluster.request(leader, ['INCR', 'n'], { timeoutMs: 1_000, isQuiet: true })
    if (reply !== previous) cluster.lab.note(`at ${leader}: INCR n → ${showReply(reply)}`, 'n')
    if (isSuccess(reply)) return leader
    previous = reply
    const seen = `${leader} needs ${follower} for a majority, and could commit nothing for ${withinMs / 1_000} s.`
    if (isLast) cluster.lab.fail(CATCHES_UP, seen)
  }
}

/** Starts a node, holds back the first large message to it, and breaks that connection. The result delivers the message. */
export async function strandSnapshot(cluster: Cluster, from: string, to: string): Promise<() => void> {
  const { lab } = cluster
  const sockets = () => lab.world.tcp.socketsOf(from).filter(({ peer }) => peer.host === to)
  const written = new Map(sockets().map((socket) => [socket, socket.writtenBytes]))
  const releases: (() => void)[] = []
  // An observer runs at the end of the event that wrote the message, so the message is complete, and still on its way.
  const holds = () => {
    for (const socket of releases.length === 0 ? sockets() : []) {
      const bytes = socket.writtenBytes - (written.get(socket) ?? 0)
      written.set(socket, socket.writtenBytes)
      if (bytes < LOG_BYTES / 2) continue
      releases.push(socket.pipe.hold(), socket.peer.pipe.hold())
      socket.lose('timed out')
      lab.noteFault(`${from}'s connection to ${to} breaks, with a large message still on its way`)
    }
    return releases.length > 0
  }
  await Promise.all([cluster.start(to), awaitAim(lab, 'a snapshot is held up', holds, cluster.patienceMs)])
  return () => {
    if (releases.length > 0) lab.noteFault(`that old message reaches ${to}`)
    for (const release of releases) release()
  }
}
