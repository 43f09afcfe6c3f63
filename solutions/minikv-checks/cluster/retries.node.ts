/** Step 6b: retries that apply once. */
import { type Cluster, SKIPPED } from '#minikv-checks/cluster/cluster.node'
import { requireOrder } from '#minikv-checks/cluster/first-writes.node'
import { boot, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { writeMany } from '#minikv-checks/cluster/replication.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { type Command, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'

const ONCE = 'a command applies at most once, and returns its own result'
const RETRY_MS = 3_000
/** An error is excused if the election ended later than this before it. A node may be waiting to retry for so long. */
const BACKOFF_MS_MAX = 1_500

/** Sends a command, and requires its result unless the node retried for long enough while the election dragged on. */
export async function requireResult(
  cluster: Cluster,
  node: string,
  key: string,
  name = 'INCR',
  ...rest: Command
): Promise<void> {
  const sentMs = cluster.nowMs
  const command = [name, key, ...rest]
  const reply = await cluster.send(node, ...command)
  if (reply === SKIPPED || isSuccess(reply)) return
  const waitedMs = Math.round(cluster.nowMs - sentMs)
  const hasLeader = cluster.leaderAmong(cluster.working) !== undefined
  if (waitedMs >= RETRY_MS && (!hasLeader || cluster.nowMs - cluster.monitor.electedMs < BACKOFF_MS_MAX)) return
  const seen = `At ${node}, ${showCommand(command)} returned ${showReply(reply)} after ${waitedMs} ms.`
  cluster.lab.fail('a follower retries a command until it has the real result', seen)
}

/** Lets a follower's connection to the leader open, which it may do only for its first command. */
async function warmUp(cluster: Cluster, follower: string): Promise<void> {
  await cluster.within(4 * ROUND_MS, cluster.send(follower, 'GET', 'n'))
}

/** The checks of step 6b, the simplest first. */
export const RETRY_CHECKS: readonly Check[] = [
  scenario({
    name: 'a command at a follower gets its result, whenever the leader dies',
    seeds: 12,
    promise: ONCE,
    async run(cluster, seed) {
      const { lab, random } = cluster
      const [leader, follower] = await boot(cluster)
      await warmUp(cluster, follower)
      const moment = variant(seed, ['committed', 'before', 'during', 'during'])
      const fail = () => (seed % 3 === 0 ? cluster.reset(...cluster.nodes) : cluster.crash('kill', leader))
      if (moment === 'before') fail()
      if (moment === 'committed') cluster.block([leader], [follower])
      const results = Promise.all(
        ['n', 'm', 'n'].slice(0, seed < 5 ? 1 : 3).map((key) => requireResult(cluster, follower, key)),
      )
      await lab.sleep(moment === 'committed' ? 40 : random.uniform() * 20)
      if (moment !== 'before') fail()
      cluster.heal()
      await results
      await read(cluster, 'n', 'm')
    },
  }),
  scenario({
    name: 'a retry applies once, whether it reaches the same leader or the next',
    seeds: 8,
    promise: ONCE,
    async run(cluster, seed) {
      const { lab, network } = cluster
      const [leader, follower, other] = await boot(cluster)
      await warmUp(cluster, follower)
      cluster.block([leader], [follower])
      const writing = cluster.send(follower, 'INCR', 'n')
      await lab.sleep(40)
      if (seed % 4 !== 1) {
        // The follower learns of the new leader, but not yet of its command's result.
        cluster.crash('kill', leader)
        await cluster.leader()
        const answers = network.sent(follower, other)
        await lab.until(() => network.sent(follower, other) > answers, ROUND_MS)
        cluster.block([other], [follower])
      }
      await cluster.within(cluster.patienceMs / 2, writing)
      cluster.heal()
      await cluster.within(5_000, writing)
      await lab.sleep(ROUND_MS)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: 'a command gets no NOTDONE if an earlier attempt reached a leader',
    seeds: 1,
    promise: 'a command that got NOTDONE never takes effect',
    async run(cluster) {
      const [leader, follower, other] = await boot(cluster)
      await warmUp(cluster, follower)
      cluster.block([leader, other], [follower])
      const writing = cluster.send(follower, 'INCR', 'n')
      await cluster.lab.sleep(40)
      cluster.isolate(follower)
      await cluster.within(5_000, writing)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: 'a retry is answered although a later command has overtaken it',
    seeds: 2,
    promise: ONCE,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      await warmUp(cluster, follower)
      if (seed % 2 === 1) cluster.block([follower], [leader])
      else cluster.block([leader], [follower])
      const results = [requireResult(cluster, follower, 'n')]
      await cluster.lab.sleep(30)
      cluster.reset(follower)
      cluster.heal()
      for (let count = 0; count < 8; count++) {
        results.push(requireResult(cluster, follower, 'm'))
        await cluster.lab.sleep(30)
      }
      await Promise.all(results)
      await read(cluster, 'n', 'm')
    },
  }),
  scenario({
    name: "retries keep the order of a connection's commands",
    seeds: 3,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      await warmUp(cluster, follower)
      cluster.block([follower], [leader])
      const ordering = requireOrder(cluster, follower)
      await cluster.lab.sleep(30)
      if (seed % 3 === 0) cluster.reset(follower)
      else cluster.crash('kill', leader)
      cluster.heal()
      await ordering
    },
  }),
  scenario({
    name: 'a retry applies once, also after restarts and many other commands',
    seeds: 3,
    promise: ONCE,
    async run(cluster, seed) {
      const [leader, follower, other] = await boot(cluster)
      await warmUp(cluster, follower)
      cluster.block([leader, other], [follower])
      const writing = cluster.send(follower, 'INCR', 'n')
      await cluster.lab.sleep(40)
      cluster.isolate(follower)
      const between = variant(seed, ['restart', 'commands', 'late copies'])
      if (between === 'restart') await cluster.reboot('power failure', leader, other)
      await serve(cluster, 'INCR', 'n')
      if (between === 'commands') await writeMany(cluster, leader, 1_100, 1_500)
      if (between === 'late copies') await cluster.lab.sleep(cluster.patienceMs)
      cluster.heal()
      await cluster.within(5_000, writing)
      await cluster.lab.sleep(2 * ROUND_MS)
      await read(cluster, 'n')
    },
  }),
]
