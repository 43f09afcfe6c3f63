/** The steps that scenarios share. None relies on a protocol, so one may miss its aim, but can't fail a correct program. */
import { type Cluster, RECOVERY_MS, SKIPPED } from '#minikv-checks/cluster/cluster.node'
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { type Command, errorCode, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'

const RETRY_MS = { least: 20, most: 400 }
const ATTEMPT_MS = 1_000
/** Long enough for a few round trips with their syncs. */
export const ROUND_MS = 80

/** The leader, and the followers in random order. */
export type Roles = readonly [leader: string, first: string, second: string, third: string, fourth: string]

/** Waits for a leader. With three nodes, the last two roles are empty. */
export async function roles(cluster: Cluster): Promise<Roles> {
  const leader = await cluster.leader()
  const [first = '', second = '', third = '', fourth = ''] = cluster.others(leader)
  return [leader, first, second, third, fourth]
}

/** Starts all members, and waits until the followers know the leader. */
export async function boot(cluster: Cluster): Promise<Roles> {
  await cluster.start(...cluster.members)
  await cluster.leader()
  cluster.patienceMs = Math.min(RECOVERY_MS, Math.max(cluster.patienceMs, 4 * cluster.nowMs))
  await cluster.lab.sleep(ROUND_MS)
  return roles(cluster)
}

/** Has the leader execute a command, and retries as a client would. Fails if a majority doesn't manage that in time. */
export async function serve(cluster: Cluster, ...command: Command): Promise<string> {
  if (!cluster.acts()) return SKIPPED
  const { majority, lab } = cluster
  const untilMs = cluster.nowMs + (majority ? RECOVERY_MS : ATTEMPT_MS)
  for (let [pauseMs, previous] = [RETRY_MS.least, '']; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS.most)) {
    const leader = await cluster.leader()
    const reply = await cluster.request(leader, command, { timeoutMs: ATTEMPT_MS, isQuiet: true })
    if (reply !== previous) lab.note(`at ${leader}: ${showCommand(command)} → ${showReply(reply)}`, command[1])
    previous = reply
    if (isSuccess(reply) || errorCode(reply) === 'ERR') return reply
    if (cluster.nowMs >= untilMs) {
      if (majority === undefined) return reply
      const seen = `${list(majority)} could communicate for 5 s, but at their leader ${leader}, ${showCommand(command)} still returned ${showReply(reply)}.`
      lab.fail("a majority's leader answers commands within 5 s", seen)
    }
    await lab.sleep(pauseMs)
  }
}

/** Reads keys at the leader. */
export async function read(cluster: Cluster, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) await serve(cluster, 'GET', key)
}

/** Sends commands one after another, without waiting for replies that may never come. */
export async function offer(cluster: Cluster, node: string, ...commands: readonly Command[]): Promise<void> {
  for (const command of commands) await cluster.within(15, cluster.send(node, ...command))
}

/** Whether a node says that it is in a trial election, as with `role:precandidate`. A design need not say so. */
export function isPreCandidate({ monitor }: Cluster, node: string): boolean {
  return /^pre/i.test(monitor.role(node) ?? '')
}

/**
 * Tries to make a node the next leader. Its voters are paused while it campaigns alone, so that its term is ahead when
 * they resume. Returns at the moment at which any of them leads, with all other nodes cut off.
 */
export async function favour(cluster: Cluster, node: string, voters: Nodes): Promise<string> {
  const { lab, monitor } = cluster
  if (monitor.isLeader(node) && monitor.term(node) >= monitor.lastTerm) {
    cluster.split([node, ...voters])
    return node
  }
  if (monitor.isLeader(node) || monitor.term(node) < monitor.lastTerm) {
    cluster.unblock([node, ...voters], [node, ...voters])
    await lab.until(() => monitor.term(node) >= monitor.lastTerm, cluster.patienceMs)
  }
  cluster.split()
  cluster.pause(...voters)
  const term = Math.max(...voters.map((voter) => monitor.term(voter) + (monitor.isLeader(voter) ? 1 : 2)))
  await lab.until(() => monitor.term(node) >= term || isPreCandidate(cluster, node), cluster.patienceMs)
  // With PreVote, its term stays. Its requests come first when the voters resume, but a leader would refuse them.
  for (const leader of voters.filter((voter) => isPreCandidate(cluster, node) && monitor.isLeader(voter))) {
    cluster.resume(leader)
    await lab.until(() => !monitor.isLeader(leader), cluster.patienceMs)
  }
  const { lastTerm } = monitor
  cluster.split([node, ...voters])
  cluster.resume(...voters)
  await lab.until(() => monitor.lastTerm > lastTerm, cluster.patienceMs)
  return cluster.leader()
}

/** In many designs only the leader's copy of the data answers clients. So this reads keys after trying to make a node lead. */
export async function audit(cluster: Cluster, node: string, ...keys: readonly string[]): Promise<void> {
  await cluster.recover()
  await read(cluster, ...keys)
  await cluster.lab.sleep(2 * ROUND_MS)
  for (const key of keys)
    await cluster.within(ROUND_MS, Promise.all(cluster.inUse.map((each) => cluster.send(each, 'GET', key))))
  cluster.lab.requireLinearizable('the cluster behaves like one store')
  await favour(cluster, node, cluster.others(node))
  await read(cluster, ...keys)
}

/** Starts a client at each node, which sends random commands on the keys `x` and `n`. Returns the function that stops them. */
export function startLoad(cluster: Cluster, pauseMsMax: number): () => Promise<void> {
  let [isRunning, value] = [true, 0]
  const work = async (home: string) => {
    const random = cluster.random.fork(home)
    while (isRunning) {
      const commands = [
        ['SET', 'x', `v${++value}`],
        ['GET', 'x'],
        ['INCR', 'n'],
        ['GET', 'n'],
        ['DEL', 'x'],
      ]
      const command = commands[random.integer(0, 9) % commands.length] ?? []
      const node = random.chance(0.5) ? home : (cluster.leaderAmong(cluster.nodes) ?? home)
      if (cluster.lab.program(node).isListening) await cluster.within(600, cluster.request(node, command))
      await cluster.lab.sleep(random.integer(1, pauseMsMax))
    }
  }
  const clients = cluster.nodes.filter(() => cluster.acts()).map(work)
  return async () => {
    isRunning = false
    await Promise.all(clients)
  }
}

/** Returns a value that is larger than most designs' batches, and that compresses to a short line in a story. */
export function bulk(letter: string): string {
  return letter.repeat(300_000)
}
