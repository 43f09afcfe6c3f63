/**
 * The checkpoints of step 5b that precede the rule for votes. Without that rule a stale node can win an election, so these
 * scenarios keep every node that lacks an acknowledged write from campaigning.
 */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { requireNoResult } from '#minikv-checks/cluster/demands.node'
import { boot, bulk, favour, offer, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { countUp, TEN } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'
import { type Command, isSuccess, showReply } from '#minikv-checks/harness/reply'

/** The promise that a read of a lost write breaks. */
export const KEEPS_WRITES = 'an acknowledged write is never lost'
const EVERY_BYTE = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte))

/** Sends a pipeline, whose successful commands must take effect in order. */
export async function requireOrder(cluster: Cluster, node: string): Promise<void> {
  const client = cluster.lab.connect(node, { name: `at ${node}` })
  const commands: Command[] = [
    ['SET', 'p', '5'],
    ['INCR', 'p'],
    ['GET', 'p'],
    ['DEL', 'p'],
    ['INCR', 'p'],
    ['GET', 'p'],
  ]
  const expected = ['OK', '(integer) 6', '"6"', '(integer) 1', '(integer) 1', '"1"']
  const replies = await client.pipeline(commands)
  client.close()
  if (!replies.every(isSuccess)) return
  for (const [index, command] of commands.entries())
    cluster.lab.expect(
      "one connection's commands take effect in order",
      command,
      replies[index] ?? '',
      expected[index] ?? '',
    )
}

/** Starts the cluster, and has the leader execute every kind of command on the keys `x`, `n` and `ÿ\n`. */
export async function executeEachCommand(cluster: Cluster): Promise<void> {
  await boot(cluster)
  await serve(cluster, 'SET', 'x', '1')
  await serve(cluster, 'SET', 'ÿ\n', EVERY_BYTE)
  for (const command of ['INCR', 'DEL', 'DEL', 'GET']) await serve(cluster, command, 'n')
  await serve(cluster, 'INCR', 'ÿ\n')
  await requireOrder(cluster, await cluster.leader())
  await serve(cluster, 'INCR', 'x')
}

/** A leader is cut off with an entry of its own. Then only it and its successor remain, and it leads again. */
async function deposeLeader(cluster: Cluster, isCommitted: boolean): Promise<void> {
  const [old] = await boot(cluster)
  await serve(cluster, 'SET', 'x', '1')
  await cluster.lab.sleep(ROUND_MS)
  cluster.isolate(old)
  await offer(cluster, old, ['SET', 'y', 'old'])
  const leader = await cluster.leader()
  if (isCommitted) await serve(cluster, 'SET', 'x', 'new')
  cluster.crash('kill', ...cluster.others(old, leader))
  if (!isCommitted) await offer(cluster, leader, ['SET', 'x', 'new'])
  cluster.reset(old)
  cluster.heal()
  await serve(cluster, 'SET', 'z', '1')
  await favour(cluster, old, [leader])
  await read(cluster, 'x', 'y')
}

/** The largest minority dies while the indexes have one digit. When they have two, one more follower dies. */
async function loseFollowers(cluster: Cluster): Promise<void> {
  const { length } = cluster.nodes
  await boot(cluster)
  await countUp(cluster, 3)
  await cluster.lab.sleep(ROUND_MS)
  cluster.crash('kill', ...cluster.others(await cluster.leader()).slice(0, Math.floor((length - 1) / 2)))
  await countUp(cluster, TEN - 2)
  await read(cluster, 'n')
  const leader = await cluster.leader()
  const followers = cluster.others(leader).filter((node) => cluster.working.includes(node))
  cluster.crash('kill', ...followers.slice(0, 1))
  const promise = 'a write is acknowledged only once more than half of the nodes have it'
  await requireNoResult(cluster, promise, leader, ['SET', 'x', '1'])
}

/** The checks of checkpoints 5b.1 to 5b.6. */
export const FIRST_WRITE_CHECKS: readonly Check[] = [
  scenario({
    name: 'the leader executes GET, SET, DEL and INCR, in order',
    checkpoint: 1,
    seeds: 1,
    async run(cluster) {
      await executeEachCommand(cluster)
      await read(cluster, 'x', 'ÿ\n')
    },
  }),
  scenario({
    name: 'the next leader has the writes that were made a moment ago',
    checkpoint: 2,
    seeds: 1,
    promise: KEEPS_WRITES,
    async run(cluster) {
      await executeEachCommand(cluster)
      await cluster.lab.sleep(500)
      cluster.crash('kill', await cluster.leader())
      await read(cluster, 'x', 'ÿ\n')
    },
  }),
  scenario({
    name: 'a leader acknowledges a write with one follower, but not with none',
    checkpoint: 3,
    seeds: 1,
    async run(cluster) {
      const [, follower] = await boot(cluster)
      cluster.crash('kill', follower)
      await serve(cluster, 'SET', 'x', '1')
      const leader = await cluster.leader()
      cluster.isolate(leader)
      const reply = await cluster.request(leader, ['SET', 'x', '2'], { timeoutMs: 1_000 })
      if (!isSuccess(reply) || cluster.others(leader).some((node) => cluster.network.isOpen(leader, node))) return
      const seen = `${leader} could reach no other node, and yet SET x 2 returned ${showReply(reply)}.`
      cluster.lab.fail('a write is acknowledged only once a majority has it', seen)
    },
  }),
  scenario({
    name: 'a write needs more than half of the nodes, from one node to five',
    checkpoint: 3,
    seeds: 5,
    size: [4, 1, 3, 2, 5],
    run: loseFollowers,
  }),
  scenario({
    name: 'a leader that is cut off answers no read from its old copy',
    checkpoint: 3,
    seeds: 1,
    promise: 'a read returns the latest acknowledged write',
    async run(cluster) {
      const [old] = await boot(cluster)
      await serve(cluster, 'SET', 'x', '1')
      await cluster.lab.sleep(ROUND_MS)
      cluster.isolate(old)
      await serve(cluster, 'SET', 'x', '2')
      await cluster.within(ROUND_MS, cluster.send(old, 'GET', 'x'))
    },
  }),
  scenario({
    name: 'a follower gets the entries that a broken connection lost',
    checkpoint: 4,
    seeds: 4,
    promise: KEEPS_WRITES,
    async run(cluster, seed) {
      const { monitor } = cluster
      const [leader, behind, other] = await boot(cluster)
      const term = monitor.lastTerm
      // The follower's log ends at index 9 in one of these runs, whether or not a leader begins with an empty entry.
      const earlier = variant(seed, [0, 0, TEN - 1, TEN - 2])
      await countUp(cluster, earlier)
      if (earlier > 0) await cluster.lab.sleep(ROUND_MS)
      cluster.block([leader], [behind])
      if (seed % 4 === 2) await serve(cluster, 'SET', 'y', bulk('y'))
      await serve(cluster, 'SET', 'x', '1')
      cluster.reset(behind)
      cluster.heal()
      cluster.crash('kill', other)
      await serve(cluster, 'SET', 'z', '1')
      if (monitor.lastTerm > term) return // the follower may have won while it was behind
      await favour(cluster, behind, [leader])
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'the followers get a value of 1,000,000 bytes that are not text',
    checkpoint: 4,
    seeds: 1,
    async run(cluster) {
      await boot(cluster)
      await serve(cluster, 'SET', 'x', '\0'.repeat(1_000_000)) // JSON needs six bytes for each
    },
  }),
  scenario({
    name: "a new leader's entry replaces one that the old leader had alone",
    checkpoint: 5,
    seeds: 2,
    promise: KEEPS_WRITES,
    run: (cluster) => deposeLeader(cluster, false),
  }),
  scenario({
    name: 'an old leader does not apply its own entry in place of a committed one',
    checkpoint: 6,
    seeds: 2,
    promise: KEEPS_WRITES,
    run: (cluster) => deposeLeader(cluster, true),
  }),
]
