/**
 * Changes the members as an operator would, and compares the nodes' `INFO` with what the replies have promised.
 *
 * Shrinking never skips a change, because the rest of a scenario depends on it.
 */
import { lastIndexAt, logStartAt } from '#minikv-checks/cluster/aims.node'
import { type Cluster, peerOf, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { describeReach, reachOf } from '#minikv-checks/cluster/demands.node'
import type { Change } from '#minikv-checks/cluster/membership'
import { ROUND_MS, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import type { ClientOptions } from '#minikv-checks/harness/client.node'
import { bulkOf, type Command, errorCode, showBytes, showCommand, showReply } from '#minikv-checks/harness/reply'

/** The promise that a leader breaks if it fails while it considers a change. */
export const UNDISTURBED = "a command about another node doesn't depose the leader"
/** The promised 5 s for a reply, and some tolerance. */
const DEADLINE_MS = 5_100
/** The time within which a repeated command must succeed. */
const CHANGE_MS = 10_000
const RETRY_MS = { least: 40, most: 500 }
/** So small that a few writes cause a snapshot. */
const LOG_BYTES = 2_000
const QUIET: ClientOptions = { isQuiet: true, isUnrecorded: true, timeoutMs: 1_000 }

/** Returns the command that makes a change. */
export function commandFor([verb, node]: Change): Command {
  return ['MEMBER', verb, verb === 'ADD' ? peerOf(node) : node]
}

/** Sends a change once, and records what the reply proves. */
export async function ask(cluster: Cluster, at: string, change: Change, options: ClientOptions = {}): Promise<string> {
  const complete = cluster.membership.begin(change)
  const reply = await cluster.request(at, commandFor(change), { timeoutMs: DEADLINE_MS, ...options })
  complete(reply)
  return reply
}

/** Whether a leader has a change and then commits a write in the same term, which commits the change too. */
async function hasCommitted(cluster: Cluster, leader: string, [verb, node]: Change): Promise<boolean> {
  const readInfo = async () => {
    const lines = bulkOf(await cluster.request(leader, ['INFO'], QUIET))?.split('\r\n') ?? []
    const members = lines.find((line) => line.startsWith('members:'))?.split(/[:,]/)
    const hasChange = lines.includes('role:leader') && members?.includes(node) === (verb === 'ADD')
    return hasChange ? lines.find((line) => line.startsWith('term:')) : undefined
  }
  const term = await readInfo()
  if (term === undefined || (await cluster.request(leader, ['SET', 'probe', '.'], QUIET)) !== 'OK') return false
  return (await readInfo()) === term
}

/**
 * Repeats a change at the leader until it is committed, and fails if a majority doesn't manage that in time. Returns false
 * without such a majority, and when `isExcused` is true for the leader.
 */
export async function commit(
  cluster: Cluster,
  change: Change,
  isExcused = (_leader: string) => false,
): Promise<boolean> {
  const { lab, membership, majority = [] } = cluster
  const [verb, node] = change
  const isPossible = membership.isMajority(majority, node) && (verb === 'REMOVE' || majority.includes(node))
  const untilMs = cluster.nowMs + CHANGE_MS
  for (let [pauseMs, previous] = [RETRY_MS.least, '']; ; pauseMs = Math.min(2 * pauseMs, RETRY_MS.most)) {
    if (cluster.members.includes(node) === (verb === 'ADD')) return true
    const leader = await cluster.leader()
    if (isExcused(leader)) return false
    const reply = await ask(cluster, leader, change, { isQuiet: true })
    const shown = showCommand(commandFor(change))
    if (reply !== previous) lab.note(`at ${leader}: ${shown} → ${showReply(reply)}`)
    previous = reply
    if (membership.doubtful.includes(node) && (await hasCommitted(cluster, leader, change))) membership.commit(change)
    if (cluster.members.includes(node) === (verb === 'ADD')) return true
    if (!isPossible) return false
    if (cluster.nowMs >= untilMs) {
      const seen = `An operator repeated ${shown} at the leader for 10 s. The last reply was ${showReply(reply)}.`
      lab.fail(`a working majority can ${verb === 'ADD' ? 'add a node' : 'remove a member'}`, seen)
    }
    await lab.sleep(pauseMs)
  }
}

/** Removes a member, unless it has become the leader. Returns whether that is committed. */
export async function removeFollower(cluster: Cluster, node: string): Promise<boolean> {
  const isCommitted = await commit(cluster, ['REMOVE', node], (leader) => leader === node)
  cluster.lab.aimsAt(`${node} is removed`, isCommitted)
  return isCommitted
}

/** Starts a spare host with `--join`. */
export async function startSpare(cluster: Cluster, node: string): Promise<void> {
  cluster.lab.note(`${node} starts with --join`)
  await cluster.start(node)
}

/** Starts a spare host, and adds it. Returns whether that is committed. */
export async function add(cluster: Cluster, node: string): Promise<boolean> {
  await startSpare(cluster, node)
  const isCommitted = await commit(cluster, ['ADD', node])
  cluster.lab.aimsAt(`${node} is added`, isCommitted)
  return isCommitted
}

/** Fails unless the leader returns `ERR` for a command. It may return `NOTDONE` at first. */
export async function requireRefusal(cluster: Cluster, promise: string, command: Command): Promise<void> {
  const untilMs = cluster.nowMs + RECOVERY_MS
  let reply = await cluster.request(await cluster.leader(), command)
  while (errorCode(reply) === 'NOTDONE' && cluster.nowMs < untilMs) {
    await cluster.lab.sleep(RETRY_MS.most)
    reply = await cluster.request(await cluster.leader(), command)
  }
  cluster.lab.expect(promise, command, reply, '(error) ERR')
}

/** Whether the members that one node has published include another. Like `cluster/aims.node.ts`, it is only for aims. */
export function countsAsMember(cluster: Cluster, at: string, node: string): boolean {
  return cluster.inspector.stateOf(at)?.members?.includes(node) ?? false
}

/** Sends a removal to the leader of three members, and fails if it succeeds without `needed`, one of the two that remain. */
export async function requireUncommitted(
  cluster: Cluster,
  promise: string,
  { leader, removed, needed }: Readonly<Record<'leader' | 'removed' | 'needed', string>>,
): Promise<string> {
  const isReachable = reachOf(cluster, leader).includes(needed)
  const reply = await ask(cluster, leader, ['REMOVE', removed])
  cluster.lab.aimsAt("the change is in the leader's log", !countsAsMember(cluster, leader, removed))
  if (isReachable || reply !== 'OK') return reply
  const seen = `${describeReach(cluster, leader)}, and yet MEMBER REMOVE ${removed} returned OK.`
  return cluster.lab.fail(promise, `${seen} A majority of ${list(cluster.members)} needs both.`)
}

/** Describes the first running member whose `INFO` contradicts the replies, or the `INFO` of the leader. */
function findDisagreement(cluster: Cluster): string | undefined {
  const { monitor, members, working } = cluster
  const { doubtful } = cluster.membership
  const leader = cluster.leaderAmong(working) ?? ''
  const shown = leader === '' ? members : (monitor.members(leader)?.split(',') ?? members)
  const expected = cluster.nodes.filter((node) => (doubtful.includes(node) ? shown : members).includes(node))
  const node = expected.find((each) => working.includes(each) && monitor.members(each) !== expected.join())
  if (node === undefined) return undefined
  const text = monitor.members(node)
  const seen = text === undefined ? 'has no line that starts with members:' : `shows members:${showBytes(text)}`
  return `INFO at ${node} ${seen}, but should show members:${expected.join()}.`
}

/** Fails unless all running members soon show the same members, and those fit the replies. The network must be whole. */
export async function requireAgreement(cluster: Cluster, promise: string): Promise<void> {
  const untilMs = cluster.nowMs + RECOVERY_MS
  do {
    await cluster.lab.sleep(ROUND_MS)
    for (const node of cluster.working) cluster.monitor.refresh(node)
    await cluster.lab.sleep(ROUND_MS)
  } while (findDisagreement(cluster) !== undefined && cluster.nowMs < untilMs)
  const seen = findDisagreement(cluster)
  if (seen !== undefined) cluster.lab.fail(promise, seen)
}

/** Makes the nodes that start from now on take a snapshot after a few writes. */
export function snapshotOften(cluster: Cluster): void {
  cluster.flags = ['--log-bytes', `${LOG_BYTES}`]
}

/** Returns a write of which two fill the log. */
export function filler(): Command {
  return ['SET', 'filler', '.'.repeat(LOG_BYTES / 2)]
}

/** Writes enough for a few snapshots, so that no log has the earlier entries any more. */
export async function fillLog(cluster: Cluster): Promise<void> {
  const index = lastIndexAt(cluster, await cluster.leader())
  for (let count = 0; count < 6; count++) await serve(cluster, ...filler())
  await cluster.lab.sleep(ROUND_MS)
  cluster.lab.aimsAt('the leader has deleted the earlier entries', logStartAt(cluster, await cluster.leader()) >= index)
}
