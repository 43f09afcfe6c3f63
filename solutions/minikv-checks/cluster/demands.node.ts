/** What several checks demand. Each demand first looks at the faults, because shrinking may have skipped some. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { boot, type Roles, roles, serve } from '#minikv-checks/cluster/moves.node'
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { type Command, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'

/** The time within which a leader without a majority steps down, and some tolerance. */
const STEP_DOWN_MS = 2_200
const RETRY_MS = 250

/** Starts all members, sets `x` to 1, and waits until all of them are in the leader's term. */
export async function bootWithData(cluster: Cluster): Promise<Roles> {
  const { lab, monitor } = cluster
  await boot(cluster)
  await serve(cluster, 'SET', 'x', '1')
  await lab.sleep(RETRY_MS)
  await lab.until(() => cluster.members.every((node) => monitor.term(node) === monitor.lastTerm), RECOVERY_MS)
  return roles(cluster)
}

/** Returns the running nodes that a node's messages can reach, also through other nodes. That includes itself. */
export function reachOf(cluster: Cluster, node: string): Nodes {
  const running = cluster.nodes.filter((each) => cluster.lab.program(each).isRunning)
  const reached = new Set([node])
  for (const from of reached) for (const to of running) if (cluster.network.isOpen(from, to)) reached.add(to)
  return [...reached]
}

/** Says whom a node can reach, as in "a could reach only b". */
export function describeReach(cluster: Cluster, node: string): string {
  const others = reachOf(cluster, node).slice(1)
  return `${node} could reach ${others.length === 0 ? 'no other node' : `only ${list(others)}`}`
}

/** Sends a command, and fails if it succeeds although the node's messages can reach no majority of the members. */
export async function requireNoResult(
  cluster: Cluster,
  promise: string,
  node: string,
  command: Command,
  timeoutMs = 400,
): Promise<void> {
  const { lab, membership } = cluster
  const mayHaveMajority = membership.mayBeMajority(reachOf(cluster, node))
  const reply = await cluster.request(node, command, { timeoutMs })
  if (mayHaveMajority || !isSuccess(reply)) return
  const members = cluster.nodes.length === cluster.members.length ? '' : `The members were ${list(cluster.members)}. `
  const result = `${showCommand(command)} returned ${showReply(reply)}`
  lab.fail(promise, `${members}${describeReach(cluster, node)}, and yet ${result}.`)
}

/** Repeats a command at each of these nodes, and fails unless each gives a result in time. */
export async function requireResults(
  cluster: Cluster,
  promise: string,
  nodes: Nodes,
  command: Command,
  isInTime: (waitedMs: number) => boolean = (waitedMs) => waitedMs < RECOVERY_MS,
): Promise<void> {
  const { lab, nowMs: startMs } = cluster
  const repeat = async (node: string) => {
    let [hasResult, last] = [false, 'nothing']
    while (isInTime(cluster.nowMs - startMs)) {
      void cluster.request(node, command, { isQuiet: true, isUnrecorded: true }).then((reply) => {
        hasResult ||= isSuccess(reply)
        last = showReply(reply)
      })
      if (await lab.until(() => hasResult, RETRY_MS)) return
    }
    const seconds = Math.round((cluster.nowMs - startMs) / 1_000)
    lab.fail(promise, `A client repeated ${showCommand(command)} at ${node} for ${seconds} s, and got ${last}.`)
  }
  await Promise.all(nodes.map(repeat))
}

/** Fails if the leader loses its role or its term before `faults` resolves. */
export async function requireLeaderStays(
  cluster: Cluster,
  promise: string,
  leader: string,
  faults: () => Promise<void>,
): Promise<void> {
  const { lab, monitor } = cluster
  const term = monitor.term(leader)
  const hasLost = () => !monitor.isLeader(leader) || monitor.term(leader) !== term
  if (hasLost()) return
  let hasEnded = false
  const ended = faults().finally(() => {
    hasEnded = true
  })
  ended.catch(() => {}) // it is awaited below
  await lab.until(() => hasEnded || hasLost(), 60_000)
  if (!hasLost()) return ended
  const now = `role:${monitor.role(leader)} and term:${monitor.term(leader)}`
  lab.fail(promise, `${leader} led term ${term}, and could always reach a majority. Now its INFO shows ${now}.`)
}

/** Fails if a leader that no majority can reach keeps its role. */
export async function requireStepDown(cluster: Cluster, promise: string, leader: string): Promise<void> {
  const { lab, monitor, membership } = cluster
  const heard = cluster.working.filter((node) => reachOf(cluster, node).includes(leader))
  if (membership.mayBeMajority(heard) || (await lab.until(() => !monitor.isLeader(leader), STEP_DOWN_MS))) return
  const others = heard.filter((node) => node !== leader)
  const from = others.length === 0 ? 'from no other node' : `only from ${list(others)}`
  lab.fail(promise, `${leader} had received messages ${from} for 2 s, and its INFO still showed role:leader.`)
}
