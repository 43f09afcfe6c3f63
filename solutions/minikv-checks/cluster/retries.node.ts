/** Step 6b: retries that apply once. */
import { commitIndexAt, lastIndexAt, requestsAfter } from '#minikv-checks/cluster/aims.node'
import { type Cluster, SKIPPED } from '#minikv-checks/cluster/cluster.node'
import { requireOrder } from '#minikv-checks/cluster/first-writes.node'
import { boot, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { writeMany } from '#minikv-checks/cluster/replication.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { type Command, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'

const ONCE = 'a command applies at most once, and returns its own result'
const RETRIES = 'a follower retries a command until it has the real result'
const RETRY_MS = 3_000
/** An error is excused if the election ended later than this before it. A node may be waiting to retry for so long. */
const BACKOFF_MS_MAX = 1_500
/** Most designs retry within this time, once they know a leader. */
const RETRY_WAIT_MS = 1_000
/** An election is held up for this long. If it then ends too late for a retry, `requireResult` excuses the error. */
const SLOW_ELECTION_MS = 2_000
/** Long enough for a forwarded command to be committed. */
const COMMIT_MS = 40
const CROWD = { clients: 100, gapMs: 5 }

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
  cluster.lab.fail(RETRIES, seen)
}

/** Lets a follower's connection to the leader open, which it may do only for its first command. */
async function warmUp(cluster: Cluster, follower: string): Promise<void> {
  await cluster.within(4 * ROUND_MS, cluster.send(follower, 'GET', 'n'))
}

/**
 * Loses what the other nodes have sent to a follower, and then holds back the follower's own messages. It still gets
 * heartbeats, so it knows where to send a retry. But it can't ask for the entries that it has missed.
 */
export function keepBehind(cluster: Cluster, follower: string): void {
  cluster.reset(follower)
  cluster.heal()
  cluster.block([follower], cluster.others(follower))
}

/** Gives a follower that is kept behind the time for a retry, and then lets it catch up. Returns once it has a reply. */
export async function releaseRetry(cluster: Cluster, writing: Promise<unknown>): Promise<void> {
  const { lab } = cluster
  const leader = await cluster.leader()
  await cluster.within(RETRY_WAIT_MS, writing)
  const index = lastIndexAt(cluster, leader)
  cluster.heal()
  await cluster.within(5_000, writing)
  await lab.sleep(2 * ROUND_MS)
  lab.aimsAt('the log gets a second copy of the request', requestsAfter(cluster, await cluster.leader(), index) > 0)
}

/** Has a follower send a write, and keeps it from learning that the others commit it. Resolves before the reply. */
async function commitUnseen(
  cluster: Cluster,
  follower: string,
  command: Command = ['INCR', 'n'],
): Promise<{ readonly writing: Promise<string> }> {
  const leader = await cluster.leader()
  await warmUp(cluster, follower)
  const index = lastIndexAt(cluster, leader)
  cluster.block(cluster.others(follower), [follower])
  const writing = cluster.send(follower, ...command)
  await cluster.lab.sleep(COMMIT_MS)
  cluster.lab.aimsAt('the first attempt is committed', commitIndexAt(cluster, leader) > index)
  return { writing }
}

/** Waits until the nodes have sent this many messages. A forwarded command needs four before it has a result. */
async function awaitMessages(cluster: Cluster, count: number): Promise<void> {
  let sent = 0
  cluster.network.onMessage = () => void sent++
  await cluster.lab.until(() => sent >= count, COMMIT_MS)
  cluster.network.onMessage = undefined
}

/** Keeps two nodes without a leader apart, until a backoff without an upper limit has grown to seconds. */
async function delayElection(cluster: Cluster, follower: string): Promise<void> {
  if (cluster.leaderAmong(cluster.working) !== undefined) return
  cluster.isolate(follower)
  await cluster.lab.sleep(SLOW_ELECTION_MS)
  cluster.heal()
}

/** Many clients wait through a slow election. A pause that is only sometimes too long then makes one of them miss it. */
async function waitInCrowd(cluster: Cluster): Promise<void> {
  const { lab, monitor } = cluster
  const [leader, follower] = await boot(cluster)
  await warmUp(cluster, follower)
  cluster.crash('kill', leader)
  const delayed = delayElection(cluster, follower)
  lab.note(`at ${follower}: ${CROWD.clients} clients send SET x 1`)
  const write = async (_: unknown, place: number) => {
    await lab.sleep(place * CROWD.gapMs)
    const sentMs = cluster.nowMs
    const reply = await cluster.request(follower, ['SET', 'x', '1'], { isQuiet: true, isUnrecorded: true })
    const mayBeShed = cluster.nowMs - sentMs < RETRY_MS
    const hasLeader = cluster.leaderAmong(cluster.working) !== undefined
    const ledMs = Math.round(cluster.nowMs - monitor.electedMs)
    if (isSuccess(reply) || mayBeShed || !hasLeader || ledMs < BACKOFF_MS_MAX + ROUND_MS) return
    lab.fail(RETRIES, `At ${follower}, one SET returned ${showReply(reply)}, ${ledMs} ms after the election.`)
  }
  await Promise.all([delayed, ...Array.from({ length: CROWD.clients }, write)])
  lab.aimsAt('the clients wait for a late election', monitor.electedMs > SLOW_ELECTION_MS)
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
      const index = lastIndexAt(cluster, leader)
      const results = Promise.all(
        ['n', 'm', 'n'].slice(0, seed < 5 ? 1 : 3).map((key) => requireResult(cluster, follower, key)),
      )
      if (moment === 'during') await awaitMessages(cluster, random.integer(1, 5))
      else await lab.sleep(COMMIT_MS)
      const isWaiting = lab.calls.some(({ command, reply }) => command[0] === 'INCR' && reply === undefined)
      lab.aimsAt('the fault strikes while the client waits', isWaiting)
      if (moment === 'committed') lab.aimsAt('the first attempt is committed', commitIndexAt(cluster, leader) > index)
      if (moment !== 'before') fail()
      cluster.heal()
      if (moment === 'before' && seed > 4) await delayElection(cluster, follower)
      await results
      await read(cluster, 'n', 'm')
    },
  }),
  scenario({ name: 'each of a hundred waiting commands is retried in time', seeds: 1, run: waitInCrowd }),
  scenario({
    name: 'a command waits until its node knows the leader',
    seeds: 1,
    promise: ONCE,
    async run(cluster) {
      const { lab, monitor } = cluster
      const [leader, follower] = await boot(cluster)
      cluster.block([leader], [follower])
      await cluster.reboot('kill', follower)
      await lab.until(() => monitor.term(follower) >= 0, ROUND_MS) // it has recovered, in the term that it had
      const result = requireResult(cluster, follower, 'n')
      await lab.sleep(ROUND_MS / 2)
      lab.aimsAt('the command waits', lab.calls.at(-1)?.reply === undefined)
      cluster.heal()
      await result
    },
  }),
  scenario({
    name: 'a retry applies once, whether it reaches the same leader or the next',
    seeds: 4,
    promise: ONCE,
    async run(cluster, seed) {
      const [leader, follower] = await boot(cluster)
      const { writing } = await commitUnseen(cluster, follower)
      keepBehind(cluster, follower)
      if (variant(seed, ['same leader', 'next leader']) === 'next leader') await cluster.reboot('kill', leader)
      await releaseRetry(cluster, writing)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: "a retried SET or DEL doesn't undo another client's later write",
    seeds: 2,
    promise: ONCE,
    async run(cluster, seed) {
      const [, follower] = await boot(cluster)
      await serve(cluster, 'SET', 'n', '1')
      const { writing } = await commitUnseen(
        cluster,
        follower,
        variant(seed, [
          ['SET', 'n', '2'],
          ['DEL', 'n'],
        ]),
      )
      keepBehind(cluster, follower)
      await read(cluster, 'n')
      await serve(cluster, 'SET', 'n', '3')
      await releaseRetry(cluster, writing)
      await read(cluster, 'n')
    },
  }),
  scenario({
    name: 'a command gets no NOTDONE if an earlier attempt reached a leader',
    seeds: 1,
    promise: 'a command that got NOTDONE never takes effect',
    async run(cluster) {
      const [, follower] = await boot(cluster)
      const { writing } = await commitUnseen(cluster, follower)
      cluster.isolate(follower)
      const reply = await cluster.within(5_000, writing)
      cluster.lab.aimsAt('the follower gives up', reply !== undefined && !isSuccess(reply))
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
      const [first, ...later] = cluster.lab.calls.filter(({ command }) => command[0] === 'INCR')
      const isOvertaken = later.some(({ reply }) => (reply?.atMs ?? Infinity) < (first?.reply?.atMs ?? 0))
      if (seed % 2 === 1) cluster.lab.aimsAt('a later command gets its result first', isOvertaken)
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
      cluster.lab.aimsAt('the fault strikes while the client waits', cluster.lab.calls.at(-1)?.reply === undefined)
      if (seed % 3 === 0) cluster.reset(follower)
      else cluster.crash('kill', leader)
      cluster.heal()
      await ordering
    },
  }),
  scenario({
    name: 'a retry applies once, also after restarts and many other commands',
    seeds: 2,
    promise: ONCE,
    async run(cluster, seed) {
      const [leader, follower, other] = await boot(cluster)
      const { writing } = await commitUnseen(cluster, follower)
      keepBehind(cluster, follower)
      const between = variant(seed, ['restart', 'commands'])
      if (between === 'restart') await cluster.reboot('power failure', leader, other)
      await serve(cluster, 'INCR', 'n')
      if (between === 'commands') {
        await writeMany(cluster, leader, 1_100, 1_500)
        cluster.lab.aimsAt('a thousand commands come between the copies', commitIndexAt(cluster, leader) > 1_100)
      }
      await releaseRetry(cluster, writing)
      await read(cluster, 'n')
    },
  }),
]
