/** Step 5d: forwarding. */
import { type Cluster, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { requireOrder } from '#minikv-checks/cluster/first-writes.node'
import { boot, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { type Command, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'

/** Sends a command to a cluster that has had time to recover. */
async function requireSuccess(cluster: Cluster, node: string, ...command: Command): Promise<void> {
  const reply = await cluster.request(node, command, { timeoutMs: 1_000 })
  if (isSuccess(reply)) return
  const role = cluster.monitor.isLeader(node) ? 'leader' : 'follower'
  const seen = `At the ${role} ${node}, ${showCommand(command)} returned ${showReply(reply)}.`
  cluster.lab.fail('every node of a healthy cluster executes commands in 1 s', seen)
}

/** The checks of step 5d, the simplest first. */
export const FORWARDING_CHECKS: readonly Check[] = [
  scenario({
    name: 'every node executes commands, also after the leader has changed',
    seeds: 2,
    async run(cluster, seed) {
      const { lab, nodes } = cluster
      const [leader] = await boot(cluster)
      if (seed % 2 === 0) {
        await Promise.all(nodes.map((node) => cluster.within(ROUND_MS, cluster.send(node, 'INCR', 'n'))))
        cluster.crash('power failure', leader)
        await cluster.leader()
        await cluster.recover()
        lab.splitWrites()
      }
      await lab.sleep(RECOVERY_MS)
      for (const node of nodes) {
        await requireSuccess(cluster, node, 'SET', 'x', seed % 2 === 0 ? `\u0000ÿ\r\n${node}` : node)
        await Promise.all(nodes.map((reader) => requireSuccess(cluster, reader, 'GET', 'x')))
        const error = await cluster.request(node, ['INCR', 'x'])
        lab.expect('every node returns the real result of a command', ['INCR', 'x'], error, '(error) ERR')
        await requireOrder(cluster, node)
      }
      await Promise.all([...nodes, ...nodes].map((node) => requireSuccess(cluster, node, 'INCR', 'n')))
      await Promise.all(nodes.map((node, index) => requireSuccess(cluster, node, 'GET', index === 0 ? 'x' : 'n')))
    },
  }),
  scenario({
    name: 'a follower forwards a value of 1,000,000 bytes, and returns it',
    seeds: 1,
    async run(cluster) {
      const [, follower] = await boot(cluster)
      await cluster.lab.sleep(RECOVERY_MS)
      await requireSuccess(cluster, follower, 'SET', 'x', 'large'.repeat(200_000))
      await requireSuccess(cluster, follower, 'GET', 'x')
    },
  }),
  scenario({
    name: 'a follower that is cut off tells no stale value, and no false NOTDONE',
    seeds: 6,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      await serve(cluster, 'SET', 'x', '1')
      await cluster.lab.sleep(2 * ROUND_MS)
      cluster.block(cluster.others(follower), [follower])
      const writing = cluster.send(follower, 'INCR', 'n')
      await serve(cluster, 'SET', 'x', '2')
      await offer(cluster, follower, ['GET', 'x'])
      const fault = variant(seed, ['reset', 'kill', 'silence'])
      if (fault === 'reset') cluster.reset(follower)
      else if (fault === 'kill') cluster.crash('kill', leader)
      else await cluster.within(cluster.patienceMs, writing)
      cluster.heal()
      await cluster.within(cluster.patienceMs, writing)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: "a node that has restarted gives no client another command's reply",
    seeds: 4,
    async run(cluster, seed) {
      const { lab } = cluster
      const [leader, follower, other] = await boot(cluster)
      await serve(cluster, 'SET', 'm', '100')
      // The first command is applied before the restart, or while the second one waits.
      if (seed % 2 === 0) {
        cluster.block([other], [leader])
        cluster.block([leader], [follower])
      }
      await cluster.within(seed % 2 === 0 ? 20 : ROUND_MS, cluster.send(follower, 'INCR', 'n'))
      await cluster.reboot('kill', follower)
      const heard = cluster.network.sent(follower, leader)
      cluster.unblock([leader], [follower])
      await lab.until(() => cluster.network.sent(follower, leader) > heard, 4 * ROUND_MS)
      const writing = cluster.send(follower, 'INCR', 'm')
      await lab.sleep(10)
      cluster.heal()
      await cluster.within(cluster.patienceMs, writing)
      await cluster.within(cluster.patienceMs, cluster.send(follower, 'INCR', 'm'))
      await read(cluster, 'n', 'm')
    },
  }),
]
