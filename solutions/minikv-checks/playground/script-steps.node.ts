/** The steps that the situations' scripts share. They aim at roles and wait for events, so they fit any design. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { list, type Nodes } from '#minikv-checks/cluster/network.node'
import { errorCode, isSuccess, showReply } from '#minikv-checks/harness/reply'
import type { Controls } from '#minikv-checks/playground/controls.node'
import { LATENCY_MS } from '#minikv-checks/playground/traffic'

/** Long enough for the followers to learn what the leader has done. */
export const SETTLE_MS = 250
/** Long enough for a follower to find the new leader, and to send it a command again. */
export const RETRY_MS = 1_500
const ATTEMPTS_MAX = 5

/** The program didn't do what a situation needs. The message is a clause. */
export class Unreached extends Error {}

/** Runs after the nodes have started. It may return the time that a page shows first, which is otherwise its end. */
export type Script = (controls: Controls) => Promise<number> | Promise<void>

/** Returns the cluster, which every situation of the mode `cluster` has. */
export function clusterOf({ cluster }: Controls): Cluster {
  if (cluster === undefined) throw new Error('the situation needs a cluster')
  return cluster
}

/** Resolves in the instant in which one of the nodes leads. */
export async function awaitLeader(controls: Controls, nodes: Nodes = clusterOf(controls).members): Promise<string> {
  const cluster = clusterOf(controls)
  await controls.lab.until(() => cluster.leaderAmong(nodes) !== undefined, RECOVERY_MS)
  const leader = cluster.leaderAmong(nodes)
  if (leader === undefined) throw new Unreached(`none of ${list(nodes)} reported role:leader in INFO within 5 s`)
  return leader
}

/** Waits for a leader whose followers know it, and has it execute some commands. */
export async function settle(controls: Controls, ...commands: readonly string[]): Promise<[string, string, string]> {
  await awaitLeader(controls)
  await controls.lab.sleep(SETTLE_MS)
  if (commands.length > 0 && controls.checker.expectsReplies) {
    await execute(controls, ...commands)
    await controls.lab.sleep(SETTLE_MS)
  }
  const leader = await awaitLeader(controls)
  const [first = '', second = ''] = clusterOf(controls).members.filter((node) => node !== leader)
  return [leader, first, second]
}

/** Like `settle`, but the first follower has also forwarded a command, so its connection to the leader is open. */
export async function settleWithForwarding(controls: Controls): Promise<[string, string, string]> {
  const [leader, follower, other] = await settle(controls)
  const reply = await controls.terminal.send(follower, 'GET n')
  if (!isSuccess(reply)) throw new Unreached(`at the follower ${follower}, GET n returned ${showReply(reply)}`)
  await controls.lab.sleep(SETTLE_MS)
  return [leader, follower, other]
}

/** Sends commands to the leader or the only program, one at a time. Each must succeed. */
export async function execute(controls: Controls, ...commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const reply = await attempt(controls, command)
    if (!isSuccess(reply)) throw new Unreached(`${command} returned ${showReply(reply)}`)
  }
}

/** Retries a command that is turned away, as a new leader or a recovering server may do. */
export async function attempt(controls: Controls, command: string): Promise<string> {
  for (let attempts = 1; ; attempts++) {
    const reply = await controls.terminal.send(controls.find('leader'), command)
    if (errorCode(reply) !== 'NOTDONE' || attempts === ATTEMPTS_MAX) return reply
    await controls.lab.sleep(SETTLE_MS)
  }
}

/** Sends a command whose reply may never come. */
export async function offer(controls: Controls, node: string, text: string): Promise<void> {
  controls.perform({ kind: 'command', node, text })
  await controls.lab.sleep(LATENCY_MS)
}
